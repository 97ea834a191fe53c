package scenarios

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/sim/record"
)

// Objective is a limit for latency, failures or throughput, written like a threshold of k6:
//
//	p(95) < 500ms                  the latency of successful operations
//	failed < 1% during faults      in a part of the run
//	failed < 1% for web.buy        only operations with this name or key, or of this client
type Objective struct {
	Metric     string  // one of Metrics
	Percent    float64 // for p(...)
	Comparison string  // "<", "<=", "=", ">=" or ">"
	Bound      float64 // nanoseconds, a share, or a rate per second
	For        string  // the name of operations, a key or a client, or "" for all operations
	During     Part

	measure Measure // in a lesson, where Metric can be the name of a measure; without a value
}

// Metric is a property of client operations that can have a limit.
type Metric struct {
	Name string
	Help string
	unit string
}

const (
	unitRate    = "per second"
	unitVerdict = "verdict" // of a check
)

// The values of verdicts, as written behind the name of a check: "linearizable holds".
const (
	verdictHolds = iota
	verdictFails
)

var verdictWords = []string{verdictHolds: "holds", verdictFails: "fails"}

// Metrics are all metrics of objectives. Latencies are those of successful operations. An
// operation belongs to the part of the run in which it was called.
var Metrics = []Metric{
	{"p", "p(N): the Nth percentile of the latency (nearest rank)", UnitTime},
	{"avg", "the mean latency", UnitTime},
	{"min", "the lowest latency", UnitTime},
	{"med", "the median latency, p(50)", UnitTime},
	{"max", "the highest latency", UnitTime},
	{"failed", "the share of operations that failed or timed out", UnitShare},
	{"throughput", "successful operations per second", unitRate},
}

// Part is a part of a run. The zero value is the whole run.
type Part struct {
	Name     string        // calm, faults, after, or ""
	From, To time.Duration // if To is not 0, a part given by times
}

// The named parts of a run.
const (
	PartCalm   = "calm"   // before the first fault
	PartFaults = "faults" // while a fault is active
	PartAfter  = "after"  // after the first fault, while no fault is active
)

var partNames = []string{PartCalm, PartFaults, PartAfter}

// String returns the part as written after "during", or "".
func (p Part) String() string {
	if p.To > 0 {
		return fmt.Sprintf("%v-%v", p.From, p.To)
	}
	return p.Name
}

// String returns the text that ParseObjective reads.
func (o Objective) String() string {
	text := o.measured() + " " + o.Comparison
	if o.unit() == unitVerdict {
		return text
	}
	text += " "
	if o.unit() == UnitTime {
		text += time.Duration(o.Bound).String()
	} else {
		text += strconv.FormatFloat(o.Bound, 'g', -1, 64)
	}
	return text + o.where()
}

// where returns the operations that the objective is about, or "" for all.
func (o *Objective) where() (text string) {
	if o.For != "" {
		text = " for " + o.For
	}
	if o.During != (Part{}) {
		text += " during " + o.During.String()
	}
	return text
}

// measured returns the metric in the form that ParseObjective reads.
func (o *Objective) measured() string {
	if o.Metric == "p" {
		return "p(" + strconv.FormatFloat(o.Percent, 'g', -1, 64) + ")"
	}
	return o.Metric
}

func (o *Objective) unit() string {
	if o.measure.Name != "" {
		return o.measure.Unit
	}
	i := slices.IndexFunc(Metrics, func(m Metric) bool { return m.Name == o.Metric })
	return Metrics[i].unit
}

// text renders a measured value.
func (o *Objective) text(value float64) string {
	switch o.unit() {
	case unitVerdict:
		return verdictWords[int(value)]
	case UnitTime:
		return short(time.Duration(value))
	case UnitShare:
		return strconv.FormatFloat(float64(100*value), 'g', 3, 64) + "%"
	}
	const whole = 100
	if value >= whole {
		return strconv.FormatFloat(value, 'f', 0, 64)
	}
	return strconv.FormatFloat(value, 'g', 3, 64)
}

// objectives is a check of every scenario that has objectives.
var objectives = Check{
	Name:  "objectives",
	Claim: "latency, failure rate and throughput meet the scenario's objectives",
	AtEnd: true, AllOperations: true, Liveness: true,
	Chance: "operation", Count: func(r *Run) int { return len(r.Workload.Ops()) },
	Judge: func(r *Run) Result {
		parts := divide(r.marks(), r.Scenario.Run+r.Scenario.Settle)
		return parts.judge(r.Scenario.Objectives, r.Workload.Ops())
	},
}

// judge compares the measurements with the objectives.
func (s stretches) judge(wanted []Objective, ops []checker.Operation) Result {
	res := Result{Verdict: checker.OK}
	var b strings.Builder
	for _, o := range wanted {
		f := s.fare(ops, o.For, o.During)
		verdict, measured := o.judge(f)
		fmt.Fprintf(&b, "%-8s  %s: %s\n", verdict, o, measured)
		if verdict != checker.OK && o.During == (Part{}) && len(s) > 1 {
			for _, name := range partNames {
				if f := s.fare(ops, o.For, Part{Name: name}); f.length > 0 {
					_, measured := o.judge(f)
					fmt.Fprintf(&b, "           %-7s %s\n", name, measured)
				}
			}
		}
		if verdict == checker.Violated && res.Verdict != checker.Violated || verdict == checker.Unknown && res.Verdict == checker.OK {
			res.Verdict, res.Reason, res.Mentions = verdict, fmt.Sprintf("%s: %s", o, measured), []any{o, measured}
			res.Operations = sample(f.ops, o.offends)
		}
	}
	if res.Verdict != checker.OK {
		res.Explain = b.String()
	}
	return res
}

// Meets reports whether the operations that were called in a period meet an objective, and the measured
// value. The part of the run in the objective does not count. Without operations, it is met.
func (r *Report) Meets(o Objective, in Period) (met bool, measured string) {
	f := stretches{{from: in.From, to: in.To}}.fare(r.history.Ops, o.For, Part{})
	verdict, text := o.judge(f)
	if len(f.latencies) > 0 || o.unit() != UnitTime && len(f.ops) > 0 {
		text = o.measured() + " = " + o.text(f.value(&o))
	}
	return verdict != checker.Violated, text
}

// offends reports whether an operation is a reason to miss the objective.
func (o *Objective) offends(op *checker.Operation) bool {
	return failed(op) || o.unit() == UnitTime && float64(op.Return-op.Call) > o.Bound
}

// judge compares a measurement with the objective. If no operation succeeded, an objective
// for the latency is violated.
func (o *Objective) judge(f fared) (checker.Verdict, string) {
	if len(f.ops) == 0 && o.Metric != "throughput" || f.length == 0 {
		return checker.Unknown, "no operation was called" + o.where()
	}
	if o.unit() == UnitTime && len(f.latencies) == 0 {
		return checker.Violated, fmt.Sprintf("none of %s was answered%s", record.Count(len(f.ops), "operation"), o.where())
	}
	value := f.value(o)
	text := fmt.Sprintf("was %s in %s", o.text(value), record.Count(len(f.ops), "operation"))
	if o.met(value) {
		return checker.OK, text
	}
	return checker.Violated, text
}

// comparisons are the relations between a number and its limit.
var comparisons = []string{"<", "<=", "=", ">=", ">"}

func (o *Objective) met(value float64) bool {
	switch o.Comparison {
	case "<":
		return value < o.Bound
	case "<=":
		return value <= o.Bound
	case "=", verdictWords[verdictHolds], verdictWords[verdictFails]:
		return value == o.Bound
	case ">=":
		return value >= o.Bound
	}
	return value > o.Bound
}

// fared holds the operations in a part of the run.
type fared struct {
	length    time.Duration
	ops       []checker.Operation
	latencies []time.Duration // of successful operations, sorted
}

func (f *fared) value(o *Objective) float64 {
	n := len(f.latencies)
	switch o.Metric {
	case "failed":
		return float64(len(f.ops)-n) / float64(len(f.ops))
	case "throughput":
		return float64(n) / f.length.Seconds()
	case "avg":
		sum := 0.0
		for _, d := range f.latencies {
			sum += float64(d)
		}
		return sum / float64(n)
	}
	percent := map[string]float64{"p": o.Percent, "min": 0, "med": 50, "max": 100}[o.Metric]
	rank := float64(percent*float64(n)) / 100
	whole := int(rank)
	if float64(whole) < rank {
		whole++
	}
	return float64(f.latencies[max(whole, 1)-1])
}

// stretches divide a run into named parts without gaps.
type stretches []stretch

type stretch struct {
	part     string
	from, to time.Duration
}

// divide splits a run at the times at which its faults begin and end.
func divide(marks []mark, end time.Duration) stretches {
	list := stretches{{part: PartCalm}}
	add := func(at time.Duration, part string) {
		if last := &list[len(list)-1]; last.part != part {
			last.to = at
			list = append(list, stretch{part: part, from: at})
		}
	}
	for _, m := range marks {
		part := PartAfter
		if len(m.faults) > 0 {
			part = PartFaults
		}
		add(m.at, part)
	}
	last := &list[len(list)-1]
	last.to = max(end, last.from)
	return list
}

// fare collects the operations that were called in a part. With a name, it takes only those with this
// name or key, or of this client.
func (s stretches) fare(ops []checker.Operation, name string, p Part) fared {
	var f fared
	for _, sp := range s {
		switch {
		case p.To > 0:
			sp.from, sp.to = max(sp.from, p.From), min(sp.to, p.To)
		case p.Name != "" && p.Name != sp.part:
			continue
		}
		if sp.to <= sp.from {
			continue
		}
		f.length += sp.to - sp.from
		for _, op := range ops[calledBefore(ops, sp.from):calledBefore(ops, sp.to)] {
			if name != "" && op.Op != name && op.Key != name && op.Client != name {
				continue
			}
			f.ops = append(f.ops, op)
			if op.Outcome == checker.OutcomeOK {
				f.latencies = append(f.latencies, time.Duration(op.Return-op.Call))
			}
		}
	}
	slices.Sort(f.latencies)
	return f
}
