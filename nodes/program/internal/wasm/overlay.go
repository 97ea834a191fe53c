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

// A linuxBuild compiles one program.
type linuxBuild struct {
	tool         toolchain
	dir, command string   // where and how go runs
	env          []string // of go
	cache        string
	target       string // the main package, as go build takes it
	tags         []string

	plain   map[string]bool   // packages that keep their files for wasip1
	changed map[string]bool   // packages that do not
	replace map[string]string // the overlay: for each path, the file with its content, or "" to hide it

	result stored // has the inputs, as they were before the compiler ran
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

// build runs go build with some flags. If that fails, the error has the output of the compiler for the Linux files.
func (b *linuxBuild) build(flags ...string) (problems, err error) {
	b.plain = map[string]bool{}
	for {
		overlay, err := b.overlay()
		if err != nil {
			return nil, err
		}
		args := slices.Concat([]string{"build", "-overlay", overlay, b.tagsFlag()}, flags, []string{b.target})
		if _, err = run(b.dir, b.env, b.command, args...); err == nil {
			return nil, nil
		}
		problems = cmp.Or(problems, err)
		before := len(b.plain)
		for _, m := range brokenPackage.FindAllStringSubmatch(err.Error(), -1) {
			if broken := m[1] + m[2]; b.changed[broken] && !slices.Contains(linuxStd, broken) {
				b.plain[broken] = true
			}
		}
		if len(b.plain) == before {
			return problems, nil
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
	env := slices.Concat(b.env, []string{"GOOS=linux", "GOARCH=amd64", "GOAMD64=v1"})
	out, err := run(b.dir, env, b.command, append(args, paths...)...)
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
	for wanted := append([]string{b.target}, linuxStd...); len(wanted) > 0; {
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
	c := &build.Context{GOOS: goos, GOARCH: goarch, Compiler: "gc", BuildTags: b.tags}
	for minor := range b.tool.minor() {
		c.ReleaseTags = append(c.ReleaseTags, fmt.Sprintf("go1.%d", minor+1))
	}
	c.ToolTags = slices.DeleteFunc(slices.Clone(build.Default.ToolTags), func(tag string) bool {
		return !strings.HasPrefix(tag, "goexperiment.")
	})
	return c
}

// choose applies the exceptions to the files that go list has found.
func (b *linuxBuild) choose(p *listed) {
	use := func(goos, goarch string) {
		found, _ := b.context(goos, goarch).ImportDir(p.Dir, 0) // the compiler will report what is wrong
		p.GoFiles, p.SFiles, p.Imports = found.GoFiles, found.SFiles, found.Imports
	}
	switch {
	case b.plain[p.ImportPath], !p.Standard && p.Module.own() && namesWasip1(p.Dir):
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

func namesWasip1(dir string) bool {
	found, _ := build.Default.ImportDir(dir, 0)
	return slices.Contains(found.AllTags, "wasip1")
}

// overlay returns the name of the file for the flag -overlay.
func (b *linuxBuild) overlay() (string, error) {
	b.replace, b.changed = map[string]string{}, map[string]bool{}
	patched, err := b.tool.patched()
	if err != nil {
		return "", err
	}
	all, err := b.packages()
	if err != nil {
		return "", err
	}
	if b.result.Inputs, err = b.inputsOf(all); err != nil {
		return "", err
	}
	b.result.InputsDigest = b.result.Inputs.digest()
	moved := map[string]string{} // the new folders of modules, by their old ones
	for _, p := range all {
		if b.changed[p.ImportPath], err = b.differs(p); err != nil {
			return "", err
		}
		if m := p.Module; b.changed[p.ImportPath] && m != nil && strings.HasPrefix(m.Dir, b.tool.GOMODCACHE) {
			moved[m.Dir] = ""
		}
	}
	if err := b.moveModules(all, moved); err != nil {
		return "", err
	}
	for _, p := range all {
		to := p.Dir
		if m := p.Module; m != nil && moved[m.Dir] != "" {
			to = moved[m.Dir] + strings.TrimPrefix(p.Dir, m.Dir)
		}
		if to != p.Dir || b.changed[p.ImportPath] {
			err = errors.Join(err, b.show(p, to, patched))
		}
	}
	for _, path := range slices.Sorted(maps.Keys(patched)) {
		err = errors.Join(err, b.put(path, patched[path]))
	}
	list, jsonErr := json.Marshal(map[string]any{"Replace": b.replace})
	name := filepath.Join(b.cache, "overlay", fmt.Sprintf("%016x.json", hash(string(list))))
	return name, errors.Join(err, jsonErr, write(name, list))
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
func (b *linuxBuild) moveModules(all []*listed, moved map[string]string) error {
	if len(moved) == 0 {
		return nil
	}
	kind, file := "mod", b.tool.GOMOD
	if work := b.tool.GOWORK; work != "" && work != "off" {
		kind, file = "work", work
	}
	edit := []string{kind, "edit", "-print"}
	for _, p := range all {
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
	out, err := run(b.dir, b.env, b.command, append(edit, file)...)
	if err != nil {
		return err
	}
	return b.put(file, out)
}

// show makes the chosen files of a package, and no others, appear in a folder. It removes from patched the files that it has used.
func (b *linuxBuild) show(p *listed, to string, patched map[string][]byte) error {
	native, err := b.native(p.Dir)
	if err != nil {
		return err
	}
	for _, name := range native {
		b.replace[filepath.Join(to, name)] = ""
	}
	for _, name := range p.EmbedFiles {
		b.replace[filepath.Join(to, name)] = filepath.Join(p.Dir, name)
	}
	for _, name := range p.GoFiles {
		from := filepath.Join(p.Dir, name)
		text := patched[from]
		if text == nil && p.ImportPath != sysUnix && slices.Contains(native, name) {
			b.replace[filepath.Join(to, name)] = from
			continue
		}
		if delete(patched, from); text == nil {
			if text, err = os.ReadFile(from); err != nil {
				return err
			}
		}
		if p.ImportPath == sysUnix {
			text = withoutAssembly(text)
		}
		if err := b.put(filepath.Join(to, neutralName(name)), withoutConstraints(text)); err != nil {
			return err
		}
	}
	return nil
}

// put gives a path of the overlay a content.
func (b *linuxBuild) put(path string, text []byte) error {
	b.replace[path] = filepath.Join(b.cache, "overlay", fmt.Sprintf("%016x", hash(string(text))), filepath.Base(path))
	return write(b.replace[path], text)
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
