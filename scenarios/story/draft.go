package story

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim/record"
)

// draft collects sentences about a run. The heaviest become the story.
type draft struct {
	run    *record.Run
	report *scenarios.Report
	told   []weighted
}

type weighted struct {
	scenarios.Sentence
	weight int
	place  place
	cause  cause
}

// place orders the sentences about one event.
type place int

const (
	asCause place = iota - 1
	asFact
	asConclusion
)

// because is [draft.say] for something that a check has seen, which explains the other sentences about the same event.
func (d *draft) because(weight int, event uint64, format string, args ...any) {
	d.sayAt(asCause, weight, event, format, args...)
}

// conclude is [draft.say] for what follows from the other sentences about the same event.
func (d *draft) conclude(weight int, event uint64, format string, args ...any) {
	d.sayAt(asConclusion, weight, event, format, args...)
}

func (d *draft) sayAt(where place, weight int, event uint64, format string, args ...any) {
	n := len(d.told)
	if d.say(weight, event, nil, format, args...); len(d.told) > n {
		d.told[n].place = where
	}
}

// say adds a sentence about an event. If nodes is nil, the sentence belongs to the nodes that it names.
func (d *draft) say(weight int, event uint64, nodes []string, format string, args ...any) {
	d.add(weight, event, nodes, fmt.Sprintf(format, args...))
}

// add is [draft.say]. It returns the sentence, which is valid until the next one is added.
func (d *draft) add(weight int, event uint64, nodes []string, text string) *weighted {
	first, _, _ := strings.Cut(text, " ")
	if !strings.ContainsAny(first, "/=.0123456789") && !slices.Contains(d.names(), words(text)[0]) {
		text = strings.ToUpper(text[:1]) + text[1:]
	}
	if i := slices.IndexFunc(d.told, func(w weighted) bool { return w.Text == text }); i >= 0 {
		d.told[i].weight = max(d.told[i].weight, weight)
		return &d.told[i]
	}
	if nodes == nil {
		for _, name := range d.names() {
			if slices.Contains(words(text), name) {
				nodes = append(nodes, name)
			}
		}
	}
	d.told = append(d.told, weighted{Sentence: scenarios.Sentence{At: d.time(event), Event: event, Nodes: nodes, Text: text}, weight: weight})
	return &d.told[len(d.told)-1]
}

// names returns the names of all nodes. If nothing was recorded, they come from the report.
func (d *draft) names() (names []string) {
	for _, n := range d.run.Nodes() {
		names = append(names, n.Name)
	}
	if names != nil {
		return names
	}
	for _, m := range d.report.Point().Moments {
		names = append(names, m.Who)
	}
	return slices.Compact(slices.Sorted(slices.Values(append(names, d.report.Nodes...))))
}

// time returns the time of an event. The report knows some events that the record lacks.
func (d *draft) time(event uint64) time.Duration {
	if d.run.Has(event) {
		return d.run.Time(event)
	}
	for _, m := range d.report.Timeline {
		if m.Event == event {
			return m.At
		}
	}
	for _, b := range d.report.Breaches() {
		if b.Event == event {
			return b.At
		}
	}
	for _, r := range append([]scenarios.Remark{d.report.Point()}, d.report.Remarks()...) {
		for _, m := range r.Moments {
			if m.Event == event {
				return m.At
			}
		}
	}
	for _, op := range d.report.History().Ops {
		if op.CallEvent == event {
			return time.Duration(op.Call)
		}
		if op.ReturnEvent == event {
			return time.Duration(op.Return)
		}
	}
	return d.run.Time(event)
}

// best returns the heaviest sentences in the order of their events.
func (d *draft) best() (told []scenarios.Sentence) {
	slices.SortStableFunc(d.told, func(a, b weighted) int { return b.weight - a.weight })
	best := d.told[:min(len(d.told), most)]
	slices.SortStableFunc(best, func(a, b weighted) int { return cmp.Or(cmp.Compare(a.Event, b.Event), cmp.Compare(a.place, b.place)) })
	for _, w := range best {
		told = append(told, w.Sentence)
	}
	return told
}

// list joins names: "n1, n2 and n3". Of many, it names two.
func list(names []string) string {
	const many = 6
	if n := len(names); n > many {
		names = []string{names[0], names[1], fmt.Sprintf("%d others", n-2)}
	}
	if len(names) < 2 {
		return strings.Join(names, "")
	}
	last := len(names) - 1
	return strings.Join(names[:last], ", ") + " and " + names[last]
}

// moment renders a virtual time as in reports: 6.42s.
func moment(at time.Duration) string { return fmt.Sprintf("%.2fs", at.Seconds()) }
