package story

import (
	"slices"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
)

// subjectOf returns the thing that a violated check is about: the key of its first operation, and the first write of that
// key among its operations. Without operations, it is the thing that the check mentions. The check can be nil.
func (t *telling) subjectOf(c *scenarios.Result) (s scenarios.Subject) {
	const most = 3 // operations
	if c == nil || isAboutService(c) {
		return s
	}
	if len(c.Operations) == 0 {
		return c.About
	}
	s.Name = c.Operations[0].Key
	if steps := stepsOf(c.Operations[0].Input); s.Name == "" && len(steps) > 0 {
		s.Name = sharedKey(steps, c.Operations[1:])
		if i := slices.IndexFunc(steps, func(x step) bool { return slices.Contains(keysOf(c), x.key) }); i >= 0 {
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

// keysOf returns the keys on which the verdict about some transactions rests.
func keysOf(c *scenarios.Result) []string {
	if c.History != nil && c.History.Violation != nil {
		return c.History.Violation.Keys
	}
	return ofType[string](c.Mentions)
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
