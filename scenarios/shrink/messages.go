package shrink

import (
	"cmp"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
)

// A move such as "hold message 17th Vote from n1 to n2" counts messages, so it misses its message when the search removes
// clients or servers. So the search replaces the move by a fault on the link of that message.

// message is a message that a move has acted on.
type message struct {
	from, to string
	sent     time.Duration
}

// namesEvent reports whether a fault depends on the exact events of a run: it is a move, or has the number of an event.
func namesEvent(f faults.Fault) bool {
	names := len(f.Moves()) > 0
	mapActs(f.Step, func(a faults.Action) faults.Action {
		names = names || len(a.Amounts) > 0 && a.Amounts[0].Unit == faults.Event
		return a
	})
	return names
}

func (f *found) namesEvents() bool { return slices.ContainsFunc(f.scenario.Faults, namesEvent) }

// movedMessages returns the messages that the faults of a run have moved, by the text of the fault.
func movedMessages(run *scenarios.Run, schedule faults.Schedule) map[string]message {
	messages := map[string]message{}
	for _, f := range schedule {
		for _, move := range f.Moves() {
			if sent, ok := run.Faults.Moved(move); ok {
				messages[f.String()] = message{sent.Message.From, sent.Message.To, sent.At}
			}
		}
	}
	return messages
}

// withoutEvents returns the faults in the order of time, with links in place of messages, or else without those faults.
func (f *found) withoutEvents() faults.Schedule {
	var schedule faults.Schedule
	for _, fault := range f.scenario.Faults {
		if !namesEvent(fault) {
			schedule = append(schedule, fault)
		} else if m, sent := f.messages[fault.String()]; sent {
			schedule = append(schedule, m.onLink(fault)...)
		}
	}
	slices.SortStableFunc(schedule, func(a, b faults.Fault) int { return cmp.Compare(a.At, b.At) })
	return schedule
}

// replaceEvents removes or replaces the faults that name events, one at a time. It begins with the last, so that
// the others still hit their messages.
func (t *thinner) replaceEvents() {
	const tries = 20
	for try := 0; try < tries && t.best.namesEvents() && !t.spent(); try++ {
		schedule, i := t.best.scenario.Faults, -1
		for k, f := range schedule {
			if namesEvent(f) && (i < 0 || f.At >= schedule[i].At) {
				i = k
			}
		}
		var instead faults.Schedule
		if m, sent := t.best.messages[schedule[i].String()]; sent && try > 0 {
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
