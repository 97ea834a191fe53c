package scenarios

import (
	"fmt"

	"github.com/orrery-sim/orrery/checker"
)

// Check decides whether a claim holds in a run.
type Check struct {
	Name  string
	Claim string // what must hold, in one line

	// Watch observes the run. When the claim breaks, it ends the run with World.Fail and the
	// name of the check. It can be nil.
	Watch func(r *Run)
	// Judge returns the verdict after the run. It can be nil if Watch is not.
	Judge func(r *Run) Result
	// AtEnd means that Judge needs a complete run. If the run ended early, for example
	// because another check failed, the verdict is unknown.
	AtEnd bool
	// AllOperations means that Judge needs all operations of the clients, so that a long run cannot
	// forget any.
	AllOperations bool
	// Implied means that the claim holds if the operations are linearizable. A long run that checks
	// this needs no Judge, and can forget operations.
	Implied bool
	// Lost returns the number of acknowledged writes that are gone at the end, unless that is unknown.
	// Reports show it even if the scenario leaves out the check. A history cannot show it, because the
	// next write hides a loss. It can be nil.
	Lost func(r *Run) (writes int, known bool)

	// Chance describes one chance of the check to fail, with a noun in the singular: "reply", or
	// "restart after a vote". The system counts each with [sim.Proc.Chance]. A check that had none is
	// not tested. Instead, Judge can count: see [Result.Counted] and [FromHistory]. A check that counts in
	// no way is taken at its word.
	Chance string
	// Count returns the number of chances after the run, instead of [sim.Proc.Chance]. It can be nil.
	Count func(r *Run) int
	// Required means that a field of the scenario file asks for the check. The field checks cannot leave it out, and
	// only chances after the start of the clients count. See [Claim].
	Required bool
	// Applies reports whether the system, as it is set up, has the feature that the check is about. If not,
	// reports leave out the untested check, unless the scenario chooses its checks. Nil means always.
	Applies func(r *Run) bool
	// Liveness means that the claim is about running, recovery or speed, and not about right answers or data.
	// All others are safety checks. A run is unknown if it has safety checks and tested none.
	Liveness bool
	// Repeats means that the claim breaks when a request is carried out a second time. The story then looks for the first.
	Repeats bool
	// Added marks a check that the system got after runs of it were stored. It counts in the hash of a run only if it is
	// violated, so that those runs keep their hashes.
	Added bool
}

// Result is the verdict of one check on one run.
type Result struct {
	Check   string          `json:"check"`
	Claim   string          `json:"claim"`
	Verdict checker.Verdict `json:"verdict"`
	Reason  string          `json:"reason,omitempty"`  // in one line, unless the verdict is ok
	Explain string          `json:"explain,omitempty"` // the details, in several lines

	// Chances is how often the check could have failed, or nil if it does not count. Evidence says it in
	// words, such as "1,204 reads after 388 writes".
	Chances  *int   `json:"chances,omitempty"`
	Evidence string `json:"evidence,omitempty"`

	// The place of a violation. It is empty if the run as a whole breaks the claim.
	Event      uint64              `json:"event,omitempty"`      // at which the claim broke
	Nodes      []string            `json:"nodes,omitempty"`      // as the reason names them, then the one that was active
	Operations []checker.Operation `json:"operations,omitempty"` // of clients, the offending one first
	Moments    []Moment            `json:"moments,omitempty"`    // before Event, to which the reason refers

	// These are for the story, which never reads Reason.
	Mentions []any   `json:"-"` // the values in the reason, see [Violated]
	About    Subject `json:"-"` // the operation or key that these values and Moments name
	Summary  string  `json:"-"` // the reason without its example, see [ViolatedBy]
	Repeats  bool    `json:"-"` // see [Check.Repeats]

	History  *checker.Result `json:"-"` // from a check of the history
	active   string          // the node that ran when the check failed
	added    bool            // see Check.Added
	unlisted bool            // the check does not apply
	skipped  bool            // it needs a complete run, and Options.Until ended the run early
}

// Common are the checks of every system.
var Common = []Check{linearizable, progress, objectives}

var linearizable = Check{
	Name:  "linearizable",
	Claim: checker.Linearizable{}.Doc(),
	Judge: func(r *Run) Result {
		if r.follower != nil {
			return FromHistory(r.follower.result(r))
		}
		return FromHistory(linearizability(r).Check(r.Workload.History(), r.Limits()))
	},
}

func linearizability(r *Run) checker.Linearizable {
	model, err := checker.ModelNamed(r.Workload.Model())
	if err != nil {
		panic(fmt.Sprintf("scenarios: %v", err)) // workloads name only known models
	}
	return checker.Linearizable{Model: model.StartingAt(checker.Nil)}
}

// FromHistory converts the result of a check of the client history.
func FromHistory(found checker.Result) Result {
	res := Result{Verdict: found.Verdict, Reason: found.Reason, History: &found}
	if found.Evidence != "" {
		res.Chances, res.Evidence = &found.Chances, found.Evidence
	}
	const width = 100
	if v := found.Violation; v != nil {
		res.Reason, res.Explain, res.Event = v.Why, v.Explain(width), v.Op.ReturnEvent
		res.Operations = []checker.Operation{v.Op.Operation}
		for _, x := range v.Contradicts {
			res.Operations = append(res.Operations, x.Operation)
		}
	} else if found.Verdict != checker.OK {
		res.Explain = found.Report(width)
	}
	return res
}
