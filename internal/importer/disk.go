package importer

import (
	"io/fs"
	"path"
	"path/filepath"
	"testing/fstest"

	"github.com/orrery-sim/orrery/internal/base/textfile"
)

// disk is where the files of a draft come from. Readers open no file in another way, so that they work in a browser too.
type disk interface {
	fs.FS
	// identify returns the same text for all paths of a file.
	identify(path string) string
}

// machine is the files of this machine.
type machine struct{ textfile.Machine }

func (machine) identify(name string) string {
	if target, err := filepath.EvalSymlinks(name); err == nil {
		name = target
	}
	if absolute, err := filepath.Abs(name); err == nil {
		return absolute
	}
	return name
}

// memory is files that were handed over.
type memory struct{ files fstest.MapFS }

func (m memory) Open(name string) (fs.File, error) {
	file, err := m.files.Open(m.identify(name))
	if err != nil {
		return nil, &fs.PathError{Op: "open", Path: name, Err: fs.ErrNotExist}
	}
	return file, nil
}

func (memory) identify(name string) string {
	return path.Join(".", path.Clean("/"+filepath.ToSlash(name)))
}

// text returns the content of a file as [textfile.Read] does.
func (d *draft) text(path string) ([]byte, error) { return textfile.ReadFrom(d.disk, path) }
