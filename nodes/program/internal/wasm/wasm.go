package wasm

import (
	"bytes"
	"encoding/binary"
	"errors"
	"slices"
)

// This file changes the WebAssembly code of programs:
//
//   - Every loop counts down a global variable, and calls the host when it reaches 0. So the simulation
//     knows how much a program computes, and an endless loop does not block it. Go also begins each function
//     that calls others with a loop.
//   - If Go's linker has written the program, data segments that are close to each other are joined. There are
//     thousands, which slow down each start.
//   - If [Build] has compiled the program, an [optimizer] rewrites its functions.

const (
	header         = "\x00asm\x01\x00\x00\x00"
	countdownName  = "orrery_countdown"
	countdownStart = 500_000
	mark           = "Go cmd/compile" // in all programs that Go has compiled
)

var (
	errWasm      = errors.New("this is not a WebAssembly program for WASI preview 1\nhint: compile it for wasm32-wasip1, which is GOOS=wasip1 GOARCH=wasm in Go")
	errComponent = errors.New("this is a WebAssembly component, for WASI preview 2\nhint: compile it for wasm32-wasip1 instead of wasm32-wasip2")
)

// Sections of a module.
const (
	sectionCustom = 0
	sectionImport = 2
	sectionMemory = 5
	sectionGlobal = 6
	sectionExport = 7
	sectionCode   = 10
	sectionData   = 11
)

// Instructions that the code below needs to know.
const (
	opUnreachable  = 0x00
	opNop          = 0x01
	opBlock        = 0x02
	opLoop         = 0x03
	opIf           = 0x04
	opElse         = 0x05
	opEnd          = 0x0b
	opBranch       = 0x0c
	opBranchIf     = 0x0d
	opTable        = 0x0e
	opReturn       = 0x0f
	opCall         = 0x10
	opCallIndirect = 0x11
	opDrop         = 0x1a
	opSelect       = 0x1b
	opGetLocal     = 0x20
	opSetLocal     = 0x21
	opTeeLocal     = 0x22
	opGetGlobal    = 0x23
	opSetGlobal    = 0x24
	opLoad         = 0x28 // the first of all loads
	opLoad64       = 0x29
	opLoadByte     = 0x2d
	opStore        = 0x36 // the first of all stores
	opConst        = 0x41
	opConst64      = 0x42
	opIsZero       = 0x45
	opLess         = 0x49 // without sign
	opAtMost       = 0x4c // with sign
	opAdd          = 0x6a
	opSubtract     = 0x6b
	opOr           = 0x72
	opXor          = 0x73
	opAdd64        = 0x7c
	opWrap         = 0xa7 // from 64 to 32 bits
	opExtend       = 0xad // back, without sign
	typeI32        = 0x7f
	noType         = 0x40
)

// source says what has compiled a program.
type source int

const (
	otherCompiler source = iota
	anyGo
	ownBuild // a release of Go that [Build] accepts, with its flags
)

// prepare returns the changed program.
func prepare(wasm []byte, from source) ([]byte, error) {
	switch {
	case bytes.HasPrefix(wasm, []byte("\x00asm\x0d")):
		return nil, errComponent
	case !bytes.HasPrefix(wasm, []byte(header)):
		return nil, errWasm
	}
	in := decoder{b: wasm[len(header):]}
	out := []byte(header)
	var yield []byte
	countdown, memory := -1, 0
	for len(in.b) > 0 {
		id := in.byte()
		if id > sectionGlobal && countdown < 0 { // the program has no global variables
			countdown = 0
			out = appendSection(out, sectionGlobal, addGlobal(0, nil))
		}
		s := decoder{b: in.take(in.uint())}
		var body []byte
		switch id {
		case sectionCustom: // names and debug information
			continue
		case sectionImport:
			body, yield = s.b, s.findYield()
		case sectionMemory:
			body = s.b
			s.take(2) // the number of memories, and whether the first has a limit
			memory = s.uint() << 16
		case sectionGlobal:
			countdown = s.uint()
			body = addGlobal(countdown, s.b)
		case sectionExport:
			exports := s.uint()
			body = append(binary.AppendUvarint(nil, uint64(exports+1)), s.b...)
			body = append(append(body, byte(len(countdownName))), countdownName...)
			body = binary.AppendUvarint(append(body, 3), uint64(countdown))
		case sectionCode:
			if yield == nil {
				return nil, errWasm
			}
			var o *optimizer
			c := newCounter(yield, countdown)
			if from == ownBuild {
				o = &optimizer{counter: c, tracer: tracer{memory: memory}}
			}
			body = s.functions(c, o)
		case sectionData:
			if body = s.b; from != otherCompiler {
				body = s.joinSegments()
			}
		default:
			body = s.b
		}
		if in.bad || s.bad {
			return nil, errWasm
		}
		out = appendSection(out, id, body)
	}
	return out, nil
}

func appendSection(out []byte, id byte, body []byte) []byte {
	return append(binary.AppendUvarint(append(out, id), uint64(len(body))), body...)
}

// addGlobal returns a section with the countdown after some other variables.
func addGlobal(others int, code []byte) []byte {
	body := append(binary.AppendUvarint(nil, uint64(others+1)), code...)
	return append(appendInt(append(body, typeI32, 1, opConst), countdownStart), opEnd)
}

// findYield returns the code that calls the host, or nil: sched_yield, which Go always imports, or else a write
// to no file.
func (d decoder) findYield() []byte {
	var write []byte
	for i := range d.uint() {
		d.take(d.uint())
		name := string(d.take(d.uint()))
		if d.byte() != 0 {
			return nil // not a function
		}
		d.uint()
		call := append(binary.AppendUvarint([]byte{opCall}, uint64(i)), opDrop)
		switch name {
		case "sched_yield":
			return call
		case "fd_write":
			write = append([]byte{opConst, 0x7f, opConst, 0, opConst, 0, opConst, 0}, call...) // 0x7f is -1
		}
	}
	return write
}

// counter has the code for the countdown.
type counter struct {
	decrement []byte
	count     []byte // also calls the host at the end of the countdown
}

func newCounter(yield []byte, countdown int) counter {
	get := binary.AppendUvarint([]byte{opGetGlobal}, uint64(countdown))
	set := binary.AppendUvarint([]byte{opSetGlobal}, uint64(countdown))
	decrement := slices.Concat(get, []byte{opConst, 1, opSubtract}, set)
	return counter{decrement, slices.Concat(decrement, get, []byte{opConst, 0, opAtMost, opIf, noType}, yield, []byte{opEnd})}
}

// functions adds the countdown to all functions. With an optimizer, it also rewrites those that have Go's form.
func (d *decoder) functions(c counter, o *optimizer) []byte {
	functions := d.uint()
	out := binary.AppendUvarint(make([]byte, 0, len(d.b)+len(d.b)/8), uint64(functions))
	var code []byte
	for range functions {
		f, isDone := decoder{b: d.take(d.uint())}, false
		if code = code[:0]; o != nil {
			code, isDone = o.optimize(code, f.b)
		}
		if !isDone {
			code = f.countLoops(code, c)
		}
		d.bad = d.bad || f.bad
		out = append(binary.AppendUvarint(out, uint64(len(code))), code...)
	}
	return out
}

// countLoops appends a function with the countdown at the start of every loop.
func (d *decoder) countLoops(code []byte, c counter) []byte {
	all, copied := d.b, 0
	for range d.uint() { // local variables
		d.uint()
		d.byte()
	}
	for len(d.b) > 0 {
		if d.instruction() == opLoop {
			at := len(all) - len(d.b)
			code = append(append(code, all[copied:at]...), c.count...)
			copied = at
		}
	}
	return append(code, all[copied:]...)
}

// joinSegments fills small gaps between data segments with zeros.
func (d *decoder) joinSegments() []byte {
	const widest = 256
	type segment struct {
		at   int
		data []byte
	}
	var all []segment
	for range d.uint() {
		if d.byte() != 0 || d.byte() != opConst {
			d.bad = true
			return nil
		}
		at := d.int()
		d.byte() // end of the expression
		data := d.take(d.uint())
		if len(all) > 0 {
			last := &all[len(all)-1]
			if gap := at - last.at - len(last.data); gap >= 0 && gap <= widest {
				last.data = append(append(last.data, make([]byte, gap)...), data...)
				continue
			}
		}
		all = append(all, segment{at, append([]byte(nil), data...)})
	}
	out := binary.AppendUvarint(nil, uint64(len(all)))
	for _, s := range all {
		out = append(appendInt(append(out, 0, opConst), s.at), opEnd)
		out = append(binary.AppendUvarint(out, uint64(len(s.data))), s.data...)
	}
	return out
}

// A decoder reads the binary format of WebAssembly. After an error it is bad, and returns zeros.
type decoder struct {
	b   []byte
	bad bool
}

func (d *decoder) take(n int) []byte {
	if n < 0 || n > len(d.b) {
		d.b, d.bad = nil, true
		return nil
	}
	taken := d.b[:n]
	d.b = d.b[n:]
	return taken
}

func (d *decoder) byte() byte {
	if b := d.take(1); b != nil {
		return b[0]
	}
	return 0
}

// uint reads an unsigned LEB128 number, as int does for signed ones.
func (d *decoder) uint() int {
	x, n := binary.Uvarint(d.b)
	if n <= 0 || x > 1<<32-1 {
		d.b, d.bad = nil, true
		return 0
	}
	d.b = d.b[n:]
	return int(x)
}

func (d *decoder) int() (x int) {
	for shift := 0; shift < 64; shift += 7 {
		b := d.byte()
		x |= int(b&0x7f) << shift
		if b < 0x80 {
			if b&0x40 != 0 {
				x |= -1 << (shift + 7)
			}
			break
		}
	}
	return x
}

func appendInt(b []byte, x int) []byte {
	for {
		low := byte(x & 0x7f)
		x >>= 7
		if x == 0 && low&0x40 == 0 || x == -1 && low&0x40 != 0 {
			return append(b, low)
		}
		b = append(b, low|0x80)
	}
}

// instruction reads an instruction with its operands, and returns its first byte.
func (d *decoder) instruction() byte {
	op := d.byte()
	switch {
	case op == 0x0e: // br_table
		for range d.uint() + 1 {
			d.uint()
		}
	case op == 0x11, op >= 0x28 && op <= 0x3e: // call_indirect, memory access
		d.uint()
		d.uint()
	case op >= 0x02 && op <= 0x04, op == 0x0c, op == 0x0d, op == opCall, op >= 0x20 && op <= 0x26, op >= 0x3f && op <= 0x42, op == 0xd0, op == 0xd2:
		d.int() // blocks, branches, variables, tables, memory.size, integers, references
	case op == 0x1c: // select with types
		d.take(d.uint())
	case op == 0x43: // f32.const
		d.take(4)
	case op == 0x44: // f64.const
		d.take(8)
	case op == 0xfc:
		operands := map[int]int{8: 2, 9: 1, 10: 2, 11: 1, 12: 2, 13: 1, 14: 2, 15: 1, 16: 1, 17: 1} // memory and tables
		for range operands[d.uint()] {
			d.uint()
		}
	case op == 0xfd:
		d.vector()
	case op >= 0x45 && op <= 0xc4, op <= 0x01, op == 0x05, op == opEnd, op == 0x0f, op == 0x1a, op == 0x1b, op == 0xd1: // no operands
	default:
		d.b, d.bad = nil, true
	}
	return op
}

// vector reads the rest of a vector instruction.
func (d *decoder) vector() {
	switch op := d.uint(); {
	case op <= 11, op == 92, op == 93: // memory access
		d.uint()
		d.uint()
	case op == 12, op == 13: // v128.const, i8x16.shuffle
		d.take(16)
	case op >= 21 && op <= 34: // a lane
		d.byte()
	case op >= 84 && op <= 91: // memory access to a lane
		d.uint()
		d.uint()
		d.byte()
	}
}
