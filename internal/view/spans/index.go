package spans

import (
	"slices"
	"strings"
	"sync"

	"github.com/orrery-sim/orrery/internal/base/inventory"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// Index finds the spans that programs have exported for single operations. Any goroutine can ask it, also while the run goes on.
type Index struct {
	mu      sync.Mutex
	calls   map[string]uint64     // as in a Joiner
	unread  []inventory.Export    // decoding waits until somebody asks
	byTrace map[string][]exported // by the ID of a trace
}

// NewIndex returns an index for a world and the state of its cluster, or nil if no program there exports spans.
func NewIndex(w *sim.World, state any) *Index {
	x := &Index{calls: map[string]uint64{}, byTrace: map[string][]exported{}}
	programs, ok := state.(inventory.Traced)
	if !ok || !programs.WatchExports(x.add) {
		return nil
	}
	w.Observe(x)
	return x
}

func (x *Index) add(e inventory.Export) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.unread = append(x.unread, e)
}

// Event implements sim.Observer.
func (x *Index) Event(e *sim.Event) {
	if trace := traceOf(e); trace != "" {
		x.mu.Lock()
		defer x.mu.Unlock()
		if x.calls[trace] == 0 {
			x.calls[trace] = e.Number
		}
	}
}

// Join takes the tracer's spans of one operation, and adds the spans that programs have exported for that operation so far.
// It skips exports that are not valid OTLP. A nil index adds nothing.
func (x *Index) Join(traced []*record.Span) []*record.Span {
	if x == nil {
		return traced
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, e := range x.unread {
		list, _ := decode(e) // --traces reports it
		for _, s := range list {
			x.byTrace[s.trace] = append(x.byTrace[s.trace], s)
		}
	}
	x.unread = nil
	j := Joiner{traced: withoutExports(slices.Clone(traced)), calls: x.calls}
	sent := map[uint64]bool{}
	for _, s := range j.traced {
		sent[s.ID] = s.Kind == record.SpanCall
	}
	var own []exported
	for trace, call := range x.calls { // order-free: sorted below
		if !sent[call] {
			continue
		}
		for _, s := range x.byTrace[trace] {
			own = append(own, exported{new(*s.Span), trace}) // joining changes it
		}
	}
	slices.SortStableFunc(own, func(a, b exported) int { return strings.Compare(a.trace, b.trace) })
	return append(j.traced, j.join(own)...)
}
