package story

import (
	"cmp"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// pointOf returns the story of a run that passed and made no operation fail, or nil if the system has named no point.
// It needs only the report, so no run is repeated for it.
func pointOf(report *scenarios.Report) *scenarios.Story {
	point := report.Point()
	if len(point.Moments) == 0 {
		return nil
	}
	t := &telling{draft: draft{run: record.New(record.Options{}), report: report}, faults: faultsOf(report, nil)}
	t.point()
	first := point.Moments[0]
	if f := t.lastFault(first.At-near, first.At, func(*fault) bool { return true }); f == nil {
		t.surge(first.At)
	} else {
		t.say(95, f.Event, nil, "%s", t.effect(f))
		if f.end != 0 && f.end < point.Moments[len(point.Moments)-1].Event {
			t.say(90, f.end, nil, "The fault ends.")
		}
	}
	return &scenarios.Story{Sentences: t.best(), Follows: point.About}
}

// point tells the point of a run that passed. It reports whether there is one.
func (t *telling) point() bool {
	moments := t.report.Point().Moments
	if t.report.Outcome() != sim.OK {
		return false
	}
	for _, m := range moments {
		t.say(98, m.Event, nil, "%s %s.", m.Who, m.Text)
	}
	return len(moments) > 0
}

// remarks tells the first remark about the subject of the story since its operations began, up to the failure.
func (t *telling) remarks(about scenarios.Subject) {
	begin := uint64(0)
	if len(about.Operations) > 0 {
		begin = slices.Min(about.Operations)
	}
	byDesign := len(t.faults) == 0 && t.explained == 0 // then remarks about the whole system are all that can explain it
	for _, r := range t.report.Remarks() {
		same := r.About.Name == about.Name && (r.About.Value == "" || r.About.Value == about.Value)
		isGeneral := r.About.Name == "" && r.About.Value == ""
		first := r.Moments[0]
		if !same || isGeneral && !byDesign && first.At != t.time(t.end) || first.Event > t.end || first.Event < begin {
			continue
		}
		for _, m := range r.Moments {
			t.because(96, m.Event, "%s %s.", m.Who, m.Text)
			t.explained = cmp.Or(t.explained, m.Event)
		}
		return
	}
}

// reaction tells a remark about the system as a whole since the calm time, such as a fallback: the last one before the first
// operation has failed, or else the next one. If the trouble outlasts a fault, the remark can be as old as that fault.
func (o *outage) reaction() {
	begin := o.calm
	if f := o.lastFault(0, o.run.Time(o.since), func(*fault) bool { return true }); f != nil {
		begin = min(begin, f.Event)
	}
	var best *scenarios.Moment
	isClient := func(m *scenarios.Moment) bool { return !slices.Contains(o.report.Nodes, m.Who) } // what it does is nearest to the harm
	for _, r := range o.report.Remarks() {
		m := &r.Moments[0]
		if r.About.Name != "" || m.Event <= begin || m.Event == o.explained || m.Event > o.ops[len(o.ops)/2].ReturnEvent {
			continue
		}
		if best == nil || m.Event <= o.ops[0].ReturnEvent && (isClient(m) || !isClient(best)) {
			best = m
		}
	}
	if best != nil {
		o.say(96, best.Event, nil, "%s %s.", best.Who, best.Text)
	}
}

// surge tells that the clients asked for at least twice as much as at first, if that lasted until shortly before a time.
func (t *telling) surge(at time.Duration) {
	const least = 10 // operations per second
	calls := make([][]*checker.Operation, t.report.At/time.Second+1)
	history := t.report.History().Ops
	for i := range history {
		if second := int(time.Duration(history[i].Call) / time.Second); second < len(calls) {
			calls[second] = append(calls[second], &history[i])
		}
	}
	if len(calls) < 3 {
		return
	}
	usual := max(len(calls[0]), len(calls[1]))
	isHigh := func(second int) bool { return usual >= least && len(calls[second]) >= 2*usual }
	last := min(int(at/time.Second), len(calls)-1)
	for last > 0 && !isHigh(last) && time.Duration(last)*time.Second > at-near {
		last--
	}
	first, most := last+1, 0
	for ; isHigh(first - 1); first-- {
		most = max(most, len(calls[first-1]))
	}
	if first <= last {
		t.say(95, calls[first][0].CallEvent, nil, "The load grows from %d to as much as %d operations per second.", usual, most)
	}
}
