package scenarios

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/base/assertion"
	"github.com/orrery-sim/orrery/internal/base/words"
	"github.com/orrery-sim/orrery/sim"
)

// Claim is one thing that a scenario says about its system, such as a step of a user, a query or an assertion.
// It is untested until a chance counts for it. Proofs and --strict need each claim tested in some run.
type Claim struct {
	Name    string `json:"claim"`           // the same in all runs
	Check   string `json:"check,omitempty"` // that judges it, if one does
	Chances int    `json:"chances"`         // since the clients started, see [Run.Chances]
	Runs    int    `json:"runs,omitempty"`  // in a sweep, those with a chance

	Unseen int `json:"unseen,omitempty"` // runs in which the check could have missed a violation of the claim

	// These are empty if the claim had a chance.
	Reason string `json:"reason,omitempty"` // why the claim had no chance to fail
	Tried  bool   `json:"tried,omitempty"`  // clients tried to test the claim but could not, so the run is not ok
	Seed   uint64 `json:"seed,omitempty"`   // in a sweep, the one that Reason is about
}

// Evidence is what a system knows of how well a finished run has tested it.
type Evidence struct {
	// Claims are all claims of the scenario file, also the untested ones. A run adds the assertions that this list
	// lacks, and each [Check.Required] that no claim names.
	Claims []Claim
	// BlindSpots say what the run could not have shown, each in a sentence.
	BlindSpots []string
	// Unknown says why the run is not ok even if no check has failed, or is "".
	Unknown string
}

// Chances returns the count of [sim.Proc.Chance] for a name since the first client connected. Earlier chances come from
// the start of the system, and say nothing about its work. Without clients, all count.
func (r *Run) Chances(name string) int { return r.World.Chances()[name] - r.atStart[name] }

// noteStart runs whenever a client has connected.
func (r *Run) noteStart() {
	if r.atStart == nil {
		r.atStart = map[string]int{}
		maps.Copy(r.atStart, r.World.Chances())
	}
}

// evidence returns what the system says, with the claims that every scenario can have.
func (r *Run) evidence(rep *Report) (e Evidence) {
	system := r.Scenario.System
	if system.Evidence != nil {
		e = system.Evidence(r)
	}
	for i := range system.Checks {
		c := &system.Checks[i]
		if c.Required && !slices.ContainsFunc(e.Claims, func(claim Claim) bool { return claim.Check == c.Name }) {
			e.Claims = append(e.Claims, claimOfCheck(c, rep.results))
		}
	}
	e.Claims = append(e.Claims, r.assertions(e.Claims)...)
	for i := range e.Claims {
		if c := &e.Claims[i]; c.Chances > 0 {
			c.Reason, c.Tried = "", false
		}
	}
	return e
}

// claimOfCheck returns a check as one claim. It gets no credit for a run in which it could not decide.
func claimOfCheck(c *Check, results []Result) Claim {
	claim := Claim{Name: c.Name, Check: c.Name}
	i := slices.IndexFunc(results, func(res Result) bool { return res.Check == c.Name })
	if i < 0 {
		claim.Reason = "the scenario leaves out this check"
		return claim
	}
	switch res := results[i]; {
	case res.Verdict == checker.Violated:
		claim.Chances = max(*cmp.Or(res.Chances, new(0)), 1)
	case res.Verdict != checker.OK:
		claim.Reason = res.Reason
	case res.Chances == nil:
		claim.Reason = "the check counts no chances"
	default:
		claim.Chances = *res.Chances
	}
	return claim
}

// assertions returns the assertions that are not among some claims.
func (r *Run) assertions(known []Claim) (list []Claim) {
	counts := assertion.Add(nil, r.World.Chances())
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		if slices.ContainsFunc(known, func(c Claim) bool { return c.Name == name }) {
			continue
		}
		c := Claim{Name: name, Chances: counts[name] - r.atStart[name], Reason: "it was never reached"}
		if counts[name] > 0 {
			c.Reason = "it was reached only before the clients started"
		}
		list = append(list, c)
	}
	return list
}

// untested returns the claims without a chance, those that clients tried first.
func untested(claims []Claim) []Claim {
	var tried, others []Claim
	for _, c := range claims {
		if c.Tried {
			tried = append(tried, c)
		} else if c.Chances == 0 {
			others = append(others, c)
		}
	}
	return append(tried, others...)
}

// triedInVain returns the claims without a chance that clients have tried to test.
func triedInVain(claims []Claim) []Claim {
	return slices.DeleteFunc(slices.Clone(claims), func(c Claim) bool { return !c.Tried })
}

// nameClaims names the first of some untested claims with its reason, and counts the others.
func nameClaims(list []Claim) string {
	text := list[0].Name + ": " + list[0].Reason
	if len(list) > 1 {
		text += " (and " + words.Count(len(list)-1, "more claim") + ")"
	}
	return text
}

// writeClaims writes the untested claims of a run, unless something else has gone wrong. Checks have lines of their own.
func (r *Report) writeClaims(b *strings.Builder) {
	const most = 10
	list := slices.DeleteFunc(untested(r.Claims), func(c Claim) bool { return c.Name == c.Check })
	if len(list) == 0 || r.status != sim.OK && !r.NotTested {
		return
	}
	b.WriteString("\nclaims that this run did not test\n")
	for _, c := range list[:min(len(list), most)] {
		fmt.Fprintf(b, "  %s: %s\n", c.Name, c.Reason)
	}
	if len(list) > most {
		fmt.Fprintf(b, "  ... and %d more (--json shows all)\n", len(list)-most)
	}
}

// addClaims adds the claims of a seed. The order of the seeds does not change the result.
func (s *Summary) addClaims(r Seed) {
	for _, c := range r.Claims {
		i, found := slices.BinarySearchFunc(s.Claims, c, func(a, b Claim) int { return cmp.Compare(a.Name, b.Name) })
		if !found {
			s.Claims = slices.Insert(s.Claims, i, Claim{Name: c.Name, Check: c.Check})
		}
		sum := &s.Claims[i]
		sum.Chances += c.Chances
		sum.Unseen += c.Unseen
		sum.Runs += min(c.Chances, 1)
		switch {
		case sum.Chances > 0:
			sum.Reason, sum.Tried, sum.Seed = "", false, 0
		case !found, c.Tried && !sum.Tried, c.Tried == sum.Tried && r.Seed < sum.Seed:
			sum.Reason, sum.Tried, sum.Seed = c.Reason, c.Tried, r.Seed
		}
	}
}
