// Package steady makes property tests repeatable. A test package imports it for its side
// effect: rapid then draws with a fixed seed, so that the result depends only on the
// commit.
//
//	import _ "github.com/orrery-sim/orrery/internal/dev/steady"
//
// To look for new failures, draw other values each time:
//
//	go test ./sim -rapid.seed=0 -rapid.checks=10000
//
// It also lets tests collect garbage rarely.
package steady

import (
	"flag"
	"os"
	"runtime/debug"

	_ "pgregory.net/rapid" // registers the flag
)

func init() {
	if os.Getenv("GOGC") == "" {
		debug.SetGCPercent(400) // the heap of a run is small: collecting it often takes up to a third of the time
	}
	if err := flag.Set("rapid.seed", "20261121"); err != nil {
		panic("steady: rapid no longer has the flag -rapid.seed: " + err.Error())
	}
}
