package sim

import (
	"fmt"
	"slices"
	"time"
)

// Stall lets the goroutines of a compiled program wait at locks, channels and atomic variables, as if their threads had
// lost the core. Other goroutines overtake them meanwhile. It has no effect on code that is written for the simulation.
type Stall struct {
	// Line is a place such as store/log.go:17, or a whole file, where every goroutine waits for Duration. If it is "",
	// goroutines wait at random places for at most Duration.
	Line     string
	Duration time.Duration
	Until    time.Duration // the time of the run at which it ends by itself, or 0
}

// Stall adds stalls to the node until they are undone. They also apply after a restart.
func (n *Node) Stall(s Stall) (undo func()) {
	if s.Duration <= 0 {
		panic(fmt.Sprintf("sim: Stall: the duration is %v, expected a positive one", s.Duration))
	}
	n.stalls = append(n.stalls, &s)
	return func() { n.stalls = slices.DeleteFunc(n.stalls, func(other *Stall) bool { return other == &s }) }
}

// Stalls returns the stalls that apply to the node now.
func (n *Node) Stalls() []Stall {
	var list []Stall
	for _, s := range n.stalls {
		if s.Until == 0 || n.w.Now() < s.Until {
			list = append(list, *s)
		}
	}
	return list
}

// Stalled is a goroutine that has stalled.
type Stalled struct {
	Node, Line string
	Event      uint64 // the last one before it began
	At, For    time.Duration
}

// Stalled records that a goroutine of the node's program begins to stall. A server has thousands of stalls a second, so
// they are no events.
func (p *Proc) Stalled(line string, d time.Duration) {
	const most = 1 << 18
	w := p.mustBeRunning().w
	if len(w.stalled) == most {
		w.stalled = slices.Clone(w.stalled[most/2:])
	}
	p.node.use(GoroutineStall)
	w.stalled = append(w.stalled, Stalled{p.node.name, line, w.Events(), w.Now(), d})
}

// Stalled returns the latest stalls, at least 100,000, in the order in which they began. The caller must not change the slice.
func (w *World) Stalled() []Stalled { return w.stalled }
