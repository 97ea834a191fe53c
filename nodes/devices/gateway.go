package devices

import (
	"time"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/sim"
)

// gateway is a server that devices connect to.
type gateway struct {
	*cluster
	start    uint64
	sessions map[int]bool
	waiting  []Connect // in the queue
	refused  []Connect
	arrived  sim.Cond
}

func (c *cluster) gateway(p *sim.Proc) {
	g := &gateway{cluster: c, start: p.Rand("start").Uint64(), sessions: map[int]bool{}}
	p.Show(func() []sim.Field { return kit.Fields("sessions", len(g.sessions), "waiting", len(g.waiting)) })
	p.Handle(g.handle)
	for {
		for len(g.waiting)+len(g.refused) == 0 {
			g.arrived.Wait(p)
		}
		if all := g.refused; len(all) > 0 { // they come first, as the kernel comes before the program
			g.refused = nil
			p.Work(time.Duration(len(all)) * c.Refusal)
			for _, r := range all {
				p.Send(c.city, Full(r))
			}
			continue
		}
		next := g.waiting[0]
		g.waiting = g.waiting[1:]
		p.Work(c.Handshake)
		g.sessions[next.Device] = true
		p.Send(c.city, Accepted{next.Device, next.Attempt, g.start})
	}
}

func (g *gateway) handle(p *sim.Proc, m sim.Message) {
	switch r := m.Body.(type) {
	case Connect:
		if g.Queue > 0 && len(g.waiting) >= g.Queue {
			g.refused = append(g.refused, r)
		} else {
			g.waiting = append(g.waiting, r)
			g.queues(p)
		}
		g.arrived.Signal()
	case Beat:
		p.Reply(m, g.start, nil)
	case Switch:
		if !g.sessions[r.Device] {
			p.Reply(m, nil, sim.ErrUnavailable)
			return
		}
		if g.AnswersEarly {
			p.Reply(m, true, nil)
		}
		p.Go("switch", func(p *sim.Proc) {
			done, err := sim.Call[bool](p, g.city, r, g.Timeout)
			p.Reply(m, done, err)
		})
	default:
		p.Reply(m, nil, sim.ErrRefused)
	}
}
