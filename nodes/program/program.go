package program

import (
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/orrery-sim/orrery/internal/base/locate"
	"github.com/orrery-sim/orrery/internal/base/textfile"
	"github.com/orrery-sim/orrery/nodes/program/internal/toolchain"
	"github.com/orrery-sim/orrery/nodes/program/internal/wasm"
	"github.com/orrery-sim/orrery/sim"
)

// Program is a compiled program. Any number of nodes and worlds can run it, also in parallel.
type Program struct{ code *wasm.Program }

// Build compiles a main package for the simulation. The package is a path such as ./cmd/server, seen from
// the folder dir. The first build of a program takes up to a minute. Later ones compile only what has
// changed: compiled code is in the user's cache folder, which gets no larger than 2 GiB.
//
// Nothing of the program runs during the build, and neither does a C compiler or another tool.
//
// The path can also be that of a WebAssembly file, such as node.wasm, which any language can have.
func Build(dir, pkg string) (*Program, error) {
	code, err := wasm.Build(dir, pkg)
	if err != nil {
		return nil, err
	}
	if !filepath.IsAbs(pkg) {
		pkg = filepath.Join(dir, pkg)
	}
	if note := toolchain.FlagsNote(pkg); note != "" && textfile.Ext(pkg) != ".wasm" {
		fmt.Fprintln(os.Stderr, pkg, note) // a test in Go has no report
	}
	return newProgram(code, locate.NoteSource(pkg))
}

// Load returns the program in a WebAssembly file for WASI preview 1, which any language can have. Only [Build]
// gives programs the network. The first load of a program takes up to several seconds, because it translates the
// program into machine code.
func Load(file []byte) (*Program, error) { return newProgram(wasm.Load(file)) }

func newProgram(code *wasm.Program, err error) (*Program, error) {
	if err != nil {
		return nil, err
	}
	return &Program{code}, nil
}

// Options describe how a node runs a program. The zero value runs it once, without arguments.
type Options struct {
	Args []string // after the program's name
	Env  []string // "NAME=value"; the program sees no other variables, except HOSTNAME, HOME and PWD

	// Restart says when the program starts again after it has ended by itself. If it does not, and its
	// exit status is not 0, the run ends as violated, with the last lines that it printed.
	Restart      Restart
	RestartAfter time.Duration // 0 means 100 ms, as with systemd
}

// Restart is a restart policy, as in Compose files.
type Restart string

// The restart policies.
const (
	Never     Restart = "" // "no" in Compose files
	OnFailure Restart = "on-failure"
	Always    Restart = "always"
)

// Boot returns the boot function of a node that runs the program.
func (prog *Program) Boot(o Options) func(p *sim.Proc) {
	return prog.code.Boot(wasm.Options{
		Args:             o.Args,
		Env:              o.Env,
		RestartOnSuccess: o.Restart == Always,
		RestartOnFailure: o.Restart == Always || o.Restart == OnFailure,
		RestartAfter:     o.RestartAfter,
	})
}
