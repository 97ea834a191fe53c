package scenarios

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/sim/record"
)

// condensed returns the report as its text shows it. Of a dense storm, or of many faults, that is a summary.
func (r *Report) condensed() *Report {
	const many = 40
	if !r.dense && r.Actions <= many {
		return r
	}
	c := *r
	if len(r.Storm) > 0 {
		c.Storm = []string{fmt.Sprintf("%s: %s (--json lists them)", record.Count(len(r.Storm), "fault"), countKinds(r.Storm))}
	}
	if len(r.Idle) > 1 {
		c.Idle = []string{fmt.Sprintf("%d of %d faults met nothing, such as %s", len(r.Idle), r.Actions, r.Idle[0])}
	}
	c.Timeline, c.omitted = r.lastMoments()
	c.Phases = r.mergedPhases()
	return &c
}

// countKinds returns "12 crash, 3 cut" for the lines of faults.
func countKinds(lines []string) string {
	counts := map[string]int{}
	for _, line := range lines {
		kind := "combined"
		f, _ := faults.Parse(line) // the storm wrote it
		if a, ok := f.Step.(faults.Action); ok {
			kind = a.Name
		}
		counts[kind]++
	}
	kinds := sortedKeys(counts)
	slices.SortStableFunc(kinds, func(a, b string) int { return cmp.Compare(counts[b], counts[a]) })
	for i, kind := range kinds {
		kinds[i] = fmt.Sprintf("%d %s", counts[kind], kind)
	}
	if most := 6; len(kinds) > most {
		kinds = append(kinds[:most], "...")
	}
	return strings.Join(kinds, ", ")
}

// lastMoments returns the lines of the timeline before the failure, or before the end, and the number of the others.
func (r *Report) lastMoments() (last []Moment, omitted int) {
	const most = 12
	end := len(r.Timeline)
	for r.Event != 0 && end > 0 && r.Timeline[end-1].Event > r.Event {
		end--
	}
	last = r.Timeline[max(end-most, 0):end]
	return last, len(r.Timeline) - len(last)
}

// mergedPhases joins the phases from the first fault to the last.
func (r *Report) mergedPhases() []Phase {
	first, end := slices.IndexFunc(r.Phases, func(p Phase) bool { return len(p.Faults) > 0 }), len(r.Phases)
	if first < 0 {
		return r.Phases
	}
	for len(r.Phases[end-1].Faults) == 0 {
		end--
	}
	all := Phase{From: r.Phases[first].From, To: r.Phases[end-1].To, Faults: []string{fmt.Sprintf("%d in all", r.Actions)}}
	for _, p := range r.Phases[first:end] {
		all.Operations += p.Operations
		all.OK += p.OK
		all.Failed += p.Failed
		all.Unknown += p.Unknown
		all.Pending += p.Pending
		all.Unavailable += p.Unavailable
		all.Max = max(all.Max, p.Max)
	}
	all.Goodput = float64(all.OK) / max(all.To-all.From, 1).Seconds()
	if ops := r.history.Ops; !r.forgot {
		var latencies Latencies
		for _, op := range ops[calledBefore(ops, all.From):calledBefore(ops, all.To)] {
			if op.Outcome == checker.OutcomeOK {
				latencies.Add(time.Duration(op.Return - op.Call))
			}
		}
		all.P50, all.P99 = latencies.Percentile(50), latencies.Percentile(99)
	}
	return slices.Concat(r.Phases[:first], []Phase{all}, r.Phases[end:])
}

// changedKnobs returns the knobs that neither have their default nor were drawn.
func (r *Report) changedKnobs() []string {
	var changed []string
	for _, k := range r.Knobs {
		if text := k.Name + "=" + k.Value; !k.Default && !slices.Contains(r.Drawn, text) {
			changed = append(changed, text)
		}
	}
	return changed
}

func (r *Report) writeDrawn(b *strings.Builder) {
	const perLine = 7
	label := "drawn"
	for line := range slices.Chunk(r.Drawn, perLine) {
		fmt.Fprintf(b, "%-9s %s\n", label, strings.Join(line, " "))
		label = ""
	}
}
