package story

import (
	"regexp"
	"slices"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
)

// subjectOf returns the thing that a violated check is about: the key of its first operation, and the first write of that
// key among its operations. Without operations, it is the thing that the verdict names. The check can be nil.
func (t *telling) subjectOf(c *scenarios.Result) (s scenarios.Subject) {
	const most = 3 // operations
	if c == nil || isAboutService(c) {
		return s
	}
	if len(c.Operations) == 0 {
		text := c.Reason
		for _, m := range c.Moments {
			text += " " + m.Text
		}
		return t.subjectIn(text)
	}
	s.Name = c.Operations[0].Key
	if steps := stepsOf(c.Operations[0].Input); s.Name == "" && len(steps) > 0 {
		s.Name = sharedKey(steps, c.Operations[1:])
		if i := slices.IndexFunc(steps, func(x step) bool { return slices.Contains(words(c.Reason), x.key) }); i >= 0 {
			s.Name = steps[i].key // the anomaly is about this one
		}
	}
	for _, op := range c.Operations {
		if op.Key != c.Operations[0].Key || len(s.Operations) == most {
			continue
		}
		s.Operations = append(s.Operations, op.CallEvent)
		if s.Value == "" && op.Key != "" && !op.Input.IsNil() {
			s.Value = op.Input.String()
		}
	}
	return s
}

// sharedKey returns the first key of a transaction that one of the others uses too, or else its first key.
func sharedKey(steps []step, others []checker.Operation) string {
	for _, s := range steps {
		for _, other := range others {
			if slices.ContainsFunc(stepsOf(other.Input), func(o step) bool { return o.key == s.key }) {
				return s.key
			}
		}
	}
	return steps[0].key
}

// identified finds a thing that has the input of an operation as its ID.
var identified = regexp.MustCompile(`\b(?:order|coin|command|payment) ([A-Z]?\d+)\b`)

// subjectIn returns the write, the order or the like, or else the first key of the history that a text names.
func (t *telling) subjectIn(text string) scenarios.Subject {
	write, id, keys := assignment.FindStringSubmatch(text), identified.FindStringSubmatch(text), map[string]bool{}
	for _, op := range t.report.History().Ops {
		keys[op.Key] = true
		if write != nil && op.Key == write[1] && op.Input.String() == write[2] || id != nil && op.Input.String() == id[1] {
			return scenarios.Subject{Name: op.Key, Value: op.Input.String(), Operations: []uint64{op.CallEvent}}
		}
	}
	for _, word := range words(text) {
		if keys[word] {
			return scenarios.Subject{Name: word}
		}
	}
	if id != nil { // no client has asked for it
		return scenarios.Subject{Value: id[1]}
	}
	return scenarios.Subject{}
}

// numberedKey finds a key of the built-in workloads, with its value if it has one.
var numberedKey = regexp.MustCompile(`\bk\d+(=\d+)?\b`)

// isElsewhere reports whether a text names keys several times, but not the one that the story follows. So it cannot be
// told without them.
func (t *telling) isElsewhere(text string) bool {
	key := t.follows.Name
	followsWrite := key != "" && t.follows.Value != "" && numberedKey.FindString(key) == key
	return followsWrite && len(numberedKey.FindAllString(text, -1)) > 1 && !slices.Contains(words(text), key)
}

// focused returns a text without its key, if that is not the one that the story follows.
func focused(text string, follows scenarios.Subject) string {
	found := numberedKey.FindAllString(text, -1)
	if len(found) != 1 || !numberedKey.MatchString(follows.Name) || slices.Contains(words(text), follows.Name) {
		return text
	}
	if assignment.MatchString(found[0]) {
		return numberedKey.ReplaceAllString(text, "a value of another key")
	}
	return numberedKey.ReplaceAllString(text, "another key")
}
