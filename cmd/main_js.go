// Package cmd is the command line as a library. In a browser, it serves the page instead.
package cmd

import (
	"runtime"
	"runtime/debug"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/web"
)

// Main runs the simulator for the page that started this program. It never returns.
func Main(systems scenarios.Catalog) {
	reserve()
	debug.SetGCPercent(800) // as on the command line
	// The ballast is never touched, so it takes no memory. But it counts as alive, so a run can allocate 256 MB before
	// the first collection.
	ballast := make([]byte, 32<<20)
	web.Serve(systems)
	runtime.KeepAlive(ballast)
}

// reserve gets the address space for the heap at once. Otherwise the heap grows in small steps, and for each
// step the browser collects its own garbage: half of the time of a long run. Memory that is not used costs nothing.
func reserve() {
	heap := make([]byte, 384<<20)
	runtime.KeepAlive(heap)
	runtime.GC()
}
