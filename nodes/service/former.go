// Package service keeps the system service of an earlier release, which now runs as an application.
//
// Deprecated: Describe the application in a scenario file, see package app.
package service

import (
	"errors"

	"github.com/orrery-sim/orrery/nodes/app"
	"github.com/orrery-sim/orrery/sim"
)

// System runs the scenarios that have the field "system: service".
var System, _ = app.System.Replaces.System("service")

// The values of the knob balance.
const (
	RoundRobin       = "round-robin"
	Weighted         = "weighted"
	Random           = "random"
	LeastConnections = "least-connections"
	TwoChoices       = "two-choices"
	EWMA             = "ewma"
	PeakEWMA         = "peak-ewma"
	Hash             = "hash"
)

// Algorithms lists the values of the knob balance.
var Algorithms = []string{RoundRobin, Weighted, Random, LeastConnections, TwoChoices, EWMA, PeakEWMA, Hash}

// Errors of requests that had no effect.
var (
	ErrOverloaded = app.ErrOverloaded
	ErrNoServer   = app.ErrNoReplica
	ErrCancelled  = app.ErrCancelled
)

// NotDone reports whether a request that failed with this error certainly had no effect.
func NotDone(err error) bool {
	return errors.Is(err, ErrOverloaded) || errors.Is(err, ErrNoServer) || errors.Is(err, ErrCancelled) || sim.NothingDone(err)
}

// Probe is a health check.
type Probe = app.Probe
