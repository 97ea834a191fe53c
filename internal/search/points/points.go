// Package points lists the power losses that are worth trying on one node's disk.
package points

import (
	"fmt"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/sim"
)

// Point is one power loss in a run.
type Point struct {
	Text  string // such as "after operation 7, append wal"
	Fault faults.Fault
}

func newPoint(node, when, text string) Point {
	return Point{text, faults.MustParse(when + " for 10ms: power-loss " + node)}
}

// Before returns the power loss at the last instant before a positive time.
func Before(node string, t time.Duration, text string) Point {
	return newPoint(node, fmt.Sprintf("at %dns", t-1), text)
}

// Watch calls found for the points of a run that has not begun. There is one after each operation that changes the
// node's disk, and one just before each sync ends. At the latter, a node that answers too early has promised the most.
func Watch(w *sim.World, node string, found func(Point)) {
	count := 0
	w.OnMoment(func(n *sim.Node, verb, name string) {
		if n.Name() != node || verb == "read" || verb == "log" || verb == "reach" {
			return
		}
		count++
		operation := fmt.Sprintf("operation %d, %s %s", count, verb, name)
		if verb == "sync" && w.Now() > 0 {
			found(Before(node, w.Now(), "during "+operation))
		}
		found(newPoint(node, fmt.Sprintf("after %s changes %d times", node, count), "after "+operation))
	})
}
