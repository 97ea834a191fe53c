package story

import (
	"regexp"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/scenarios"
)

// breach tells which rule a server had broken before the claim c broke, or before an outage. Of several breaches, it
// tells the one that shares the most with the failure: its operation, or the names and numbers that both mention.
func (t *telling) breach(c *scenarios.Result) {
	begin, end, roots, about := uint64(0), c.Event, map[uint64]int{}, slices.Clone(c.Nodes)
	ofTransactions := len(c.Operations) > 0 && c.Operations[0].Key == ""
	if t.follows.Name != "" && ofTransactions {
		about = append(about, t.follows.Name)
	}
	if len(c.Operations) == 0 { // else it has numbers of operations
		about = append(about, identifiers(c.Mentions)...)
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
				return b.Event > from.Message && slices.Contains(identifiers(b.Mentions()), value)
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
		if end != 0 && b.Event > end || !t.run.Has(b.Event) || t.isElsewhere(b, c) {
			continue
		}
		score := 0
		if b.Event > begin { // a server loses a write after it has got it
			score += 2*len(about) + 1
		}
		if root := t.run.Context(b.Event).Root; root != 0 {
			score += roots[root] * (2*len(about) + 1)
		}
		for _, word := range identifiers(b.Mentions()) {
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
		text = t.focused(top)
	}
	rule := t.add(99, top.Event, nil, text+".")
	rule.place, rule.cause = asCause, cause{text: rule.Text, kind: top.Text, breach: true}
	rule.cause.timed = len(top.Earlier) > 0 || ofType[time.Duration](top.Mentions()) != nil
	if text != top.Text {
		rule.cause.text = top.Text + "."
	}
	for _, m := range top.Earlier {
		if m.Text != "" {
			t.because(96, m.Event, "%s %s.", m.Who, m.Text)
		}
	}
	t.explained = top.Event
}

// isElsewhere reports whether a breach is about another key than the write that the story follows, and cannot be told without
// that key: it mentions keys several times, or the story also has the moments of the check c, which are about its own write.
func (t *telling) isElsewhere(b *scenarios.Breach, c *scenarios.Result) bool {
	if t.follows.Value == "" {
		return false
	}
	mentionsOtherWrite := b.About.Value != "" && b.About.Name != t.follows.Name && slices.Contains(identifiers(b.Mentions()), b.About.Name)
	return t.isAboutOtherKey(b) && countKeys(b) > 1 || mentionsOtherWrite && len(c.Operations) == 0 && len(c.Moments) > 0
}

// plainKey matches the keys of the built-in workloads. They are all alike, so a rule that broke for one can explain another.
var plainKey = regexp.MustCompile(`^k\d+$`)

func (t *telling) isAboutOtherKey(b *scenarios.Breach) bool {
	arePlain := plainKey.MatchString(b.About.Name) && plainKey.MatchString(t.follows.Name)
	return arePlain && !slices.Contains(identifiers(b.Mentions()), t.follows.Name)
}

// countKeys returns how often a breach mentions a plain key.
func countKeys(b *scenarios.Breach) int {
	return len(slices.DeleteFunc(identifiers(b.Mentions()), func(name string) bool { return !plainKey.MatchString(name) }))
}

// focused returns the text of a breach without its key, if that is not the one that the story follows.
func (t *telling) focused(b *scenarios.Breach) string {
	if !t.isAboutOtherKey(b) || countKeys(b) != 1 {
		return b.Text
	}
	key := regexp.MustCompile(`\b` + b.About.Name + `(=\d+)?\b`) // a plain key needs no quotes
	return key.ReplaceAllStringFunc(b.Text, func(found string) string {
		if found == b.About.Name {
			return "another key"
		}
		return "a value of another key"
	})
}
