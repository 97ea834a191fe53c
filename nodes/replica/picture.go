package replica

import (
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
)

// shapes shows the applied entries of each server as committed, because reads see only these.
func shapes(sc *scenarios.Cluster, follows scenarios.Subject) []picture.Shape {
	return []picture.Shape{picture.Logs{of(sc).Picture(follows)}}
}
