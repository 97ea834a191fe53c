// Package native repeats the findings of the simulation with the same libraries on Linux. A test passes while its bug exists.
//
// No test cuts the power: it edits the files into the state that the simulated power loss has left. A limit on the size of
// files stands in for a full disk, since both let a write succeed in part.
package native

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/akrylysov/pogreb"
	"github.com/akrylysov/pogreb/fs"
	"github.com/hashicorp/raft"
	raftwal "github.com/hashicorp/raft-wal"
	"github.com/syndtr/goleveldb/leveldb"
	"github.com/syndtr/goleveldb/leveldb/opt"
	"github.com/syndtr/goleveldb/leveldb/storage"
	"github.com/tidwall/buntdb"
	tidwal "github.com/tidwall/wal"
	"github.com/vadiminshakov/gowal"
)

var value = []byte(strings.Repeat("x", 3000))

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

func mustFail(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("the error is %v, expected %q", err, text)
	}
}

// onFullDisk runs a write while no file can grow beyond its first page.
func onFullDisk(t *testing.T, write func() error) {
	t.Helper()
	var before syscall.Rlimit
	check(syscall.Getrlimit(syscall.RLIMIT_FSIZE, &before))
	check(syscall.Setrlimit(syscall.RLIMIT_FSIZE, &syscall.Rlimit{Cur: 4096, Max: before.Max}))
	err := write()
	check(syscall.Setrlimit(syscall.RLIMIT_FSIZE, &before))
	mustFail(t, err, "file too large")
}

// cut leaves the first page of the only file that matches.
func cut(dir, pattern string) {
	check(os.Truncate(must(filepath.Glob(filepath.Join(dir, pattern)))[0], 4096))
}

// loseData keeps the length of the only file that matches, but only its first sector.
func loseData(dir, pattern string) {
	name := must(filepath.Glob(filepath.Join(dir, pattern)))[0]
	content := must(os.ReadFile(name))
	clear(content[512:])
	check(os.WriteFile(name, content, 0o600))
}

// image copies the files of an open database.
func image(t *testing.T, dir string) string {
	to := t.TempDir()
	check(os.CopyFS(to, os.DirFS(dir)))
	return to
}

func TestRaftWALStaysSealed(t *testing.T) {
	dir := t.TempDir()
	l := must(raftwal.Open(dir, raftwal.WithSegmentSize(16384)))
	beforeRotation := image(t, dir)
	for i := range uint64(8) {
		check(l.StoreLog(&raft.Log{Index: i + 1, Data: value}))
	}
	first := must(filepath.Glob(filepath.Join(dir, "*.wal")))[0]
	check(os.WriteFile(filepath.Join(beforeRotation, filepath.Base(first)), must(os.ReadFile(first)), 0o600))
	l = must(raftwal.Open(beforeRotation, raftwal.WithSegmentSize(16384)))
	mustFail(t, l.StoreLog(&raft.Log{Index: must(l.LastIndex()) + 1}), "sealed")
}

func TestRaftWALAfterAFailedWrite(t *testing.T) {
	l := must(raftwal.Open(t.TempDir(), raftwal.WithSegmentSize(16384)))
	check(l.StoreLog(&raft.Log{Index: 1, Data: value}))
	write := func() error { return l.StoreLog(&raft.Log{Index: 2, Data: value}) }
	onFullDisk(t, write)
	mustFail(t, write(), "non-monotonic")
}

func TestPogrebLosesAWrite(t *testing.T) {
	open := func(dir string) *pogreb.DB {
		return must(pogreb.Open(dir, &pogreb.Options{BackgroundSyncInterval: -1, FileSystem: fs.OS}))
	}
	dir := t.TempDir()
	db := open(dir)
	check(db.Put([]byte("first"), value))
	check(db.Put([]byte("torn"), value))
	dir = image(t, dir)
	cut(dir, "*.psg")
	check(open(dir).Put([]byte("acknowledged"), value))
	if db = open(image(t, dir)); !must(db.Has([]byte("first"))) || must(db.Has([]byte("acknowledged"))) {
		t.Error("expected that only the write between the two recoveries is lost")
	}
}

// watched notes whether the manifest was synced when it became the current one.
type watched struct {
	storage.Storage
	synced, currentWasSynced bool
}

type watchedFile struct {
	storage.Writer
	synced *bool
}

func (f watchedFile) Sync() error {
	*f.synced = true
	return f.Writer.Sync()
}

func (w *watched) Create(file storage.FileDesc) (storage.Writer, error) {
	f, err := w.Storage.Create(file)
	if file.Type == storage.TypeManifest {
		w.synced, f = false, watchedFile{f, &w.synced}
	}
	return f, err
}

func (w *watched) SetMeta(file storage.FileDesc) error {
	w.currentWasSynced = w.synced
	return w.Storage.SetMeta(file)
}

func TestGoleveldbDoesNotSyncItsManifest(t *testing.T) {
	dir := t.TempDir()
	w := &watched{Storage: must(storage.OpenFile(dir, false)), currentWasSynced: true}
	if must(leveldb.Open(w, nil)); w.currentWasSynced {
		t.Error("the manifest was synced")
	}
	dir = image(t, dir)
	check(os.Truncate(must(filepath.Glob(filepath.Join(dir, "MANIFEST-*")))[0], 0))
	_, err := leveldb.OpenFile(dir, nil)
	mustFail(t, err, "manifest corrupted")
}

func TestGoleveldbAfterAFullDisk(t *testing.T) {
	db := must(leveldb.OpenFile(t.TempDir(), nil))
	write := func() error { return db.Put([]byte("key"), value, &opt.WriteOptions{Sync: true}) }
	check(write())
	onFullDisk(t, write)
	mustFail(t, write(), "file too large")
}

// damages are the two ways in which the second entry of a log becomes incomplete.
var damages = map[string]func(t *testing.T, dir, pattern string, write func() error){
	"power loss": func(_ *testing.T, dir, pattern string, write func() error) {
		check(write())
		cut(dir, pattern)
	},
	"full disk": func(t *testing.T, _, _ string, write func() error) {
		onFullDisk(t, write)
		check(write())
	},
}

func TestTidwallWALCannotBeOpened(t *testing.T) {
	for name, damage := range damages {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			l := must(tidwal.Open(dir, nil))
			write := func() error { return l.Write(must(l.LastIndex())+1, value) }
			check(write())
			damage(t, dir, "0*", write)
			_, err := tidwal.Open(image(t, dir), nil)
			mustFail(t, err, "log corrupt")
		})
	}
}

func TestTidwallWALReturnsZeros(t *testing.T) {
	dir := t.TempDir()
	check(must(tidwal.Open(dir, nil)).Write(1, value))
	loseData(dir, "0*")
	if entry := must(must(tidwal.Open(dir, nil)).Read(1)); len(entry) != len(value) || entry[len(entry)-1] != 0 {
		t.Errorf("the entry has %d bytes, and does not end in zeros", len(entry))
	}
}

func TestGowalCannotBeOpened(t *testing.T) {
	open := func(dir string) (*gowal.Wal, error) {
		return gowal.NewWAL(gowal.Config{Dir: dir, Prefix: "segment", SegmentThreshold: 20, MaxSegments: 10, IsInSyncDiskMode: true})
	}
	for name, damage := range damages {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			l := must(open(dir))
			write := func() error { return l.Write(l.CurrentIndex()+1, "key", value) }
			check(write())
			damage(t, dir, "segment*", write)
			_, err := open(image(t, dir))
			mustFail(t, err, "failed to")
		})
	}
}

func TestBuntDBCannotBeOpened(t *testing.T) {
	dir := t.TempDir()
	db := must(buntdb.Open(filepath.Join(dir, "db")))
	check(db.Update(set))
	check(db.Close())
	loseData(dir, "db")
	_, err := buntdb.Open(filepath.Join(dir, "db"))
	mustFail(t, err, "invalid database")
}

func set(tx *buntdb.Tx) error {
	_, _, err := tx.Set("key", string(value), nil)
	return err
}

// Linux refuses to sync the null device.
func TestBuntDBIgnoresAFailedSync(t *testing.T) {
	mustFail(t, must(os.Open(os.DevNull)).Sync(), "invalid argument")
	db := must(buntdb.Open(os.DevNull))
	check(db.SetConfig(buntdb.Config{SyncPolicy: buntdb.Always, AutoShrinkDisabled: true}))
	if err := db.Update(set); err != nil {
		t.Errorf("the commit reports the error: %v", err)
	}
}
