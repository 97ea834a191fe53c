package installed

import (
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"testing"
)

func TestRestore(t *testing.T) {
	want := image{{name: "a", isFolder: true}, {name: "a/deep", isFolder: true}}
	for _, name := range []string{"a/deep/x", "a/kept", "a/moved", "a/replaced", "a/written", "removed"} {
		want = want.with(name, "one size")
	}
	want[4].content = []byte("moved it")
	h := &linux{folder: t.TempDir()}
	folder, err := h.newFolder(want)
	if err != nil {
		t.Fatal(err)
	}
	outside := t.TempDir()
	t.Chdir(folder)
	kept, err := os.Open("a/kept")
	err = errors.Join(err, os.WriteFile("a/written", []byte("new text"), 0o600), os.Rename("a/moved", "a/replaced"), os.Remove("removed"),
		os.MkdirAll("new/folder", 0o700), os.RemoveAll("a/deep"), os.Symlink(outside, "a/deep"), h.restore(folder, want))
	if err != nil {
		t.Fatal(err)
	}
	if got, err := readImage(folder); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got  %v\nwant %v\n%v", got, want, err)
	}
	before, _ := kept.Stat()
	if after, err := os.Stat("a/kept"); errors.Join(err, kept.Close()) != nil || !os.SameFile(before, after) {
		t.Errorf("a file without changes was written again: %v", err)
	}
	if exists(filepath.Join(outside, "x")) {
		t.Error("a link has led out of the folder")
	}
}

func TestWorldGetsNoDataOfAnEarlierOne(t *testing.T) {
	var folders []string
	for range 2 {
		w, db := world(t, 1, redis)
		w.At(second, "crash", db.Node.Crash)
		w.Run(2 * second)
		left := filepath.Join(db.folder, "dump.rdb")
		if exists(left) {
			t.Error("the folder has a file of the first world")
		}
		if err := os.WriteFile(left, nil, 0o600); err != nil {
			t.Fatal(err)
		}
		for len(db.server.spare) > 0 { // of other tests
			remove(<-db.server.spare)
		}
		w.Close()
		folders = append(folders, db.folder)
	}
	if folders[0] != folders[1] {
		t.Errorf("the second world has a new folder: %v", folders)
	}
}
