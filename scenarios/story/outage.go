package story

import (
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim/record"
)

// outage tells why operations failed or were slow.
type outage struct {
	*telling
	trouble
	since uint64 // the last event before the trouble
	calm  uint64 // the last event before that and all faults that were active then
	worse bool   // servers are still overloaded, or have more work for each operation
}

// outage tells of operations that got no answer, an error or a late answer. The check is nil if none has failed.
func (t *telling) outage(harm *trouble, c *scenarios.Result) {
	if harm == nil || !t.run.Has(harm.ops[0].CallEvent) {
		return
	}
	o := &outage{telling: t, trouble: *harm, since: harm.ops[0].CallEvent}
	if o.silence(); !t.run.Has(o.since) {
		t.told = nil // the record of a long run lacks its beginning
		return
	}
	o.calm = o.since
	for _, f := range t.faults {
		if f.overlaps(o.since, o.since) && o.has(f.Event) {
			o.calm = min(o.calm, f.Event)
		}
	}
	o.share()
	o.delay()
	o.missedObjective(c)
	o.reaction()
	told := len(o.told)
	if o.stops(); len(o.told) == told && o.phase != nil {
		o.commonError()
	}
	if o.isFinal() {
		for _, n := range o.run.Nodes() {
			o.stuck(n.Name)
		}
	}
	if o.run.Time(o.calm) > scenarios.Gap { // a comparison needs a calm time
		o.requests()
		if o.peak(); len(t.faults) == 0 {
			t.surge(o.run.Time(o.since))
		}
	}
	o.active()
}

// seesAll reports whether the window is the whole run.
func (o *outage) seesAll() bool { return o.first == 1 && o.last == o.report.Events }

// isFinal reports whether the window shows an outage that never ends.
func (o *outage) isFinal() bool { return o.whole.Length() > 0 && o.success == nil && o.seesAll() }

// share tells how many operations of the phase failed.
func (o *outage) share() {
	if o.phase != nil {
		o.sayShare(o.phase)
	}
}

func (o *outage) sayShare(p *scenarios.Phase) {
	event := o.since
	if i := slices.IndexFunc(o.ops, func(op checker.Operation) bool { return time.Duration(op.Call) >= p.From }); i > 0 {
		event = o.ops[i].CallEvent
	}
	o.say(97, event, nil, "%d of the %d operations from %s to %s fail or time out.",
		p.Unsuccessful(), p.Operations, moment(p.From), moment(p.To))
}

// missedObjective tells the harm in numbers, unless an outage says it: the failures of the worst phase, or else the verdict.
func (o *outage) missedObjective(c *scenarios.Result) {
	const part = 10 // a phase counts if one of this number of operations fails
	if c == nil || o.whole.Length() > 0 {
		return
	}
	middle := time.Duration(o.ops[len(o.ops)/2].Call)
	for i := range o.report.Phases {
		if p := &o.report.Phases[i]; p.From <= middle && middle < p.To && part*p.Unsuccessful() > p.Operations {
			o.sayShare(p)
			return
		}
	}
	missed, measured := ofType[scenarios.Objective](c.Mentions), ofType[string](c.Mentions)
	if len(missed) > 0 && len(measured) > 0 {
		o.say(97, o.ops[len(o.ops)-1].ReturnEvent, nil, "The objective \"%s\" is missed: it %s.", missed[0], measured[0])
	} else {
		o.say(97, o.ops[len(o.ops)-1].ReturnEvent, nil, "%s.", o.verdict(c))
	}
}

// commonError tells the error that most of the clients saw. It serves if their calls show no cause, as with programs.
func (o *outage) commonError() {
	count := map[string]int{}
	for _, op := range o.ops {
		count[op.Error]++
	}
	for _, op := range o.ops {
		if n := count[op.Error]; op.Error != "" && 2*n > len(o.ops) {
			o.say(86, op.ReturnEvent, nil, "%s failed operations end with the error %q%s.", o.most(n), op.Error, o.exampleOf(op.Error))
			return
		}
	}
}

// exampleOf returns an addition to the sentence about an error: how the body of such an answer begins.
func (o *outage) exampleOf(failure string) string {
	for _, e := range o.report.Errors {
		if e.Error == failure && e.Example != "" {
			return ". One such answer says: " + strings.TrimSuffix(e.Example, ".")
		}
	}
	return ""
}

// most begins a sentence about some operations that are most of the sample. They are most of all only if the others cannot
// outnumber them: those after the window, and those of a phase before the first success of the run.
func (o *outage) most(n int) string {
	isMostOf := func(all int) bool { return 2*n*len(o.all) > len(o.ops)*all }
	switch {
	case !isMostOf(len(o.all) + o.unseen):
		return "At first, most"
	case o.phase != nil && !isMostOf(o.phase.Unsuccessful()):
		return "After the start, most"
	}
	return "Most of the"
}

// delay tells how slow the operations of the phase were, and the last milestone for which the first of them waited.
func (o *outage) delay() {
	if o.slow == nil {
		return
	}
	o.say(97, o.since, nil, "Operations take up to %s to succeed%s.", lengthText(o.slow.Max), o.rise())
	for _, m := range slices.Backward(o.report.Timeline) {
		if m.Fault == nil && m.Event > o.since && m.Event < o.ops[0].ReturnEvent {
			o.say(88, m.Event, []string{m.Who}, "%s %s.", m.Who, m.Text)
			return
		}
	}
}

// rise returns an addition to the sentence about a slow phase: its p99, if the phase before had a far lower p99.
func (o *outage) rise() string {
	const factor = 3
	i := slices.IndexFunc(o.report.Phases, func(p scenarios.Phase) bool { return p.From == o.slow.From })
	if i < 1 || o.report.Phases[i-1].OK == 0 || o.slow.P99 < factor*o.report.Phases[i-1].P99 {
		return ""
	}
	return ", and p99 rises from " + lengthText(o.report.Phases[i-1].P99) + " to " + lengthText(o.slow.P99)
}

// silence tells of the outage, if there is one.
func (o *outage) silence() {
	if o.whole.Length() == 0 {
		return
	}
	o.since = o.run.ByTime(o.whole.From)
	for _, f := range slices.Backward(o.telling.faults) { // the last answer can come shortly before the fault
		if f.At > o.whole.From && f.At <= o.whole.From+scenarios.Gap && f.At < o.whole.To {
			o.since = f.Event + 1
			break
		}
	}
	length := lengthText(o.whole.Length())
	if o.success == nil {
		o.say(97, o.since, nil, "No operation succeeds from now on, although clients try for %s.", length)
		return
	}
	o.say(97, o.since, nil, "No operation succeeds for %s.", length)
	o.recovery()
}

// lengthText rounds a length of time as the report does.
func lengthText(d time.Duration) string { return scenarios.TimeMeasure("", "", d).Text() }

// recovery tells which operation was the first to succeed again, and the last milestone before, of the server that
// answered it if there is one.
func (o *outage) recovery() {
	if o.relapse() {
		return
	}
	server, op := "", *o.success
	o.say(85, op.ReturnEvent, []string{op.Client}, "Operations succeed again, beginning with the %s of %s.", op.Op, op.Client)
	if o.has(op.CallEvent) && o.has(op.ReturnEvent) {
		if from := o.answer(&o.named([]checker.Operation{op})[0]); from != nil {
			server = from.Peer
		}
	}
	during := slices.DeleteFunc(slices.Clone(o.report.Timeline), func(m scenarios.Moment) bool {
		return m.Fault != nil || m.At <= o.whole.From || m.Event > op.ReturnEvent
	})
	own := func(m scenarios.Moment) bool { return m.Who == server }
	for _, m := range slices.Backward(during) {
		if own(m) || !slices.ContainsFunc(during, own) {
			o.say(88, m.Event, []string{m.Who}, "%s %s.", m.Who, m.Text)
			return
		}
	}
}

// relapse tells that only a few operations succeeded before the next outage, if it began within a second and
// without a new fault.
func (o *outage) relapse() bool {
	back := time.Duration(o.success.Return)
	i := slices.IndexFunc(o.report.Outages, func(p scenarios.Period) bool {
		return p.From >= back && p.From < back+time.Second
	})
	if i < 0 {
		return false
	}
	next, n, first := o.report.Outages[i], 0, uint64(0)
	if slices.ContainsFunc(o.telling.faults, func(f *fault) bool { return f.At >= o.whole.To && f.At <= next.From+scenarios.Gap }) {
		return false
	}
	for _, op := range o.report.History().Ops {
		if at := time.Duration(op.Return); op.Outcome == checker.OutcomeOK && at >= o.whole.To && at <= next.From {
			if n++; first == 0 || op.ReturnEvent < first {
				first = op.ReturnEvent
			}
		}
	}
	verb := "succeed"
	if n == 1 {
		verb = "succeeds"
	}
	length := lengthText(next.Length())
	o.say(85, first, nil, "%s %s, then none for the next %s.", record.Count(n, "operation"), verb, length)
	return true
}

// active tells of the faults that were active when the trouble began, or else of the last one before.
func (o *outage) active() {
	since := o.run.Time(o.since)
	var active []*fault
	var last *fault
	for _, f := range o.telling.faults {
		switch ended := o.endOf(f); {
		case f.At > since+scenarios.Gap:
		case ended >= since:
			active = append(active, f)
		case last == nil || ended >= o.endOf(last):
			last = f
		}
	}
	if len(active) == 0 && last != nil {
		active = []*fault{last}
	}
	last = nil
	for i, f := range active {
		o.say(95-4*(len(active)-1-i), f.Event, nil, "%s", o.effect(f))
		if last == nil || o.endOf(f) >= o.endOf(last) {
			last = f
		}
	}
	if last != nil && last.end != 0 {
		o.aftermath(active[0], last)
	}
}

func (o *outage) endOf(f *fault) time.Duration {
	if f.end == 0 {
		return o.report.At
	}
	return f.ended
}

// overloaded reports whether some server has no free core at most of five moments between a time and the end.
func (o *outage) overloaded(since time.Duration) bool {
	const moments = 5
	for i, n := range o.run.Nodes() {
		waits := 0
		for k := range time.Duration(moments) {
			_, s := o.run.State(i, o.run.ByTime(since+(o.report.At-since)*(k+1)/(moments+1)))
			if s != nil && !n.Client && (s.WorkQueue > 0 || s.Busy == s.Cores) {
				waits++
			}
		}
		if 2*waits > moments {
			return true
		}
	}
	return false
}

// aftermath tells of operations that failed after all faults had ended. If the clients did not ask for
// more than before the first fault, and the servers were overloaded, the failure is metastable
// (Bronson, Aghayev, Charapko and Zhu, "Metastable Failures in Distributed Systems", HotOS 2021).
func (o *outage) aftermath(first, last *fault) {
	ended, all := o.endOf(last), o.report.History().Ops
	next := slices.IndexFunc(o.telling.faults, func(f *fault) bool { return f.At >= ended }) // it explains later failures
	late := func(op checker.Operation) bool {
		return time.Duration(op.Call) > ended+scenarios.Gap && (next < 0 || time.Duration(op.Return) < o.telling.faults[next].At)
	}
	if !slices.ContainsFunc(o.ops, late) {
		return
	}
	failsLate := func(op checker.Operation) bool { return late(op) && op.Outcome != checker.OutcomeOK }
	failedBefore := func(op checker.Operation) bool {
		return op.Outcome != checker.OutcomeOK && time.Duration(op.Call) <= ended
	}
	switch {
	case !slices.ContainsFunc(o.ops, failsLate):
		o.say(94, last.end, nil, "The fault ends, but operations are still slow.")
	case slices.ContainsFunc(all, failedBefore): // else the failures begin only later
		o.say(94, last.end, nil, "The fault ends, but operations still fail.")
	}
	rate := func(from, to time.Duration) float64 {
		n := 0
		for i := range all {
			if at := time.Duration(all[i].Call); at >= from && at < to {
				n++
			}
		}
		return float64(n) / (to - from).Seconds()
	}
	lasts := o.isFinal() && o.report.At-ended > 5*time.Second
	if lasts && o.worse && o.overloaded(ended) && rate(ended, o.report.At) < 1.2*rate(0, first.At) {
		o.say(96, o.run.Events(), nil, "Without a fault and at normal load, the overload sustains itself: a metastable failure.")
	}
}
