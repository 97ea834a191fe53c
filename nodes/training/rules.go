package training

import (
	"slices"

	"github.com/orrery-sim/orrery/sim"
)

// loads is called when a worker is about to start. Its state, got, should be equal to that of the checkpoint, saved. The result is got.
func (c *cluster) loads(p *sim.Proc, worker string, got, saved Start) Start {
	if got.Position != saved.Position {
		c.around.Breach(p, "%s lets %s continue after step %d with example %d, although %d examples have been used until then", c.controller, worker, saved.Step, got.Position, saved.Position)
	}
	if !slices.Equal(got.Momentum, saved.Momentum) {
		c.around.Breach(p, "%s lets %s continue after step %d without the momentum that the optimizer had then", c.controller, worker, saved.Step)
	}
	return got
}

// saves is called before the controller stores the checkpoint of a step. It must not have a newer one.
func (c *cluster) saves(p *sim.Proc, worker string, step, newest int) {
	if step < newest {
		c.around.Breach(p, "%s accepts the checkpoint of step %d, which arrives late from %s, although it already has a newer one",
			c.controller, step, worker)
	}
}
