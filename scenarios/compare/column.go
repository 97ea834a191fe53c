package compare

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// sample holds the results of one run.
type sample struct {
	result    scenarios.Seed
	command   string // repeats the run
	hash      string
	failed    []string                   // checks
	latencies map[string][]time.Duration // by kind of operation; "" has those of all
	numbers   map[string]float64         // by the name of their row; those without a value are missing
	rows      []Row
	fruitless []faults.Hit // of the faults without any effect
	former    formerSample
}

func newSample(r *scenarios.Report) *sample {
	s := &sample{command: r.Command, hash: r.Hash, numbers: map[string]float64{}, latencies: map[string][]time.Duration{}}
	s.former, s.fruitless = newFormerSample(r), fruitless(r.Hits)
	for _, c := range r.Checks {
		if c.Verdict == checker.Violated {
			s.failed = append(s.failed, c.Check)
		}
	}
	ops := r.History().Ops
	for i := range ops {
		if op := &ops[i]; op.Outcome == checker.OutcomeOK {
			for _, name := range []string{"", op.Op} {
				s.latencies[name] = append(s.latencies[name], time.Duration(op.Return-op.Call))
			}
		}
	}
	if len(ops) > 0 {
		s.put(Row{Name: available, Help: "operations that succeeded", Unit: scenarios.UnitShare}, float64(len(s.latencies[""]))/float64(len(ops)))
	}
	for _, name := range slices.SortedFunc(maps.Keys(s.latencies), readsFirst) {
		list := s.latencies[name]
		slices.Sort(list)
		for _, percent := range percentiles {
			s.put(latency(name, percent), float64(list[(len(list)*percent+99)/100-1]))
		}
	}
	for _, m := range r.Totals() {
		s.put(Row{Name: m.Name, Help: m.Help, Unit: m.Unit, greatest: m.Name == outage || m.Name == oldest || m.Name == slowest}, m.Value)
	}
	for _, m := range r.Measures {
		s.put(Row{Name: m.Name, Help: m.Help, Unit: m.Unit, own: true}, m.Value)
	}
	return s
}

// put adds a number. The order of the calls is that of the rows.
func (s *sample) put(r Row, value float64) {
	s.rows = append(s.rows, r)
	s.numbers[r.Name] = value
}

// Rows that the summary mentions.
const (
	available  = "available"
	messages   = "messages-per-operation"
	outage     = "longest-outage"
	slowest    = "max-latency"
	staleReads = "stale-reads"
	oldest     = "oldest-stale-read"
	lostWrites = "lost-writes"
)

var percentiles = []int{50, 99}

// all is what the summary calls an operation of any kind.
const all = "operation"

// latency returns the row of a percentile. Without a kind of operation, it is that of all operations.
func latency(op string, percent int) Row {
	r := Row{Name: op + "-p50", Help: "median latency of successes", Unit: scenarios.UnitTime, op: cmp.Or(op, all), percent: percent}
	if percent != 50 {
		r.Name, r.Help = op+"-p99", "99th percentile of the latency of successes"
	}
	r.Name = strings.TrimPrefix(r.Name, "-")
	return r
}

// readsFirst sorts names of operations.
func readsFirst(a, b string) int {
	read := func(name string) int { return map[string]int{"read": -1, "get": -1}[name] }
	return cmp.Or(cmp.Compare(read(a), read(b)), cmp.Compare(a, b))
}

// column collects the runs of one variant.
type column struct {
	values    []string // of what varies
	samples   []*sample
	latencies map[string]*hdrhistogram.Histogram // in nanoseconds, by kind of operation
}

// longest is the highest latency that a column can tell from others.
const longest = time.Hour

func (c *column) add(s *sample) {
	for name, list := range s.latencies { // order-free: into a map
		h := c.latencies[name]
		if h == nil {
			const digits = 3
			h = hdrhistogram.New(1, int64(longest), digits)
			c.latencies[name] = h
		}
		for _, d := range list {
			_ = h.RecordValue(int64(min(d, longest))) // within its range
		}
	}
	s.latencies = nil
	if s.result.Outcome == scenarios.PartlyTested { // a table compares runs, and such a run alone is not tested
		s.result.Outcome = scenarios.NotTested
	}
	c.samples = append(c.samples, s)
}

// finish returns the numbers of all runs so far. It sorts the runs, because sums of floats depend on the
// order.
func (c *column) finish() Column {
	list := slices.SortedFunc(slices.Values(c.samples), func(a, b *sample) int { return cmp.Compare(a.result.Seed, b.result.Seed) })
	done := Column{Values: c.values, Runs: len(list), Outcomes: map[string]int{}, Failed: map[string]int{}, Numbers: map[string]float64{}, samples: list}
	count, failed := map[string]int{}, false
	for _, s := range list {
		done.Outcomes[s.result.Outcome]++
		for _, check := range s.failed {
			done.Failed[check]++
		}
		untested := s.result.Outcome == scenarios.NotTested
		if !failed && s.result.Outcome != sim.OK.String() && (done.Reproduce == "" || !untested) {
			done.Reproduce, failed = s.command, !untested
		}
		for _, r := range s.rows {
			if v := s.numbers[r.Name]; r.greatest {
				done.Numbers[r.Name] = max(done.Numbers[r.Name], v)
			} else {
				done.Numbers[r.Name] += v
				count[r.Name]++
			}
		}
	}
	for name, n := range count { // order-free: each on its own
		done.Numbers[name] /= float64(n)
	}
	for name, h := range c.latencies { // order-free: into a map
		for _, percent := range percentiles {
			done.Numbers[latency(name, percent).Name] = float64(h.ValueAtQuantile(float64(percent)))
		}
	}
	done.Numbers[okay] = float64(done.Outcomes[sim.OK.String()]) / float64(max(len(list), 1))
	return done
}
