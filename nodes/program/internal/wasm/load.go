package wasm

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"runtime/debug"
	"strings"
	"sync"

	"github.com/orrery-sim/orrery/internal/base/local"
	"github.com/orrery-sim/orrery/internal/result/identity"
)

// Program is a compiled program. Any number of nodes and worlds can run it, also in parallel.
type Program struct {
	Digest   string // of the file
	HasSpans bool   // it has the OTLP exporter of OpenTelemetry

	// Notes are for reports. Each continues a sentence that begins with the name of the program, such as "was built by go1.27.3".
	Notes []string

	isGo      bool         // it never waits in a read, because its runtime polls
	asserts   bool         // it has the Antithesis SDK
	translate func() error // sets the machine code, at its first call
	machineCode
}

// loaded has the programs of this process by their digests and notes.
var loaded sync.Map

// Load translates a WebAssembly file for WASI preview 1 into machine code.
func Load(wasm []byte) (*Program, error) {
	digest, from := identity.AddProgram(wasm), otherCompiler
	if known, ok := loaded.Load(digest); ok {
		return known.(*Program), known.(*Program).Translate()
	}
	if bytes.Contains(wasm, []byte(mark)) {
		from = anyGo
	}
	prepared, err := prepare(wasm, from)
	if err != nil {
		return nil, err
	}
	prog := programOf(digest, prepared, from == anyGo, nil)
	return prog, prog.Translate()
}

// programOf returns the same program for the same digest, so that a process translates it once.
func programOf(digest string, prepared []byte, isGo bool, notes []string) *Program {
	outline := outlineOf(prepared, digest) // it has all texts of the program
	prog := &Program{Digest: digest, Notes: notes, isGo: isGo, asserts: bytes.Contains(outline, []byte(assertionsVariable))}
	prog.HasSpans = bytes.Contains(outline, []byte("go.opentelemetry.io/otel/exporters/otlp/otlptrace"))
	prog.translate = sync.OnceValue(func() error { return prog.toMachineCode(prepared, outline) })
	known, _ := loaded.LoadOrStore(digest+strings.Join(notes, "\n"), prog)
	return known.(*Program)
}

// Translate makes the machine code, or finds it in the cache. That can take a minute, so it must not happen within a run.
func (prog *Program) Translate() error { return prog.translate() }

func (prog *Program) toMachineCode(prepared, outline []byte) (err error) {
	const large = 16 << 20
	if len(prepared) > large {
		defer debug.FreeOSMemory() // the garbage of the translation is larger than the program
	}
	var isStored bool
	if prog.machineCode, isStored = findMachineCode(outline); !isStored {
		defer local.Meanwhile(os.Stderr, fmt.Sprintf("translating %d MB of WebAssembly into machine code", len(prepared)/1e6))()
		if prog.machineCode, err = makeMachineCode(prepared, outline); err != nil {
			return fmt.Errorf("WebAssembly: %w", err)
		}
	}
	if len(prepared) > large {
		useHugePages()
	}
	if prog.code.ExportedFunctions()["_start"] == nil || prog.code.ExportedMemories()["memory"] == nil {
		return errors.New("this is a WebAssembly library: expected a program, which has a main function")
	}
	return prog.addCalls(context.Background())
}
