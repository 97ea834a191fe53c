package training

import (
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/sim"
)

// control is the node that starts the workers and has the checkpoints.
func (c *cluster) control(p *sim.Proc) {
	start, ready, changed := Start{State: first()}, map[string]bool{}, sim.Cond{}
	journal := kit.OpenJournal(p, "checkpoints", func(s State) { start.State = s })
	start.Generation = p.Node().Incarnation() << 32 // higher than before a restart
	newest := start.Step                            // in the journal, perhaps not yet synced
	p.Show(func() []sim.Field { return kit.Fields("checkpoint", start.Step) })
	p.Serve(func(p *sim.Proc, request sim.Message) (any, error) {
		switch m := request.Body.(type) {
		case Join:
			generation := start.Generation
			if ready[m.Worker] = true; len(ready) == len(c.names) {
				start.Generation++
				clear(ready)
				c.begin(p, start)
				changed.Broadcast()
			}
			for start.Generation == generation {
				changed.Wait(p)
			}
			return c.loads(p, m.Worker, c.restored(start), start), nil
		case Save:
			if m.Step < newest && !c.SavesLate {
				return true, nil // a later checkpoint has overtaken it
			}
			c.saves(p, request.From, m.Step, newest)
			newest = m.Step
			journal.Append(m.State)
			journal.Sync(p)
			start.State = m.State
			c.look(p, m.State)
			return true, nil
		case Predict:
			x, _ := example(m.Example)
			return predict(start.Weights, x), nil
		}
		return nil, sim.ErrRefused
	})
}

func first() State { return State{Weights: make([]int64, features), Momentum: make([]int64, features)} }

// restored returns what the workers load from a checkpoint.
func (c *cluster) restored(s Start) Start {
	if c.ForgetsMomentum {
		s.Momentum = make([]int64, features)
	}
	if c.ForgetsPosition {
		s.Position = 0
	}
	return s
}
