package wasm

import (
	"bytes"
	"crypto/sha256"
	"embed"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/orrery-sim/orrery/internal/result/identity"
	"github.com/orrery-sim/orrery/nodes/program/internal/cache"
	"github.com/orrery-sim/orrery/nodes/program/internal/toolchain"
)

// The go command needs a third of a second to find that a program is up to date, and [prepare] longer still. So the cache has
// each prepared program with a digest of the files from which it was built.

// recipe is the code that decides what becomes of a source. A new build of Orrery keeps the stored programs unless it changes this.
//
//go:embed build.go overlay.go frozen.go sdk.go wasm.go function.go accesses.go optimize.go stored.go
var recipe embed.FS

var recipeDigest = sync.OnceValue(func() string {
	var parts []string
	for _, files := range []embed.FS{recipe, toolchain.Recipe} {
		err := fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() {
				return err
			}
			text, err := files.ReadFile(name)
			parts = append(parts, string(text))
			return err
		})
		if err != nil {
			panic(fmt.Sprintf("wasm: %v", err)) // the files are embedded
		}
	}
	return identity.Digest(parts...)
})

// inputs are the files of a build that can change. Those in Go's module cache cannot. Of the standard library, only
// the adapted files count.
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
	for _, name := range slices.Sorted(maps.Keys(b.adapted)) {
		in.Files = append(in.Files, b.selected.Source(name))
	}
	for _, p := range packages {
		if !b.canChange(p) {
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

func (b *linuxBuild) canChange(p *listed) bool { return !p.Standard && !b.tool.InModuleCache(p.Dir) }

// localModules returns the go.mod of each module of the workspace, and of each folder that replaces a module. They count even
// if the program has none of their packages.
func (b *linuxBuild) localModules() (files []string, err error) {
	read := func(kind, file string) error {
		out, err := b.tool.Run(kind, "edit", "-json", file)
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
	root, kind := b.tool.Root()
	if root == "" {
		return nil, nil
	}
	err = read(kind, root)
	if kind == "work" {
		for _, file := range slices.Clone(files) {
			_ = read("mod", file) // go build reports a module that it needs and cannot read
		}
	}
	return files, err
}

// A snapshot is the state of some inputs.
type snapshot struct {
	digest string            // an error in reading an input counts as its content
	texts  map[string][]byte // by path
	times  []int64           // of the last change of each file and folder; they reveal an edit that was undone
}

func (in inputs) read() snapshot {
	s, sum := snapshot{texts: map[string][]byte{}}, sha256.New()
	add := func(name string, content []byte, err error) {
		sum.Write(fmt.Appendf(nil, "%q %d %v\n", name, len(content), err))
		sum.Write(content)
	}
	addTime := func(path string) { // before the content
		if info, err := os.Stat(path); err == nil {
			s.times = append(s.times, info.ModTime().UnixNano())
		}
	}
	files := slices.Clone(in.Files)
	for _, dir := range in.Packages {
		addTime(dir)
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
			if add(name, nil, err); err != nil || !entry.IsDir() {
				return nil
			}
			if entry.Name() == ".git" {
				return fs.SkipDir
			}
			addTime(filepath.Join(dir, name))
			return nil
		}))
	}
	for _, name := range files {
		addTime(name)
		content, err := os.ReadFile(name)
		if add(name, content, err); err == nil {
			s.texts[name] = content
		}
	}
	s.digest = fmt.Sprintf("%x", sum.Sum(nil))
	return s
}

func isSource(name string) bool {
	isInput := slices.Contains([]string{".go", ".s", ".h", ".c", ".syso", ".pgo", ".mod"}, filepath.Ext(name))
	return isInput && !strings.HasSuffix(name, "_test.go")
}

// stored is a prepared program. Its entry in the cache has a line of JSON, and then the code.
type stored struct {
	Digest       string // of the program as Go wrote it
	Inputs       inputs
	InputsDigest string
	Edited       []toolchain.File // that an [Edit] has got
	EditedDigest string           // of what it has made of them
	Notes        []string         // see [Program.Notes]

	code []byte
}

// readStored reports false if the entry is missing or damaged.
func readStored(entry string) (s stored, ok bool) {
	content, ok := cache.Programs.Read(entry)
	var header []byte
	header, s.code, _ = bytes.Cut(content, []byte("\n"))
	return s, ok && json.Unmarshal(header, &s) == nil
}

func (s stored) write(entry string) error {
	header, err := json.Marshal(s)
	if err != nil {
		return err
	}
	return cache.Programs.Write(entry, slices.Concat(header, []byte("\n"), s.code))
}

// isCurrent reports whether a build would give the same program. To find out, it calls edit, unless that is nil.
func (s stored) isCurrent(g *toolchain.Go, edit Edit) bool {
	now := s.Inputs.read()
	if now.digest != s.InputsDigest {
		return false
	}
	if edit == nil {
		return true
	}
	digest, err := applyEdit(g, edit, s.Edited, now.texts)
	return err == nil && digest == s.EditedDigest
}

// applyEdit changes the texts of some files, and returns a digest of the results.
func applyEdit(g *toolchain.Go, edit Edit, files []toolchain.File, texts map[string][]byte) (digest string, err error) {
	for i, f := range files {
		files[i].Text = texts[f.Path]
	}
	if err := edit(g, files); err != nil {
		return "", err
	}
	var results []string
	for _, f := range files {
		texts[f.Path] = f.Text
		results = append(results, string(f.Text))
	}
	return identity.Digest(results...), nil
}

func (s stored) program(notes ...string) *Program {
	return programOf(identity.AddDigest(s.Digest), s.code, true, slices.Concat(notes, s.Notes))
}
