package story

import (
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// near is the time after a fault in which it can still be the cause of trouble.
const near = 2 * time.Second

// lastFault returns the matching fault that began last of those that were active between two times, or nil.
func (t *telling) lastFault(from, to time.Duration, match func(f *fault) bool) *fault {
	for _, f := range slices.Backward(t.faults) {
		active := f.At >= from || !f.isInstant() && (f.end == 0 || f.ended >= from)
		if f.At <= to && active && match(f) {
			return f
		}
	}
	return nil
}

// incident returns the check with the operation that the story should follow. A check at the end of a run names the first
// of many operations. If that one came before all faults, and a server broke a rule with another one after a fault, the
// later incident shows more.
func (t *telling) incident(c *scenarios.Result) *scenarios.Result {
	if c.Summary == "" || c.Event != 0 || !losesWrite(c) || len(t.faults) == 0 || time.Duration(c.Operations[0].Return)+near > t.faults[0].At {
		return c
	}
	history := t.report.History().Ops
	for _, b := range t.report.Breaches() {
		involved := append(ofType[string](b.Mentions()), b.Who)
		if len(b.About.Operations) == 0 || t.lastFault(b.At-near, b.At, func(f *fault) bool { return f.touches(involved...) }) == nil {
			continue
		}
		i := slices.IndexFunc(history, func(op checker.Operation) bool {
			return op.CallEvent == b.About.Operations[0] && op.Outcome == checker.OutcomeOK
		})
		if i >= 0 && t.run.Has(history[i].CallEvent) {
			later := *c
			later.Reason, later.Summary, later.Operations = c.Summary, "", history[i:i+1]
			return &later
		}
	}
	return c
}

// trigger adds the fault that came shortly before the broken rule, or else before the failure, unless the story has one by then.
// It prefers a fault of the nodes in that sentence, then of those in any other.
func (t *telling) trigger(c *scenarios.Result) {
	event := t.end
	if t.explained != 0 {
		event = t.explained
	} else if c.Event == 0 && len(c.Operations) > 0 {
		event = c.Operations[0].ReturnEvent
	}
	var own, all []string
	for _, s := range t.best() {
		e, _ := t.run.Event(s.Event)
		if s.Event <= event && (e.Kind == sim.KindCrash || slices.ContainsFunc(t.faults, func(f *fault) bool { return f.Event == s.Event })) {
			return
		}
		if all = append(all, s.Nodes...); s.Event == event {
			own = append(own, s.Nodes...)
		}
	}
	at := t.time(event)
	for _, nodes := range [][]string{own, all, t.report.Nodes} {
		if f := t.lastFault(at-near, at, func(f *fault) bool { return f.Event < event && f.touches(nodes...) }); f != nil {
			t.say(95, f.Event, nil, "%s", t.effect(f))
			return
		}
	}
}

// verdict returns the reason of a check, with its operations in the words of a story.
func (t *telling) verdict(c *scenarios.Result) string {
	text := c.Reason
	for i, named := range t.named(c.Operations) {
		op := c.Operations[i]
		name := named.Client + "'s " + op.Op + " of " + op.Key
		if _, isList := op.Input.Elems(); op.Op == "add" {
			name = named.Client + "'s addition of " + brief(op.Input) + " to " + op.Key
		} else if !op.Input.IsNil() && !isList {
			name += "=" + brief(op.Input)
		}
		switch {
		case op.Key == "":
		case i == 0 && c.Summary != "" && slices.Contains(ofType[checker.Operation](c.Mentions), op):
			text = c.Summary + ", the first of them being " + name
		default:
			text = strings.ReplaceAll(text, op.String(), name)
		}
	}
	return text
}
