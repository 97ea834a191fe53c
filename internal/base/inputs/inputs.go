// Package inputs keeps the list of the files and folders that a run depends on. Each reader adds what it reads, and
// also what it looks for in vain. The list feeds the identity of results, the cache of go test, and the guard that
// keeps an output from replacing an input.
package inputs

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/orrery-sim/orrery/internal/base/textfile"
)

// List is a set of files and folders. A folder stands for the names in it, not for their contents. The zero value is empty.
type List struct {
	digests map[string]string // by absolute path; "" unless [List.Read] has read the file
}

// Add adds files or folders. They need not exist.
func (l *List) Add(paths ...string) {
	for _, path := range paths {
		l.put(path, "")
	}
}

// Read adds a file with settings, and returns its text as [textfile.Read] does.
func (l *List) Read(files fs.FS, path string) ([]byte, error) {
	l.Add(path)
	text, err := textfile.ReadFrom(files, path)
	if err == nil {
		l.put(path, fmt.Sprintf("%x", sha256.Sum256(text)))
	}
	return text, err
}

// Has adds a file, and reports whether it exists.
func (l *List) Has(files fs.FS, path string) bool {
	l.Add(path)
	info, err := fs.Stat(files, path)
	return err == nil && info.Mode().IsRegular()
}

// Merge adds all of another list.
func (l *List) Merge(other *List) {
	for path, digest := range other.digests { // order-free: each path has its own entry
		l.put(path, digest)
	}
}

func (l *List) put(path, digest string) {
	if l.digests == nil {
		l.digests = map[string]string{}
	}
	path = absolute(path)
	if l.digests[path] == "" {
		l.digests[path] = digest
	}
}

// Paths returns the absolute paths, sorted.
func (l *List) Paths() []string { return slices.Sorted(maps.Keys(l.digests)) }

// Settings returns the paths of the files that [List.Read] has read.
func (l *List) Settings() []string {
	return slices.DeleteFunc(l.Paths(), func(path string) bool { return l.digests[path] == "" })
}

// Digests identifies the texts of [List.Settings]. It does not depend on their paths, or on how their lines end.
func (l *List) Digests() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Values(l.digests)), func(digest string) bool { return digest == "" })
}

// Root returns the repository that a folder is in, or else its Go module, or else the folder.
func Root(folder string) string {
	folder = absolute(folder)
	for _, mark := range []string{".git", "go.mod"} {
		for dir := folder; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
			if _, err := os.Stat(filepath.Join(dir, mark)); err == nil {
				return dir
			}
		}
	}
	return folder
}

// Outside returns those of some existing paths that lead out of a folder, also through a link. Each is seen from that folder.
func Outside(root string, paths []string) (outside []string) {
	root = Resolved(root)
	for _, path := range paths {
		target := Resolved(path)
		way, err := filepath.Rel(root, target)
		if err != nil { // another drive
			way = target
		}
		if !filepath.IsLocal(way) {
			outside = append(outside, filepath.ToSlash(way))
		}
	}
	slices.Sort(outside)
	return slices.Compact(outside)
}

// Resolved returns the absolute path without links. If the file does not exist, the links stay.
func Resolved(path string) string {
	path = absolute(path)
	if target, err := filepath.EvalSymlinks(path); err == nil {
		return target
	}
	return path
}

func absolute(path string) string {
	if abs, err := filepath.Abs(path); err == nil {
		return abs
	}
	return path
}
