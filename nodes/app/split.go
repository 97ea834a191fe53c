package app

import (
	"math"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
)

// splits returns the first alternative of each traffic split of a request, such as "90% a.x or b.x".
func (q *request) splits() (list []*branch) {
	for _, s := range q.steps {
		for _, b := range s {
			for ; b != nil; b = b.orElse {
				if b.or != nil && b.call != nil {
					list = append(list, b)
				}
			}
		}
	}
	return list
}

func (s *deployed) hasSplit() bool {
	for _, q := range s.requests {
		if q.splits() != nil {
			return true
		}
	}
	return false
}

// tally counts the requests that have reached a split, and those that have taken one of its alternatives.
type tally struct{ reached, taken int }

// draw returns the alternative to do, or nil for none.
func (t *task) draw(first *branch) *branch {
	b := first
	for ; b != nil; b = b.or {
		chance := b.chance
		if t.SharesOfRest {
			chance = b.share
		}
		if chance >= 1 || t.rand.Bool(chance) {
			break
		}
	}
	for one := first; first.or != nil && one != nil; one = one.or {
		so := t.tallies[one]
		t.tallies[one] = tally{so.reached + 1, so.taken + boolInt(one == b)}
	}
	return b
}

// judgeSplits compares the alternatives of each split with their shares in the file. By Bernstein's inequality, a correct
// alternative exceeds the slack in less than one of a hundred million runs.
func (r *run) judgeSplits() scenarios.Result {
	const rare = 20 // the chance is at most 2/e^rare
	judged := 0
	for _, s := range r.services {
		for _, q := range s.requests {
			for _, first := range q.splits() {
				left, couldFail := 1., false
				for b := first; b != nil; b = b.or {
					share, count := min(b.share, left), r.tallies[b]
					left = max(0, left-share)
					expected := float64(share * float64(count.reached))
					slack := rare/3. + math.Sqrt(rare*rare/9.+float64(2*rare*float64(expected*(1-share))))
					if math.Abs(float64(count.taken)-expected) > slack {
						return scenarios.Violated("%s gave %d of %d requests to %s, expected %.0f ± %.0f for a share of %.4g%%",
							q.name, count.taken, count.reached, b.name(), expected, slack, float64(100*share))
					}
					couldFail = couldFail || max(expected, float64(count.reached)-expected) > slack
				}
				if couldFail {
					judged += r.tallies[first].reached
				}
			}
		}
	}
	return scenarios.Result{Verdict: checker.OK}.Counted(judged, subjects[trafficSplit].chance)
}

// name returns the request that an alternative calls.
func (b *branch) name() string {
	if b.target == "" {
		return "an alternative without a call"
	}
	return b.target
}
