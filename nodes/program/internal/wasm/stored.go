package wasm

import (
	"bytes"
	"crypto/sha256"
	"embed"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/orrery-sim/orrery/internal/result/identity"
)

// The go command needs a third of a second to find that a program is up to date, and [prepare] longer still. So the cache has
// each prepared program with a digest of the files from which it was built.

// recipe is the code that decides what becomes of a source. A new build of Orrery keeps the stored programs unless it changes this.
//
//go:embed std build.go overlay.go stallpoints.go wasm.go function.go accesses.go optimize.go stored.go
var recipe embed.FS

var recipeDigest = sync.OnceValue(func() string {
	parts := []string{runtime.Version()}
	err := fs.WalkDir(recipe, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := recipe.ReadFile(name)
		parts = append(parts, string(text))
		return err
	})
	if err != nil {
		panic(fmt.Sprintf("wasm: %v", err)) // the files are embedded
	}
	return identity.Digest(parts...)
})

// inputs are the files of a build that can change. Those of the standard library and of Go's module cache cannot.
type inputs struct {
	Packages []string // folders, of which the source files count
	Trees    []string // folders of packages that embed files: a pattern can match a new name at any depth
	Files    []string // they need not exist
}

// inputsOf returns the inputs of some packages, and those that select their versions.
func (b *linuxBuild) inputsOf(packages []*listed) (in inputs, err error) {
	t := b.tool
	if in.Files, err = b.localModules(); err != nil {
		return in, err
	}
	for _, file := range []string{t.GOMOD, t.GOWORK} {
		if filepath.IsAbs(file) {
			dir := filepath.Dir(file)
			in.Files = append(in.Files, file, file+".sum", filepath.Join(dir, "go.sum"), filepath.Join(dir, "vendor", "modules.txt"))
		}
	}
	for _, p := range packages {
		if p.Standard || strings.HasPrefix(p.Dir, t.GOMODCACHE+string(filepath.Separator)) {
			continue
		}
		if in.Packages = append(in.Packages, p.Dir); len(p.EmbedFiles) > 0 {
			in.Trees = append(in.Trees, p.Dir)
		}
		for _, name := range p.EmbedFiles {
			in.Files = append(in.Files, filepath.Join(p.Dir, name))
		}
	}
	return in, nil
}

// localModules returns the go.mod of each module of the workspace, and of each folder that replaces a module. They count even
// if the program has none of their packages.
func (b *linuxBuild) localModules() (files []string, err error) {
	read := func(kind, file string) error {
		out, err := run(b.dir, b.env, b.command, kind, "edit", "-json", file)
		if err != nil {
			return err
		}
		var parsed struct {
			Use     []struct{ DiskPath string }
			Replace []struct {
				New struct{ Path, Version string }
			}
		}
		add := func(dir string) {
			if !filepath.IsAbs(dir) {
				dir = filepath.Join(filepath.Dir(file), dir)
			}
			files = append(files, filepath.Join(dir, "go.mod"))
		}
		err = json.Unmarshal(out, &parsed)
		for _, use := range parsed.Use {
			add(use.DiskPath)
		}
		for _, replace := range parsed.Replace {
			if replace.New.Version == "" {
				add(replace.New.Path)
			}
		}
		return err
	}
	switch {
	case filepath.IsAbs(b.tool.GOWORK):
		err = read("work", b.tool.GOWORK)
		for _, file := range slices.Clone(files) {
			_ = read("mod", file) // go build reports a module that it needs and cannot read
		}
	case filepath.Base(b.tool.GOMOD) == "go.mod":
		err = read("mod", b.tool.GOMOD)
	}
	return files, err
}

// digest returns a text that changes with the inputs. An error in reading one counts as its content.
func (in inputs) digest() string {
	sum := sha256.New()
	add := func(name string, content []byte, err error) {
		sum.Write(fmt.Appendf(nil, "%q %d %v\n", name, len(content), err))
		sum.Write(content)
	}
	files := slices.Clone(in.Files)
	for _, dir := range in.Packages {
		entries, err := os.ReadDir(dir)
		add(dir, nil, err)
		for _, e := range entries {
			if isSource(e.Name()) {
				files = append(files, filepath.Join(dir, e.Name()))
			}
		}
	}
	for _, dir := range in.Trees {
		add(dir, nil, fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
			if add(name, nil, err); err == nil && entry.IsDir() && entry.Name() == ".git" {
				return fs.SkipDir
			}
			return nil
		}))
	}
	for _, name := range files {
		content, err := os.ReadFile(name)
		add(name, content, err)
	}
	return fmt.Sprintf("%x", sum.Sum(nil))
}

func isSource(name string) bool {
	isInput := slices.Contains([]string{".go", ".s", ".h", ".c", ".syso", ".pgo", ".mod"}, filepath.Ext(name))
	return isInput && !strings.HasSuffix(name, "_test.go")
}

// stored is a prepared program. Its file has a line of JSON, and then the code.
type stored struct {
	Digest       string // of the program as Go wrote it
	Inputs       inputs
	InputsDigest string
	Size         int // of the code

	code []byte
}

// readStored reports false if there is no such file, or it is damaged or out of date.
func readStored(name string) (s stored, isCurrent bool) {
	content, err := os.ReadFile(name)
	if err != nil {
		return s, false
	}
	var header []byte
	header, s.code, _ = bytes.Cut(content, []byte("\n"))
	return s, json.Unmarshal(header, &s) == nil && s.Size == len(s.code) && s.InputsDigest == s.Inputs.digest()
}

func (s stored) write(name string) error {
	s.Size = len(s.code)
	header, err := json.Marshal(s)
	if err != nil {
		return err
	}
	return write(name, slices.Concat(header, []byte("\n"), s.code))
}
