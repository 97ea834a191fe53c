package program

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

// The faults that a proof plants between the clients and the programs, and below the programs.
var (
	lostWrite = scenarios.Control{Name: "lost-write", Fault: "a write that is confirmed and never arrives", Skip: "the clients send no writes"}
	runsTwice = scenarios.Control{Name: "runs-twice", Fault: "a request that runs twice", Skip: "the clients send no writes"}
	staleRead = scenarios.Control{Name: "stale-read", Fault: "a read that gets an earlier answer", Skip: "the clients send no reads"}
	noSync    = scenarios.Control{Name: "no-sync", Fault: "syncs that do nothing", Skip: "the scenario has no clients"}
)

// controls implements [scenarios.System.Controls]. If operations have a meaning, the faults follow it. Other requests
// are known only by their methods, and each gets controls of its own, because a check may cover one and miss the next.
func (d *deployment) controls(s *scenarios.Scenario) (list []scenarios.Control) {
	requests := d.plainRequests(s.Workload.Kind)
	for _, c := range []scenarios.Control{lostWrite, runsTwice, staleRead} {
		switch {
		case s.Workload.Clients == 0:
			c.Skip = noSync.Skip
			list = append(list, c)
		case requests != nil:
			list = append(list, d.requestControls(c, requests)...)
		default:
			list = append(list, operationControl(c, s.Workload.Kind))
		}
	}
	syncs := noSync
	if s.Workload.Clients > 0 {
		syncs.Plant = d.plantNoSync
	}
	return append(list, syncs)
}

// plantCount counts what a control does in a run.
type plantCount struct {
	scenarios.Planted
	certain int // hits that the program cannot have undone
}

// draws counts a candidate, and decides whether it gets the fault. Most do not, as with a real bug.
func (t *plantCount) draws(p *sim.Proc) bool {
	const share = 1.0 / 3
	t.Candidates++
	return p.Rand("controls").Bool(share)
}

// begin comes before a control changes anything.
func (t *plantCount) begin(p *sim.Proc) { t.First = cmp.Or(t.First, p.World().Events()) }

func (t *plantCount) hit(p *sim.Proc) {
	t.begin(p)
	t.Hits++
	t.certain++
}

// repeated counts a second request that has succeeded. One that the program could recognize may not have run again.
func (t *plantCount) repeated(p *sim.Proc, mayBeIgnored bool) {
	t.hit(p)
	if mayBeIgnored {
		t.certain--
	}
}

func (t *plantCount) harmless(why string) {
	t.Harmless++
	t.Note = why
}

// result takes the reason for a run in which the control has done nothing.
func (t *plantCount) result(idle string) scenarios.Planted {
	p := t.Planted
	switch {
	case p.Hits > 0:
		p.Note = ""
		if t.certain == 0 {
			p.Unless = "the service recognized the repeats and ignored them"
		}
	case p.Harmless == 0:
		p.Note = idle
	}
	return p
}

// Why a control has done nothing.
var idleNotes = map[string]string{
	lostWrite.Name: "no write came for which it could make up a valid confirmation",
	runsTwice.Name: "no write succeeded both at first and when it was sent again",
	staleRead.Name: "no read had an earlier answer that differed",
}

// interceptor carries out an operation in place of a session.
type interceptor func(p *sim.Proc, s workload.Session, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome)

// intercept puts a function between the clients of one run and their sessions. The scenario itself stays as it is.
func intercept(r *scenarios.Run, do interceptor) {
	scenario, system := *r.Scenario, *r.Scenario.System
	connect := system.Connect
	system.Connect = func(c *scenarios.Cluster, p *sim.Proc) workload.Session { return do.around(connect(c, p)) }
	scenario.System = &system
	r.Scenario = &scenario
}

// around keeps the abilities of a session, so that the last reads go the same ways as in the proof.
func (do interceptor) around(s workload.Session) workload.Session {
	one := intercepted{s.(workload.Attributed), do} // all sessions of programs name their servers
	if all, ok := s.(workload.Spread); ok {
		return interceptedSpread{one, all}
	}
	return one
}

type intercepted struct {
	workload.Attributed
	do interceptor
}

// Do implements [workload.Session].
func (s intercepted) Do(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	return s.do(p, s.Attributed, op, timeout)
}

type interceptedSpread struct {
	intercepted
	all workload.Spread
}

// Servers implements [workload.Spread].
func (s interceptedSpread) Servers() []string { return s.all.Servers() }

// Through implements [workload.Spread].
func (s interceptedSpread) Through(p *sim.Proc, server string, timeout time.Duration, use func(workload.Session)) {
	s.all.Through(p, server, timeout, func(one workload.Session) { use(s.do.around(one)) })
}

// plantNoSync lets the disks of the programs lie from the first operation on. Earlier, it would destroy the installation
// of a server, which says nothing about the checks.
func (d *deployment) plantNoSync(r *scenarios.Run) func() scenarios.Planted {
	var found scenarios.Planted
	lying, synced := map[string]bool{}, map[string]bool{}
	intercept(r, func(p *sim.Proc, s workload.Session, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
		for _, name := range r.Cluster.Servers() {
			n := r.World.Lookup(name)
			if !lying[name] && n.Label("disk") != "host" {
				lying[name] = true
				n.Disk().Degrade(sim.DiskFault{SyncLies: true})
			}
		}
		return s.Do(p, op, timeout)
	})
	r.World.OnMoment(func(n *sim.Node, verb, _ string) {
		if verb == "sync" && lying[n.Name()] {
			synced[n.Name()] = true
			found.Candidates++
		}
	})
	r.World.Observe(sim.ObserverFunc(func(e *sim.Event) {
		if e.Kind == sim.KindCrash && e.Text == "" && synced[e.Node] { // a power loss
			synced[e.Node] = false
			found.Hits++
			found.First = cmp.Or(found.First, e.Number)
		}
	}))
	return func() scenarios.Planted {
		switch {
		case found.Hits > 0:
		case found.Candidates == 0 && len(d.servers.Installed) > 0:
			found.Note = "no program synced a file, and it cannot change the syncs of installed servers"
		case found.Candidates == 0:
			found.Note = "no program synced a file while the clients ran"
		default:
			found.Note = "no server lost power after a sync"
			if !mayLosePower(r) { // then no other seed would show it either
				found.Hits, found.First = found.Candidates, math.MaxUint64
			}
		}
		return found
	}
}

// mayLosePower reports whether another seed may have other power losses than this one.
func mayLosePower(r *scenarios.Run) bool {
	hasLostPower := func(n *sim.Node) bool { return !n.Client() && n.Usage(sim.PowerLoss).Count > 0 }
	varies := func(f faults.Fault) bool { return f.Picks() || f.After != (faults.Condition{}) }
	return r.Scenario.Storm != nil || slices.ContainsFunc(r.World.Nodes(), hasLostPower) || slices.ContainsFunc(r.Schedule(), varies)
}
