package faults

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// Met is how much an action met while it lasted, such as 34 messages.
type Met struct {
	Count uint64 `json:"count"`
	What  string `json:"what"` // in the plural
}

// String renders "34 messages" or "1 message".
func (m Met) String() string {
	if m.Count == 1 {
		return "1 " + strings.TrimSuffix(m.What, "s")
	}
	return fmt.Sprintf("%d %s", m.Count, m.What)
}

// subject is something that an action affects, such as disk operations.
type subject struct {
	what string // in the plural
	// none says that there was nothing to affect. It follows the nodes, or stands alone for links. An
	// action of which none is empty always has an effect.
	none  string
	uses  []sim.Use // of the nodes, which count
	signs []sim.Use // that the action will have something to affect; nil is uses
	links func(messages, datagrams uint64) uint64
	busy  func(n *sim.Node) bool // whether some of it is in progress; may be nil

	inCluster bool // links to clients do not count
	ofOthers  bool // only links between the other nodes count
}

var (
	messages       = &subject{what: "messages", none: "no message was on the way", links: func(all, _ uint64) uint64 { return all }}
	serverMessages = &subject{what: messages.what, none: messages.none, links: messages.links, inCluster: true}
	otherMessages  = &subject{what: messages.what, none: messages.none, links: messages.links, inCluster: true, ofOthers: true}
	// Streams repair duplicates and the order of packets.
	datagrams = &subject{what: "datagrams", none: "no datagram was sent", links: func(_, datagrams uint64) uint64 { return datagrams }, uses: []sim.Use{sim.DatagramArrival}}
	lookups   = &subject{what: "lookups", none: "looked up no name", uses: []sim.Use{sim.FailedLookup}}
	missed    = &subject{what: "missed messages", uses: []sim.Use{sim.MissedArrival}}
	postponed = &subject{what: "delayed messages", uses: []sim.Use{sim.MissedArrival}}

	calls        = &subject{what: "calls", none: "got no call", uses: []sim.Use{sim.FallibleCall}, signs: []sim.Use{sim.Arrival}}
	refusals     = &subject{what: "refused connections", none: "had fewer connections", uses: []sim.Use{sim.RefusedConnection}}
	oomKills     = &subject{what: "kills", none: "had enough memory", uses: []sim.Use{sim.OutOfMemory}}
	certificates = &subject{what: "certificate checks", none: "showed its certificate to nobody", uses: []sim.Use{sim.CertificateCheck}}
	clockReads   = &subject{what: "clock readings", none: "did not read its wall clock", uses: []sim.Use{sim.ClockRead}}
	timers       = &subject{what: "timers", uses: []sim.Use{sim.DriftedTimer}}
	work         = &subject{what: "processor jobs", none: "did no work on its processor", uses: []sim.Use{sim.CPUWork}, busy: func(n *sim.Node) bool {
		_, busy := n.Cores()
		return busy > 0
	}}

	diskOperations = &subject{
		what: "disk operations", none: "did no disk operation", uses: []sim.Use{sim.DiskRead, sim.DiskWrite, sim.DiskSync},
		busy: func(n *sim.Node) bool { return n.Disk().Busy() },
	}
	diskReads   = &subject{what: "disk reads", none: "did not read from its disk", uses: []sim.Use{sim.DiskRead}, signs: []sim.Use{sim.DiskRead, sim.DiskWrite}} // what is written is read after a restart
	diskWrites  = &subject{what: "disk writes", none: "did not write to its disk", uses: []sim.Use{sim.DiskWrite}}
	diskSyncs   = &subject{what: "disk syncs", none: "did not sync its disk", uses: []sim.Use{sim.DiskSync}}
	powerLosses = &subject{what: "power losses", none: "lost no power", uses: []sim.Use{sim.PowerLoss}, signs: []sim.Use{sim.DiskWrite}}
)

// count returns how much of the subject the nodes or links of an action have had so far.
func (u *subject) count(a *actionRun) uint64 {
	sum := uint64(0)
	if u.links != nil {
		for _, l := range a.links {
			sum += u.links(a.plan.world.Impaired(l.From, l.To))
		}
		return sum
	}
	for _, m := range a.nodes {
		if len(a.links) > 0 && !slices.ContainsFunc(a.links, func(l Link) bool { return l.From == m.node.Name() }) {
			continue // only the nodes that send
		}
		for _, use := range u.uses {
			sum += m.node.Usage(use).Count
		}
	}
	return sum
}

// watch begins to count. The returned function says what the action has met since then. If it had
// no effect, idle is the reason.
func (u *subject) watch(a *actionRun) (end func() (met Met, idle string)) {
	if u == nil {
		return func() (Met, string) { return Met{}, "" }
	}
	before := u.count(a)
	if u.busy != nil {
		for _, m := range a.nodes {
			if u.busy(m.node) {
				before-- // the operation in progress
			}
		}
	}
	return func() (Met, string) {
		met := Met{u.count(a) - before, u.what}
		if a.filter != nil { // a node counts the calls of all its faults together
			met.Count = min(met.Count, a.filter.matches)
		}
		switch {
		case met.Count > 0 || u.none == "":
			return met, ""
		case a.filter != nil && a.filter.matches == 0 && len(a.filter.others) > 0:
			return met, a.filter.whyIdle()
		case u.links != nil:
			return met, u.none + " meanwhile"
		case len(a.nodes) > 1:
			return met, "each of " + brief(names(a.nodes)) + " " + u.none + " meanwhile"
		}
		return met, strings.Join(names(a.nodes), "") + " " + u.none + " meanwhile"
	}
}

// signOf returns the uses that show that a node has something to affect.
func (u *subject) signOf() []sim.Use {
	if u.signs != nil {
		return u.signs
	}
	return u.uses
}

// ends are the nodes at the other end of links.
type ends struct {
	nodes           []string
	sends, receives bool // the directions in which the links lead to them and from them
}

// affected reports whether an action on the node would have had an effect after a time. Links count
// if they lead to one of the ends.
func (u *subject) affected(n *sim.Node, e ends, since time.Duration) bool {
	since = max(since, n.Usage(sim.Boot).Last+pace) // what happens at boot does not go on
	switch {
	case !n.Up() || n.Paused():
		return false
	case u == nil || u.none == "":
		return true
	case len(u.uses) > 0 && !slices.ContainsFunc(u.signOf(), func(use sim.Use) bool { return n.Usage(use).Last > since }):
		return false
	case u.links == nil:
		return true
	}
	if u.ofOthers {
		return slices.ContainsFunc(e.nodes, func(name string) bool {
			other := n.World().Lookup(name)
			return other != n && messages.affected(other, ends{without(slices.Clone(e.nodes), n.Name()), true, true}, since)
		})
	}
	return slices.ContainsFunc(e.nodes, func(name string) bool {
		other := n.World().Lookup(name)
		return other != n && other.Up() && (e.sends && other.Heard(n).Last > since || e.receives && n.Heard(other).Last > since)
	})
}

// isOptional reports whether there are systems in which the action has no effect.
func (u *subject) isOptional() bool { return u != nil && u.none != "" && len(u.uses) > 0 }

// most returns how often the action could have affected the server on which that was most often.
func (u *subject) most(w *sim.World, servers []string) uint64 {
	uses := []sim.Use{sim.Arrival}
	if u != nil && len(u.uses) > 0 {
		uses = u.signOf()
	}
	most := uint64(0)
	for _, name := range servers {
		for _, use := range uses {
			most = max(most, w.Lookup(name).Usage(use).Count)
		}
	}
	return most
}

// pace is how often something happens at least on a server that is busy with it.
const pace = 200 * time.Millisecond

// recently returns the time since when something must have happened on a node to be still going on:
// 200 ms ago, or longer in a system where nothing happens that often.
func (u *subject) recently(w *sim.World, servers []string) time.Duration {
	const intervals = 2
	mean := w.Now() / time.Duration(max(u.most(w, servers), 1))
	return w.Now() - max(pace, intervals*mean)
}
