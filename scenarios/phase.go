package scenarios

import (
	"cmp"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
)

// Phase is a part of the run in which the same faults are active. An operation counts in the
// phase in which it was called.
type Phase struct {
	From       time.Duration `json:"from_ns"`
	To         time.Duration `json:"to_ns"`
	Faults     []string      `json:"faults,omitempty"`
	Operations int           `json:"operations"`
	OK         int           `json:"ok"`
	Failed     int           `json:"failed"`
	Unknown    int           `json:"unknown"`           // they may have taken effect
	Pending    int           `json:"pending,omitempty"` // those of Unknown that never returned, because the run or their client ended

	// Goodput is the number of successes per second. The time after the end of the load does not count.
	Goodput float64 `json:"ok_per_second"`

	// Latency of the operations that were ok.
	P50 time.Duration `json:"p50_ns"`
	P99 time.Duration `json:"p99_ns"`
	Max time.Duration `json:"max_ns"`

	// Unavailable is the part of [Report.Outages] that lies in the phase.
	Unavailable time.Duration `json:"unavailable_ns"`

	Tiers []Tier `json:"tiers,omitempty"` // for the operations of the phase, see [Report.Tiers]

	// Deprecated: Use Operations, which is the same number.
	Asked int `json:"asked"`
}

// Unsuccessful returns the number of operations that returned an error or timed out.
func (p Phase) Unsuccessful() int { return p.Failed + p.Unknown - p.Pending }

// availability is the account of how the clients fared: phases, outages and errors. It needs each operation only
// once, in the order of their calls, so a long run can forget them.
type availability struct {
	silences
	phases []Phase
	errors errorCounts

	loadEnd   time.Duration // only the final reads are called later
	timeout   time.Duration // of operations; 0 if it is unknown
	runEnd    time.Duration // never, until finish
	marks     int           // number of marks that have passed
	latencies Latencies     // of the current phase
	underLoad int           // number of its successes that were called before loadEnd
}

func newAvailability(loadEnd, timeout time.Duration) *availability {
	return &availability{phases: []Phase{{}}, loadEnd: loadEnd, timeout: timeout, runEnd: never}
}

// openAccount returns the account for a run. The load and the timeouts of a driven run are unknown.
func (r *Run) openAccount() *availability {
	if r.driver != nil {
		return newAvailability(never, 0)
	}
	return newAvailability(r.Scenario.Run+r.Scenario.Settle, r.Scenario.Workload.Timeout)
}

// add counts operations. The marks must contain all those before the last operation was called.
func (a *availability) add(ops []checker.Operation, marks []mark) {
	for i := range ops {
		a.passMarks(time.Duration(ops[i].Call), marks)
		a.count(&ops[i])
	}
}

func (a *availability) count(op *checker.Operation) {
	f, w := a.phase(), Period{time.Duration(op.Call), time.Duration(op.Return)}
	f.Operations++
	f.Asked++
	switch op.Outcome {
	case checker.OutcomeOK:
		f.OK++
		f.Max = max(f.Max, w.Length())
		a.latencies.Add(w.Length())
		if w.From < a.loadEnd {
			a.underLoad++
		}
		a.wait(w, true, false)
		return
	case checker.OutcomeFailed:
		f.Failed++
	default:
		f.Unknown++
	}
	if op.Return != checker.Never {
		a.errors.add(op)
		a.wait(w, false, true)
		return
	}
	f.Pending++
	if w.To = a.runEnd; a.timeout > 0 {
		w.To = w.From + a.timeout // a client that has crashed does not wait for ever
	}
	a.wait(w, false, w.To <= a.runEnd)
}

// finish adds the last operations of a run, once.
func (a *availability) finish(ops []checker.Operation, marks []mark, end time.Duration) {
	if a.runEnd != never {
		return
	}
	a.runEnd = end
	marks = slices.DeleteFunc(slices.Clone(marks), func(m mark) bool { return m.at >= end })
	a.add(ops, marks)
	a.passMarks(end, marks)
	a.endPhase(end)
	a.silences.finish(end)
	a.divideOutages()
	slices.SortStableFunc(a.errors, func(x, y ErrorCount) int { return y.Count - x.Count })
	i := 0
	for _, m := range marks {
		for a.phases[i].From < m.at {
			i++
		}
		a.phases[i].Faults = m.faults // only now it is known which faults lasted
	}
}

func (a *availability) phase() *Phase { return &a.phases[len(a.phases)-1] }

// passMarks begins the phases up to a time.
func (a *availability) passMarks(to time.Duration, marks []mark) {
	for a.marks < len(marks) && marks[a.marks].at <= to {
		at := marks[a.marks].at
		a.marks++
		if at > a.phase().From {
			a.endPhase(at)
			a.phases = append(a.phases, Phase{From: at})
		}
	}
}

func (a *availability) endPhase(at time.Duration) {
	f := a.phase()
	f.To, f.P50, f.P99 = at, a.latencies.Percentile(50), a.latencies.Percentile(99)
	if loaded := min(at, a.loadEnd) - f.From; loaded > 0 {
		f.Goodput = float64(a.underLoad) / loaded.Seconds()
	}
	a.latencies, a.underLoad = Latencies{}, 0
}

// divideOutages gives each phase its part of the outages.
func (a *availability) divideOutages() {
	i := 0
	for _, o := range a.outages {
		for ; ; i++ {
			f := &a.phases[i]
			if f.Unavailable += max(0, min(o.To, f.To)-max(o.From, f.From)); o.To <= f.To {
				break
			}
		}
	}
}

// mark is a time at which the set of active faults changes.
type mark struct {
	at     time.Duration
	faults []string
}

// calledBefore counts the operations called before a time. They are sorted by their calls.
func calledBefore(ops []checker.Operation, at time.Duration) int {
	n, _ := slices.BinarySearchFunc(ops, at, func(op checker.Operation, at time.Duration) int {
		return cmp.Compare(time.Duration(op.Call), at)
	})
	return n
}

// Latencies is a sample of durations. It has all of them until there are very many. From then on, each
// has the same chance to be in it (Vitter, "Random Sampling with a Reservoir", 1985, algorithm R).
type Latencies struct {
	sample []time.Duration
	count  uint64
	random uint64 // the same in every run
}

// Add adds a duration.
func (l *Latencies) Add(d time.Duration) {
	const most = 100_000
	if l.count++; l.count <= most {
		l.sample = append(l.sample, d)
		return
	}
	l.random = l.random*6364136223846793005 + 1442695040888963407 // Knuth's generator for MMIX
	if i := (l.random >> 32) % l.count; i < most {
		l.sample[i] = d
	}
}

// Percentile returns a percentile by nearest rank, or 0 if there are no durations.
func (l *Latencies) Percentile(percent int) time.Duration {
	return quantile(slices.Sorted(slices.Values(l.sample)), percent)
}

// quantile returns a percentile by nearest rank.
func quantile(sorted []time.Duration, percent int) time.Duration {
	if len(sorted) == 0 {
		return 0
	}
	rank := (len(sorted)*percent + 99) / 100
	return sorted[max(rank, 1)-1]
}
