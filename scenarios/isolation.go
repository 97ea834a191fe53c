package scenarios

import (
	"maps"
	"slices"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios/workload"
)

// JudgeIsolation judges a history of transactions by the isolation level with a name, see [checker.Levels].
func JudgeIsolation(r *Run, level string) Result {
	levels := checker.Levels()
	i := slices.IndexFunc(levels, func(l checker.Level) bool { return l.String() == level })
	return FromHistory(checker.Isolation{Level: levels[i]}.Check(r.Workload.History(), checker.Limits{}))
}

// JudgeKeys judges whether each key is linearizable, as if every transaction had used no other.
func JudgeKeys(r *Run) Result {
	parts, answered := map[string][]checker.Operation{}, map[string]bool{}
	for _, op := range r.Workload.Ops() {
		input, output := stepsByKey(op.Input), stepsByKey(op.Output)
		for key := range input { // order-free: each key has a history of its own
			part := op
			part.Input = workload.Transaction(input[key])
			if op.Outcome == checker.OutcomeOK {
				part.Output, answered[key] = workload.Transaction(output[key]), true
			}
			parts[key] = append(parts[key], part)
		}
	}
	result, reads := Result{Verdict: checker.OK}, 0
	for _, key := range slices.Sorted(maps.Keys(answered)) {
		found := checker.Isolation{Level: checker.StrictSerializable}.Check(checker.History{Ops: parts[key]}, checker.Limits{})
		reads += found.Chances
		switch found.Verdict {
		case checker.Violated:
			return FromHistory(found)
		case checker.Unknown:
			result = FromHistory(found)
		}
	}
	return result.Counted(reads, "read of a written key")
}

func stepsByKey(transaction checker.Value) map[string][]workload.Step {
	steps := map[string][]workload.Step{}
	for _, s := range workload.Steps(transaction) {
		steps[s.Key] = append(steps[s.Key], s)
	}
	return steps
}
