package course

import "slices"

// Bar is an operation of a small history. Each key is written at most once, and begins without a value.
type Bar struct {
	Client string `json:"client"`
	Writes bool   `json:"writes,omitempty"`
	Key    string `json:"key"`
	Value  int    `json:"value"` // 0 is none
	From   int    `json:"from"`  // its first and its last slot of time
	To     int    `json:"to"`

	Label string `json:"label,omitempty"`
	Mark  Mark   `json:"mark,omitempty"`
}

// lateSlot stands for a time long after all writes, by which even eventually consistent copies agree.
const lateSlot = 13

// Slots is the length of a history.
const Slots = lateSlot + 2

// model is a consistency model. The definitions follow Viotti and Vukolić, "Consistency in Non-Transactional Distributed
// Storage Systems" (2016). Each includes the one before it.
type model struct {
	name, rule string
	// precedes reports whether the model puts a write before a read, which must then return its value. With nil, the
	// model needs one order of all operations, in which mustFollow is kept.
	precedes   func(h []Bar, write, read Bar) bool
	mustFollow func(earlier, later Bar) bool
}

var models = []model{
	{name: "eventual", rule: "long after a write, every read returns it", precedes: isLate},
	{name: "session", rule: "a client sees its own writes, and all that it has read before", precedes: inSession},
	{name: "causal", rule: "whoever sees a write sees all that its writer had seen", precedes: causes},
	{name: "sequential", rule: "one order of all operations keeps each client's order", mustFollow: inClientOrder},
	{name: "linearizable", rule: "that order also keeps real time", mustFollow: func(a, b Bar) bool { return a.To < b.From }},
}

func isLate(_ []Bar, _, read Bar) bool { return read.From >= lateSlot }

func inClientOrder(a, b Bar) bool {
	return a.To < b.From && (a.Client == b.Client || b.From >= lateSlot)
}

func readsFrom(write, read Bar) bool {
	return write.Writes && !read.Writes && write.Key == read.Key && write.Value == read.Value
}

func inSession(h []Bar, write, read Bar) bool {
	return inClientOrder(write, read) || slices.ContainsFunc(h, func(b Bar) bool { return readsFrom(write, b) && inClientOrder(b, read) })
}

// causes reports whether a chain of clients' orders and of reads leads from one operation to another.
func causes(h []Bar, first, last Bar) bool {
	reached := []Bar{first}
	for i := 0; i < len(reached); i++ {
		for _, b := range h {
			if isNext := inClientOrder(reached[i], b) || readsFrom(reached[i], b); isNext && b == last {
				return true
			} else if isNext && !slices.Contains(reached, b) {
				reached = append(reached, b)
			}
		}
	}
	return false
}

func (m *model) allows(h []Bar) bool {
	for _, read := range h {
		i := slices.IndexFunc(h, func(b Bar) bool { return b.Writes && b.Key == read.Key })
		switch {
		case read.Writes || i < 0:
		case read.Value != 0 && read.To < h[i].From: // no model lets a read return the future
			return false
		case m.precedes != nil && read.Value == 0 && m.precedes(h, h[i], read):
			return false
		}
	}
	return m.precedes != nil || m.canOrder(h, nil)
}

// canOrder reports whether the rest of a history has an order in which each read returns the last write.
func (m *model) canOrder(rest []Bar, written []string) bool {
	for i, next := range rest {
		waits := slices.ContainsFunc(rest, func(b Bar) bool { return m.mustFollow(b, next) })
		if waits || !next.Writes && slices.Contains(written, next.Key) != (next.Value != 0) {
			continue
		}
		now := written
		if next.Writes {
			now = append(slices.Clip(written), next.Key)
		}
		if m.canOrder(slices.Delete(slices.Clone(rest), i, i+1), now) {
			return true
		}
	}
	return len(rest) == 0
}

// witness returns a minimal set of operations that violates the model. It returns nil if the model allows the history.
func (m *model) witness(h []Bar) []Bar {
	if m.allows(h) {
		return nil
	}
	for _, left := range slices.Backward(slices.Clone(h)) {
		if less := slices.DeleteFunc(slices.Clone(h), func(b Bar) bool { return b == left || readsFrom(left, b) }); !m.allows(less) {
			h = less
		}
	}
	return h
}
