package record

import (
	"fmt"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// State is the state of a node after an event. The caller must not change it.
type State struct {
	Event       uint64        // since which the node has been in this state
	At          time.Duration // of that event
	Up, Paused  bool
	Incarnation int
	Fields      []sim.Field // what the system shows of the node, see [sim.Node.Fields]

	ClockError time.Duration // at At; positive if the clock is fast
	ClockDrift float64       // in parts per million
	Cores      int
	Busy       int     // cores that compute
	WorkQueue  int     // processes that wait for a core
	Speed      float64 // of the cores; 1 is full speed
	Inbox      int     // messages that wait to be received
	DiskUsed   int64   // in bytes
	DiskQueue  int     // operations that wait for the device
}

// Field returns the value of a field, or "".
func (s *State) Field(name string) string {
	for i := range s.Fields {
		if s.Fields[i].Name == name {
			return s.Fields[i].Value
		}
	}
	return ""
}

// ClockErrorAt returns the error of the clock at a time at which this is still the node's state.
func (s *State) ClockErrorAt(at time.Duration) time.Duration {
	return s.ClockError + time.Duration(float64(at-s.At)*s.ClockDrift/1e6)
}

// same reports whether a later state shows nothing new.
func (s *State) same(later *State) bool {
	if d := s.ClockErrorAt(later.At) - later.ClockError; d < -time.Microsecond || d > time.Microsecond {
		return false
	}
	return s.Up == later.Up && s.Paused == later.Paused && s.Incarnation == later.Incarnation && s.ClockDrift == later.ClockDrift &&
		s.Cores == later.Cores && s.Busy == later.Busy && s.WorkQueue == later.WorkQueue && s.Speed == later.Speed &&
		s.Inbox == later.Inbox && s.DiskUsed == later.DiskUsed && s.DiskQueue == later.DiskQueue && slices.Equal(s.Fields, later.Fields)
}

// share makes the state use the fields of an earlier one where they are equal, which saves memory.
func (s *State) share(earlier *State) {
	if earlier != nil && slices.Equal(s.Fields, earlier.Fields) {
		s.Fields = earlier.Fields
	}
}

// stateOf reads the state of a node after an event. Since then, only the clock has moved.
func stateOf(n *sim.Node, number uint64, at, now time.Duration) State {
	cores, busy := n.Cores()
	s := State{
		Event: number, At: now, Up: n.Up(), Paused: n.Paused(), Incarnation: n.Incarnation(), Fields: fields(n),
		ClockError: n.ClockError(), ClockDrift: n.ClockDrift(), Cores: cores, Busy: busy, WorkQueue: n.WorkQueue(), Speed: n.Speed(),
		Inbox: n.InboxQueue(), DiskUsed: n.Disk().Used(), DiskQueue: n.Disk().Queue(),
	}
	s.ClockError = s.ClockErrorAt(at)
	s.At = at
	return s
}

// fields returns the fields of a node. They come from the code of a system: if it panics, the panic is
// the only field.
func fields(n *sim.Node) (list []sim.Field) {
	defer func() {
		if err := recover(); err != nil {
			list = []sim.Field{{Name: "panic", Value: fmt.Sprint(err)}}
		}
	}()
	return n.Fields()
}

// State returns the state of a node after an event, and the state before that. The node is an index in
// [Run.Nodes]. An earlier state is nil if there was none, or if its event was dropped.
func (r *Run) State(node int, number uint64) (before, state *State) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if state = r.state(node, min(number, r.events)); state != nil && state.Event > 1 {
		before = r.state(node, state.Event-1)
	}
	return before, state
}

func (r *Run) state(node int, number uint64) (s *State) {
	if number == 0 {
		return nil
	}
	k := chunkOf(number)
	r.look(k)
	c := r.chunks[k]
	if node < len(c.states) {
		s = c.states[node]
	}
	for i := range c.changes {
		if c.changes[i].state.Event > number {
			break
		}
		if int(c.changes[i].node) == node {
			s = c.changes[i].state
		}
	}
	return s
}

// States calls visit for each state of a node, in order, until visit returns false. Where events were
// dropped, it visits only the states with the longest queues. visit must not call methods of the run.
func (r *Run) States(node int, visit func(s *State) bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, c := range r.chunks {
		list := c.changes
		if c.entries == nil {
			list = c.peaks
		}
		for i := range list {
			if int(list[i].node) == node && !visit(list[i].state) {
				return
			}
		}
	}
}
