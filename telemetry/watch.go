package telemetry

import (
	"cmp"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// Watch traces a run. Call it from [scenarios.Options.Observe], and call Finish on the tracer
// when the run is over.
func Watch(r *scenarios.Run, done func(s *record.Span)) *record.Tracer {
	t := record.NewTracer(r.World)
	t.Done = done
	t.InForce = func() []string {
		var texts []string
		for _, f := range r.Faults.Active() {
			texts = append(texts, f.Text)
		}
		return texts
	}
	t.Faults = func() []*record.Span { return FaultSpans(r) }
	return t
}

// FaultSpans returns the spans of the faults of a run so far, see [record.SpanFault].
func FaultSpans(r *scenarios.Run) []*record.Span {
	return faultSpans(r.Faults.Log(), r.World.Now(), r.World.Events())
}

// faultSpans returns a span for each fault, from its start to its undo, in the order of the
// ends. A fault without an undo lasts until the end of the run; an instant one has no duration.
func faultSpans(log []faults.LogEntry, end time.Duration, last uint64) []*record.Span {
	var spans []*record.Span
	for i, d := range log {
		if d.Undo || d.Skipped != "" {
			continue
		}
		s := &record.Span{
			ID: d.Event<<16 | uint64(i)<<1 | record.QueueBit, Kind: record.SpanFault, Name: d.Text, Node: FaultNode, // one event may start several faults
			Start: d.At, End: d.At, StartEvent: d.Event, EndEvent: d.Event, Attributes: []sim.Field{{Name: "fault", Value: d.Fault}},
		}
		s.Trace = s.ID
		undone := slices.IndexFunc(log[i:], func(u faults.LogEntry) bool { return u.Undo && u.Text == d.Text && u.Fault == d.Fault })
		switch {
		case undone >= 0:
			s.End, s.EndEvent = log[i+undone].At, log[i+undone].Event
		case lasting(d.Action):
			s.End, s.EndEvent = end, last
		}
		spans = append(spans, s)
	}
	slices.SortStableFunc(spans, func(a, b *record.Span) int { return cmp.Compare(a.End, b.End) })
	return spans
}

// lasting reports whether a fault can be undone.
func lasting(a faults.Action) bool {
	i := slices.IndexFunc(faults.Catalog, func(e faults.Entry) bool { return e.Name == a.Name })
	return i >= 0 && !faults.Catalog[i].Instant
}
