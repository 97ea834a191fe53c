package wasm

// wazero checks the bounds of each memory access, with about 60 bytes of machine code. It leaves out a check if it has checked
// a higher offset from the same value before. Go's code seldom allows that: it computes each address anew, and counts upwards.
// This file finds the accesses that can share a base, and so a check.

// origin says what is known about a value.
type origin byte

const (
	unknown    origin = iota
	constant          // number is the value
	onStack           // number is its distance from the stack pointer at the entry
	inRegister        // number tells it from the other values of the register
)

type value struct {
	origin   origin
	number   int
	register int
	last     int // the instruction that has left it
}

// slots is the number of words on the stack that count as registers at one time. Go loads a pointer from there for each use.
const slots = 8

// register is what is known about a local variable, or a word on the stack.
type register struct {
	value
	slot    int // of the word: its distance from the stack pointer at the entry
	saved   int // the number of the value whose address is saved
	checked int // the instruction with the address of the first access since the last branch, or 0
	reached int // the end of that access, from that address
}

// widths are the bytes that each load and store accesses, from opLoad on.
var widths = [...]int{4, 8, 4, 8, 1, 1, 2, 2, 1, 1, 2, 2, 4, 4, 4, 8, 4, 8, 1, 2, 1, 2, 4}

// widthOf returns 0 for other instructions.
func widthOf(op byte) int {
	if op < opLoad || int(op-opLoad) >= len(widths) {
		return 0
	}
	return widths[op-opLoad]
}

// operandsOf returns the number of values from which an instruction computes one, or -1 if it does more.
func operandsOf(op byte) int {
	switch {
	case op == opGetGlobal, op >= opConst && op < opIsZero:
		return 0
	case op == opIsZero, op == 0x50, // i64.eqz
		op >= 0x67 && op <= 0x69, op >= 0x79 && op <= 0x7b, // counts of bits
		op >= 0x8b && op <= 0x91, op >= 0x99 && op <= 0x9f, // functions of one float
		op >= opWrap && op <= 0xc4: // conversions
		return 1
	case op > opIsZero && op < opWrap:
		return 2
	case op == opSelect:
		return 3
	}
	return -1
}

// tracer follows the values of a function.
type tracer struct {
	*function
	memory    int     // bytes that the program has from its start
	stack     []value // the top of it; the values below are unknown
	registers []register
	values    int // numbers given so far
	depth     int // of ifs
	branched  int // the last instruction after which the next one may not run
}

// shareChecks marks the accesses of a function that can share a check.
func (t *tracer) shareChecks(f *function) {
	t.function, t.stack, t.depth, t.branched = f, t.stack[:0], 0, 0
	t.registers = append(t.registers[:0], make([]register, f.locals+slots)...)
	for i := range f.body {
		switch x := &f.body[i]; x.change {
		case kept, setsSP:
			t.trace(i)
		case removed:
		case getsSP:
			t.stack = append(t.stack, value{origin: onStack, number: x.operand, last: i})
		default:
			if x.change == beginsSection && f.sections[x.operand] != (section{}) {
				clear(t.registers)
			}
			t.branch(i)
		}
	}
}

func (t *tracer) branch(i int) { t.stack, t.branched = t.stack[:0], i }

func (t *tracer) pop() (top value) {
	if n := len(t.stack) - 1; n >= 0 {
		top, t.stack = t.stack[n], t.stack[:n]
	}
	return top
}

func (t *tracer) trace(i int) {
	x := &t.body[i]
	var result value
	switch {
	case x.op == opConst, x.op == opConst64:
		result = value{origin: constant, number: x.operand}
	case x.op == opGetLocal:
		result = t.get(x.operand)
	case x.op == opSetLocal, x.op == opTeeLocal:
		if t.set(x.operand, t.pop()); x.op == opSetLocal {
			return
		}
		result = t.get(x.operand)
	case x.op == opSetGlobal, x.op == opDrop:
		t.pop()
		return
	case x.op == opExtend:
		if v := t.pop(); v.origin == onStack {
			result = v
		}
	case x.op == opAdd64:
		if b, a := t.pop(), t.pop(); a.origin == onStack && b.origin == constant && b.number >= 0 && b.number < largestFrame {
			result = value{origin: onStack, number: a.number + b.number}
		}
	case x.op == opWrap:
		result = t.wrap(x, t.pop())
	case widthOf(x.op) > 0 && x.op >= opStore:
		t.pop()
		t.access(x, t.pop())
		t.overwrite(x)
		return
	case widthOf(x.op) > 0:
		if t.access(x, t.pop()); x.op == opLoad64 && x.change == usesStack {
			result = t.load(x.operand)
		}
	case operandsOf(x.op) >= 0:
		for range operandsOf(x.op) {
			t.pop()
		}
	default:
		switch t.branch(i); x.op {
		case opIf:
			t.depth++
		case opEnd:
			t.depth--
		default:
			if x.op != opUnreachable && !t.neverReturns(i) {
				clear(t.registers[t.locals:])
			}
		}
		return
	}
	result.last = i
	t.stack = append(t.stack, result)
}

// neverReturns reports whether an instruction is a call after which the function ends.
func (t *tracer) neverReturns(i int) bool {
	return t.has(i, opCall, opGetGlobal, opSetLocal, opBranchIf) && t.body[i+3].change == mustUnwind
}

// load returns the word at a place on the stack.
func (t *tracer) load(at int) value {
	index := t.locals + (at-t.lowest)/8%slots
	if t.registers[index].slot != at {
		t.registers[index] = register{slot: at}
	}
	return t.get(index)
}

// overwrite forgets the words that a store may change. Any pointer may point into the stack.
func (t *tracer) overwrite(store *instruction) {
	for i := t.locals; i < len(t.registers); i++ {
		at := t.registers[i].slot
		if store.change != usesStack || at-8 < store.operand && store.operand < at+8 {
			t.registers[i] = register{}
		}
	}
}

func (t *tracer) get(local int) value {
	if local < firstRegister {
		return value{}
	}
	r := &t.registers[local]
	if r.origin == unknown {
		t.values++
		r.value = value{origin: inRegister, number: t.values, register: local}
	}
	return r.value
}

func (t *tracer) set(local int, v value) {
	if t.depth > 0 || v.origin == inRegister {
		v = value{}
	}
	t.registers[local] = register{value: v}
}

// wrap converts a value to an address.
func (t *tracer) wrap(x *instruction, v value) value {
	if v.origin != inRegister {
		return v
	}
	r := &t.registers[v.register]
	switch {
	case r.origin != inRegister || r.number != v.number, t.depth > 0:
		return value{}
	case r.saved == v.number:
		x.change = reusesPointer
	default:
		x.change, r.saved = savesPointer, v.number
	}
	x.operand = v.register
	return v
}

func (t *tracer) access(x *instruction, address value) {
	width := widthOf(x.op)
	switch at := address.number + x.operand; address.origin {
	case onStack:
		if at >= t.lowest && at < largestFrame {
			x.change, x.operand, t.body[address.last].change = usesStack, at, getsStackBase
			t.stackEnd = max(t.stackEnd, at+width-t.lowest)
		}
	case constant:
		if address.number >= 0 && address.number < t.memory && at+width <= t.memory {
			x.change, x.operand, t.body[address.last].change = usesGlobal, at, getsZero
			t.globalsEnd = max(t.globalsEnd, at+width)
		}
	case inRegister:
		// The first access also checks for the later ones, if nothing between them can branch. So it adds no trap.
		switch r, end := &t.registers[address.register], x.operand+width; {
		case r.saved != address.number:
		case r.checked <= t.branched:
			r.checked, r.reached = address.last, end
		case end > r.reached:
			t.body[r.checked].bound, r.reached = end, end
		}
	case unknown:
	}
}
