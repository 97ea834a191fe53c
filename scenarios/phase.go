package scenarios

import (
	"cmp"
	"math"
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
	Unknown    int           `json:"unknown"`

	// Latency of the operations that were ok.
	P50 time.Duration `json:"p50_ns"`
	P99 time.Duration `json:"p99_ns"`
	Max time.Duration `json:"max_ns"`

	// Unavailable is the time in which clients waited and none got an answer. Only gaps
	// longer than Gap count.
	Unavailable time.Duration `json:"unavailable_ns"`

	Tiers []Tier `json:"tiers,omitempty"` // for the operations of the phase, see [Report.Tiers]

	// Deprecated: Use Operations, which is the same number.
	Asked int `json:"asked"`
}

// Gap is the shortest time without answers that counts as unavailable.
const Gap = 250 * time.Millisecond

// availability divides a run into phases and finds its outages. It needs each operation only once, in
// the order of their calls, so a long run can forget them.
type availability struct {
	phases  []Phase
	outages []Period // longer than [Gap]

	ended     bool
	marks     int             // number of marks that have passed
	latencies Latencies       // of the current phase
	answers   []time.Duration // sorted, without those that have passed
	busy      time.Duration   // until when some client waits
	// Since when clients have waited without an answer: in the run, and in the phase. Or never.
	silent, silentPhase time.Duration
}

const never = math.MaxInt64

func newAvailability() *availability {
	return &availability{phases: []Phase{{}}, silent: never, silentPhase: never}
}

// add counts operations. The marks must contain all those before the last operation was called.
func (a *availability) add(ops []checker.Operation, marks []mark) {
	for i := range ops {
		op := &ops[i]
		call, ret := time.Duration(op.Call), time.Duration(op.Return)
		a.pass(call, marks)
		a.silent, a.silentPhase, a.busy = min(a.silent, call), min(a.silentPhase, call), max(a.busy, ret)
		f := a.phase()
		f.Operations++
		f.Asked++
		switch op.Outcome {
		case checker.OutcomeOK:
			f.OK++
			f.Max = max(f.Max, ret-call)
			a.latencies.Add(ret - call)
			at, _ := slices.BinarySearch(a.answers, ret)
			a.answers = slices.Insert(a.answers, at, ret)
		case checker.OutcomeFailed:
			f.Failed++
		default:
			f.Unknown++
		}
	}
}

// finish adds the last operations of a run, once.
func (a *availability) finish(ops []checker.Operation, marks []mark, end time.Duration) {
	if a.ended {
		return
	}
	a.ended = true
	marks = slices.DeleteFunc(slices.Clone(marks), func(m mark) bool { return m.at >= end })
	a.add(ops, marks)
	a.pass(end, marks)
	a.endOutage(end)
	a.endPhase(end)
	i := 0
	for _, m := range marks {
		for a.phases[i].From < m.at {
			i++
		}
		a.phases[i].Faults = m.faults // only now it is known which faults lasted
	}
}

func (a *availability) phase() *Phase { return &a.phases[len(a.phases)-1] }

// pass moves on to a time, by way of the marks and answers before it.
func (a *availability) pass(to time.Duration, marks []mark) {
	for a.marks < len(marks) && marks[a.marks].at <= to {
		at := marks[a.marks].at
		a.marks++
		a.passAnswers(at)
		if at > a.phase().From {
			a.endPhase(at)
			a.phases = append(a.phases, Phase{From: at})
		}
	}
	a.passAnswers(to)
}

func (a *availability) passAnswers(to time.Duration) {
	n := 0
	for ; n < len(a.answers) && a.answers[n] < to; n++ {
		a.endOutage(a.answers[n])
		a.phase().Unavailable += a.endSilence(&a.silentPhase, a.answers[n])
	}
	a.answers = slices.Delete(a.answers, 0, n)
}

func (a *availability) endOutage(at time.Duration) {
	if length := a.endSilence(&a.silent, at); length > 0 {
		a.outages = append(a.outages, Period{at - length, at})
	}
}

func (a *availability) endPhase(at time.Duration) {
	f := a.phase()
	f.Unavailable += a.endSilence(&a.silentPhase, at)
	f.To, f.P50, f.P99 = at, a.latencies.Percentile(50), a.latencies.Percentile(99)
	a.latencies = Latencies{}
}

// endSilence returns the length of a time without answers if it is longer than [Gap]. The next one
// begins at once if another client waits.
func (a *availability) endSilence(since *time.Duration, at time.Duration) time.Duration {
	length := at - *since
	*since = never
	if a.busy > at {
		*since = at
	}
	if length > Gap {
		return length
	}
	return 0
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
