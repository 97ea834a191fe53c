// Package examples carries the example files of the manual, for people who have the command and no clone.
//
// They are in an archive, because go:embed reaches neither a folder above nor another module, such as
// docs/libraries. A test keeps the archive equal to the folder docs.
package examples

import (
	"archive/zip"
	_ "embed" // for the archive
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

//go:embed examples.zip
var archive string

// goMod lets the go command build the example programs.
const goMod = "module example.com/examples\n\ngo 1.26.0\n"

func files() (fs.FS, error) { return zip.NewReader(strings.NewReader(archive), int64(len(archive))) }

// Has reports whether a path, such as docs/kv/kv.yaml, is that of an example.
func Has(path string) bool {
	all, err := files()
	if err != nil {
		return false
	}
	_, err = fs.Stat(all, filepath.ToSlash(filepath.Clean(path)))
	return err == nil
}

// Write writes the examples into a folder that is new or empty.
func Write(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if len(entries) > 0 {
		return fmt.Errorf("%s is not empty\nhint: name a new folder, as in: orrery examples more-examples", dir)
	}
	all, err := files()
	if err != nil {
		return err
	}
	if err := os.CopyFS(dir, all); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, "go.mod"), []byte(goMod), 0o644)
}
