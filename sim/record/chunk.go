package record

import (
	"slices"
	"sort"
	"time"
)

// chunkSize is the number of events between two keyframes. A view consists of the keyframe before it
// and the events since. That takes some tens of microseconds.
const chunkSize = 4096

// pinned is the number of chunks at the beginning that are never dropped.
const pinned = 5

// chunk holds a keyframe and the events from there on, which may have been dropped. Once it is full,
// only the ends of messages change that were in flight at the keyframe.
type chunk struct {
	begin  uint64 // the first event
	states []*State
	links  map[Pair]LinkState
	flying []*Message    // in flight at the keyframe, in the order in which they were sent
	hash   uint64        // of the run after the first event
	at     time.Duration // of the first event
	sent   []uint32      // the number of messages after the first event, by Run.routes
	peaks  []change      // once events were dropped: the states with the longest queues
	used   uint64        // Run.looks at the last read

	contexts []context // of all events; kept when these are dropped, except with Options.Latest
	entries  []entry   // nil once they were dropped
	changes  []change
}

// change is a new state of a node.
type change struct {
	node  int16
	state *State
}

// chunkOf returns the index of an event's chunk.
func chunkOf(number uint64) int { return int(number-1) / chunkSize }

// first returns the first event of a chunk.
func first(k int) uint64 { return uint64(k)*chunkSize + 1 }

// entry returns an event that has happened. It returns nil if the event was dropped, and requests it.
func (r *Run) entry(number uint64) *entry {
	if !r.look(chunkOf(number)) {
		return nil
	}
	return &r.chunks[chunkOf(number)].entries[(number-1)%chunkSize]
}

// look reports whether the events of a chunk are there. If not, it requests them.
func (r *Run) look(k int) bool {
	c := r.chunks[k]
	r.looks++
	c.used = r.looks
	if c.entries == nil {
		r.request(k)
		return false
	}
	return true
}

// timeOf returns the time of an event that has happened. If the event was dropped, it returns the time
// of the first event in its chunk.
func (r *Run) timeOf(number uint64) time.Duration {
	if x := r.entry(number); x != nil {
		return x.at
	}
	return r.chunks[chunkOf(number)].at
}

// retain counts a chunk that has got its events. If too many chunks have events, it drops those of the
// chunk that was not read for the longest time. The first and the last chunks always keep theirs.
func (r *Run) retain(k int) {
	if _, isRequested := r.replay.requests[k]; isRequested {
		r.looks++
	}
	r.chunks[k].used = r.looks
	for r.kept++; r.kept > max(r.options.Events/chunkSize, pinned+5); r.kept-- {
		oldest := -1
		for i := pinned; i < len(r.chunks)-1; i++ {
			if c := r.chunks[i]; i != k && c.entries != nil && (oldest < 0 || c.used < r.chunks[oldest].used) {
				oldest = i
			}
		}
		if oldest < 0 {
			return
		}
		r.chunks[oldest].drop()
		if r.options.Latest {
			r.forget(oldest)
		}
	}
}

// forget removes what is left of a chunk after its events were dropped.
func (r *Run) forget(k int) {
	r.chunks[k].contexts, r.chunks[k].peaks = nil, nil
	r.operations = slices.DeleteFunc(r.operations, func(op Operation) bool { return op.Return != 0 && chunkOf(op.Return) <= k })
}

// drop forgets the events of a chunk.
func (c *chunk) drop() {
	if c.peaks == nil {
		c.peaks = peaks(c.changes)
	}
	c.entries, c.changes = nil, nil
}

// peaks returns the states in which the queues of each node were longest.
func peaks(changes []change) []change {
	queues := []func(s *State) int{
		func(s *State) int { return s.Inbox },
		func(s *State) int { return s.WorkQueue },
		func(s *State) int { return s.DiskQueue },
	}
	found := []change{}
	for _, length := range queues {
		longest := map[int16]change{}
		for _, c := range changes {
			if m, known := longest[c.node]; !known || length(c.state) > length(m.state) {
				longest[c.node] = c
			}
		}
		for _, c := range longest { // order-free: sorted below
			found = append(found, c)
		}
	}
	slices.SortFunc(found, func(a, b change) int { return (int(a.state.Event)-int(b.state.Event))*1024 + int(a.node) - int(b.node) })
	return slices.Compact(found)
}

// find returns a message that was in flight at the keyframe, or nil.
func (c *chunk) find(send uint64) *Message {
	i := sort.Search(len(c.flying), func(i int) bool { return c.flying[i].Send >= send })
	if i == len(c.flying) || c.flying[i].Send != send {
		return nil
	}
	return c.flying[i]
}
