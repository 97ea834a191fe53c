package sim

import (
	"math/bits"
	"slices"
)

// A key represents a pending event in the queue. It contains no pointer, so the
// garbage collector never scans the queue. The rest of the event is in World.slab.
type key struct {
	at int64  // virtual time in nanoseconds, never negative
	lo uint64 // class, order and slot, from the highest to the lowest bits
}

// before defines the order in which events happen. No two pending events have equal keys.
func (k key) before(other key) bool { return k.borrow(other) != 0 }

// borrow returns 1 if k is before the other key, else 0. It has no branch that the CPU could mispredict.
func (k key) borrow(other key) uint64 {
	_, borrow := bits.Sub64(k.lo, other.lo, 0)
	_, borrow = bits.Sub64(uint64(k.at), uint64(other.at), borrow)
	return borrow
}

// A queue holds the keys of all pending events.
type queue struct {
	heap   []key // a binary heap
	ahead  []key // sorted keys that lookAhead has taken from the heap; a part of buffer
	buffer [mostAhead]key
}

const mostAhead = 32

func (q *queue) len() int { return len(q.heap) + len(q.ahead) }

func (q *queue) push(k key) {
	q.heap = append(q.heap, k)
	siftUp(q.heap, len(q.heap)-1, k)
}

// pop removes and returns the earliest key, unless its time is after limit.
func (q *queue) pop(limit int64) (first key, ok bool) {
	h := q.heap
	if len(q.ahead) != 0 && (len(h) == 0 || q.ahead[0].before(h[0])) {
		if first = q.ahead[0]; first.at > limit {
			return key{}, false
		}
		q.ahead = q.ahead[1:]
		return first, true
	}
	if len(h) == 0 || h[0].at > limit {
		return key{}, false
	}
	// The gap sinks to a leaf, and the last key rises from there. It seldom rises far, so this halves the comparisons.
	first = h[0]
	gap, last := 0, len(h)-1
	for child := 1; child < last; child = 2*gap + 1 {
		child += int(h[child+1].borrow(h[child]))
		h[gap], gap = h[child], child
	}
	if gap != last {
		siftUp(h, gap, h[last])
	}
	q.heap = h[:last]
	return first, true
}

// siftUp stores k in the gap at index i, or nearer to the root.
func siftUp(h []key, i int, k key) {
	for i > 0 {
		parent := (i - 1) >> 1
		if h[parent].borrow(k) != 0 {
			break
		}
		h[i] = h[parent]
		i = parent
	}
	h[i] = k
}

// lookAhead returns the earliest keys, which stay in the queue. All keys of the previous call must have left it.
func (q *queue) lookAhead() []key {
	next := q.buffer[:min(len(q.buffer), len(q.heap))]
	for i := range next {
		next[i], _ = q.pop(q.heap[0].at)
	}
	q.ahead = next
	return next
}

// keys returns all keys in no particular order. After changing one, call heapify.
func (q *queue) keys() []key {
	for _, k := range q.ahead {
		q.push(k)
	}
	q.ahead = nil
	return q.heap
}

// remove removes the keys for which a function returns true.
func (q *queue) remove(unwanted func(key) bool) {
	q.heap = slices.DeleteFunc(q.keys(), unwanted)
	q.heapify()
}

// heapify restores the heap after keys were removed or changed.
func (q *queue) heapify() {
	for i, k := range q.heap {
		siftUp(q.heap, i, k)
	}
}
