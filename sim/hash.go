package sim

import "math/bits"

// hashEvent numbers an event and adds it to the hash: its time, kind and nodes (see
// eventWord), cause and argument. It returns the number.
func (w *World) hashEvent(what, cause, arg uint64) uint64 {
	w.number++
	// The words are combined first, so that each event costs only one call of mix.
	// The multiplications and rotations keep them from cancelling each other out.
	x := what ^ uint64(w.now)*0x9e3779b97f4a7c15
	x = bits.RotateLeft64(x, 32) ^ cause*0xd6e8feb86659fd93
	x = bits.RotateLeft64(x, 32) ^ arg*0xa0761d6478bd642f
	w.hash = mix(w.hash, x)
	if w.number%checkpointEvery == 0 {
		w.checkpoint()
	}
	return w.number
}

// checkpoint records the hash. It also finds the endless recursion of a process that never blocks.
func (w *World) checkpoint() {
	w.checkpoints = append(w.checkpoints, Checkpoint{w.number, w.hash})
	checkStack()
}

// Hash returns the hash of all events so far: their times, kinds, nodes, causes and
// arguments, and the [Digest] of each message. The same scenario, seed and interventions
// give the same hash on every machine, with or without observers.
func (w *World) Hash() uint64 { return w.hash }
