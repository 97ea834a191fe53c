package scenarios

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/sim"
)

// followed is the length from which a run is checked while it runs. It then ends at the first
// operation that is not linearizable.
const followed = 10 * time.Minute

// mostOperations is how many operations a run can keep for checks at its end. They take about 1 GB.
const mostOperations = 1_000_000

// A follower judges the operations of the clients during a long run, and forgets them if it can.
type follower struct {
	stream   *checker.Stream // nil if linearizability is not checked
	added    int             // number of operations in the stream, of those that the workload has
	digested int             // number of these in digest
	digest   uint64          // of earlier operations
	forgets  bool            // the workload forgets operations that are in digest
	most     int             // number of operations that the workload may have

	readAcross bool // of the forgotten operations, see [Run.readAcrossCrash]
}

// follow prepares the check of a long run.
func (r *Run) follow() {
	if r.driver != nil || r.Scenario.Run < followed {
		return
	}
	r.follower = &follower{forgets: r.Options.Forget && len(r.judgedAtEnd()) == 0, most: mostOperations}
	if r.Workload.Model() != "" && slices.Contains(r.Scenario.Checks, linearizable.Name) {
		r.follower.stream = linearizability(r).Stream(r.Limits())
	}
}

// judgedAtEnd returns the checks that need all operations of the clients at the end of the run. Without
// [System.Forgets], the measures of the system may need them too.
func (r *Run) judgedAtEnd() []string {
	s := r.Scenario
	needless := func(name string) bool {
		c := s.System.check(name)
		return !c.AllOperations || c.Implied && slices.Contains(s.Checks, linearizable.Name)
	}
	list := slices.DeleteFunc(slices.Clone(s.Checks), needless)
	if !s.System.Forgets {
		list = append(list, "the measures of "+s.System.Name)
	}
	return list
}

// full returns an outcome that is not ok if the run has reached its memory limit.
func (f *follower) full(r *Run) (out sim.Outcome) {
	if n := len(r.Workload.Ops()); n > f.most {
		why := cmp.Or(strings.Join(r.judgedAtEnd(), ", "), "the history of the clients")
		out = sim.Outcome{Status: sim.Unknown, Event: r.World.Events(), At: r.World.Now(), Reason: fmt.Sprintf(
			"memory limit reached: all %d operations are needed for %s; run for a shorter time, or without that", n, why)}
	}
	return out
}

// violated adds the operations that have ended since the last call, and reports whether the history
// is violated.
func (f *follower) violated(r *Run) bool {
	ops := r.Workload.Ops()
	for ; f.added < len(ops) && ops[f.added].Return != checker.Never; f.added++ {
		if f.stream != nil {
			f.stream.Add(ops[f.added])
		}
	}
	oldest := int64(r.World.Now())
	if f.added < len(ops) {
		oldest = ops[f.added].Call
	}
	if f.stream != nil {
		f.stream.Advance(oldest)
	}
	const many = 4096
	if f.added-f.digested >= many && r.World.Now() < r.Scenario.Run { // checks look at all later ones
		f.condense(r)
	}
	return f.stream != nil && f.stream.Violated()
}

// forgot reports whether the workload lacks earlier operations.
func (f *follower) forgot() bool { return f != nil && f.forgets && f.digest != 0 }

// condense adds operations to the digest. Then the workload can forget them.
func (f *follower) condense(r *Run) {
	ops := r.Workload.Ops()[f.digested:f.added]
	restore := r.hideErrors(ops)
	f.digest = sim.Digest(struct {
		earlier uint64
		ops     []checker.Operation
	}{f.digest, ops})
	restore()
	f.digested = f.added
	r.clients.add(ops, r.marks())
	if f.forgets {
		f.readAcross = f.readAcross || len(r.crashes()) > 0 && r.readAcrossCrash(ops)
		r.Workload.Forget(f.added)
		f.added, f.digested = 0, 0
	}
}

// finishClients completes the phases and outages of the run.
func (r *Run) finishClients() {
	ops := r.Workload.Ops()
	if r.follower != nil {
		ops = ops[r.follower.digested:]
	}
	r.clients.finish(ops, r.marks(), r.World.Now())
}

// result returns the verdict after the run. Operations that are still pending have an unknown
// outcome.
func (f *follower) result(r *Run) checker.Result {
	for _, op := range r.Workload.Ops()[f.added:] {
		f.stream.Add(op)
		f.added++
	}
	return f.stream.Result()
}
