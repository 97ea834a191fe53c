package cache

import (
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
)

// An entry that is a folder has two parts. Each process that uses it keeps the second open, with a shared lock.
const (
	filesPart = "files"
	sumPart   = "sum" // the size of all files, and their checksum
)

// Find returns the folder that [Area.Folder] has made for a name. It reports false if the entry is missing or damaged.
func (a Area) Find(name string) (dir string, ok bool) {
	path, err := a.path(name)
	if err != nil || !acquire(path) {
		return "", false
	}
	return filepath.Join(path, filesPart), true
}

// Folder returns a folder whose files other programs can read. The caller must not change them. If the entry is missing or
// damaged, fill gets an empty folder, which is then moved. The name has no slash, and must change with the content.
func (a Area) Folder(name string, fill func(dir string) error) (string, error) {
	path, err := a.path(name)
	if err != nil {
		return "", err
	}
	if acquire(path) {
		return filepath.Join(path, filesPart), nil
	}
	draft, err := a.Scratch()
	if err != nil {
		return "", err
	}
	err = fill(draft.Dir)
	if err == nil {
		err = draft.seal()
	}
	if err != nil {
		draft.Remove()
		return "", err
	}
	_ = draft.sum.Close() // Windows moves no folder with an open file. A trim spares the draft, because it is new.
	from := filepath.Dir(draft.Dir)
	if !acquire(path) { // otherwise, another process was faster
		_ = discard(path)
		_ = os.Rename(from, path) // the next step finds out
	}
	if acquire(path) {
		remove(from)
		return filepath.Join(path, filesPart), nil
	}
	if acquire(from) { // on Windows, a damaged entry stays as long as another process uses it
		return draft.Dir, nil
	}
	return "", fmt.Errorf("the cache has lost %s just after it was written\nhint: check the disk", path)
}

// Discard removes a folder that is whole, but of no use. If that fails, [Area.Find] finds it again.
func (a Area) Discard(name string) {
	if path, err := a.path(name); err == nil {
		release(path)
		_ = discard(path)
	}
}

// Scratch is a folder for the temporary files of one step.
type Scratch struct {
	Dir string

	sum *os.File
}

// Scratch returns a new, empty folder. If the process ends before [Scratch.Remove], a later one removes the folder.
func (a Area) Scratch() (*Scratch, error) {
	area, err := a.open()
	if err != nil {
		return nil, err
	}
	draft, err := os.MkdirTemp(area, draftPrefix)
	if err != nil {
		return nil, err
	}
	s := &Scratch{Dir: filepath.Join(draft, filesPart)}
	if s.sum, err = os.Create(filepath.Join(draft, sumPart)); err != nil {
		remove(draft)
		return nil, err
	}
	lockShared(s.sum)
	if err := os.Mkdir(s.Dir, 0o755); err != nil {
		s.Remove()
		return nil, err
	}
	return s, nil
}

// Remove removes the folder with its files.
func (s *Scratch) Remove() {
	_ = s.sum.Close() // its content no longer counts
	remove(filepath.Dir(s.Dir))
}

func (s *Scratch) seal() error {
	sum, err := sumOf(s.Dir)
	if err != nil {
		return err
	}
	_, err = s.sum.WriteString(sum)
	touch(filepath.Dir(s.Dir))
	return err
}

// held has the open sum of each folder that this process uses, by the path of the entry.
var held sync.Map

// acquire reports whether a folder is whole. If so, no trim removes it while this process lives.
func acquire(path string) bool {
	f, err := os.Open(filepath.Join(path, sumPart))
	if err != nil {
		return false
	}
	lockShared(f) // before the check, which fails if a trim was faster
	want, readErr := io.ReadAll(f)
	got, err := sumOf(filepath.Join(path, filesPart))
	if readErr != nil || err != nil || got != string(want) {
		_ = f.Close() // it was only read
		release(path)
		return false
	}
	touch(path)
	if earlier, ok := held.Swap(path, f); ok {
		_ = earlier.(*os.File).Close() // it was only read
	}
	return true
}

func release(path string) {
	if f, ok := held.LoadAndDelete(path); ok {
		_ = f.(*os.File).Close() // it was only read
	}
}

// sumOf returns a line that changes with the names and contents of the files in a folder, and with the right to execute them.
func sumOf(dir string) (string, error) {
	sum, total, buffer := crc32.New(castagnoli), int64(0), make([]byte, 256<<10)
	err := filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		size := int64(0)
		if info.Mode().IsRegular() {
			f, err := os.Open(path)
			if err != nil {
				return err
			}
			size, err = io.CopyBuffer(sum, io.LimitReader(f, info.Size()), buffer)
			if err := errors.Join(err, f.Close()); err != nil {
				return err
			}
		}
		total += size
		_, err = fmt.Fprintf(sum, "%q %d %d\n", path[len(dir):], size, info.Mode()&(fs.ModeType|0o100))
		return err
	})
	return fmt.Sprintf("%d %08x\n", total, sum.Sum32()), err
}

// discard removes an entry. It first moves the entry away, so that no process sees a part of it. On Windows, that fails while a
// process has one of its files open.
func discard(path string) error {
	if _, err := os.Lstat(path); err != nil {
		return err
	}
	bin, err := os.MkdirTemp(filepath.Dir(path), draftPrefix)
	if err != nil {
		return os.RemoveAll(path) // the disk may be full
	}
	defer remove(bin)
	return os.Rename(path, filepath.Join(bin, "old"))
}
