package scenarios

import (
	"fmt"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/base/exchange"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

// Violated returns the result of a check that failed. Nodes and operations among the arguments
// become the evidence, see [Result]. Stories read the arguments and never the text, so pass each fact as a
// value of its own: see [Subject], [Era] and [Entry].
func Violated(format string, args ...any) Result {
	return Result{Verdict: checker.Violated, Reason: fmt.Sprintf(format, args...), Mentions: args}
}

// ViolatedBy is [Violated] for a text that counts several offending operations. It adds the first as an example.
func ViolatedBy(first checker.Operation, format string, args ...any) Result {
	res := Violated(format+", the first of them by %v", append(slices.Clip(args), first)...)
	res.Summary = fmt.Sprintf(format, args...)
	return res
}

// Earlier is a moment that the reason of a verdict refers to, such as when a server promised what it
// breaks now. In the reason, it reads as its time.
type Earlier Moment

// String returns the time in seconds, such as 6.42s.
func (e Earlier) String() string { return seconds(e.At) }

// Now returns the present moment of a process, for the reason of a later verdict. If the text is empty, the event
// speaks for itself.
func Now(p *sim.Proc, text string) Earlier {
	return Earlier{At: p.World().Now(), Event: p.World().Events(), Who: p.Node().Name(), Text: text}
}

// Saying returns the moment with a text, whose arguments stories can read: see [Violated].
func (e Earlier) Saying(format string, args ...any) Earlier {
	e.Text, e.mentions = fmt.Sprintf(format, args...), &args
	return e
}

// findEvidence adds the nodes, operations and moments that the reason of a verdict mentions. A node is
// mentioned by its name, an operation by a [workload.Op] or a type that embeds it, and a moment by an
// [Earlier].
func (r *Run) findEvidence(res *Result) {
	for _, v := range append(slices.Clip(res.Mentions), res.active) {
		switch v := v.(type) {
		case string:
			if r.World.Lookup(v) != nil && !slices.Contains(res.Nodes, v) {
				res.Nodes = append(res.Nodes, v)
			}
		case Earlier:
			if v.Who != "" { // else it has not happened
				res.Moments = append(res.Moments, Moment(v))
			}
		case exchange.Wrong:
			res.Explain = strings.TrimSpace(res.Reason + "\n" + v.Explain())
		case checker.Operation:
			res.Operations = append(res.Operations, v)
		case interface{ Operation() workload.Op }:
			wanted, ops := v.Operation(), r.Workload.Ops()
			i := slices.IndexFunc(ops, func(op checker.Operation) bool {
				return wanted == workload.Op{Name: op.Op, Key: op.Key, Input: op.Input}
			})
			if i >= 0 && !wanted.Input.IsNil() { // reads of a key are all alike
				res.Operations = append(res.Operations, ops[i])
			}
		}
	}
}

// sample returns operations that offend, as evidence: at most 20, spread evenly.
func sample(ops []checker.Operation, offends func(op *checker.Operation) bool) (list []checker.Operation) {
	const most = 20
	var found []int
	for i := range ops {
		if offends(&ops[i]) {
			found = append(found, i)
		}
	}
	n := min(len(found), most)
	for i := range n {
		list = append(list, ops[found[i*len(found)/n]])
	}
	return list
}

func failed(op *checker.Operation) bool { return op.Outcome != checker.OutcomeOK }
