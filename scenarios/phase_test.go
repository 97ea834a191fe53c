package scenarios

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	_ "github.com/orrery-sim/orrery/internal/dev/steady"
	"pgregory.net/rapid"

	"github.com/orrery-sim/orrery/checker"
)

const ms = time.Millisecond

// op is an operation with times in milliseconds.
func op(call, ret int64, outcome checker.Outcome) checker.Operation {
	o := checker.Operation{Call: call * int64(ms), Return: ret * int64(ms), Outcome: outcome}
	if ret < 0 {
		o.Return = checker.Never
	}
	return o
}

// TestPhases measures a few operations whose numbers are easy to count.
func TestPhases(t *testing.T) {
	ops := []checker.Operation{
		op(0, 10, checker.OutcomeOK),
		op(5, 25, checker.OutcomeOK),
		op(50, 80, checker.OutcomeFailed),
		op(90, 130, checker.OutcomeOK),       // counts in the first phase: there it was called
		op(200, 700, checker.OutcomeUnknown), // 500 ms of silence from here on
		op(690, 700, checker.OutcomeOK),
		op(900, -1, checker.OutcomeUnknown),
		op(1000, 1000, checker.OutcomeOK), // called as the run ended
	}
	marks := []mark{{100 * ms, []string{"crash n1"}}, {100 * ms, []string{"crash n1", "pause n2"}}, {700 * ms, nil}, {1000 * ms, []string{"late"}}}
	var b strings.Builder
	a := newAvailability(never, 0)
	a.finish(ops, marks, 1000*ms)
	for _, p := range a.phases {
		fmt.Fprintf(&b, "%v-%v %v: %d asked %d ok %d failed %d unknown, %v %v %v, %v\n",
			p.From, p.To, p.Faults, p.Operations, p.OK, p.Failed, p.Unknown, p.P50, p.P99, p.Max, p.Unavailable)
	}
	const want = `0s-100ms []: 4 asked 3 ok 1 failed 0 unknown, 20ms 40ms 40ms, 0s
100ms-700ms [crash n1 pause n2]: 2 asked 1 ok 0 failed 1 unknown, 10ms 10ms 10ms, 500ms
700ms-1s []: 2 asked 1 ok 0 failed 1 unknown, 0s 0s 0s, 0s
`
	if b.String() != want {
		t.Errorf("%s\nexpected\n%s", b.String(), want)
	}
}

// TestPhasesOracle compares the numbers with a slow and simple implementation. A long run adds its
// operations in several parts.
func TestPhasesOracle(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		const end = 1000 // so no pause of the clients is unusually long
		ops := rapid.SliceOfN(rapid.Custom(func(t *rapid.T) checker.Operation {
			call := rapid.Int64Range(0, end-1).Draw(t, "call")
			return op(call, rapid.Int64Range(call+1, end+1).Draw(t, "return"), checker.Outcome(rapid.IntRange(0, 2).Draw(t, "outcome")))
		}), 0, 8).Draw(t, "ops")
		slices.SortStableFunc(ops, func(a, b checker.Operation) int { return cmp.Compare(a.Call, b.Call) })
		at := rapid.Int64Range(0, end-1).Draw(t, "mark")
		marks := []mark{{time.Duration(at) * ms, []string{"x"}}}
		a := newAvailability(never, 0)
		part := rapid.IntRange(0, len(ops)).Draw(t, "part")
		a.add(ops[:part], marks)
		a.finish(ops[part:], marks, end*ms)
		if sum, _ := total(a.outages); sum != silence(ops, 0, end) {
			t.Fatalf("outages %v, expected %v in all", a.outages, silence(ops, 0, end))
		}
		asked := 0
		for _, p := range a.phases {
			asked += p.Operations
			if want := silence(ops, int64(p.From/ms), int64(p.To/ms)); p.Unavailable != want {
				t.Fatalf("phase %v-%v was unavailable for %v, expected %v", p.From, p.To, p.Unavailable, want)
			}
		}
		if asked != len(ops) {
			t.Fatalf("%d of %d operations count", asked, len(ops))
		}
	})
}

// silence counts the milliseconds of outages in [from, to).
func silence(ops []checker.Operation, from, to int64) (total time.Duration) {
	const last = 1000
	var begin, waited int64 = -1, 0
	harmful := false
	end := func() {
		if begin >= 0 && harmful && time.Duration(waited-begin)*ms > Gap {
			total += time.Duration(max(0, min(waited, to)-max(begin, from))) * ms
		}
		begin, harmful = -1, false
	}
	for m := range int64(last) {
		now := m * int64(ms)
		if slices.ContainsFunc(ops, func(op checker.Operation) bool { return !failed(&op) && op.Return == now }) {
			end()
		}
		for _, op := range ops {
			if op.Call > now || op.Return <= now {
				continue
			}
			if !failed(&op) && op.Return-op.Call < (m-waited)*int64(ms) {
				end()
			}
			if begin < 0 {
				begin = m
			}
			waited, harmful = m+1, harmful || failed(&op)
		}
	}
	end()
	return total
}

// TestLatencies adds more durations than a sample has.
func TestLatencies(t *testing.T) {
	var l Latencies
	const n = 1_000_000
	for i := range n {
		l.Add(time.Duration(i * 7919 % n)) // each duration below n once
	}
	for _, percent := range []int{1, 50, 99} {
		if got := l.Percentile(percent); got < time.Duration(percent*n/100-n/200) || got > time.Duration(percent*n/100+n/200) {
			t.Errorf("percentile %d of 0 to %d is %d", percent, n-1, got)
		}
	}
	if len(l.sample) > n/5 {
		t.Errorf("the sample has %d durations", len(l.sample))
	}
}

func TestQuantile(t *testing.T) {
	var hundred []time.Duration
	for i := range 100 {
		hundred = append(hundred, time.Duration(i+1))
	}
	for _, c := range []struct {
		sorted  []time.Duration
		percent int
		want    time.Duration
	}{{nil, 50, 0}, {hundred, 50, 50}, {hundred, 99, 99}, {hundred, 100, 100}, {hundred[:1], 1, 1}, {hundred[:3], 50, 2}} {
		if got := quantile(c.sorted, c.percent); got != c.want {
			t.Errorf("quantile %d of %d is %v, expected %v", c.percent, len(c.sorted), got, c.want)
		}
	}
}
