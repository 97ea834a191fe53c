package shrink

import (
	"cmp"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// A fault such as "hold message 8112" names an event. After any change, that number means another event. So the
// search replaces the fault by one on the link of that message.

// message is a message that a fault names.
type message struct {
	from, to string
	sent     time.Duration
}

// eventsIn returns the numbers of events that faults name.
func eventsIn(schedule ...faults.Fault) []uint64 {
	var events []uint64
	for _, f := range schedule {
		mapActs(f.Step, func(a faults.Action) faults.Action {
			if len(a.Amounts) > 0 && a.Amounts[0].Unit == faults.Event {
				events = append(events, uint64(a.Amounts[0].N))
			}
			return a
		})
	}
	return events
}

func (f *found) namesEvents() bool { return len(eventsIn(f.scenario.Faults...)) > 0 }

// watchMessages returns a map that the run fills with the messages that its faults name.
func watchMessages(w *sim.World, schedule faults.Schedule) map[uint64]message {
	events := eventsIn(schedule...)
	if len(events) == 0 {
		return nil
	}
	messages := map[uint64]message{}
	w.Observe(sim.ObserverFunc(func(e *sim.Event) {
		if e.Kind == sim.KindSend && slices.Contains(events, e.Number) {
			messages[e.Number] = message{e.Node, e.Peer, e.At}
		}
	}))
	return messages
}

// withoutEvents returns the faults in the order of time, with links in place of messages, or else without those faults.
func (f *found) withoutEvents() faults.Schedule {
	var schedule faults.Schedule
	for _, fault := range f.scenario.Faults {
		if events := eventsIn(fault); len(events) == 0 {
			schedule = append(schedule, fault)
		} else if m, sent := f.messages[events[0]]; sent {
			schedule = append(schedule, m.onLink(fault)...)
		}
	}
	slices.SortStableFunc(schedule, func(a, b faults.Fault) int { return cmp.Compare(a.At, b.At) })
	return schedule
}

// replaceEvents removes or replaces the faults that name events, one at a time. It begins with the last, so that
// the other numbers keep their meaning.
func (t *thinner) replaceEvents() {
	const tries = 20
	for try := 0; try < tries && t.best.namesEvents() && !t.spent(); try++ {
		schedule, last := t.best.scenario.Faults, slices.Max(eventsIn(t.best.scenario.Faults...))
		i := slices.IndexFunc(schedule, func(f faults.Fault) bool { return slices.Contains(eventsIn(f), last) })
		var instead faults.Schedule
		if m, sent := t.best.messages[last]; sent && try > 0 {
			instead = m.onLink(schedule[i])
		}
		if len(instead) > 0 && try > 1 { // a link releases its messages with other latencies
			instead[0].For -= t.rand.Duration(0, instead[0].For>>t.rand.IntN(8))
		}
		if t.edit(func(c *scenarios.Scenario) { c.Faults = slices.Replace(c.Faults, i, i+1, instead...) }) {
			try = -1
		}
	}
}

// onLink returns the fault that does to the link what f did to the message, or nothing.
func (m message) onLink(f faults.Fault) faults.Schedule {
	link := faults.Target{Groups: []faults.Selection{{{Name: m.from}}, {{Name: m.to}}}, Sep: "->"}
	when, inFlight := faults.When{At: m.sent}, max(f.At-m.sent, 0)
	switch a, _ := f.Step.(faults.Action); a.Name {
	case "hold message":
		if f.For > 0 {
			when.For = inFlight + f.For
		}
		return faults.Schedule{{When: when, Step: faults.Action{Name: "hold", Target: link}}}
	case "drop message":
		when.For = inFlight + time.Millisecond
		return faults.Schedule{{When: when, Step: faults.Action{Name: "cut", Target: link}}}
	}
	return nil
}
