package importer

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/base/words"
	"github.com/orrery-sim/orrery/internal/importer/traces"
	"github.com/orrery-sim/orrery/scenarios"
)

// writeTraced returns the draft of the traces. With a system, it runs the model at each recorded load.
func (d *draft) writeTraced(system *scenarios.System) ([]byte, error) {
	reserved := []string{"is", "of", "to", "replicas", "cores"}
	for _, u := range d.units {
		for _, s := range u.settings {
			reserved = append(reserved, s.key)
		}
	}
	t, err := d.learn(reserved)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", d.sourceList(), err)
	}
	if system == nil {
		return t.write(""), nil
	}
	table, err := t.compare(system)
	if err != nil {
		return nil, err
	}
	return t.write(table), nil
}

// mostEvents ends a run of the model early, because one request can make thousands of calls. All runs get four times as many.
const mostEvents = 4_000_000

// compare returns comments with the recorded latencies and those of the model, for the most frequent requests.
func (t *traced) compare(system *scenarios.System) (string, error) {
	const mostRows = 8
	table := &strings.Builder{}
	w := tabwriter.NewWriter(table, 0, 0, 2, ' ', 0)
	fmt.Fprint(w, "#\n# request\tload\ttraces\tp50 recorded\tmodel\tp99 recorded\tmodel\n")
	limit := min(mostEvents, 4*mostEvents/uint64(len(t.Recordings)))
	note := ""
	for _, load := range t.Recordings {
		report, err := t.simulate(system, load, limit)
		if err != nil {
			return "", err
		}
		ops := report.History().Ops
		if report.Events >= limit {
			const text = "# The model ran only %s: it has reached the limit of %s events.\n"
			note = fmt.Sprintf(text, words.Count(len(ops), "request"), words.Grouped(limit))
		}
		entries := slices.Clone(load.Entries)
		slices.SortStableFunc(entries, func(a, b traces.Entry) int { return b.Samples - a.Samples })
		for _, e := range entries[:min(len(entries), mostRows)] {
			times := latenciesOf(ops, e)
			fmt.Fprintf(w, "# %s\t%s/s\t%d\t%s\t%s\t%s\t%s\n", slices.Min(requestsOf(e)), threeDigits(rateOf(e)), e.Samples,
				traces.Round(e.P50), beside(times, 50, e.P50), traces.Round(e.P99), beside(times, 99, e.P99))
		}
	}
	fmt.Fprint(w, "#\n")
	err := w.Flush()
	return table.String() + note, err
}

// simulate runs the model without faults, for at most a number of events.
func (t *traced) simulate(system *scenarios.System, load traces.Recording, events uint64) (*scenarios.Report, error) {
	const requests = 4000 // they measure a p99 to about a tenth
	rate := 0.
	for _, e := range load.Entries {
		rate += rateOf(e)
	}
	length := time.Duration(min(requests/rate, time.Hour.Seconds()) * float64(time.Second)).Round(time.Millisecond)
	b := &bytes.Buffer{}
	fmt.Fprintf(b, "scenario: calm\nrun: %v\nsettle: 0s\n", max(length, 100*time.Millisecond))
	t.writeApplication(b, load, false)
	s, err := scenarios.Parse("the model of "+t.sourceList(), b.Bytes(), func(name string) (*scenarios.System, []string) {
		if name != system.Name {
			return nil, []string{system.Name}
		}
		return system, []string{system.Name}
	})
	if err != nil {
		return nil, err
	}
	run, err := scenarios.NewRun(s, scenarios.Options{Seed: 1})
	if err != nil {
		return nil, err
	}
	defer run.Close()
	return run.Execute(func() bool { return run.World.Events() >= events }), nil
}

func rateOf(e traces.Entry) (sum float64) {
	for _, l := range e.Loads {
		sum += l.PerSecond
	}
	return sum
}

func requestsOf(e traces.Entry) (names []string) {
	for _, l := range e.Loads {
		names = append(names, l.Request)
	}
	return names
}

// latenciesOf returns the sorted latencies of an entry's successes.
func latenciesOf(ops []checker.Operation, e traces.Entry) (times []time.Duration) {
	names := requestsOf(e)
	for _, op := range ops {
		if op.Outcome == checker.OutcomeOK && slices.Contains(names, op.Op) {
			times = append(times, time.Duration(op.Return-op.Call))
		}
	}
	slices.Sort(times)
	return times
}

// beside writes a percentile of sorted times, and how far it is from the recorded one.
func beside(times []time.Duration, percentile int, recorded time.Duration) string {
	if len(times) == 0 || recorded == 0 {
		return "-"
	}
	model := times[(len(times)-1)*percentile/100]
	return fmt.Sprintf("%s (%+d%%)", traces.Round(model), 100*(model-recorded)/recorded)
}
