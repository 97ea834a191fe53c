package replica

import (
	"errors"
	"time"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// errVoted is the answer to a Renew if the monitor has voted in a newer epoch, or needs to.
var errVoted = errors.New("the monitor has voted in a newer epoch")

// monitor is the memory of one monitor. It pings the servers and tells them who is primary.
// If the primary does not answer, the monitors elect one of them to promote a replica.
type monitor struct {
	*Group
	name string
	rand *sim.Rand

	epoch   uint64 // the newest with a primary
	primary string
	heard   time.Duration // when the primary last answered as primary

	newest uint64        // the newest epoch for which a server has made a promise or this monitor has voted
	begun  time.Duration // when this monitor heard of it

	voted   uint64 // the newest epoch that it has voted in
	votes   *kit.Journal[uint64]
	granted time.Duration // end of the last lease that it has granted
	waits   time.Duration // until then, another monitor does the failover
}

func (g *Group) monitor(name string) func(p *sim.Proc) {
	return func(p *sim.Proc) {
		m := &monitor{Group: g, name: name, rand: p.Rand("elections"), epoch: 1, primary: g.Servers()[0], heard: p.Elapsed(), voted: 1}
		m.votes = kit.OpenJournal(p, "votes", func(epoch uint64) { m.voted = max(m.voted, epoch) })
		m.learn(p, m.voted, "")
		if g.Fencing == "lease" && !g.RestartForgetsLease {
			m.granted = p.Elapsed() + g.Lease // it may have granted one just before it crashed
		}
		p.Show(func() []sim.Field {
			return kit.Fields("role", "monitor", "epoch", m.epoch, "primary", m.primary)
		})
		p.Serve(m.serve)
		for _, s := range g.Servers() {
			p.Go("ping "+s, func(p *sim.Proc) { m.ping(p, s) })
		}
		if g.Failover == "manual" {
			m.operate(p)
		} else {
			m.watch(p)
		}
	}
}

func (m *monitor) serve(p *sim.Proc, request sim.Message) (any, error) {
	switch r := request.Body.(type) {
	case Renew:
		if r.Epoch < m.voted || r.Epoch < m.newest && m.isStalled(p) { // a further lease would prevent the next vote
			return nil, errVoted
		}
		m.granted = max(m.granted, p.Elapsed()+m.Lease)
		m.grants(p, r.Epoch)
		return true, nil
	case Ask:
		o := Opinion{Down: r.About == m.epoch && m.suspects(p)}
		if r.Candidate != "" && m.vote(p, r.Epoch) {
			o.Vote = true
			m.waits = p.Elapsed() + m.rand.Duration(m.DownAfter, 2*m.DownAfter)
		}
		return o, nil
	}
	return nil, sim.ErrRefused
}

// vote votes once in an epoch, and only when no primary can have a lease. The vote is on disk
// before anyone learns of it.
func (m *monitor) vote(p *sim.Proc, epoch uint64) bool {
	if epoch < m.voted || epoch == m.voted && !m.VotesTwice || m.Fencing == "lease" && p.Elapsed() < m.granted {
		return false
	}
	m.Group.votes(p, epoch)
	m.voted = epoch
	m.learn(p, epoch, "")
	m.votes.Append(epoch)
	m.votes.Sync(p)
	return m.voted == epoch
}

func (m *monitor) ping(p *sim.Proc, server string) {
	for {
		known, err := sim.Call[Ping](p, server, Ping{m.epoch, m.primary}, m.DownAfter)
		if err == nil {
			m.learn(p, known.Epoch, known.Primary)
			if server == m.primary && known.Primary == server {
				m.heard = p.Elapsed()
			}
		}
		p.Sleep(m.Ping)
	}
}

// learn notes that an epoch has begun and, if it is known, who is its primary.
func (m *monitor) learn(p *sim.Proc, epoch uint64, primary string) {
	if epoch > m.newest {
		m.newest, m.begun = epoch, p.Elapsed()
	}
	if epoch > m.epoch && primary != "" {
		m.epoch, m.primary, m.heard = epoch, primary, p.Elapsed()
	}
}

// suspects reports whether the primary is down, as far as this monitor can tell: it does not
// answer, or a failover has begun and did not finish.
func (m *monitor) suspects(p *sim.Proc) bool {
	return p.Elapsed()-m.heard > m.DownAfter || m.isStalled(p)
}

// isStalled reports whether the newest epoch has been without a primary for too long.
func (m *monitor) isStalled(p *sim.Proc) bool {
	return m.newest > m.epoch && p.Elapsed()-m.begun > 2*m.DownAfter
}

// watch fails over when quorum monitors suspect the primary and a majority votes for this one.
func (m *monitor) watch(p *sim.Proc) {
	for {
		p.Sleep(m.rand.Duration(m.Ping/2, m.Ping*3/2))
		if !m.suspects(p) || p.Elapsed() < m.waits {
			continue
		}
		if 1+m.ask(p, Ask{About: m.epoch}, m.Quorum-1, func(o Opinion) bool { return o.Down }) < m.Quorum {
			continue
		}
		epoch := m.newest + 1
		if !m.suspects(p) || p.Elapsed() < m.waits || !m.vote(p, epoch) {
			continue
		}
		others := len(m.monitors) / 2
		if m.ask(p, Ask{About: m.epoch, Epoch: epoch, Candidate: m.name}, others, func(o Opinion) bool { return o.Vote }) >= others {
			m.failOver(p, epoch)
		}
		p.Sleep(m.rand.Duration(0, m.DownAfter)) // so that two monitors do not split the votes again
	}
}

// ask asks the other monitors and returns the number that agree. It stops when there are enough.
func (m *monitor) ask(p *sim.Proc, question Ask, enough int, yes func(Opinion) bool) int {
	g := sim.NewGroup[bool](p)
	for _, other := range m.monitors {
		if other == m.name {
			continue
		}
		g.Go("ask "+other, func(p *sim.Proc) (bool, error) {
			o, err := sim.Call[Opinion](p, other, question, m.Retry)
			if err == nil && !yes(o) {
				err = sim.ErrRefused
			}
			return true, err
		})
	}
	agreed, _ := g.First(min(enough, len(m.monitors)-1))
	return len(agreed)
}

// operate is the operator, who promotes a new primary at the time in by-hand.
func (m *monitor) operate(p *sim.Proc) {
	if m.ByHand == 0 {
		return
	}
	p.Sleep(m.ByHand - p.Elapsed())
	for m.epoch == 1 {
		m.failOver(p, m.newest+1)
		p.Sleep(m.DownAfter)
	}
}

// found is a server that has answered a Prepare, and the last entry on its disk.
type found struct {
	name string
	last kit.Position
}

// failOver makes the servers promise to follow no primary of an older epoch, and promotes the
// one with the newest log. If writes wait for k replicas, it needs the promises of N-k servers:
// they include one of the k+1 that have any acknowledged write.
func (m *monitor) failOver(p *sim.Proc, epoch uint64) {
	m.learn(p, epoch, "")
	var servers []found
	g := sim.NewGroup[any](p)
	for _, s := range m.Servers() {
		g.Go("prepare "+s, func(p *sim.Proc) (any, error) {
			if last, err := sim.Call[kit.Position](p, s, Prepare{epoch}, m.Retry); err == nil {
				servers = append(servers, found{s, last})
			}
			return nil, nil // a dead primary refuses at once, which must not end the wait for the others
		})
	}
	_, _ = g.All()
	least := 1
	if m.need > 0 && !m.AsksTooFew {
		least = len(m.Servers()) - m.need
	}
	if len(servers) < least {
		m.Milestonef(p, "cannot start %v: %s answered, %d needed", era(epoch), record.Count(len(servers), "server"), least)
		return
	}
	best := servers[0]
	for _, s := range servers[1:] {
		if s.last.After(best.last) != m.PromotesLeast {
			best = s
		}
	}
	m.promotes(p, best, servers)
	m.Milestonef(p, "promotes %s (log up to entry %d) to primary of %v", best.name, best.last.Index, era(epoch))
	if _, err := sim.Call[any](p, best.name, Promote{epoch}, m.DownAfter); err == nil {
		m.learn(p, epoch, best.name)
	}
}
