package app

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// The indices of the services that both former systems have.
const (
	formerBalancer = iota
	formerServers
)

// balancer is the load balancer of the former systems. Unlike a service that calls another, it passes on
// the IDs of requests, their errors and their cancellations.
type balancer struct {
	*caller
	attempts  map[uint64][]attempt // in flight, by request
	cancelled map[Cancel]bool      // cancellations that overtook their request
	ejectedAt map[*endpoint]time.Duration
}

type attempt struct {
	try int
	to  *endpoint
}

// drainOrder tells the balancer whether a server is draining. The answer is a serverState.
type drainOrder struct {
	Server   string
	Draining bool
}

type serverState struct {
	Outstanding int
	Unhealthy   bool
}

// sendToBalancer sends a request of a client. The clients of the former systems kept no idle connections, so a
// connection from before a crash of the balancer must not fail a request.
func (c *caller) sendToBalancer(p *sim.Proc, to *endpoint, m Call, timeout time.Duration) (Answer, error) {
	try, end := Cancel{m.ID, m.Try}, p.Elapsed()+timeout
	c.former.arrived[try] = false
	defer delete(c.former.arrived, try)
	for {
		before := p.World().Lookup(to.name).Usage(sim.FallibleCall)
		answer, err := sim.Call[Answer](p, to.name, m, end-p.Elapsed())
		injected := p.World().Lookup(to.name).Usage(sim.FallibleCall) != before
		if !errors.Is(err, sim.ErrReset) || c.former.arrived[try] || injected || p.Elapsed() >= end {
			return answer, err
		}
	}
}

func bootBalancer(r *run, p *sim.Proc) {
	b := &balancer{
		caller:   newCaller(p, r, r.services[formerServers], noProxy),
		attempts: map[uint64][]attempt{}, cancelled: map[Cancel]bool{}, ejectedAt: map[*endpoint]time.Duration{},
	}
	p.Serve(b.serve)
}

func (b *balancer) serve(p *sim.Proc, m sim.Message) (any, error) {
	switch m := m.Body.(type) {
	case Call:
		arrived := b.services[formerBalancer].former.arrived
		if _, awaited := arrived[Cancel{m.ID, m.Try}]; awaited {
			arrived[Cancel{m.ID, m.Try}] = true
		}
		return b.forward(p, m)
	case Cancel:
		b.cancel(p, m)
		return nil, nil
	case drainOrder:
		to := b.pool.endpoints[slices.Index(b.names, m.Server)]
		if m.Draining && !to.draining {
			to.left = scenarios.Now(p, "drains "+to.name)
		}
		to.draining = m.Draining
		b.pool.readmit(b.pool.endpoints, p.Elapsed())
		return serverState{to.outstanding, to.down || to.ejected}, nil
	}
	return nil, sim.ErrRefused
}

// forward passes a request to a server, if possible to one that has no other attempt of it.
func (b *balancer) forward(p *sim.Proc, m Call) (any, error) {
	if b.cancelled[Cancel{m.ID, m.Try}] {
		return nil, ErrCancelled
	}
	var busy []*endpoint
	for _, a := range b.attempts[m.ID] {
		busy = append(busy, a.to)
	}
	to := b.choose(p, m.Key, busy)
	if to == nil {
		return nil, ErrNoReplica
	}
	to.sent++
	b.attempts[m.ID] = append(b.attempts[m.ID], attempt{m.Try, to})
	_, request, _ := strings.Cut(m.Request, ".")
	m.Request = b.name + "." + request
	value, err := b.one(p, m, to, b.terms(p, nil, deadline{}))
	b.attempts[m.ID] = slices.DeleteFunc(b.attempts[m.ID], func(a attempt) bool { return a.try == m.Try })
	if len(b.attempts[m.ID]) == 0 {
		delete(b.attempts, m.ID)
	}
	if to.ejected && b.ejectedAt[to] != to.changed {
		b.ejectedAt[to] = to.changed
		b.stats.ejections++
		b.cluster.Milestone(p, "ejects "+to.name)
	}
	return Answer{Value: value}, err
}

func (b *balancer) cancel(p *sim.Proc, m Cancel) {
	for _, a := range b.attempts[m.ID] {
		if a.try == m.Try {
			p.Send(a.to.name, m)
			return
		}
	}
	b.cancelled[m] = true
	p.After(time.Second, func(*sim.Proc) { delete(b.cancelled, m) })
}

// rollOut restarts the servers one after the other, like an operator.
func (m *migration) rollOut(p *sim.Proc) {
	const poll = 20 * time.Millisecond
	old := &m.old
	insist := func(to string, request any) any {
		for ; ; p.Sleep(poll) {
			if answer, err := sim.Call[any](p, to, request, time.Second); err == nil {
				return answer
			}
		}
	}
	p.Sleep(old.Rollout)
	for _, name := range m.cluster.Servers() {
		order := func(draining bool) serverState { return insist("balancer", drainOrder{name, draining}).(serverState) }
		for end := p.Elapsed() + old.DrainFor; old.Drain && order(true).Outstanding > 0 && p.Elapsed() < end; {
			p.Sleep(poll)
		}
		if n := p.World().Lookup(name); n.Up() { // a fault may have crashed it
			m.cluster.Milestone(p, "stops "+name)
			if old.Drain {
				n.Kill() // unlike a crash, this closes the idle connections
			} else {
				n.Crash()
			}
			p.Sleep(old.RolloutTakes)
			n.Restart()
		}
		insist(name, Probe{})
		for order(old.Drain).Unhealthy {
			p.Sleep(poll)
		}
		order(false)
	}
	m.cluster.Milestone(p, "has rolled out")
}
