package sim

import "time"

// This file keeps names and behaviour of earlier releases: see docs/project/upgrading.md.

// ErrNotUnderWay is the former name of [ErrNotInFlight].
//
// Deprecated: Use [ErrNotInFlight].
var ErrNotUnderWay = ErrNotInFlight

// Digester is a message body that can hash itself.
//
// Deprecated: The hash of a run includes every field of every message, see [Digest]. The method is not called.
type Digester interface{ Digest() uint64 }

// Checkpoint is the hash of a run just after the event with this number.
//
// Deprecated: Call [World.Hash] in an [Observer].
type Checkpoint struct {
	Number uint64
	Hash   uint64
}

const checkpointEvery = 1024 // events

// Checkpoints returns the hash after every 1024th event so far. Do not change the slice.
//
// Deprecated: Call [World.Hash] in an [Observer].
func (w *World) Checkpoints() []Checkpoint { return w.checkpoints[:w.number/checkpointEvery] }

// FirstDifference returns the first event in which two runs differ, up to the event number upTo. It calls a and b
// twice, and they must return a new world each time. The function advance runs a world up to an event number.
// If one run ends before the other, its event is nil.
//
// Deprecated: Use Diff in package record.
func FirstDifference(a, b func() *World, advance func(w *World, upTo uint64), upTo uint64) (inA, inB *Event, differ bool) {
	checkpoints := func(w *World) []Checkpoint {
		defer w.Close()
		advance(w, upTo)
		return w.Checkpoints()
	}
	ofA, ofB := checkpoints(a()), checkpoints(b())
	equal := uint64(0) // number of events that are known to be equal
	for i := 0; i < min(len(ofA), len(ofB)) && ofA[i] == ofB[i]; i++ {
		equal = ofA[i].Number
	}
	last := min(equal+checkpointEvery, upTo)
	replay := func(w *World) (events [checkpointEvery]*Event, hashes [checkpointEvery]uint64) {
		defer w.Close()
		w.Observe(ObserverFunc(func(e *Event) {
			if e.Number > equal && e.Number <= last {
				events[e.Number-equal-1], hashes[e.Number-equal-1] = new(*e), w.hash
			}
		}))
		advance(w, last)
		return events, hashes
	}
	eventsA, hashesA := replay(a())
	eventsB, hashesB := replay(b())
	for i := range hashesA {
		if hashesA[i] != hashesB[i] {
			return eventsA[i], eventsB[i], true
		}
	}
	return nil, nil, false
}

// user returns the process that an operation on the file blocks. After the process that opened the file has
// returned, its Proc stands for the running process of that node.
func (f *File) user(p *Proc) *Proc {
	if running := p.w.running; p == f.opener && p.node == nil && running != nil && running.node == f.disk.node {
		return running
	}
	return p
}

// streamTimeLeft returns the rest of Config.StreamTimeout after a number of retransmission timeouts.
func (w *World) streamTimeLeft(attempts int, timeout func(attempts int) time.Duration) time.Duration {
	left := w.config.StreamTimeout
	for i := range attempts {
		left -= timeout(i)
	}
	return left
}

// brokenCall is a lost request or reply for which Config.StreamTimeout runs out before the next retransmission.
type brokenCall struct{ pending }

func (b *brokenCall) fire(w *World, _ uint64) {
	if b.connects() { // the request is still in the pool, and giveUp drops it
		delete(w.sends, b.cause)
	} else {
		w.drop(&b.pending, noAcknowledgement)
	}
	if p := w.procs[b.arg%mostProc]; p.calling == b.arg && b.flags&flagReply == 0 {
		p.giveUp()
		p.cancelWake()
		p.fault = ErrBroken
		w.wakeAfter(0, p)
	}
}

const noAcknowledgement = "no acknowledgement within Config.StreamTimeout"
