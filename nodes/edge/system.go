package edge

import (
	"embed"
	"strconv"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

//go:embed doc.go scenarios
var files embed.FS

// System is a set of sites with their cloud.
var System = &scenarios.System{
	Name:  "edge",
	Doc:   scenarios.DocText(files),
	Nodes: 3,
	Names: func(n int, _ scenarios.Values) (names []string) {
		for i := range n {
			names = append(names, "site-"+strconv.Itoa(i+1))
		}
		return names
	},
	Knobs: kit.Knobs[settings](),
	Kinds: []workload.Kind{{Name: "settings", Help: "operators set the valves, at the site or in the cloud", Next: func(c *workload.Client) workload.Op {
		return workload.Op{Name: "set", Key: c.Key(), Input: c.Unique()}
	}}},
	Checks: []scenarios.Check{
		{Name: "readings", Claim: "the cloud gets each reading once, with the time when it was measured, or knows that it was dropped", AtEnd: true, Judge: judgeReadings},
		{Name: "one-controller", Claim: "a valve obeys one controller at a time",
			Chance: "order of a replaced controller", Judge: func(r *scenarios.Run) scenarios.Result { return of(r.Cluster).both }},
		{Name: "agree", Claim: "both sides end up with the newest setting", AtEnd: true, Judge: judgeSettings},
	},
	Mutants: kit.Mutants[mutants](),
	Roles: []scenarios.Role{
		{Name: "manager", Help: "the cloud", OptIn: true, Find: func(c *scenarios.Cluster) []string {
			return []string{of(c).cloud}
		}},
	},
	Worlds:    worlds,
	Picture:   shapes,
	Scenarios: files,
	Place:     place,
	Connect: func(sc *scenarios.Cluster, p *sim.Proc) workload.Session {
		return &session{cluster: of(sc), random: p.Rand("where")}
	},
	Measure: func(r *scenarios.Run) []scenarios.Measure {
		c := of(r.Cluster)
		for _, t := range c.twins { // order-free: a sum
			c.counts.Dropped += t.missing
		}
		return kit.Measures(c.counts)
	},
}

// settings are the knobs.
type settings struct {
	Every    time.Duration `default:"1s" draw:"200ms 500ms" min:"10ms" help:"time between two readings, and between two reports"`
	Buffer   int           `default:"10000" draw:"3 10000" min:"1" help:"number of readings that a site can keep"`
	Batch    int           `default:"100" draw:"5 100" min:"1" help:"number of readings in a report"`
	Takeover time.Duration `default:"5m40s" draw:"0s 1s 1s 3s" min:"0s" help:"how long a site can be silent before the cloud takes over the site's valve; 0s: never"`
	Timeout  time.Duration `default:"1s" draw:"300ms 1s" min:"1ms" help:"how long nodes and operators wait for an answer"`
}

// mutants break the rules.
type mutants struct {
	ClosesGap     bool `breaks:"E1: when a full buffer drops a reading, the site renumbers the later readings, so the cloud sees no gap" scenario:"full-buffer" check:"readings" seeds:"2"`
	StampsArrival bool `breaks:"E1: the cloud stamps a reading with its arrival time" scenario:"cut-off" check:"readings" seeds:"2"`
	StoresAgain   bool `breaks:"E1: the cloud stores a reading twice if the reply to the site was lost" scenario:"storm" check:"readings" seeds:"10"`
	NotFenced     bool `breaks:"E2: a valve obeys a site that was replaced" scenario:"replaced" check:"one-controller" seeds:"2"`
	CloudWins     bool `breaks:"E3: the cloud overwrites changes that operators made at a site while the site was cut off" scenario:"cut-off" check:"agree" seeds:"10"`
}

// counts become the measures of a run.
type counts struct {
	Delay   time.Duration `help:"longest time from a reading until the cloud had it"`
	Dropped int           `unit:"readings" help:"readings that did not fit into a buffer"`
	Ignored time.Duration `help:"longest time in which a valve did not do what its site wanted"`
	Turns   int           `unit:"times" help:"how often a valve has moved"`
}

// cluster is what all nodes of a run share.
type cluster struct {
	settings
	mutants
	around       *scenarios.Cluster
	names        []string // of the sites
	cloud, plant string   // nodes

	// Seen from outside:
	counts   counts
	sites    map[string]*site
	twins    map[string]*twin
	open     map[string]*valve
	measured map[string]map[int]reading // by site and number
	changes  map[string][]change        // acknowledged, by site
	both     scenarios.Result           // violated since a valve has obeyed two controllers
}

// reading is a measured value, and when that was on the clock of the world.
type reading struct {
	Reading
	at time.Duration
}

// change is a setting that an operator knows to be stored.
type change struct {
	Setting
	at time.Duration
}

// valve is the state of a valve, which no fault changes.
type valve struct {
	Setting
	epoch int
	by    string // the controller
	since scenarios.Earlier
}

func of(c *scenarios.Cluster) *cluster { return c.State().(*cluster) }

func place(sc *scenarios.Cluster) {
	c := &cluster{
		settings: kit.Settings[settings](sc.Values), mutants: kit.Injected[mutants](sc), around: sc, names: sc.Servers(), cloud: sc.NodeName("cloud"), plant: sc.NodeName("plant"),
		sites: map[string]*site{}, open: map[string]*valve{}, measured: map[string]map[int]reading{}, changes: map[string][]change{}, both: scenarios.Result{Verdict: checker.OK},
	}
	sc.SetState(c)
	for _, name := range c.names {
		c.open[name], c.measured[name] = &valve{}, map[int]reading{}
		sc.World().Node(name, c.boot)
	}
	sc.World().Node(c.cloud, c.manage)
	sc.World().Node(c.plant, func(p *sim.Proc) { p.Handle(c.turn) })
}

// turn is the program of the plant, which has all valves.
func (c *cluster) turn(p *sim.Proc, request sim.Message) {
	m, ok := request.Body.(Turn)
	if !ok {
		p.Reply(request, nil, sim.ErrRefused)
		return
	}
	v := c.open[m.Site]
	if m.Epoch < v.epoch {
		p.Chance("one-controller")
	}
	if m.Epoch < v.epoch && c.NotFenced && c.both.Verdict == checker.OK {
		c.both = scenarios.Violated("the valve of %s obeys %s, although it has obeyed %s since %v", m.Site, request.From, v.by, v.since)
		c.both.Event = p.World().Events()
	}
	if m.Epoch > v.epoch {
		v.epoch, v.by, v.since = m.Epoch, request.From, scenarios.Now(p, "obeys "+request.From+" from now on")
	}
	if (m.Epoch == v.epoch || c.NotFenced) && m.Setting != v.Setting {
		v.Setting = m.Setting
		c.counts.Turns++
	}
	p.Reply(request, v.Open, nil)
}
