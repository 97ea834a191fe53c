package scenarios

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/sim"
)

// NotTested is the outcome of a seed whose checks had no chance to fail. It neither passes nor fails.
const NotTested = "not tested"

// PartlyTested is the outcome of a seed that has tested some claims, and tried others in vain. Alone, such a run is not ok.
// In a sweep it counts as tested, because other seeds can test the rest.
const PartlyTested = "partly tested"

// Coverage says how well the runs of a proof have tested one check.
type Coverage struct {
	Check   string `json:"check"`
	Runs    int    `json:"runs"`              // that tested it
	Chances int    `json:"chances,omitempty"` // in all of them; 0 if the check does not count
}

// weigh adds to the result of a seed what its run has tested.
func (s Sweep) weigh(r *Seed, report *Report) {
	why := ""
	r.Claims = report.Claims
	partly := report.partly && report.Expected == sim.OK.String()
	if partly {
		r.Outcome, r.Failed, r.Reason, r.Command, r.Kind = PartlyTested, false, "", "", ""
	}
	switch {
	case report.NotTested && !report.AsExpected() && !partly:
		why = report.Reason
	case s.Proof && !r.Failed:
		why = report.doubt
	}
	if why != "" {
		r.Outcome, r.Failed, r.Reason, r.Command, r.Kind = NotTested, false, why, report.Command, ""
		if s.Proof { // another run takes its place
			r.Actions, r.Idle, r.Skipped, r.Untested = 0, nil, nil, nil
			r.Claims = untested(r.Claims)
		}
		return
	}
	r.UntestedChecks = report.ChecksWith(checker.NotTested)
	if !s.Proof {
		return
	}
	r.Refusals = refusalsIn(report.history.Ops)
	for _, c := range report.Checks {
		if c.Verdict == checker.OK {
			r.Covers = append(r.Covers, Coverage{c.Check, 1, *cmp.Or(c.Chances, new(0))})
		}
	}
}

// addTested adds what a seed has tested.
func (s *Summary) addTested(r Seed) {
	if r.Outcome == NotTested {
		r.Claims = nil // the summary has their sums
		s.NotTested = append(s.NotTested, r)
		slices.SortFunc(s.NotTested, func(a, b Seed) int { return cmp.Compare(a.Seed, b.Seed) })
		s.NotTested = s.NotTested[:min(len(s.NotTested), keptFailures)]
		return
	}
	s.Tested++
	s.addRefusals(r)
	for _, name := range r.UntestedChecks {
		if s.UntestedChecks == nil {
			s.UntestedChecks = map[string]int{}
		}
		s.UntestedChecks[name]++
	}
	for _, c := range r.Covers {
		i, found := slices.BinarySearchFunc(s.Covers, c, func(a, b Coverage) int { return cmp.Compare(a.Check, b.Check) })
		if !found {
			s.Covers = slices.Insert(s.Covers, i, Coverage{Check: c.Check})
		}
		s.Covers[i].Runs += c.Runs
		s.Covers[i].Chances += c.Chances
	}
}

// CheckTested returns an error if most seeds were not tested, or if clients tried to test a claim and no seed did.
func (s *Summary) CheckTested() error {
	if n := s.Outcomes[NotTested]; 2*n > s.Done && len(s.NotTested) > 0 {
		first := s.NotTested[0]
		return fmt.Errorf("%d of %d seeds were not tested, such as seed %d: %s\nreproduce: %s",
			n, s.Done, first.Seed, first.Reason, first.Command)
	}
	if inVain := triedInVain(s.Claims); len(inVain) > 0 && s.Outcomes[PartlyTested]+s.Outcomes[NotTested] > 0 {
		return fmt.Errorf("no seed tested %s", nameClaims(inVain))
	}
	return nil
}

// replace adds a seed to a proof for one that was not tested. It gives up if fewer than one seed in ten is tested.
func (q *queue) replace() {
	const enough, oneIn = 30, 10
	if q.sum.Done >= enough && q.sum.Tested*oneIn < q.sum.Done || q.sum.To == math.MaxUint64 {
		q.cancel()
		return
	}
	q.sum.To++
}
