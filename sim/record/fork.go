package record

import (
	"maps"
	"slices"
	"sort"

	"github.com/orrery-sim/orrery/sim"
)

// lastComplete returns the last event up to a number whose instant is over and recorded.
func (r *Run) lastComplete(upTo uint64) uint64 {
	if upTo >= r.events {
		upTo = max(r.events, 1) - 1 // the instant of the last event may not be over
	}
	for upTo > 0 {
		next := r.chunks[chunkOf(upTo+1)]
		switch {
		case next.entries == nil: // unknown
			upTo = first(chunkOf(upTo+1)) - 2
		case starts(next.entries[upTo%chunkSize].kind):
			return upTo
		default:
			upTo--
		}
	}
	return 0
}

// copyFrom copies the events of another run up to a number.
func (rec *recorder) copyFrom(base *Run, upTo uint64) {
	r := rec.run
	upTo = base.lastComplete(upTo)
	for upTo > 0 && base.chunks[chunkOf(upTo)].entries == nil {
		upTo = base.lastComplete(first(chunkOf(upTo)) - 1) // dropped events need a replay anyway
	}
	if upTo == 0 {
		return
	}
	rec.copied = upTo
	r.nodes, r.index, r.procs, r.procID = base.nodes, maps.Clone(base.index), slices.Clone(base.procs), maps.Clone(base.procID)
	r.routes = maps.Clone(base.routes) // the copied chunks count by these
	r.events, r.now = upTo, base.timeOf(upTo)
	rec.copyChunks(base, upTo)
	last := r.chunks[len(r.chunks)-1]
	v := &View{Event: upTo, Nodes: r.nodes, States: make([]*State, len(r.nodes))}
	r.fill(v)
	rec.states, rec.links = v.States, v.Links
	for _, op := range base.operations {
		if op.Return > upTo {
			op = Operation{Call: op.Call, Client: op.Client, Text: op.Text, Called: op.Called}
		}
		if op.Call <= upTo {
			r.operations = append(r.operations, op)
		}
	}
	rec.hash, rec.hashAt = last.hash, first(len(r.chunks)-1)
}

// copyChunks copies the chunks up to an event, and cuts the last one there. Messages in flight at that
// event are in flight again, because their ends belong to the other run.
func (rec *recorder) copyChunks(base *Run, upTo uint64) {
	r := rec.run
	for k, c := range base.chunks[:chunkOf(upTo)+1] {
		own := *c
		own.used = 0
		own.flying = slices.Clone(c.flying)
		for i, m := range own.flying {
			if m.End == 0 || m.End > upTo {
				if rec.flying[m.Send] == nil {
					again := *m
					again.End, again.Ended, again.Fate, again.Why = 0, 0, sim.KindNone, ""
					rec.flying[m.Send] = &again
				}
				own.flying[i] = rec.flying[m.Send]
			}
		}
		if k == chunkOf(upTo) {
			own.cut(first(k), upTo)
		}
		if r.chunks = append(r.chunks, &own); own.entries != nil {
			r.kept++
		}
	}
}

// cut removes the events after a number.
func (c *chunk) cut(from, upTo uint64) {
	entries := make([]entry, upTo-from+1, chunkSize)
	copy(entries, c.entries)
	for i := range entries {
		if uint64(entries[i].end) > upTo {
			entries[i].end = 0
		}
	}
	c.entries, c.contexts = entries, slices.Clone(c.contexts[:len(entries)])
	c.changes = slices.Clone(c.changes[:sort.Search(len(c.changes), func(i int) bool { return c.changes[i].state.Event > upTo })])
}
