package chain

import (
	"embed"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

//go:embed doc.go scenarios
var files embed.FS

// System is a ledger without a leader.
var System = &scenarios.System{
	Name:  "chain",
	Doc:   scenarios.DocText(files),
	Nodes: 8,
	Knobs: kit.Knobs[settings](),
	Kinds: []workload.Kind{{Name: "purchases", Help: "customers pay shops with a different coin each time; shops read their balance", Next: func(c *workload.Client) workload.Op {
		if c.Reads() {
			return workload.Op{Name: "balance", Key: c.Key()}
		}
		return workload.Op{Name: "pay", Key: c.Key(), Input: c.Unique()}
	}}},
	Checks: []scenarios.Check{
		{Name: "final", Claim: "a confirmed payment stays in the chain",
			Chance: "confirmed payment", Judge: func(r *scenarios.Run) scenarios.Result { return of(r.Cluster).final }},
		{Name: "agreement", Claim: "all nodes have the same chain, except for the newest blocks", AtEnd: true, Judge: agreement},
	},
	Mutants:   kit.Mutants[mutants](),
	Worlds:    worlds,
	Picture:   shapes,
	Scenarios: files,
	Place:     place,
	Connect: func(sc *scenarios.Cluster, p *sim.Proc) workload.Session {
		c := of(sc)
		random := p.Rand("nodes")
		pause := c.Interval / 4
		return &session{kit.Client{Servers: c.names, Target: sim.Pick(random, c.names), Rand: random, Retry: kit.Retry{Backoff: pause}, Timeout: c.Timeout}}
	},
	Measure: func(r *scenarios.Run) []scenarios.Measure { return kit.Measures(of(r.Cluster).measured()) },
}

// settings are the knobs.
type settings struct {
	Interval      time.Duration `default:"1s" draw:"500ms 1s" min:"1ms" help:"mean time between two blocks; 10 minutes in Bitcoin"`
	Confirmations int           `default:"3" draw:"1 3 6" min:"1" help:"number of blocks that confirm a payment, including its own block"`
	Verify        time.Duration `default:"5ms" draw:"1ms 5ms 20ms" min:"0s" help:"CPU time that a node needs to verify a block before relaying it"`
	Fsync         time.Duration `default:"1ms" draw:"1ms 5ms 20ms" min:"1us" help:"how long an fsync takes"`
	Timeout       time.Duration `default:"300ms" draw:"150ms 300ms" min:"1ms" help:"how long customers wait for the answer of a node"`
	Attacker      float64       `default:"0.0" min:"0" max:"0.9" help:"share of the mining power held by an attacker who tries to spend coins twice"`
}

// mutants break the rules.
type mutants struct {
	Forgetful bool `breaks:"L1: a node that switches to a longer chain loses the payments that were only in its old chain" scenario:"fork" check:"final" seeds:"20"`
	Stubborn  bool `breaks:"L2: a node does not switch to a longer chain" scenario:"fork" check:"agreement" seeds:"5"`
}

// counts become the measures of a run.
type counts struct {
	Blocks      int           `help:"blocks that were found"`
	Stale       kit.Share     `help:"share of the blocks that are not in the longest chain"`
	Spread      time.Duration `help:"mean time until a node has a block, over all blocks and nodes"`
	Reorganised int           `unit:"blocks" help:"most blocks that a node dropped at once for a longer chain"`
	Reversed    kit.Share     `help:"share of the attacker's payments that were confirmed and then taken back"`
}

// cluster is what all nodes of a run share.
type cluster struct {
	settings
	mutants
	around    *scenarios.Cluster
	counts    counts
	names     []string // of the honest nodes
	attacker  string
	nodes     map[string]*node             // seen from outside
	found     map[uint64]scenarios.Earlier // when each block was found
	delays    time.Duration                // sum of the times until nodes had blocks
	arrivals  int
	confirmed map[Payment]scenarios.Earlier // when a payment was first confirmed
	final     scenarios.Result              // violated since a confirmed payment was removed
}

func of(c *scenarios.Cluster) *cluster { return c.State().(*cluster) }

func (c *cluster) measured() counts {
	m, height := c.counts, 0
	for _, n := range c.nodes { // order-free: a maximum
		height = max(height, n.head.Height)
	}
	m.Stale = kit.Share{Part: m.Blocks - height, Of: m.Blocks}
	m.Spread = c.delays / time.Duration(max(c.arrivals, 1))
	return m
}

func place(sc *scenarios.Cluster) {
	c := &cluster{
		around: sc, settings: kit.Settings[settings](sc.Values), mutants: kit.Injected[mutants](sc), names: sc.Servers(), attacker: sc.NodeName("attacker"),
		nodes: map[string]*node{}, found: map[uint64]scenarios.Earlier{}, confirmed: map[Payment]scenarios.Earlier{}, final: scenarios.Result{Verdict: checker.OK},
	}
	sc.SetState(c)
	disk := sim.DiskConfig{Sync: sim.Constant(c.Fsync)}
	for i, name := range c.names {
		sc.World().Node(name, c.boot(name, c.peers(i))).SetDisk(disk)
	}
	if c.Attacker > 0 {
		sc.World().Node(c.attacker, c.attack).SetDisk(disk)
	}
}

// peers returns the nodes that a node talks to: the next on both sides of a ring, and some farther away.
func (c *cluster) peers(i int) (list []string) {
	size := len(c.names)
	for _, step := range []int{1, 3, 3*size - 3, size - 1} {
		if name := c.names[(i+step)%size]; name != c.names[i] && !slices.Contains(list, name) {
			list = append(list, name)
		}
	}
	if c.Attacker > 0 && i == 0 {
		list = append(list, c.attacker)
	}
	return list
}

// session is a customer's side.
type session struct{ kit.Client }

// Do implements [workload.Session].
func (s *session) Do(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	var request any = Pay{Payment{op.Input.String(), op.Key}}
	if op.Name == "balance" {
		request = Balance{op.Key}
	}
	a, outcome := s.Ask(p, request, timeout)
	return a.Value, outcome
}
