package course

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/orrery-sim/orrery/internal/base/format"
	"github.com/orrery-sim/orrery/internal/base/local"
)

// Progress has the keys of what a learner has done.
type Progress []string

// progressFile is also the form in which the page keeps its progress.
type progressFile struct {
	Format int      `json:"format"`
	Done   Progress `json:"done"`
}

// ProgressPath returns the file in which the terminal keeps a learner's progress, or "" if there is no place for it.
func ProgressPath() string {
	dir, err := os.UserConfigDir()
	if err != nil {
		return ""
	}
	return filepath.Join(dir, "orrery", "course.json")
}

// ReadProgress reads a file, which may not exist yet.
func ReadProgress(path string) (Progress, error) {
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	var f progressFile
	if err == nil {
		err = json.Unmarshal(text, &f)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w\nhint: without this file, the course begins anew", path, err)
	}
	if err := format.Progress.Check(f.Format); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return f.Done, nil
}

// AddProgress adds keys to a file. It reads the file first, because another terminal may have added keys, too.
func AddProgress(path string, keys ...string) error {
	done, err := ReadProgress(path)
	if err != nil {
		return err
	}
	done = append(done, keys...)
	slices.Sort(done)
	return local.ReplaceJSON(path, progressFile{format.Progress.Number, slices.Compact(done)})
}
