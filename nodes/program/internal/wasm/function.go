package wasm

import "slices"

// Go compiles each function into numbered sections inside one loop (cmd/internal/obj/wasm). The parameter of the function is
// a position in it. A table at the top of the loop finds its section, both for a jump and for a goroutine that resumes:
//
//	sp = SP
//	block unwind { loop { block { block { block { br_table position } section 0 } section 1 } section 2 } unreachable }
//	return 1
//
// This file recognizes that form. It follows the stack pointer through it, and notes which sections can be entered from where.

// Variables of a function that Go has compiled.
const (
	globalSP      = 0
	localPosition = 0
	localSP       = 1 // a copy of globalSP
	firstRegister = 2
)

// largestFrame is less than the lowest address of any stack, so subtracting it from the stack pointer cannot wrap around.
const largestFrame = 4096

// An instruction is decoded as far as the optimizer needs it.
type instruction struct {
	op      byte
	change  change
	operand int // the first one; of a memory access, its offset
	bound   int // bytes from the address that it leaves which are certainly accessed, or 0 if one access needs no more
	code    []byte
}

// change says what becomes of an instruction.
type change byte

const (
	kept change = iota
	removed
	beginsSection // operand: the section
	jumpsForward  // operand: the section
	jumpsBack
	mayUnwind     // it follows a call after which a goroutine can resume
	mustUnwind    // it follows a call of sigpanic or morestack, which never return
	keepsSP       // it follows a call of a helper such as the write barrier
	getsSP        // operand: its distance from the stack pointer at the entry
	setsSP        // it stays, and is known to follow getsSP
	getsStackBase // it leaves an address on the stack, which becomes an offset of its access
	getsZero      // the same for a constant address
	usesStack     // an access; operand: the distance from the stack pointer at the entry
	usesGlobal    // an access; operand: the address
	savesPointer  // it converts a register to an address; operand: the register
	reusesPointer // it repeats such a conversion
)

// section says how the code can get to a section, other than from the end of the previous one.
type section struct {
	forward  bool // by a jump from an earlier section
	searched bool // through the table: by a jump back, or when a goroutine resumes
}

// function is a function in Go's form. One value serves for all functions of a program, to reuse its memory.
type function struct {
	declared   []byte // the groups of local variables
	groups     int
	locals     int // with the parameter
	table      []int
	sections   []section
	body       []instruction
	hasLoop    bool
	jumpsBack  bool
	canUnwind  bool
	frame      int // the stack pointer between sections, from that at the entry; 0 or less
	knowsFrame bool
	lowest     int // of all stack pointers, in the same measure

	stackEnd, globalsEnd int // the ends of the highest accesses
}

// read reports whether the code has Go's form. Functions in assembly that switch stacks or have own loops do not.
func (f *function) read(code []byte) bool {
	d := decoder{b: code}
	*f = function{groups: d.uint(), locals: 1, table: f.table[:0], sections: f.sections[:0], body: f.body[:0]}
	declared := d.b
	for range f.groups {
		f.locals += d.uint()
		d.byte()
	}
	f.declared = declared[:len(declared)-len(d.b)]
	if !d.skip(opGetGlobal, globalSP, opSetLocal, localSP) {
		return false
	}
	opened := 0
	for ; !d.skip(opGetLocal, localPosition, opTable); opened++ {
		if d.skip(opLoop, noType) {
			f.hasLoop = true
		} else if !d.skip(opBlock, noType) {
			return false
		}
	}
	for range d.uint() + 1 {
		f.table = append(f.table, d.uint())
	}
	sections := f.table[len(f.table)-1] + 1
	outer := opened - sections
	if f.hasLoop {
		outer--
	}
	if d.bad || !slices.IsSorted(f.table) || f.table[0] != 0 || outer != 0 && outer != 1 {
		return false
	}
	f.canUnwind, f.sections = outer == 1, append(f.sections, make([]section, sections)...)
	for len(d.b) > 0 {
		f.body = append(f.body, d.decoded())
	}
	return !d.bad && f.cutEnd() && f.follow()
}

// skip reads some bytes if they are next.
func (d *decoder) skip(code ...byte) bool {
	if len(d.b) < len(code) || string(d.b[:len(code)]) != string(code) {
		return false
	}
	d.b = d.b[len(code):]
	return true
}

func (d *decoder) decoded() instruction {
	code := d.b
	x := instruction{op: d.instruction()}
	if x.code = code[:len(code)-len(d.b)]; len(x.code) < 2 {
		return x
	}
	switch operands := (decoder{b: x.code[1:]}); {
	case x.op == opConst, x.op == opConst64:
		x.operand = operands.int()
	case widthOf(x.op) > 0:
		operands.uint() // the alignment
		x.operand = operands.uint()
	case x.op == opBranch, x.op == opBranchIf, x.op >= opGetLocal && x.op <= opSetGlobal:
		x.operand = operands.uint()
	}
	return x
}

// cutEnd removes what follows the last section.
func (f *function) cutEnd() bool {
	end := []byte{opUnreachable, opEnd}
	if f.canUnwind {
		end = append(end, opConst, opEnd)
	}
	if f.hasLoop {
		end = slices.Insert(end, 0, opEnd)
	}
	rest := len(f.body) - len(end)
	if rest < 0 || !f.has(rest, end...) {
		return false
	}
	f.body = f.body[:rest]
	return true
}

// has reports whether the instructions from an index on have these codes.
func (f *function) has(from int, ops ...byte) bool {
	return from+len(ops) <= len(f.body) &&
		slices.EqualFunc(f.body[from:from+len(ops)], ops, func(x instruction, op byte) bool { return x.op == op })
}

// remove removes some instructions.
func (f *function) remove(from, count int) {
	for i := range count {
		f.body[from+i].change = removed
	}
}

// walk is the state of [function.follow] at one instruction.
type walk struct {
	*function
	section int
	begun   int   // the index of its first instruction, plus its nops so far
	sp      int   // from the stack pointer at the entry
	outer   []int // sp before each open if
	left    bool  // the code before has jumped or returned
}

// follow marks jumps, calls and uses of the stack pointer. It reports false unless that pointer is known everywhere.
func (f *function) follow() bool {
	w := walk{function: f, section: -1, left: true}
	for i := range f.body {
		if f.body[i].change == kept && !w.step(i) {
			return false
		}
		f.lowest = min(f.lowest, w.sp)
	}
	return w.section == len(f.sections)-1 && len(w.outer) == 0 && f.lowest > -largestFrame
}

func (w *walk) step(i int) bool {
	x := &w.body[i]
	if w.section < 0 && x.op != opEnd || w.section > 0 && !w.knowsFrame && x.op != opEnd {
		return false
	}
	switch x.op {
	case opIf:
		w.outer = append(w.outer, w.sp)
		return x.code[1] == noType
	case opEnd:
		return w.end(i)
	case opNop: // it marks an inlined call
		w.begun++
	case opReturn, opUnreachable:
		w.left = true
	case opConst:
		if w.has(i+1, opSetLocal, opBranch) && w.body[i+1].operand == localPosition {
			return w.jump(i)
		}
	case opCall, opCallIndirect:
		return w.call(i)
	case opGetLocal:
		if x.operand == localSP {
			w.getSP(i)
		}
	case opSetLocal, opTeeLocal:
		return x.operand != localSP
	case opGetGlobal, opSetGlobal:
		return x.operand != globalSP
	case opBlock, opLoop, opElse, opBranch, opBranchIf, opTable:
		return false
	}
	return true
}

// atBorder reports whether the stack pointer is the one that all sections begin with.
func (w *walk) atBorder() bool {
	if !w.knowsFrame {
		w.frame, w.knowsFrame = w.sp, true
	}
	return w.sp == w.frame
}

// end ends an if or a section.
func (w *walk) end(i int) bool {
	left := w.left
	w.left = false
	if n := len(w.outer) - 1; n >= 0 {
		same := w.sp == w.outer[n]
		w.sp, w.outer = w.outer[n], w.outer[:n]
		return left || same
	}
	if w.section++; w.section == len(w.sections) || !left && !w.atBorder() {
		return false
	}
	w.body[i].change, w.body[i].operand = beginsSection, w.section
	w.begun, w.sp = i+1, w.frame
	w.sections[0].searched = true
	return true
}

// toLoop returns the depth of a branch to the loop, which is also that of a branch to unwind in a function without a loop.
func (w *walk) toLoop() int { return len(w.outer) + len(w.sections) - 1 - w.section }

func (w *walk) jump(i int) bool {
	position := w.body[i].operand
	if !w.hasLoop || w.body[i+2].operand != w.toLoop() || position < 0 || !w.atBorder() {
		return false
	}
	target := w.table[min(position, len(w.table)-1)]
	if target > w.section {
		w.sections[target].forward = true
		w.remove(i, 2)
		w.body[i+2].change, w.body[i+2].operand = jumpsForward, target
	} else {
		w.sections[target].searched, w.jumpsBack = true, true
		w.body[i+2].change = jumpsBack
	}
	w.left = true
	return target != 0 || w.frame == 0 // only section 0 makes the frame
}

// getSP handles a use of the stack pointer, or a change of it by a constant.
func (w *walk) getSP(i int) {
	adds, subtracts := w.has(i+1, opConst, opAdd, opTeeLocal, opSetGlobal), w.has(i+1, opConst, opSubtract, opTeeLocal, opSetGlobal)
	if (adds || subtracts) && w.body[i+3].operand == localSP && w.body[i+4].operand == globalSP {
		if by := w.body[i+1].operand; adds {
			w.sp += by
		} else {
			w.sp -= by
		}
		w.remove(i+1, 3)
		w.body[i+4].change = setsSP
	}
	w.body[i].change, w.body[i].operand = getsSP, w.sp
}

func (w *walk) call(i int) bool {
	const (
		returnAddress = 8 // bytes
		plainCall     = 9 // instructions that push it and a position of 0
	)
	if !w.has(i+1, opGetGlobal, opSetLocal) || w.body[i+1].operand != globalSP || w.body[i+2].operand != localSP {
		return false
	}
	w.remove(i+1, 2)
	if w.has(i+3, opReturn) {
		return true
	}
	if !w.has(i+3, opBranchIf) {
		w.body[i+2].change, w.body[i+2].operand = keepsSP, w.sp
		return !w.has(i+3, opIf, opUnreachable) // such a call pops a return address, but cannot resume
	}
	toUnwind := w.toLoop()
	if w.hasLoop {
		toUnwind++
	}
	after := &w.body[i+3]
	if !w.canUnwind || after.operand != toUnwind || !w.has(i+4, opEnd) {
		return false
	}
	if w.sp += returnAddress; len(w.outer) > 0 {
		after.change, w.left = mustUnwind, true
		return true
	}
	if w.section+1 == len(w.sections) {
		return false
	}
	after.change, after.operand = mayUnwind, w.sp
	w.sections[w.section+1].searched = true
	if i-w.begun == plainCall { // it may be the call of deferreturn, to which a recovered panic jumps
		w.sections[w.section].searched = true
	}
	return true
}
