package cache

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
	"time"
)

const draftPrefix = "new"

// draftName matches files and folders that are being written. Orrery 0.3 also left the other two kinds.
var draftName = regexp.MustCompile(`^(` + draftPrefix + `|build|go-build)\d+$`)

const (
	// An entry stays for this long after a use. That covers the moments in which its user has no lock.
	grace = 10 * time.Minute

	trimEvery = time.Minute
)

// trimmed has the time at which this process has last trimmed a cache, by its folder.
var trimmed sync.Map

func trimIfDue(root string) {
	now := time.Now()
	if last, ok := trimmed.Load(root); ok && now.Sub(last.(time.Time)) < trimEvery {
		return
	}
	trimmed.Store(root, now)
	for _, a := range areas {
		a.trim(filepath.Join(root, a.name), now)
	}
}

// trim removes leftovers and old entries. It then keeps the entries that were used last, as far as they fit.
func (a Area) trim(dir string, now time.Time) {
	names, _ := os.ReadDir(dir) // an area need not exist
	var entries []usage
	for _, name := range names {
		entries = append(entries, usageOf(filepath.Join(dir, name.Name())))
	}
	slices.SortFunc(entries, func(a, b usage) int { return b.last.Compare(a.last) })
	room := a.size
	for _, e := range entries {
		unused := now.Sub(e.last)
		isSpare := e.size > room || unused > a.unused || draftName.MatchString(filepath.Base(e.path))
		if isSpare && unused > grace && removeUnlessHeld(e.path) {
			continue
		}
		room -= e.size
	}
}

// usage is the size of an entry, and the time of its last use.
type usage struct {
	path string
	size int64
	last time.Time
}

func usageOf(path string) usage {
	u := usage{path: path}
	sum, _ := os.ReadFile(filepath.Join(path, sumPart)) // only a finished folder has one
	_, unknown := fmt.Sscan(string(sum), &u.size)
	_ = filepath.WalkDir(path, func(_ string, entry fs.DirEntry, err error) error {
		if err != nil {
			return nil // another process may have removed it
		}
		info, err := entry.Info()
		if err != nil {
			return nil
		}
		if info.ModTime().After(u.last) {
			u.last = info.ModTime()
		}
		if unknown == nil {
			return fs.SkipAll
		}
		if !info.IsDir() {
			u.size += info.Size()
		}
		return nil
	})
	return u
}

// removeUnlessHeld reports whether it has removed the entry.
func removeUnlessHeld(path string) bool {
	unlock, ok := lockAlone(filepath.Join(path, sumPart))
	if !ok {
		return false
	}
	defer unlock()
	return discard(path) == nil
}
