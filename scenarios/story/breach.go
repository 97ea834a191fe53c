package story

import (
	"regexp"
	"slices"

	"github.com/orrery-sim/orrery/scenarios"
)

// breach tells which rule a server had broken before the claim c broke, or in an outage, if c is nil. Of several
// breaches, it tells the one that shares the most with the failure: its operation, or names and numbers in the verdict.
func (t *telling) breach(c *scenarios.Result) {
	begin, end, roots, about := uint64(0), c.Event, map[uint64]int{}, slices.Clone(c.Nodes)
	ofTransactions := len(c.Operations) > 0 && c.Operations[0].Key == ""
	if t.follows.Name != "" && ofTransactions {
		about = append(about, t.follows.Name)
	}
	if len(c.Operations) == 0 { // else it has numbers of operations
		about = append(about, mentions(c.Reason)...)
	} else if losesWrite(c) {
		begin = c.Operations[0].CallEvent
	}
	for _, op := range c.Operations {
		if t.run.Has(op.CallEvent) {
			roots[t.run.Context(op.CallEvent).Root] = 1
		}
		if end != 0 {
			end = max(end, op.ReturnEvent)
		}
		about = append(about, op.Key, written(op.Op, op.Input).String())
	}
	echoes := func(*scenarios.Breach) bool { return false }
	if len(c.Operations) > 0 && c.Operations[0].Op == "read" && c.Event != 0 {
		ops := t.named(c.Operations)
		if from := t.answer(&ops[0]); from != nil {
			value := ops[0].Output.String()
			about = append(about, from.Peer, value)
			// A read can spread its wrong value, as with a read repair. That is a result of the harm.
			echoes = func(b *scenarios.Breach) bool {
				return b.Event > from.Message && slices.Contains(mentions(b.Text), value)
			}
		}
		if w := t.missed(ops); w != nil {
			roots[t.run.Context(w.CallEvent).Root] = 2
			if _, reply := t.confirmed(w); reply != nil {
				about = append(about, reply.Peer)
			}
		}
	}
	var top *scenarios.Breach
	best := -1
	for i := range t.report.Breaches() {
		b := &t.report.Breaches()[i]
		if end != 0 && b.Event > end || !t.run.Has(b.Event) || t.isElsewhere(b.Text) {
			continue
		}
		if write := assignment.FindStringSubmatch(b.Text); write != nil && len(c.Moments) > 0 && t.isOther(write[1], c) {
			continue
		}
		score := 0
		if b.Event > begin { // a server loses a write after it has got it
			score += 2*len(about) + 1
		}
		if root := t.run.Context(b.Event).Root; root != 0 {
			score += roots[root] * (2*len(about) + 1)
		}
		for _, word := range mentions(b.Text) {
			if slices.Contains(about, word) {
				score += 2
			}
		}
		if echoes(b) {
			score = 0
		}
		if score > best || score == best && c.Event != 0 {
			top, best = b, score
		}
	}
	if top == nil {
		return
	}
	text := top.Text
	if !ofTransactions { // which have several keys
		text = focused(text, t.follows)
	}
	t.because(99, top.Event, "%s.", text)
	for _, m := range top.Earlier {
		if m.Text != "" {
			t.because(96, m.Event, "%s %s.", m.Who, m.Text)
		}
	}
	t.explained = top.Event
}

// isOther reports whether the story follows a write of another key, for a check that names no operation.
func (t *telling) isOther(key string, c *scenarios.Result) bool {
	return len(c.Operations) == 0 && t.follows.Value != "" && t.follows.Name != key
}

var (
	numbered = regexp.MustCompile(`[\w.]*\d\w*`)
	duration = regexp.MustCompile(`^[\d.]+[mnuµ]?s$`)
)

// mentions returns the names and numbers in a text, except its times: two texts with equal ones are about the same thing.
func mentions(text string) []string {
	return slices.DeleteFunc(numbered.FindAllString(text, -1), duration.MatchString)
}
