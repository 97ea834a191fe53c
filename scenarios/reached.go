package scenarios

import (
	"cmp"
	"slices"

	"github.com/orrery-sim/orrery/internal/base/assertion"
	"github.com/orrery-sim/orrery/sim"
)

// BreachedRule is a rule that servers broke in runs in which no check failed. See [Breach].
type BreachedRule struct {
	Text    string `json:"text"`      // a breach in the lowest seed
	Seed    uint64 `json:"seed"`      // the lowest
	Runs    int    `json:"runs"`      // with such a breach
	Command string `json:"reproduce"` // repeats that seed
}

// assertionCheck returns the check that stands for a [sim.World.Always], or nil if the name is of another kind.
func assertionCheck(name string) *Check {
	if !assertion.IsAlways(name) {
		return nil
	}
	return &Check{Name: name, Claim: "the assertion holds", Chance: "chance to fail"}
}

// checksAfter returns the checks of the scenario, and the assertion that ended the run. Assertions that hold get
// no verdict, since the hash of a report includes the verdicts.
func (s *Scenario) checksAfter(out sim.Outcome) []string {
	if assertion.IsAlways(out.Check) && !slices.Contains(s.Checks, out.Check) {
		return slices.Concat([]string{out.Check}, s.Checks)
	}
	return s.Checks
}

// harmlessBreaches returns the first breach of each rule, unless the run failed.
func (r *Report) harmlessBreaches() []BreachedRule {
	if isFailure(r.status) {
		return nil
	}
	var rules []BreachedRule
	seen := map[string]bool{}
	for _, b := range r.breaches {
		if kind := Alike(b.Text); !seen[kind] && len(rules) < keptCauses {
			seen[kind] = true
			rules = append(rules, BreachedRule{Text: b.Text, Seed: r.Seed, Runs: 1, Command: r.Command})
		}
	}
	return rules
}

// addReached adds the assertions and the breaches of a seed.
func (s *Summary) addReached(r Seed) {
	s.Assertions = assertion.Add(s.Assertions, r.Assertions)
	for _, b := range r.Breached {
		kind := Alike(b.Text)
		switch i := slices.IndexFunc(s.Breached, func(known BreachedRule) bool { return Alike(known.Text) == kind }); {
		case i >= 0 && b.Seed < s.Breached[i].Seed:
			b.Runs += s.Breached[i].Runs
			s.Breached[i] = b
		case i >= 0:
			s.Breached[i].Runs += b.Runs
		case len(s.Breached) < keptCauses:
			s.Breached = append(s.Breached, b)
		}
	}
	slices.SortFunc(s.Breached, func(a, b BreachedRule) int {
		return cmp.Or(cmp.Compare(b.Runs, a.Runs), cmp.Compare(a.Text, b.Text))
	})
}
