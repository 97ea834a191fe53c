//go:build !js

package compose

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/inputs"
)

// mount is a file or folder of this machine, and its path in a container.
type mount struct{ from, to string }

// copier reads the files of services.
type copier struct {
	root string // no file outside of it is read, not even through a link

	ignored *ignored // for the files of an image
}

// mostBytes is the limit for one mount. Each run writes its files to a simulated disk.
const mostBytes = 8 << 20

var (
	// unneeded are the names that stay out of a folder with Go code. Many images have all of their source, and
	// each file that a program gets is part of its runs.
	unneeded = regexp.MustCompile(`^(\..*|.*\.(go|md|png|jpg|gif|exe|test)|go\.(mod|sum|work.*)|vendor|node_modules|testdata|` +
		`(Docker|Make)file.*|LICENSE.*|(docker-)?compose.*\.ya?ml)$`)
	scenarioField = regexp.MustCompile(`(?m)^scenario:`)
)

// copy adds the files of a mount to a service, or notes why it cannot.
func (c *copier) copy(s *Service, m mount) {
	files, err := c.read(m)
	if err != nil {
		s.LeftOut = append(s.LeftOut, fmt.Sprintf("%s (%v)", m.to, err))
	}
	maps.Copy(s.Files, files)
}

func (c *copier) read(m mount) (files map[string]string, err error) {
	within, err := filepath.Rel(c.root, m.from)
	if err != nil || !filepath.IsLocal(within) {
		return nil, errors.New("it is outside of the project")
	}
	inputs.Note(m.from)
	root, err := os.OpenRoot(c.root)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, root.Close()) }()
	files = map[string]string{}
	top, size := filepath.ToSlash(within), int64(0)
	_, noModule := os.Stat(filepath.Join(m.from, "go.mod"))
	isSource := noModule == nil || isMain(m.from)
	err = fs.WalkDir(root.FS(), top, func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		isIgnored, err := c.ignored.has(filepath.Join(c.root, name), entry.IsDir())
		if err != nil {
			return fmt.Errorf(".dockerignore: %w", err)
		}
		if isIgnored && name == top {
			return errors.New(".dockerignore excludes it")
		}
		skipped := isIgnored || isSource && name != top && entry.Name() != ".env" && unneeded.MatchString(entry.Name())
		if skipped && entry.IsDir() {
			return fs.SkipDir
		}
		if isIgnored {
			return nil
		}
		if entry.IsDir() {
			inputs.Note(filepath.Join(c.root, name))
		}
		info, err := root.Stat(name)
		if skipped || err != nil || !info.Mode().IsRegular() || isSource && info.Size() > mostBytes/16 {
			return err
		}
		if size += info.Size(); size > mostBytes {
			return fmt.Errorf("it has more than %d MiB", mostBytes>>20)
		}
		content, err := root.ReadFile(name) // the exact bytes, as on Linux
		if !isSource || !scenarioField.Match(content) {
			inputs.Note(filepath.Join(c.root, name))
			files[path.Join(m.to, strings.TrimPrefix("/"+name, path.Clean("/"+top)))] = string(content)
		}
		return err
	})
	if errors.Is(err, fs.ErrNotExist) {
		err = fmt.Errorf("there is no %s", top)
	}
	if err != nil {
		return nil, err
	}
	return files, nil
}
