package program

import (
	"syscall"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/result/control"
	"github.com/orrery-sim/orrery/scenarios"
)

// cpuTime includes the installed servers that have ended.
func cpuTime(b *testing.B) (sum time.Duration) {
	for _, who := range []int{syscall.RUSAGE_SELF, syscall.RUSAGE_CHILDREN} {
		var u syscall.Rusage
		if err := syscall.Getrusage(who, &u); err != nil {
			b.Fatal(err)
		}
		sum += time.Duration(u.Utime.Nano() + u.Stime.Nano())
	}
	return sum
}

// BenchmarkControls measures what the controls add to a default proof. This scenario misses faults, so they use all their runs.
func BenchmarkControls(b *testing.B) {
	s, err := scenarios.Catalog{System}.Load(shopFolder + "order.yaml")
	if err != nil {
		b.Skip(err)
	}
	fixed := scenarios.Options{Knobs: scenarios.Values{"orders.FIXED": "yes"}}
	proof := scenarios.Sweep{Scenario: s, Options: fixed, From: 1, To: 299, Workers: 1, Proof: true}
	for b.Loop() {
		began := cpuTime(b)
		sum, err := proof.Run(b.Context())
		if err != nil || !sum.OK() {
			b.Fatalf("no proof: %v %+v", err, sum)
		}
		proved := cpuTime(b)
		for _, r := range control.Run(b.Context(), proof, sum, func(int) {}) {
			b.Log(r.Statement)
		}
		b.ReportMetric((proved - began).Seconds(), "proof-cpu-s")
		b.ReportMetric(100*float64(cpuTime(b)-proved)/float64(proved-began), "%-added")
	}
}
