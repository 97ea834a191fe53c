package inputs

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
)

// Settings are the inputs that describe a system, such as Compose files, Dockerfiles and files with variables. The digests of their
// texts are kept by their absolute paths.
type Settings map[string]string

// Add adds a file with its decoded text.
func (s Settings) Add(path string, text []byte) {
	s[absolute(path)] = fmt.Sprintf("%x", sha256.Sum256(text))
}

// Paths returns the absolute paths, sorted.
func (s Settings) Paths() []string { return slices.Sorted(maps.Keys(s)) }

// Digests identifies the texts. It does not depend on their paths, or on how their lines end.
func (s Settings) Digests() []string { return slices.Sorted(maps.Values(s)) }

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

// Outside returns the paths that lead out of root, directly or through a symbolic link. The results are relative to root.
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
