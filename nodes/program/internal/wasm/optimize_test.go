package wasm

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// native is what testdata/forms prints on Linux.
const native = `trees 152680 11
stacks -201220 5997000 102
runtime error: invalid memory address or nil pointer dereference
runtime error: index out of range [2] with length 0
runtime error: integer divide by zero
no panic -1 10
EOF
loops 261`

func compileForms(t *testing.T) []byte {
	if testing.Short() {
		t.Skip("building a program takes too long")
	}
	r, g := requestFor(t, "testdata/forms")
	_, wasm, err := r.compile(g)
	if err != nil {
		t.Fatal(err)
	}
	return wasm
}

// runPrepared returns what a program prints, and the virtual CPU time that it takes.
func runPrepared(t *testing.T, wasm []byte, from source) (printed string, used time.Duration) {
	prepared, err := prepare(wasm, from)
	if err != nil {
		t.Fatal(err)
	}
	prog := &Program{isGo: true}
	if err := prog.toMachineCode(prepared, outlineOf(prepared, "")); err != nil {
		t.Fatal(err)
	}
	var lines []string
	var process Process
	w := sim.New(sim.Config{})
	defer w.Close()
	w.Node("a", prog.Boot(Options{
		Started: func(p Process) { process = p },
		Printed: func(_ *sim.Proc, line string) { lines = append(lines, line) },
	}))
	w.Run(time.Minute)
	return strings.Join(lines, "\n"), process.g.used
}

func TestOptimizedProgram(t *testing.T) {
	wasm := compileForms(t)
	t.Run("computes and counts as the original", func(t *testing.T) {
		printed, used := runPrepared(t, wasm, ownBuild)
		if printed != native {
			t.Errorf("it prints\n%s\nexpected\n%s", printed, native)
		}
		if _, original := runPrepared(t, wasm, anyGo); (used - original).Abs() > original/1000 {
			t.Errorf("it takes %v of virtual time, the original %v", used, original)
		}
	})
	t.Run("has few functions of another form", func(t *testing.T) { // a new release of Go could change the form
		d := sectionOf(wasm, sectionCode)
		var f function
		all, others := d.uint(), 0
		for range all {
			if !f.read(d.take(d.uint())) {
				others++
			}
		}
		if all == 0 || others > all/10 {
			t.Errorf("%d of %d functions are not optimized", others, all)
		}
	})
	t.Run("can enter where the runtime recovers", func(t *testing.T) {
		d, positions, checked := sectionOf(wasm, sectionCode), recoveryPositions(t, wasm), 0
		var f function
		for i := range d.uint() {
			if f.read(d.take(d.uint())) && i < len(positions) && positions[i] != 0 {
				if checked++; !f.sections[f.table[positions[i]]].searched {
					t.Errorf("function %d cannot be entered at position %d", i, positions[i])
				}
			}
		}
		if t.Log(checked, "functions"); checked < 10 { // most are in the standard library, so the number depends on Go
			t.Errorf("only %d functions can recover", checked)
		}
	})
}

func sectionOf(wasm []byte, id byte) decoder {
	d := decoder{b: wasm[len(header):]}
	for d.byte() != id && !d.bad {
		d.take(d.uint())
	}
	return decoder{b: d.take(d.uint())}
}

// recoveryPositions returns the field deferreturn of each function in the table of Go's runtime, see runtime.pcHeader.
func recoveryPositions(t *testing.T, wasm []byte) (positions []int) {
	d := sectionOf(wasm, sectionData)
	var memory []byte
	for range d.uint() {
		d.take(2)
		at := d.int()
		d.byte()
		data := d.take(d.uint())
		memory = append(memory, make([]byte, max(at+len(data)-len(memory), 0))...)
		copy(memory[at:], data)
	}
	start := bytes.Index(memory, []byte("\xf1\xff\xff\xff\x00\x00\x01\x08"))
	if start < 0 {
		t.Fatal("the program has no table of functions")
	}
	table := memory[start+int(order.Uint64(memory[start+64:])):]
	for i := range order.Uint64(memory[start+8:]) {
		positions = append(positions, int(order.Uint32(table[order.Uint32(table[8*i+4:])+12:])))
	}
	return positions
}

// Any store through a pointer can change a word on the stack, and any branch can skip an access.
func TestSharedChecks(t *testing.T) {
	var (
		argument = []byte{opGetLocal, localSP, opLoad64, 3, 8, opWrap}
		first    = slices.Concat(argument, []byte{opLoad64, 3, 0, opDrop})
		second   = slices.Concat(argument, []byte{opLoad64, 3, 40, opDrop})
	)
	for _, c := range []struct {
		name    string
		between []byte
		reuses  bool
		bound   int
	}{
		{"nothing", nil, true, 48},
		{"a store to another word", []byte{opGetLocal, localSP, opConst, 0, opStore, 2, 16}, true, 48},
		{"a store to half of the word", []byte{opGetLocal, localSP, opConst, 0, opStore, 2, 12}, false, 0},
		{"a store through a pointer", []byte{opGetGlobal, 1, opWrap, opConst, 0, opStore, 2, 0}, false, 0},
		{"a branch", []byte{opConst, 0, opIf, noType, opUnreachable, opEnd}, true, 0},
	} {
		start := []byte{1, 1, typeI32, opGetGlobal, globalSP, opSetLocal, localSP, opBlock, noType, opGetLocal, 0, opTable, 0, 0, opEnd}
		var f function
		if !f.read(slices.Concat(start, first, c.between, second, []byte{opUnreachable, opEnd})) {
			t.Fatalf("%s: the function does not have Go's form", c.name)
		}
		new(tracer).shareChecks(&f)
		saves := slices.IndexFunc(f.body, func(x instruction) bool { return x.change == savesPointer })
		reuses := slices.ContainsFunc(f.body, func(x instruction) bool { return x.change == reusesPointer })
		if bound := f.body[saves].bound; reuses != c.reuses || bound != c.bound {
			t.Errorf("after %s: reuses the pointer: %v, first check of %d bytes; expected %v and %d", c.name, reuses, bound, c.reuses, c.bound)
		}
	}
}
