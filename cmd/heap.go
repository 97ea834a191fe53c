//go:build !js

package cmd

import (
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync/atomic"
)

// heapPolicy lets the heap grow by a number of bytes between two collections. No fixed percentage fits all runs:
// most have a small heap, and collecting it often takes a third of their time. A large one must not grow ninefold.
type heapPolicy struct {
	headroom     uint64
	leastPercent uint64
}

const mostGCPercent = 800

var currentHeapPolicy atomic.Pointer[heapPolicy]

// heapOfOneRun saves memory.
func heapOfOneRun() *heapPolicy { return &heapPolicy{headroom: 32 << 20, leastPercent: 25} }

// heapOfManyRuns saves time, with a run on each core.
func heapOfManyRuns() *heapPolicy {
	return &heapPolicy{headroom: uint64(runtime.GOMAXPROCS(0)) * (64 << 20), leastPercent: 70}
}

func (h *heapPolicy) percent(live uint64) int {
	return int(min(max(100*h.headroom/max(live, 1), h.leastPercent), mostGCPercent))
}

// apply makes h the policy of the process.
func (h *heapPolicy) apply() {
	if currentHeapPolicy.Swap(h) == nil {
		debug.SetGCPercent(mostGCPercent)
		adaptAfterCollection(mostGCPercent)
	}
}

// adaptAfterCollection sets the percentage after each collection, except while other code has set its own.
func adaptAfterCollection(percent int) {
	runtime.AddCleanup(new(*byte), func(percent int) {
		samples := []metrics.Sample{{Name: "/gc/gogc:percent"}, {Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/stack:bytes"}}
		metrics.Read(samples)
		if samples[0].Value.Uint64() == uint64(percent) {
			percent = currentHeapPolicy.Load().percent(samples[1].Value.Uint64() + samples[2].Value.Uint64())
			debug.SetGCPercent(percent)
		}
		adaptAfterCollection(percent)
	}, percent)
}
