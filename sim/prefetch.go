package sim

import "unsafe"

// prefetchFrom is the number of pending events from which a world outgrows the CPU's nearest caches.
const prefetchFrom = 512

// prefetch reads the memory that the next events will use. An event alone waits for one cache miss after the
// other: its slot, its process, its node. Here each loop follows one of these pointers for many events, so the
// CPU waits for all of them at once. It changes nothing in the run.
func (w *World) prefetch() {
	keys, sum := w.queue.lookAhead(), uint64(0)
	found, arrivals := make([]*Proc, 0, mostAhead), make([]*pending, 0, mostAhead)
	for _, k := range keys {
		sum += w.slab[k.lo&slotMask].key
	}
	for _, k := range keys {
		switch e := &w.slab[k.lo&slotMask]; {
		case e.key != k.lo: // cancelled
		case e.kind == doWake:
			found = append(found, e.proc)
		case e.kind == doDeliver:
			arrivals = append(arrivals, e)
		}
	}
	for _, e := range arrivals {
		n := w.nodes[e.to]
		sum += n.usage[Arrival].Count + n.draws + uint64(len(n.inbox.waiting)+len(n.heard))
	}
	for _, e := range arrivals {
		n := w.nodes[e.to]
		if int(e.from) < len(n.heard) {
			sum += n.heard[e.from].Count
		}
		if p := n.inbox.receivers.head; p != nil {
			found = append(found, p)
		}
	}
	for _, p := range found {
		sum += p.wake + uint64(p.since) + p.message.event
	}
	for _, p := range found {
		if n := p.node; n != nil {
			sum += uint64(n.clock.ppb) + n.draws
		}
	}
	for _, p := range found {
		if p.resume != nil && p.yield != nil {
			sum += touchCoroutine(p)
		}
	}
	w.prefetched = sum
}

// touchCoroutine reads the memory that a switch to a blocked process needs: its closures, and the descriptor
// of its goroutine. The runtime never moves or frees a descriptor, and it is larger than the part read here.
//
//go:norace
//go:nocheckptr
func touchCoroutine(p *Proc) uint64 {
	sum := **(**byte)(unsafe.Pointer(&p.resume)) + **(**byte)(unsafe.Pointer(&p.yield))
	if g := *(**[256]byte)(unsafe.Pointer(&p.goroutine)); g != nil {
		sum += g[0] + g[64] + g[128] + g[192] + g[255]
	}
	return uint64(sum)
}
