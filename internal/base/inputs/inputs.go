// Package inputs keeps the one list of the files and folders that a run depends on. Each reader notes what it reads, and
// also what it looks for in vain. Package textfile does that for all its callers.
//
// The list has three users. The cache of go test learns of each entry at once. A [Recording] keeps an output from
// replacing an input. And the texts of [Settings] are part of the identity of a result.
package inputs

import (
	"errors"
	"maps"
	"path/filepath"
	"slices"
	"sync"
)

// Note adds files or folders. They need not exist. A folder stands for the names in it, not for the contents of its files.
func Note(paths ...string) {
	for _, path := range paths {
		tellTest(path)
	}
	eachRecording(func(r *Recording) {
		for _, path := range paths {
			r.paths[absolute(path)] = true
		}
	})
}

// NoteLater adds the paths that a slow function finds, such as the source of a program. It is called only if somebody needs them.
func NoteLater(find func() ([]string, error)) error {
	if isCachedTest() {
		paths, err := find()
		Note(paths...)
		return err
	}
	eachRecording(func(r *Recording) { r.later = append(r.later, find) })
	return nil
}

// Recording has the inputs that this process has noted during some time. Tests that run in parallel add theirs too.
type Recording struct {
	paths map[string]bool
	later []func() ([]string, error)
}

var active struct {
	sync.Mutex
	recordings []*Recording
}

func eachRecording(do func(r *Recording)) {
	active.Lock()
	defer active.Unlock()
	for _, r := range active.recordings {
		do(r)
	}
}

// Record returns the inputs that are noted while a function runs.
func Record(read func()) *Recording {
	r := &Recording{paths: map[string]bool{}}
	active.Lock()
	active.recordings = append(active.recordings, r)
	active.Unlock()
	defer func() {
		active.Lock()
		defer active.Unlock()
		active.recordings = slices.DeleteFunc(active.recordings, func(other *Recording) bool { return other == r })
	}()
	read()
	return r
}

// Has reports whether a path was given to [Note].
func (r *Recording) Has(path string) bool { return r.paths[absolute(path)] }

// Paths returns the absolute paths of all inputs, sorted. After an error, some are missing.
func (r *Recording) Paths() ([]string, error) {
	paths := slices.Collect(maps.Keys(r.paths))
	var failed error
	for _, find := range r.later {
		found, err := find()
		paths, failed = append(paths, found...), errors.Join(failed, err)
	}
	slices.Sort(paths)
	return slices.Compact(paths), failed
}

func absolute(path string) string {
	if abs, err := filepath.Abs(path); err == nil {
		return abs
	}
	return path
}
