package app

import (
	"errors"
	"time"

	"github.com/orrery-sim/orrery/internal/base/inventory"
	"github.com/orrery-sim/orrery/sim"
)

var (
	_ inventory.Orchestrated = (*run)(nil)
	_ inventory.Meshed       = (*run)(nil)
)

// Inventory implements inventory.Orchestrated.
func (r *run) Inventory() *inventory.Cluster {
	if r.kube == nil {
		return nil
	}
	return r.kube.Inventory()
}

// WatchCalls implements inventory.Meshed.
func (r *run) WatchCalls(see func(inventory.Call)) { r.callWatchers = append(r.callWatchers, see) }

// report passes on a call that began at a true time. With a replica, it is one try as the proxy there sees it.
func (c *caller) report(p *sim.Proc, replica string, began time.Duration, err error) {
	if c.callWatchers == nil {
		return
	}
	call := inventory.Call{From: p.Node().Name(), To: replica, Service: c.name, Took: p.World().Now() - began}
	call.Status, call.Flag = proxyAnswer(err)
	if replica != "" && call.Status == 504 {
		call.Status, call.Flag = 0, "DC" // the caller has hung up
	}
	for _, see := range c.callWatchers {
		see(call)
	}
}

// proxyAnswer returns the status and the response flag that Envoy logs for an error.
func proxyAnswer(err error) (status int, flag string) {
	switch {
	case err == nil:
		return 200, "-"
	case isFailure(err):
		return kindOf(err).status(), "-"
	case errors.Is(err, sim.ErrTimeout), errors.Is(err, ErrTooLate):
		return 504, "UT"
	case errors.Is(err, ErrCancelled):
		return 0, "DC"
	case errors.Is(err, ErrLimited):
		return 429, "-"
	case errors.Is(err, ErrOverloaded), errors.Is(err, sim.ErrUnavailable):
		return 503, "-"
	case errors.Is(err, ErrNoReplica):
		return 503, "UH"
	case errors.Is(err, ErrBroken), errors.Is(err, ErrThrottled):
		return 503, "UO"
	case errors.Is(err, sim.ErrReset), errors.Is(err, sim.ErrBroken):
		return 503, "UC"
	}
	return 503, "UF"
}
