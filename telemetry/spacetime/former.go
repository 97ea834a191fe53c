package spacetime

import "github.com/orrery-sim/orrery/sim/record"

// This file keeps names of earlier releases: see docs/project/upgrading.md.

// Node is the former name of [record.Node].
//
// Deprecated: Use [record.Node].
type Node = record.Node

// Operation is the former name of [record.Operation].
//
// Deprecated: Use [record.Operation].
type Operation = record.Operation
