package jobs

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
)

// exact compares each job with a sequential program that reads the same input.
func exact(r *scenarios.Run) scenarios.Result {
	c := of(r.Cluster)
	names := slices.Sorted(maps.Keys(c.written))
	finished := 0
	for _, j := range c.jobs {
		output := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !strings.HasPrefix(name, j.Output+"/part-") })
		if len(output) < c.Reducers {
			continue // it has not finished
		}
		var pairs []Pair
		for _, name := range j.Input {
			pairs = c.programs[j.Program].pairs(pairs, c.written[name].text)
		}
		if len(pairs) > 0 {
			finished++
		}
		surplus := map[string]int{}
		for record := range strings.Lines(c.programs[j.Program].reduce(pairs)) {
			surplus[record]--
		}
		for _, name := range output {
			for record := range strings.Lines(c.written[name].text) {
				surplus[record]++
			}
		}
		for _, record := range slices.Sorted(maps.Keys(surplus)) {
			if surplus[record] != 0 {
				return c.wrong(j.Output, output, strings.TrimSpace(record), surplus[record])
			}
		}
	}
	return scenarios.Result{Verdict: checker.OK}.Counted(finished, "finished job")
}

// wrong names the workers that have both written the output of a reduce task, if there are any.
func (c *cluster) wrong(job string, output []string, record string, surplus int) scenarios.Result {
	reason := "%s has one record too many, %q"
	if surplus < 0 {
		reason = "%s lacks the record %q"
	}
	for i, name := range output[1:] {
		first, second := c.written[output[i]], c.written[name]
		if strings.Split(output[i], ".")[0] == strings.Split(name, ".")[0] {
			return scenarios.Violated(reason+": %s has written the output of a task at %v, and %s at %v", job, record, first.at.Who, first.at, second.at.Who, second.at)
		}
	}
	return scenarios.Violated(reason, job, record)
}

// roundsOf returns the rounds that have processed a client's log.
func (c *cluster) roundsOf(op checker.Operation) (rounds []int) {
	for i, round := range c.rounds {
		if op.Op == "report" && slices.Contains(round.logs, c.reports[op.Input]) {
			rounds = append(rounds, i)
		}
	}
	return rounds
}

// processed checks that the pipeline takes each log into one round. It leaves out logs that came too late for that.
func processed(r *scenarios.Run) scenarios.Result {
	const patience = 5 * time.Second
	c, sent := of(r.Cluster), 0
	var bad []checker.Operation
	for _, op := range r.Workload.Ops() {
		if op.Op == "report" && op.Outcome == checker.OutcomeOK && time.Duration(op.Return) < r.World.Now()-patience {
			sent++
			if len(c.roundsOf(op)) != 1 {
				bad = append(bad, op)
			}
		}
	}
	if len(bad) == 0 {
		return scenarios.Result{Verdict: checker.OK}.Counted(sent, "acknowledged log")
	}
	op := bad[0]
	stored := c.written[c.reports[op.Input]].at
	result := func(format string, args ...any) scenarios.Result {
		return scenarios.Violated(format+"%d of %d logs are not processed exactly once, the first of them stored by %s at %v", append(args, len(bad), sent, op.Client, stored)...)
	}
	for _, m := range r.Cluster.Milestones() {
		for _, t := range c.master.maps {
			if t.done && m.Text == lost+node(t.workers[0]) && m.Event > t.at.Event {
				noticed := scenarios.Earlier{At: m.At, Event: m.Event, Who: m.Node, Text: m.Text}
				return result("%s had the output of %v, which %s has not run again since %v: ", node(t.workers[0]), t.ID, m.Node, noticed)
			}
		}
	}
	for i := range c.rounds {
		if began := c.written[list(i)].at; began.Event > op.ReturnEvent && len(c.roundsOf(op)) == 0 {
			return result("%s has left out a log when it began a round at %v: ", began.Who, began)
		}
	}
	return result("")
}
