package wasm

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/local"
	"github.com/orrery-sim/orrery/internal/base/textfile"
	"github.com/orrery-sim/orrery/internal/result/identity"
	"github.com/orrery-sim/orrery/nodes/program/internal/cache"
	"github.com/orrery-sim/orrery/nodes/program/internal/toolchain"
)

// Build compiles the main package pkg, seen from the folder dir, or loads the WebAssembly file of that name.
func Build(dir, pkg string, tags ...string) (*Program, error) {
	if dir = filepath.Join(dir, pkg); filepath.IsAbs(pkg) { // it may be in a module of its own
		dir = pkg
	}
	if textfile.Ext(pkg) == ".wasm" {
		wasm, err := os.ReadFile(dir)
		if err != nil {
			return nil, err
		}
		return Load(wasm)
	}
	return translated(request{dir: dir, name: pkg, tags: tags, isOwn: true}.program())
}

// Compile is [Build] for the folder of a third party's program, which messages call by a name. The caller must call
// [Program.Translate] before the program runs.
func Compile(dir, name string, tags []string) (*Program, error) {
	return request{dir: dir, name: name, tags: tags}.program()
}

// Edit changes the texts with which the files of the user's modules are compiled. One build can call it several times, and the
// last call counts.
type Edit func(g *toolchain.Go, files []toolchain.File) error

// BuildEdited is [Build] for the package in a folder, with changes to the files of the user's modules.
func BuildEdited(folder string, tags []string, edit Edit) (*Program, error) {
	return translated(request{dir: folder, name: folder, tags: tags, isOwn: true, edit: edit}.program())
}

func translated(prog *Program, err error) (*Program, error) {
	if err != nil {
		return nil, err
	}
	return prog, prog.Translate()
}

// A request says which program to build.
type request struct {
	dir, name string
	tags      []string
	isOwn     bool // the user has written it
	edit      Edit // or nil
}

// program builds with the Go of the module. If that cannot be adapted, it takes a tested one.
func (r request) program() (prog *Program, err error) {
	if r.dir, err = filepath.Abs(r.dir); err != nil {
		return nil, err
	}
	if _, err := os.Stat(r.dir); err != nil {
		return nil, fmt.Errorf("there is no folder %s", r.dir)
	}
	g, err := toolchain.Find(r.dir)
	if err != nil {
		return nil, fmt.Errorf("cannot build %s: %w", r.name, err)
	}
	s, err := r.stored(g)
	if refusal, ok := errors.AsType[*toolchain.Unadaptable](err); ok {
		return r.substitute(g, refusal)
	}
	if err != nil {
		return nil, err
	}
	switch {
	case !g.IsTested():
		return s.program(fmt.Sprintf("was built by %s, with which this Orrery is not tested", g.GOVERSION)), nil
	case g.GOVERSION != runtime.Version(): // orrery version names only the latter
		return s.program("was built by " + g.GOVERSION), nil
	}
	return s.program(), nil
}

func (r request) substitute(g *toolchain.Go, refusal *toolchain.Unadaptable) (*Program, error) {
	problems := fmt.Errorf("cannot build %s: %w", r.name, refusal)
	for other, err := range g.Substitutes() {
		var s stored
		if err == nil {
			s, err = r.stored(other)
		}
		if err == nil {
			reason, _, _ := strings.Cut(refusal.Error(), "\n")
			note := fmt.Sprintf("was built by %s instead, because Orrery %s", other.GOVERSION, reason)
			fmt.Fprintln(os.Stderr, r.name, note) // a test in Go has no report
			return s.program(note), nil
		}
		problems = fmt.Errorf("%w\nanother version of Go does not help: %w", problems, err)
	}
	return nil, fmt.Errorf("%w\nhint: use a newer Orrery, or let the line go in go.mod allow %s",
		problems, strings.Join(toolchain.Tested, " or "))
}

// stored returns the prepared program from the cache, or else builds it.
func (r request) stored(g *toolchain.Go) (stored, error) {
	key := identity.Digest(recipeDigest(), r.dir, fmt.Sprintf("%q %q %t %t", g.Settings, r.tags, r.isOwn, r.edit != nil))
	entry := "program-" + key
	s, isStored := readStored(entry)
	if isStored && s.isCurrent(g, r.edit) {
		return s, nil
	}
	if !isStored {
		fmt.Fprintf(os.Stderr, "building %s for the simulation: the first time takes up to a minute, for a large server several\n", r.name)
	}
	b, wasm, err := r.compile(g)
	if err != nil {
		return stored{}, err
	}
	s = b.result
	s.Digest = identity.AddProgram(wasm)
	if s.code, err = prepare(wasm, ownBuild); err != nil {
		return stored{}, err
	}
	if b.wasUndisturbed {
		_ = s.write(entry) // without it, the next start builds again
	}
	return s, nil
}

// compile returns the program as Go writes it. If the user changes a file meanwhile, it begins again.
func (r request) compile(g *toolchain.Go) (b *linuxBuild, wasm []byte, err error) {
	const attempts = 3
	defer local.Meanwhile(os.Stderr, "building "+r.name)()
	for range attempts {
		if b, err = newBuild(r, g); err != nil {
			return nil, nil, fmt.Errorf("cannot build %s: %w", r.name, err)
		}
		wasm, err = b.compile()
		if b.wasUndisturbed = b.isUndisturbed(); b.wasUndisturbed {
			break
		}
	}
	return b, wasm, err
}

func newBuild(r request, g *toolchain.Go) (b *linuxBuild, err error) {
	b = &linuxBuild{request: r, selected: g}
	if b.tool, err = g.ForOverlays(); err != nil {
		return nil, err
	}
	b.adapted, err = b.tool.Adapt()
	return b, err
}

func (b *linuxBuild) compile() ([]byte, error) {
	scratch, err := cache.Programs.Scratch()
	if err != nil {
		return nil, fmt.Errorf("cannot build %s: %w", b.name, err)
	}
	defer scratch.Remove()
	b.scratch = scratch.Dir
	to := filepath.Join(b.scratch, "program.wasm")
	problems, err := b.build("-buildvcs=false", "-ldflags=-s -w", "-o", to)
	if err != nil {
		return nil, fmt.Errorf("cannot build %s: %w", b.name, err)
	}
	if problems != "" {
		return nil, b.explain(problems)
	}
	wasm, err := os.ReadFile(to)
	if err == nil && !bytes.HasPrefix(wasm, []byte("\x00asm")) {
		return nil, fmt.Errorf("%s is not a program: expected a folder with package main", b.name)
	}
	return wasm, err
}
