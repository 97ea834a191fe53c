package kit

import (
	"fmt"
	"slices"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
)

// Loss is a key with lost writes: clients saw them, but the database does not have them at the end.
type Loss struct {
	Key    string
	Value  checker.Value     // the value in the database
	Writes int               // the number of newer writes
	Newer  checker.Operation // one of them
}

// Losses reads every key that was written from the database, after all clients.
func Losses(r *scenarios.Run, value func(key string) checker.Value) (losses []Loss, err error) {
	h := r.Workload.History()
	end, clients := int64(r.World.Now())+1, len(h.Ops)
	read := map[string]bool{}
	for _, op := range h.Ops[:clients] {
		if op.Op != "write" || read[op.Key] {
			continue
		}
		read[op.Key] = true
		h.Ops = append(h.Ops, checker.Operation{
			Client: fmt.Sprint("the end ", len(h.Ops)), Op: "read", Key: op.Key, Output: value(op.Key),
			Call: end, Return: end, Outcome: checker.OutcomeOK,
		})
	}
	ages, err := checker.Ages(h)
	for _, a := range ages {
		if op := &h.Ops[a.Read]; a.Read >= clients && a.Age > 0 {
			losses = append(losses, Loss{op.Key, op.Output, a.Behind, h.Ops[a.By]})
		}
	}
	return losses, err
}

// JudgeLosses returns the verdict on the losses of a database, which is on a node.
func JudgeLosses(database, node string, losses []Loss, err error) scenarios.Result {
	switch {
	case err != nil:
		return scenarios.Result{Verdict: checker.Unknown, Reason: err.Error()}
	case len(losses) > 0:
		res := scenarios.Violated("lost write: %s still has %s=%v at the end, but %s had written %v (keys affected: %d)",
			database, losses[0].Key, losses[0].Value, losses[0].Newer.Client, losses[0].Newer.Input, len(losses))
		res.Operations, res.Nodes = []checker.Operation{losses[0].Newer}, []string{node}
		return res
	}
	return scenarios.Result{Verdict: checker.OK}
}

// Succeeded returns a function for [scenarios.Check.Count]. It counts the successful operations that have one of the names.
func Succeeded(names ...string) func(r *scenarios.Run) int {
	return func(r *scenarios.Run) int {
		n, ops := 0, r.Workload.Ops()
		for i := range ops {
			if ops[i].Outcome == checker.OutcomeOK && slices.Contains(names, ops[i].Op) {
				n++
			}
		}
		return n
	}
}
