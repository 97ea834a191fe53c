package replica

import (
	"fmt"
	"time"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// rules remembers what servers and monitors have promised, as seen from outside. So the story of a run can say which
// promise was broken.
type rules struct {
	leases   map[string]scenarios.Earlier // by monitor: the last that it has granted
	prepared map[string]prepared          // by server
}

// prepared is the newest epoch for which a server has promised to follow no older primary.
type prepared struct {
	epoch uint64
	at    scenarios.Earlier
}

func newRules() rules {
	return rules{map[string]scenarios.Earlier{}, map[string]prepared{}}
}

func (g *Group) grants(p *sim.Proc, epoch uint64) {
	g.leases[p.Node().Name()] = scenarios.Now(p, fmt.Sprintf("grants the primary of epoch %d a lease of %v", epoch, g.Lease))
}

// votes is called when a monitor votes. The primary ends its lease 10% earlier than the monitors, because clocks may drift.
func (g *Group) votes(p *sim.Proc, epoch uint64) {
	name := p.Node().Name()
	lease, granted := g.leases[name]
	if left := lease.At + g.Lease*9/10 - p.World().Now(); granted && g.Fencing == "lease" && left > 0 {
		g.Breach(p, "%s votes in epoch %d, although the lease that it granted at %v has not ended", name, epoch, lease)
	}
}

func (g *Group) prepares(p *sim.Proc, epoch uint64) {
	name := p.Node().Name()
	if epoch > g.prepared[name].epoch {
		g.prepared[name] = prepared{epoch, scenarios.Now(p, fmt.Sprintf("promises to follow no primary before epoch %d", epoch))}
	}
}

// takes is called when a replica takes entries from a primary.
func (g *Group) takes(p *sim.Proc, b Batch) {
	name := p.Node().Name()
	if promise := g.prepared[name]; len(b.Entries) > 0 && b.Epoch < promise.epoch {
		g.Breach(p, "%s takes entry %d from %s, the primary of epoch %d, although it promised epoch %d at %v",
			name, b.Entries[0].Index, b.Primary, b.Epoch, promise.epoch, promise.at)
	}
}

// lease says whether the primary has a lease, for the verdict.
func (s *server) lease(p *sim.Proc) string {
	switch left := (s.leaseEnd - p.Elapsed()).Round(10 * time.Millisecond); {
	case s.Fencing == "none":
		return ""
	case s.leaseEnd == 0:
		return " without a lease,"
	case left > 0:
		return fmt.Sprintf(" %v before its lease expires,", left)
	default:
		return fmt.Sprintf(" %v after its lease expired,", -left)
	}
}

// sends is called when a primary sends entries to a replica.
func (s *server) sends(p *sim.Proc, f Fetch, b Batch) {
	if common := s.Common(&f.Log); common < b.After {
		s.Breach(p, "%s sends %s what follows entry %d, although their logs differ after entry %d", s.name, f.From, b.After, common)
	}
	for _, e := range b.Entries {
		if e.Index > s.Durable {
			s.Breach(p, "%s sends entry %d to %s before it is on its own disk", s.name, e.Index, f.From)
		}
	}
}

// answers is called when a server answers a read.
func (s *server) answers(p *sim.Proc, m Read) {
	if s.Applied < m.Least.Index || !s.Has(m.Least) {
		s.Breach(p, "%s answers a read of %s with its state after entry %d, although the client's session has seen entry %d of epoch %d",
			s.name, m.Key, s.Applied, m.Least.Index, m.Least.Epoch)
	}
}

// begins is called when a session begins to write.
func (s *session) begins(p *sim.Proc, op workload.Op) {
	if s.runs.Event != 0 {
		s.Breach(p, "%s writes %s=%v in a session that still carries out a command from %v. The servers take the older of both for a repetition",
			p.Node().Name(), op.Key, op.Input, s.runs)
	}
	s.runs = scenarios.Now(p, fmt.Sprintf("writes %s=%v", op.Key, op.Input))
}

// promotes is called when a monitor promotes one of the servers that have shown it their logs.
func (g *Group) promotes(p *sim.Proc, best found, servers []found) {
	name := p.Node().Name()
	for _, s := range servers {
		if s.last.After(best.last) {
			g.Breach(p, "%s promotes %s with a log up to entry %d, although that of %s goes up to entry %d", name, best.name, best.last.Index, s.name, s.last.Index)
		}
	}
	if least := len(g.Servers()) - g.need; g.need > 0 && len(servers) < least {
		g.Breach(p, "%s promotes %s after it has seen the logs of %s, although only %d are sure to include every acknowledged write",
			name, best.name, record.Count(len(servers), "server"), least)
	}
}

// era returns an epoch as stories read it.
func era(epoch uint64) scenarios.Era { return scenarios.Era{Name: "epoch", Number: epoch} }
