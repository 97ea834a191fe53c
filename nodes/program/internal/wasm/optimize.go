package wasm

import (
	"encoding/binary"
	"slices"
)

// A server runs megabytes of code for each request, so it mostly waits for the processor to fetch instructions. The optimizer
// writes the functions that Go has compiled in a form from which wazero makes less machine code:
//
//   - A jump forwards goes straight to its section. It still counts down, but leaves the call of the host to the next loop.
//   - A search replaces the table. It knows only the sections in which a goroutine can resume or a loop begins.
//   - All accesses to the stack share one bounds check, and so do those to global variables.
//
// The result is ordinary WebAssembly, which wazero validates and confines as any other.
type optimizer struct {
	counter
	f      function
	tracer tracer

	out    []byte
	labels []int // for each section, the number of blocks that are open in it
	open   int   // blocks and ifs inside the loop
}

// Blocks around the sections, from the inside.
const (
	toLoop = iota
	toTrap
	toUnwind
)

// optimize appends the new code of a function. It reports false if the function does not have Go's form.
func (o *optimizer) optimize(out, code []byte) ([]byte, bool) {
	f := &o.f
	if !f.read(code) {
		return out, false
	}
	o.tracer.shareChecks(f)
	o.out = out
	o.begin()
	for i := range f.body {
		o.instruction(&f.body[i])
	}
	return append(o.out, opEnd, opEnd, opUnreachable, opEnd, opConst, 1, opEnd), true
}

// The new local variables. The one for Go's stack pointer has the lowest address of the stack that the function uses.
func (o *optimizer) zero() int                { return o.f.locals }
func (o *optimizer) pointer(register int) int { return o.f.locals + register }

func (o *optimizer) emit(op byte, operand int) {
	o.out = binary.AppendUvarint(append(o.out, op), uint64(operand))
}

func (o *optimizer) code(code ...byte) { o.out = append(o.out, code...) }

func (o *optimizer) constant(n int) { o.out = appendInt(append(o.out, opConst), n) }

// check makes wazero check some bytes from the address in a variable. It removes the load itself.
func (o *optimizer) check(local, bytes int) {
	if bytes > 0 {
		o.emit(opGetLocal, local)
		o.code(opLoadByte)
		o.emit(0, bytes-1)
		o.code(opDrop)
	}
}

// keepBases assigns both bases to themselves where paths join. wazero would otherwise take them for new values, and check again.
func (o *optimizer) keepBases() {
	if o.code(opGetLocal, localSP, opSetLocal, localSP); o.f.globalsEnd > 0 {
		o.emit(opGetLocal, o.zero())
		o.emit(opSetLocal, o.zero())
	}
}

// begin writes all before the first section.
func (o *optimizer) begin() {
	f := &o.f
	o.out = append(binary.AppendUvarint(o.out, uint64(f.groups+1)), f.declared...)
	o.out = append(binary.AppendUvarint(o.out, uint64(f.locals+slots)), typeI32)

	// A goroutine that resumes has its frame already.
	resumes, _ := slices.BinarySearch(f.table, 1)
	o.emit(opGetGlobal, globalSP)
	if o.constant(f.lowest); f.frame != 0 {
		o.constant(f.lowest - f.frame)
		o.below(resumes)
		o.code(opSelect)
	}
	o.code(opAdd, opSetLocal, localSP)

	if o.code(opBlock, noType, opBlock, noType); f.jumpsBack {
		o.code(opLoop, noType)
	} else {
		o.code(opBlock, noType)
	}
	if f.hasLoop {
		o.code(o.count...)
		o.keepBases()
	}
	o.check(localSP, f.stackEnd)
	o.check(o.zero(), f.globalsEnd)

	o.labels, o.open = append(o.labels[:0], make([]int, len(f.sections))...), 0
	for i, s := range slices.Backward(f.sections) {
		if o.labels[i] = o.open; s != (section{}) {
			o.code(opBlock, noType)
			o.open++
		}
	}
	o.below(resumes)
	o.emit(opBranchIf, 0)
	o.search(o.ranges(resumes))
}

// below computes whether the position is less than a number.
func (o *optimizer) below(position int) {
	o.code(opGetLocal, localPosition)
	o.constant(position)
	o.code(opLess)
}

// positions are those from one on that lead to the same place.
type positions struct {
	from int
	open int // blocks that are open at that place; less than 0 for the trap
}

// ranges divides the positions from one on.
func (o *optimizer) ranges(from int) []positions {
	const trap = -1 - toTrap
	var list []positions
	for i, s := range o.f.table[from:] {
		next := positions{from + i, trap}
		if o.f.sections[s].searched {
			next.open = o.labels[s]
		}
		if len(list) == 0 || list[len(list)-1].open != next.open {
			list = append(list, next)
		}
	}
	return list
}

// search writes a binary search for the position.
func (o *optimizer) search(list []positions) {
	for len(list) > 1 {
		half := len(list) / 2
		if o.below(list[half].from); half == 1 {
			o.emit(opBranchIf, o.open-1-list[0].open)
		} else {
			o.code(opIf, noType)
			o.open++
			o.search(list[:half])
			o.endIf()
		}
		list = list[half:]
	}
	if len(list) == 1 {
		o.emit(opBranch, o.open-1-list[0].open)
	}
}

// endIf adds an empty else, without which wazero forgets its checks.
func (o *optimizer) endIf() {
	o.code(opElse, opEnd)
	o.open--
}

// getSP computes a stack pointer, given by its distance from that at the entry.
func (o *optimizer) getSP(distance int) {
	if o.code(opGetLocal, localSP); distance != o.f.lowest {
		o.constant(distance - o.f.lowest)
		o.code(opAdd)
	}
}

// hasMoved computes 0 if the stack pointer is the expected one.
func (o *optimizer) hasMoved(distance int) {
	o.emit(opGetGlobal, globalSP)
	o.getSP(distance)
	o.code(opXor)
}

// replace leaves a variable in place of the address that an instruction would leave.
func (o *optimizer) replace(x *instruction, local int) {
	if x.op == opWrap {
		o.code(opDrop)
	}
	o.emit(opGetLocal, local)
}

func (o *optimizer) instruction(x *instruction) {
	switch x.change {
	case kept, setsSP:
		if x.op == opEnd {
			o.endIf()
			return
		}
		if o.code(x.code...); x.op == opIf {
			o.open++
		}
	case removed:
	case beginsSection:
		if o.open > o.labels[x.operand] {
			o.code(opEnd)
			o.open--
			o.keepBases()
		}
	case jumpsForward:
		o.code(o.decrement...)
		o.emit(opBranch, o.open-1-o.labels[x.operand])
	case jumpsBack:
		o.emit(opBranch, o.open+toLoop)
	case mayUnwind:
		// If the callee has moved the stack, the runtime resumes the function at its return address, as after a switch.
		o.hasMoved(x.operand)
		o.code(opOr)
		o.emit(opBranchIf, o.open+toUnwind)
	case mustUnwind:
		o.emit(opBranch, o.open+toUnwind)
	case keepsSP:
		o.hasMoved(x.operand)
		o.emit(opBranchIf, o.open+toTrap)
	case getsSP:
		o.getSP(x.operand)
	case getsStackBase:
		o.replace(x, localSP)
	case getsZero:
		o.replace(x, o.zero())
	case usesStack:
		o.code(x.op)
		o.emit(0, x.operand-o.f.lowest)
	case usesGlobal:
		o.code(x.op)
		o.emit(0, x.operand)
	case savesPointer:
		o.code(opWrap)
		o.emit(opTeeLocal, o.pointer(x.operand))
		o.check(o.pointer(x.operand), x.bound)
	case reusesPointer:
		o.replace(x, o.pointer(x.operand))
		o.check(o.pointer(x.operand), x.bound)
	}
}
