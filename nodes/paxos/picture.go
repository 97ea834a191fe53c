package paxos

import (
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
)

func shapes(sc *scenarios.Cluster, follows scenarios.Subject) []picture.Shape {
	c := sc.State().(*cluster)
	return []picture.Shape{picture.Logs{c.Picture(follows)}}
}
