package training

import (
	"fmt"
	"strconv"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
)

// shapes shows the steps of each worker as a log. Those in the newest checkpoint count as committed: a crash loses the rest.
func shapes(sc *scenarios.Cluster, _ scenarios.Subject) []picture.Shape {
	c := of(sc)
	saved := uint64(c.last)
	steps := picture.Log{Name: "steps", Copies: []picture.Copy{{Node: c.controller, Note: "checkpoint", Last: saved, Committed: saved}}}
	for _, name := range c.names {
		worker := picture.Copy{Node: name, Last: saved, Committed: saved}
		if step, err := strconv.ParseUint(sc.World().Lookup(name).Field("step"), 10, 64); err == nil {
			worker.Last, worker.Note = step, fmt.Sprint("step ", step)
		}
		steps.Copies = append(steps.Copies, worker)
	}
	return []picture.Shape{picture.Logs{steps}}
}
