package quorum

import (
	"embed"
	"fmt"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

//go:embed doc.go scenarios
var files embed.FS

// System is a store with quorums.
var System = &scenarios.System{
	Name:             "quorum",
	Doc:              scenarios.DocText(files),
	Nodes:            5,
	Knobs:            kit.Knobs[settings](),
	Validate:         sound,
	ValidateWorkload: suits,
	Workloads:        []string{"register", "set"},
	Kinds:            []workload.Kind{{Name: "rows", Help: "reads, writes and deletions of registers", Model: "register", Next: rows, Last: "read"}},
	Checks: []scenarios.Check{
		{Name: "reads-last-write", Claim: "a read returns the last acknowledged write, or a newer one", Judge: readsLastWrite,
			Chance: "read after an acknowledged write", Count: readsAfterWrites,
			Watch: func(r *scenarios.Run) { of(r.Cluster).wantsOverlap = true }},
		{Name: "acknowledged-writes", Claim: "no acknowledged element of a set is lost", Judge: keepsElements,
			Chance: "acknowledged element", Count: kit.Succeeded("add"),
			Applies: func(r *scenarios.Run) bool { return r.Workload.Model() == "set" },
			Lost:    func(r *scenarios.Run) (int, bool) { lost, added := lostElements(r); return len(lost), added > 0 }},
		{Name: "convergence", Claim: "at the end, all replicas of a key have the same data", Judge: converged, AtEnd: true,
			Chance: "written key with several replicas", Count: replicatedKeys},
		{Name: "write-quorum", Claim: "W different servers have each acknowledged write on disk",
			Chance: "acknowledged write",
			Judge:  func(r *scenarios.Run) scenarios.Result { return of(r.Cluster).copies.verdict }},
	},
	Mutants:   kit.Mutants[mutants](),
	Worlds:    worlds,
	Picture:   shapes,
	Scenarios: files,
	Place: func(sc *scenarios.Cluster) {
		c := assemble(sc, kit.Settings[settings](sc.Values))
		c.mutants = kit.Injected[mutants](sc)
		sc.SetState(c)
	},
	Connect: func(sc *scenarios.Cluster, p *sim.Proc) workload.Session { return of(sc).connect(p) },
	Measure: func(r *scenarios.Run) []scenarios.Measure { return kit.Measures(of(r.Cluster).counts) },
}

// settings are the knobs.
type settings struct {
	N          int           `default:"3" draw:"2 3 3" min:"1" help:"replicas of each key"`
	R          int           `default:"2" draw:"1 2 2 3" min:"1" help:"replicas that must answer a read"`
	W          int           `default:"2" draw:"1 2 2 3" min:"1" help:"replicas that must have a write"`
	Sloppy     bool          `default:"false" draw:"false true true" help:"sloppy quorum: the next server stands in for a replica that does not answer"`
	Merge      string        `default:"last-write" draw:"last-write last-write siblings union" choices:"last-write siblings union" help:"how concurrent writes are merged: keep the latest, keep all, or take the union of the written sets"`
	ReadRepair bool          `default:"true" draw:"true false" help:"a read sends the newest value to replicas that lack it"`
	Handoff    time.Duration `default:"1s" draw:"0s 200ms 1s" min:"0s" help:"interval between attempts to deliver missed writes (hinted handoff); 0s turns hints off"`
	HintsFor   time.Duration `default:"3h" min:"0s" help:"how long missed writes are kept for a replica"`
	Repair     time.Duration `default:"2s" min:"0s" help:"mean interval at which a server compares its data with a peer; 0s means never"`
	Grace      time.Duration `default:"240h" min:"0s" help:"how long a server remembers a deletion"`
	Delays     string        `default:"links" choices:"links lnkd-ssd lnkd-disk" help:"delays between servers: only the latency of the links, or also delays measured at LinkedIn (PBS, VLDB 2012)"`
	Work       time.Duration `default:"20us" min:"0s" help:"CPU time of a server per request"`
	Fsync      time.Duration `default:"1ms" draw:"1ms 5ms 20ms" min:"1us" help:"how long an fsync takes"`
	Timeout    time.Duration `default:"100ms" draw:"200ms 900ms" min:"1ms" help:"how long a server waits for another one"`
}

// mutants break the rules of the protocol.
type mutants struct {
	CountsHints            bool `breaks:"Q1: a hint that the coordinator keeps counts as a replica" scenario:"two-replicas" check:"reads-last-write" seeds:"20"`
	AcknowledgesFromMemory bool `breaks:"Q1: a replica acknowledges a write because it has a newer value, although that value is not on disk yet" scenario:"power-loss" check:"reads-last-write" seeds:"20"`
	ForgetsOwnWrites       bool `breaks:"Q2: after a stale read, a client overwrites a set and loses an element that it added earlier" scenario:"carts-stale" check:"acknowledged-writes" seeds:"20" knobs:"merge=siblings r=1 w=1" storm:"storm-sloppy"`
	SharesSubstitute       bool `breaks:"Q4: one server stands in for several replicas, and counts once for each" scenario:"sloppy-alone" check:"write-quorum" seeds:"3" knobs:"sloppy=true" storm:"storm-sloppy"`
	RepairsWithNewTime     bool `breaks:"Q1: a hint or a repair is sent with the current time, so it replaces newer writes" scenario:"crashes" check:"reads-last-write" seeds:"20"`
}

// counts become the measures of a run.
type counts struct {
	Repaired  int `help:"times that a read sent the newest value to a replica"`
	HandedOff int `help:"missed writes that were delivered later"`
	Compared  int `help:"keys that two servers exchanged because their hashes differed"`
}

// cluster is what all servers of a run share.
type cluster struct {
	*scenarios.Cluster
	settings
	mutants
	copies
	names   []string
	place   kit.Placement
	counts  counts
	clients int
	servers map[string]*server // seen from outside
	written map[version]int64  // the timestamps of all writes, seen from outside

	confirmed map[string]Version // by key: the newest that was acknowledged, seen from outside

	wantsOverlap bool // the scenario checks reads-last-write, so a write that only substitutes have breaks a rule
}

func assemble(sc *scenarios.Cluster, s settings) *cluster {
	names := sc.Servers()
	c := &cluster{Cluster: sc, settings: s, names: names, place: kit.Ring(names, 64), servers: map[string]*server{}, written: map[version]int64{}}
	c.confirmed = map[string]Version{}
	c.copies = copies{holders: map[writeID][]string{}, verdict: ok}
	for _, name := range names {
		sc.World().Node(name, c.boot(name)).SetDisk(sim.DiskConfig{Sync: sim.Constant(c.Fsync)})
	}
	return c
}

func of(c *scenarios.Cluster) *cluster { return c.State().(*cluster) }

func (c *cluster) replicas(key string) []string { return c.place(key, c.N) }

func sound(v scenarios.Values, nodes int) error {
	s := kit.Settings[settings](v)
	for _, k := range []struct {
		knob    string
		n, most int
		of      string
	}{{"n", s.N, nodes, "servers"}, {"r", s.R, s.N, "replicas"}, {"w", s.W, s.N, "replicas"}} {
		if k.n > k.most {
			return &scenarios.KnobError{Knob: k.knob, Text: fmt.Sprintf("there are only %d %s, expected at most as many", k.most, k.of)}
		}
	}
	return nil
}

func suits(v scenarios.Values, kind string) error {
	var wrong scenarios.Contradictions
	wrong.If(v.String("merge") == "union" && kind != "set", "merge",
		"union needs the workload set, not %s: see quorum/carts-union", kind)
	return wrong.Err()
}

func rows(c *workload.Client) workload.Op {
	op := workload.Find("register").Next(c)
	if op.Name == "write" && c.Rand.Bool(0.3) {
		op.Input = checker.Nil
	}
	return op
}

// session is a client's side. It sends its requests to one server, and to the next one if that fails.
type session struct {
	*cluster
	*kit.Route
	name   string
	writes uint64
	own    map[string]Version // with merge=siblings: its last acknowledged write of each key
}

func (c *cluster) connect(p *sim.Proc) *session {
	c.clients++
	name := fmt.Sprintf("client %d", c.clients)
	return &session{cluster: c, name: name, Route: kit.NewRoute(c.names, c.clients), own: map[string]Version{}}
}

// Do implements [workload.Session].
func (s *session) Do(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	began, seen, err := p.Elapsed(), Cell(nil), error(nil)
	if op.Name == "read" || s.Merge == "siblings" || op.Name == "add" && s.Merge == "last-write" {
		if seen, err = kit.Along[Cell](p, s.Route, Get{op.Key}, timeout); err != nil {
			return checker.Nil, checker.OutcomeFailed
		}
	}
	switch {
	case op.Name == "read" && len(seen.elements()) > 0:
		return checker.List(seen.elements()...), checker.OutcomeOK
	case op.Name == "read":
		return seen.newest().Value, checker.OutcomeOK
	case op.Name == "add":
		if own := s.own[op.Key]; !seen.clock().includes(own.Clock) && !s.ForgetsOwnWrites {
			seen = append(slices.Clip(seen), own) // the read was stale, and the next clock will cover this write
		} else if s.ForgetsOwnWrites {
			s.buildsOn(p, op.Key, seen, own)
		}
		op.Input = checker.List(append(seen.elements(), op.Input)...)
	}
	s.writes++
	v := Version{Value: op.Input}
	if s.Merge == "siblings" {
		v.Clock = seen.clock().join(Clock{s.name: s.writes})
	}
	_, err = kit.Along[bool](p, s.Route, Put{op.Key, v}, max(began+timeout-p.Elapsed(), time.Millisecond)) // it can have been paused
	if err == nil && s.Merge == "siblings" {
		s.own[op.Key] = v
	}
	return checker.Nil, record.OutcomeOf(err)
}
