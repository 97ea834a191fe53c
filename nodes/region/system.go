package region

import (
	"embed"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

//go:embed doc.go scenarios
var files embed.FS

// System is a shop in two regions.
var System = &scenarios.System{
	Name:     "region",
	Doc:      scenarios.DocText(files),
	Nodes:    2,
	MinNodes: 2,
	Names:    func(int, scenarios.Values) []string { return []string{"eu", "us"} },
	Knobs:    kit.Knobs[settings](),
	Kinds: []workload.Kind{{Name: "orders", Help: "customers buy pieces", Next: func(c *workload.Client) workload.Op {
		return workload.Op{Name: "buy", Key: c.Key(), Input: c.Unique()}
	}}},
	Checks: []scenarios.Check{
		{Name: "kept", Claim: "no order is lost that both regions have stored; with sync=true, no acknowledged order", AtEnd: true, Judge: judgeKept},
		{Name: "one-region", Claim: "unless both regions are active, one of them sells at a time",
			Applies: func(r *scenarios.Run) bool { return of(r.Cluster).Prepared != active },
			Chance:  "takeover", Judge: func(r *scenarios.Run) scenarios.Result {
				return of(r.Cluster).both
			}},
	},
	Mutants: kit.Mutants[mutants](),
	Roles: []scenarios.Role{
		{Name: "selling", Help: "the regions that sell", Find: func(c *scenarios.Cluster) []string { return c.ByField("sells", "true") }},
		{Name: "directory", Help: "the node dns", OptIn: true, Find: func(c *scenarios.Cluster) []string {
			return []string{of(c).directory}
		}},
	},
	Commands: []scenarios.Command{{Name: "failback", Help: "moves sales to this region without losing orders", Run: func(c *scenarios.Cluster, p *sim.Proc) {
		of(c).failback = p.Node().Name()
	}}},
	Worlds:    worlds,
	Picture:   shapes,
	Scenarios: files,
	Place:     place,
	Connect: func(sc *scenarios.Cluster, p *sim.Proc) workload.Session {
		return &session{cluster: of(sc), random: p.Rand("regions")}
	},
	Measure: measure,
}

const (
	cold   = "cold"
	active = "active"
)

// settings are the knobs.
type settings struct {
	Prepared string        `default:"warm" draw:"cold warm warm active" choices:"cold warm active" help:"mode of the second region; cold: gets backups and must be started; warm: copies each order and stands by; active: also sells"`
	Sync     bool          `default:"false" draw:"true false" help:"an order is acknowledged when both regions have stored it"`
	Backup   time.Duration `default:"30s" draw:"500ms 2s" min:"100ms" help:"with prepared=cold: time between two backups"`
	Starts   time.Duration `default:"1m" draw:"0s 1s" min:"0s" help:"with prepared=cold: time to start the servers of a region and load the backup"`
	TTL      time.Duration `default:"30s" draw:"200ms 1s" min:"0s" help:"how long customers cache a DNS answer"`
	Silence  time.Duration `default:"10s" draw:"1s 2s" min:"1s" help:"silence after which the node dns declares a region lost"`
	Lease    time.Duration `default:"5s" draw:"500ms 1s" min:"500ms" help:"how long a region may sell without hearing from the node dns"`
	Pieces   int           `default:"10000" min:"1" help:"stock of each product"`
	Distance time.Duration `default:"40ms" draw:"5ms 40ms" min:"0s" help:"time that a message needs from one region to the other"`
	Work     time.Duration `default:"200us" min:"0s" help:"CPU time of a region per request"`
	Fsync    time.Duration `default:"1ms" draw:"1ms 5ms 20ms" min:"1us" help:"how long an fsync takes"`
	Timeout  time.Duration `default:"1s" draw:"300ms 1s" min:"1ms" help:"how long nodes and customers wait for an answer"`
}

// mutants break the rules of the protocol.
type mutants struct {
	NotFenced bool `breaks:"G2: a region that is cut off goes on selling after its lease has ended" scenario:"cut-off" check:"one-region" seeds:"5"`
	KeepsTail bool `breaks:"G1: a recovered region keeps orders that the other region lacks" scenario:"failback" check:"kept" seeds:"10"`
}

// counts become the measures of a run.
type counts struct {
	Lost     int           `unit:"orders" help:"acknowledged orders that the shop does not know at the end"`
	Oversold int           `unit:"pieces" help:"pieces sold beyond the stock"`
	Outage   time.Duration `help:"longest time in which no order was acknowledged"`
}

// cluster is what all nodes of a run share.
type cluster struct {
	settings
	mutants
	around    *scenarios.Cluster
	names     []string // of the regions
	directory string   // the node dns
	failback  string   // the region to which an operator wants to move the sales

	// Seen from outside:
	servers  map[string]*server
	sold     []Order             // acknowledged
	receipts []scenarios.Earlier // when a customer learned of each; the text is the region
	inBoth   map[Order]bool
	dropped  map[Order]scenarios.Earlier
	epoch    Epoch // the newest in which an order was acknowledged
	since    scenarios.Earlier
	last     time.Duration // an order was acknowledged
	gap      time.Duration
	both     scenarios.Result // violated since two regions sold at the same time
}

func of(c *scenarios.Cluster) *cluster { return c.State().(*cluster) }

func place(sc *scenarios.Cluster) {
	c := &cluster{
		settings: kit.Settings[settings](sc.Values), mutants: kit.Injected[mutants](sc), around: sc, names: sc.Servers()[:2], directory: sc.NodeName("dns"),
		servers: map[string]*server{}, inBoth: map[Order]bool{}, dropped: map[Order]scenarios.Earlier{}, both: scenarios.Result{Verdict: checker.OK},
	}
	sc.SetState(c)
	disk := sim.DiskConfig{Sync: sim.Constant(c.Fsync)}
	for i, name := range c.names {
		n := sc.World().Node(name, c.boot(name, c.names[1-i]))
		n.SetDisk(disk)
		n.SetSite(name)
	}
	sc.World().SetSites(c.names[0], c.names[1], sim.Link{Latency: sim.Constant(c.Distance)})
	sc.World().Node(c.directory, c.manage).SetDisk(disk)
}

// writers returns the region that writes each log at the start.
func (c *cluster) writers() []string {
	if c.Prepared == active {
		return c.names
	}
	return c.names[:1]
}

func (c *cluster) others(name string) string { return kit.Without(c.names, []string{name})[0] }

func measure(r *scenarios.Run) []scenarios.Measure {
	c := of(r.Cluster)
	known, sold := c.known(), map[string]int{}
	n := counts{Outage: max(c.gap, r.World.Now()-c.last)}
	first := 0 // of the lost orders
	for i, o := range c.sold {
		if !known[o] {
			if n.Lost++; n.Lost == 1 {
				first = i
			}
		}
		if sold[o.Product]++; sold[o.Product] > c.Pieces {
			n.Oversold++
		}
	}
	if n.Lost > 0 {
		c.loses(first, n.Lost)
	}
	return kit.Measures(n)
}
