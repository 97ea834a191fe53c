// Package cache keeps what Orrery can build again, in the folder orrery of the user's cache folder.
//
// An entry is a file or a folder in an [Area]. Any number of processes can share the cache, and each can rely on this:
//
//  1. An entry appears at once, or not at all.
//  2. An entry is compared with its checksum before each use. One that is cut, empty or changed counts as missing.
//     So no write needs a sync.
//  3. A folder that a process has got stays until that process ends.
//  4. Old entries, and the leftovers of interrupted writes, are removed.
package cache

import (
	"bytes"
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"time"
)

// Area is a folder of the cache.
type Area struct {
	name   string
	size   int64         // the most bytes of all entries
	unused time.Duration // after which an entry is removed
}

const (
	day     = 24 * time.Hour
	anySize = 1 << 62
)

// The areas.
var (
	Programs   = Area{"programs", 2 << 30, 30 * day}  // each change of a program adds 10 to 100 MB
	Servers    = Area{"servers", 256 << 20, 30 * day} // a prepared database takes about 5 MB
	Sources    = Area{"sources", 1 << 30, 90 * day}
	StandIns   = Area{"stand-ins", 16 << 20, 30 * day}
	Toolchains = Area{"toolchains", 512 << 20, 30 * day} // one takes about 100 MB
	Cover      = Area{"cover", 64 << 20, 30 * day}

	// The command line writes the last three: the results of unfinished sweeps, and marks of its outputs. They leave only by age.
	areas = []Area{
		Programs, Servers, Sources, StandIns, Toolchains, Cover,
		{"sweeps", anySize, 90 * day}, {"nats", anySize, 90 * day}, {"outputs", anySize, 90 * day},
	}
)

// path returns the place of an entry. The area exists afterwards.
func (a Area) path(name string) (string, error) {
	if !filepath.IsLocal(name) || filepath.Base(name) != name || draftName.MatchString(name) {
		panic(fmt.Sprintf("cache: %q is not a name for an entry", name))
	}
	dir, err := a.open()
	return filepath.Join(dir, name), err
}

func (a Area) open() (string, error) {
	const hint = "hint: XDG_CACHE_HOME names another folder on Linux, HOME on macOS, and LocalAppData on Windows"
	user, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("no folder for the cache: %w\n%s", err, hint)
	}
	root := filepath.Join(user, "orrery")
	dir := filepath.Join(root, a.name)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", fmt.Errorf("no folder for the cache: %w\n%s", err, hint)
	}
	trimIfDue(root)
	return dir, nil
}

// A checksum has to find damage, not forgery. This one takes a few milliseconds for 100 MB.
var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// headerOf returns the first line of a file in the cache. It has the name, so that the copy of another entry counts as damaged too.
func headerOf(name string, content []byte) []byte {
	return fmt.Appendf(nil, "%q %d %08x", name, len(content), crc32.Checksum(content, castagnoli))
}

// Read returns what [Area.Write] has stored under a name. It reports false if the entry is missing or damaged.
func (a Area) Read(name string) (content []byte, ok bool) {
	path, err := a.path(name)
	if err != nil {
		return nil, false
	}
	whole, err := os.ReadFile(path)
	header, content, _ := bytes.Cut(whole, []byte("\n"))
	if err != nil || !bytes.Equal(header, headerOf(name, content)) {
		return nil, false
	}
	touch(path)
	return content, true
}

// Write stores content under a name, which has no slash. It can fail because the disk is full, or on Windows because another
// process reads the entry. Callers that have the content can go on.
func (a Area) Write(name string, content []byte) error {
	path, err := a.path(name)
	if err != nil {
		return err
	}
	f, err := os.CreateTemp(filepath.Dir(path), draftPrefix)
	if err != nil {
		return err
	}
	defer remove(f.Name())
	_, headerErr := f.Write(append(headerOf(name, content), '\n'))
	_, err = f.Write(content)
	if err := errors.Join(headerErr, err, f.Close()); err != nil {
		return err
	}
	if info, err := os.Lstat(path); err == nil && info.IsDir() {
		remove(path)
	}
	return os.Rename(f.Name(), path)
}

// touch notes the use of an entry. If that fails, the entry only leaves the cache too early.
func touch(path string) { _ = os.Chtimes(path, time.Time{}, time.Now()) }

// remove removes a file or a folder. If that fails, a later trim tries again.
func remove(path string) { _ = os.RemoveAll(path) }
