package wasm

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"go/build"
	"go/build/constraint"
	"io"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/nodes/program/internal/toolchain"
)

// Programs are compiled for WebAssembly, but from the files that their packages have for Linux on x86-64 without cgo. An
// overlay of go build hides the other files. The rule has three exceptions:
//
//   - A package with assembly gets its files for a Linux processor for which it has none.
//   - A package of the user with a file that names wasip1 has chosen its files for the simulation itself.
//   - A package whose Linux files do not compile gets its files for wasip1.

// linuxStd are the packages of the standard library that get their Linux files. The others are equal on both systems, or
// belong to the runtime.
var linuxStd = []string{
	"archive/tar", "crypto/internal/sysrand", "crypto/x509", "internal/poll", "internal/syscall/execenv", "internal/syscall/unix",
	"net", "net/http", "os", "os/exec", "os/user", "syscall", "time",
}

// otherProcessors have 64 bits and are little-endian, like WebAssembly. Few packages have assembly for them.
var otherProcessors = []string{"mips64le", "wasm"}

// sysUnix is the only package that keeps its files for x86-64 despite its assembly, which [withoutAssembly] replaces.
const sysUnix = "golang.org/x/sys/unix"

// A linuxBuild is one attempt to compile a program.
type linuxBuild struct {
	request
	selected *toolchain.Go     // by the module
	tool     *toolchain.Go     // the same, or its copy
	adapted  map[string][]byte // files of its standard library
	scratch  string            // a folder for the files of the overlay

	plain   map[string]bool   // packages that keep their files for wasip1
	changed map[string]bool   // packages that do not
	replace map[string]string // the overlay: for each path, the file with its content, or "" to hide it
	origins []string          // for each file in scratch, the file from which it was made

	all            []*listed
	before         snapshot // of their inputs
	wasUndisturbed bool     // no input has changed until the compiler has ended
	result         stored
}

// listed is a package as go list prints it.
type listed struct {
	ImportPath, Dir                      string
	Standard                             bool
	GoFiles, SFiles, EmbedFiles, Imports []string
	Module                               *listedModule
}

type listedModule struct {
	Path, Version, Dir, GoMod string
	Main                      bool
	Replace                   *listedModule
}

// own reports whether the module is in a folder of the user.
func (m *listedModule) own() bool {
	return m == nil || m.Main || m.Replace != nil && m.Replace.Version == ""
}

// build runs go build with some flags. If that fails, it returns the output of the compiler for the Linux files.
func (b *linuxBuild) build(flags ...string) (problems string, err error) {
	b.plain = map[string]bool{}
	for {
		overlay, err := b.overlay()
		if err != nil {
			return "", err
		}
		args := slices.Concat([]string{"build", "-overlay", overlay, b.tagsFlag()}, flags, []string{"."})
		if _, err = b.tool.With("GOTMPDIR=" + b.scratch).Run(args...); err == nil {
			return "", nil
		}
		problems = cmp.Or(problems, b.withOrigins(err.Error()))
		var broken []string
		for _, m := range brokenPackage.FindAllStringSubmatch(err.Error(), -1) {
			if path := m[1] + m[2]; b.changed[path] && !b.plain[path] && !slices.Contains(linuxStd, path) {
				broken = append(broken, path)
			}
		}
		// A compiler that was killed, or a file that was being edited, says nothing about a package.
		if broken == nil || strings.Contains(err.Error(), "signal: ") || !b.isUndisturbed() {
			return problems, nil
		}
		for _, path := range broken {
			b.plain[path] = true
		}
	}
}

// tagsFlag adds the time zones to the program, so that they do not depend on the machine that runs the simulation.
func (b *linuxBuild) tagsFlag() string {
	return "-tags=" + strings.Join(append([]string{"timetzdata"}, b.tags...), ",")
}

// list returns some packages and all that they import on Linux. Each comes after its imports.
func (b *linuxBuild) list(paths ...string) ([]*listed, error) {
	args := []string{"list", "-e", "-deps", b.tagsFlag(), "-json=ImportPath,Dir,Standard,GoFiles,SFiles,EmbedFiles,Imports,Module"}
	out, err := b.tool.With("GOOS=linux", "GOARCH=amd64", "GOAMD64=v1").Run(append(args, paths...)...)
	if err != nil {
		return nil, err
	}
	var all []*listed
	for d := json.NewDecoder(bytes.NewReader(out)); d.More(); {
		p := &listed{}
		if err := d.Decode(p); err != nil {
			return nil, fmt.Errorf("go list: %w", err)
		}
		all = append(all, p)
	}
	return all, nil
}

// packages returns the packages of the program, each with the files that it gets.
func (b *linuxBuild) packages() ([]*listed, error) {
	var all []*listed
	seen := map[string]bool{"C": true}
	for wanted := append([]string{"."}, linuxStd...); len(wanted) > 0; {
		found, err := b.list(wanted...)
		if err != nil {
			return nil, err
		}
		for _, path := range wanted { // also those that go list does not print
			found = append(found, &listed{ImportPath: path})
		}
		wanted = nil
		for _, p := range found {
			if seen[p.ImportPath] {
				continue
			}
			if seen[p.ImportPath] = true; p.Dir != "" && (!p.Standard || slices.Contains(linuxStd, p.ImportPath)) {
				b.choose(p)
				all = append(all, p)
				wanted = append(wanted, p.Imports...) // other files can have other imports
			}
		}
		wanted = slices.DeleteFunc(wanted, func(path string) bool { return seen[path] })
	}
	return all, nil
}

// context selects files as the installed Go does for a system.
func (b *linuxBuild) context(goos, goarch string) *build.Context {
	return b.tool.Context(goos, goarch, b.tags)
}

// choose applies the exceptions to the files that go list has found.
func (b *linuxBuild) choose(p *listed) {
	use := func(goos, goarch string) {
		found, _ := b.context(goos, goarch).ImportDir(p.Dir, 0) // the compiler will report what is wrong
		p.GoFiles, p.SFiles, p.Imports = found.GoFiles, found.SFiles, found.Imports
	}
	switch {
	case b.plain[p.ImportPath], !p.Standard && p.Module.own() && b.namesWasip1(p.Dir):
		use("wasip1", "wasm")
	case p.Standard, p.ImportPath == sysUnix:
		p.SFiles = nil
	default:
		for _, goarch := range otherProcessors {
			if hasAssembly(p) {
				use("linux", goarch)
			}
		}
	}
}

// hasAssembly ignores empty files, which only allow declarations without a body.
func hasAssembly(p *listed) bool {
	return slices.ContainsFunc(p.SFiles, func(name string) bool {
		text, err := os.ReadFile(filepath.Join(p.Dir, name))
		return err != nil || bytes.Contains(text, []byte("TEXT"))
	})
}

func (b *linuxBuild) namesWasip1(dir string) bool {
	found, _ := b.context("linux", "amd64").ImportDir(dir, 0)
	return slices.Contains(found.AllTags, "wasip1")
}

// overlay returns the name of the file for the flag -overlay.
func (b *linuxBuild) overlay() (name string, err error) {
	b.replace, b.changed = map[string]string{}, map[string]bool{}
	if b.all, err = b.packagesWithAssertions(); err != nil {
		return "", err
	}
	texts, err := b.freeze()
	if err != nil {
		return "", err
	}
	patched := map[string][]byte{}
	for name, text := range b.adapted { // order-free: it fills a map
		patched[b.tool.Source(name)] = text
	}
	moved := map[string]string{} // the new folders of modules, by their old ones
	for _, p := range b.all {
		if b.changed[p.ImportPath], err = b.differs(p); err != nil {
			return "", err
		}
		if m := p.Module; b.changed[p.ImportPath] && m != nil && b.tool.InModuleCache(m.Dir) {
			moved[m.Dir] = ""
		}
	}
	if err := b.moveModules(moved); err != nil {
		return "", err
	}
	for _, p := range b.all {
		to := p.Dir
		if m := p.Module; m != nil && moved[m.Dir] != "" {
			to = moved[m.Dir] + strings.TrimPrefix(p.Dir, m.Dir)
		}
		if to != p.Dir || b.changed[p.ImportPath] {
			err = errors.Join(err, b.show(p, to, patched, texts))
		} else if b.canChange(p) {
			err = errors.Join(err, b.showFrozen(p, texts))
		}
	}
	for _, path := range slices.Sorted(maps.Keys(patched)) {
		err = errors.Join(err, b.put(path, path, patched[path]))
	}
	list, jsonErr := json.Marshal(map[string]any{"Replace": b.replace})
	name = filepath.Join(b.scratch, "overlay.json")
	return name, errors.Join(err, jsonErr, os.WriteFile(name, list, 0o644))
}

// native returns the files that go build would compile without an overlay.
func (b *linuxBuild) native(dir string) ([]string, error) {
	entries, err := os.ReadDir(dir)
	c := b.context("wasip1", "wasm")
	var names []string
	for _, e := range entries {
		name := e.Name()
		if ext := filepath.Ext(name); e.IsDir() || ext != ".go" && ext != ".s" || strings.HasSuffix(name, "_test.go") {
			continue
		}
		if ok, _ := c.MatchFile(dir, name); ok {
			names = append(names, name)
		}
	}
	return names, err
}

// differs reports whether the package needs an overlay.
func (b *linuxBuild) differs(p *listed) (bool, error) {
	names, err := b.native(p.Dir)
	names = slices.DeleteFunc(names, func(name string) bool { return filepath.Ext(name) == ".s" })
	return len(p.GoFiles) > 0 && !slices.Equal(names, p.GoFiles), err
}

// moveModules gives modules folders that exist only in the overlay, because an overlay must not change the module cache.
// Their paths are relative, because the program contains them, and must be equal on all machines.
func (b *linuxBuild) moveModules(moved map[string]string) error {
	if len(moved) == 0 {
		return nil
	}
	file, command := b.tool.Root()
	edit := []string{command, "edit", "-print"}
	for _, p := range b.all {
		m := p.Module
		if m == nil {
			continue
		}
		if to, wanted := moved[m.Dir]; !wanted || to != "" {
			continue
		}
		folder := "_linux/" + m.Path + "_" + m.Version // go work edit takes @ for the start of a version
		moved[m.Dir] = filepath.Join(filepath.Dir(file), filepath.FromSlash(folder))
		b.replace[filepath.Join(moved[m.Dir], "go.mod")] = m.GoMod
		edit = append(edit, "-replace="+m.Path+"@"+m.Version+"=./"+folder)
	}
	out, err := b.tool.Run(append(edit, file)...)
	if err != nil {
		return err
	}
	return b.put(file, file, out)
}

// show makes the chosen files of a package, and no others, appear in a folder. It removes from patched the files that it has used.
func (b *linuxBuild) show(p *listed, to string, patched, frozen map[string][]byte) error {
	native, err := b.native(p.Dir)
	if err != nil {
		return err
	}
	for _, name := range native {
		b.replace[filepath.Join(to, name)] = ""
	}
	for _, name := range p.EmbedFiles {
		if err := b.putEmbedded(filepath.Join(to, name), filepath.Join(p.Dir, name), frozen); err != nil {
			return err
		}
	}
	for _, name := range p.GoFiles {
		from := filepath.Join(p.Dir, name)
		text, isPatched := patched[from]
		delete(patched, from)
		if !isPatched {
			text = frozen[from]
		}
		if text == nil {
			if text, err = os.ReadFile(from); err != nil {
				return err
			}
		}
		if isPatched || p.ImportPath == sysUnix || !slices.Contains(native, name) {
			if text = toolchain.Unix(text); p.ImportPath == sysUnix {
				text = withoutAssembly(text)
			}
			name, text = neutralName(name), withoutConstraints(text)
		}
		if err := b.putGo(filepath.Join(to, name), from, text); err != nil {
			return err
		}
	}
	return nil
}

// neutralName turns a name such as lock_linux.go into lock_linux_.go, which is compiled for all systems.
func neutralName(name string) string {
	c := build.Context{GOOS: "wasip1", GOARCH: "wasm", Compiler: "gc"}
	c.OpenFile = func(string) (io.ReadCloser, error) { return io.NopCloser(strings.NewReader("package p")), nil }
	if ok, _ := c.MatchFile("", name); ok {
		return name
	}
	return strings.Replace(name, ".", "_.", 1)
}

var (
	constraintLine = regexp.MustCompile(`(?m)^//(?:go:build|\s*\+build)\b.*$`)
	packageClause  = regexp.MustCompile(`(?m)^package\s`)
)

// withoutConstraints keeps the numbers of all lines, and the version of Go that the file asks for.
func withoutConstraints(text []byte) []byte {
	end := len(text)
	if all := packageClause.FindIndex(text); all != nil {
		end = all[0]
	}
	head := constraintLine.ReplaceAllFunc(text[:end], func(line []byte) []byte {
		if x, err := constraint.Parse(string(line)); err == nil && constraint.IsGoBuild(string(line)) && constraint.GoVersion(x) != "" {
			return []byte("//go:build " + constraint.GoVersion(x))
		}
		return nil
	})
	return append(head, text[end:]...)
}

var assemblyFunction = regexp.MustCompile(`(?m)^(?://go:noescape\n)?func ((?:Raw)?Syscall(?:6|NoError)?|gettimeofday)\([^{\n]*\)$`)

// withoutAssembly gives bodies to the functions that x/sys/unix has in assembly.
func withoutAssembly(text []byte) []byte {
	return assemblyFunction.ReplaceAllFunc(text, func(declaration []byte) []byte {
		name := string(assemblyFunction.FindSubmatch(declaration)[1])
		body := "return syscall." + name + "(trap, a1, a2, a3)"
		switch {
		case name == "gettimeofday":
			return []byte("func gettimeofday(tv *Timeval) syscall.Errno {\n" +
				"var t syscall.Timeval; syscall.Gettimeofday(&t); tv.Sec, tv.Usec = t.Sec, t.Usec; return 0 }")
		case strings.HasSuffix(name, "NoError"):
			body = "r1, r2, _ = Syscall(trap, a1, a2, a3); return"
		case strings.HasSuffix(name, "6"):
			body = "return syscall." + name + "(trap, a1, a2, a3, a4, a5, a6)"
		}
		return fmt.Appendf(nil, "//go:uintptrescapes\n%s { %s }", declaration, body)
	})
}
