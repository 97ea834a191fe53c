package faults

import (
	"regexp"

	"github.com/orrery-sim/orrery/sim"
)

var stalls = &subject{what: "goroutines", none: "had no goroutine there", uses: []sim.Use{sim.GoroutineStall}}

// sourceLine matches a place in a program, such as store/log.go:17, or a whole file. Its colon is no mark.
var sourceLine = regexp.MustCompile(`^[^\s,:()|]+\.go(:[1-9]\d*)?\b`)

func isSourceLine(text string) bool { return text != "" && sourceLine.FindString(text) == text }

func stall(a *actionRun) (func(), error) {
	var undos []func()
	for _, m := range a.nodes {
		undos = append(undos, m.node.Stall(sim.Stall{Line: a.action.Word, Duration: max(a.amount(0).Duration(), 1)}))
	}
	return func() {
		for _, undo := range undos {
			undo()
		}
	}, nil
}
