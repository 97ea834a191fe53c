package raft

import (
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
)

// shapes puts the network first: elections are about messages, and its servers show the ends of their logs too.
func shapes(sc *scenarios.Cluster, follows scenarios.Subject) []picture.Shape {
	return []picture.Shape{picture.Network{}, picture.Logs{of(sc).Picture(follows)}}
}
