package record

import (
	"maps"
	"slices"

	"github.com/orrery-sim/orrery/sim"
)

// skips reports whether an event comes before [Options.From]. Of these events, the record keeps the changes of
// links, and the states of the nodes before each fault.
func (rec *recorder) skips(e *sim.Event) bool {
	if (e.Number-1)%chunkSize != 0 && e.Kind != sim.KindAct && !changesLink(e.Kind) {
		return true
	}
	rec.run.mu.Lock()
	defer rec.run.mu.Unlock()
	return rec.skip(e)
}

// skip is skips for a caller that holds the lock.
func (rec *recorder) skip(e *sim.Event) bool {
	r := rec.run
	rec.dirty = rec.dirty[:0]
	if e.Number == rec.from || e.Kind == sim.KindAct && e.Number > 1 {
		rec.sampleAll(e)
	}
	if e.Number == rec.from {
		return false
	}
	if (e.Number-1)%chunkSize == 0 {
		r.chunks = append(r.chunks, &chunk{
			begin: e.Number, states: slices.Clone(rec.states), links: maps.Clone(rec.links), hash: rec.world.Hash(), at: e.At,
		})
	}
	x := rec.entry(e)
	rec.links = changeLink(rec.links, &x)
	r.events, r.now = e.Number, e.At
	return true
}

func changesLink(k sim.Kind) bool {
	switch k {
	case sim.KindCut, sim.KindMend, sim.KindDegrade, sim.KindRestore, sim.KindHeld, sim.KindRelease:
		return true
	}
	return false
}

// sampleAll records the states that the nodes have before an event.
func (rec *recorder) sampleAll(e *sim.Event) {
	rec.addNodes()
	c := rec.run.chunks[chunkOf(e.Number-1)]
	for i, n := range rec.nodes {
		s := new(stateOf(n, e.Number-1, e.At, e.At))
		if old := rec.states[i]; old == nil || !old.same(s) {
			rec.states[i] = s
			c.changes = append(c.changes, change{int16(i), s})
		}
	}
}
