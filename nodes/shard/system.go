package shard

import (
	"embed"
	"fmt"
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

// System is a sharded table.
var System = &scenarios.System{
	Name:      "shard",
	Doc:       scenarios.DocText(files),
	Nodes:     4,
	MinNodes:  2,
	Knobs:     kit.Knobs[settings](),
	Validate:  sound,
	Workloads: []string{"register"},
	Checks: []scenarios.Check{{
		Name: "residency", Claim: "no row is ever stored outside its region", Chance: "stored row",
		Applies: func(r *scenarios.Run) bool { return r.Cluster.String("by") == "region" },
		Judge:   func(r *scenarios.Run) scenarios.Result { return r.Cluster.State().(*cluster).residency },
	}},
	Mutants:   kit.Mutants[mutants](),
	Worlds:    worlds,
	Picture:   shapes,
	Scenarios: files,
	Place:     place,
	Connect: func(sc *scenarios.Cluster, p *sim.Proc) workload.Session {
		c := sc.State().(*cluster)
		return &session{cluster: c, route: Route{1, c.Shards}, rand: p.Rand("retries")}
	},
	Measure: func(r *scenarios.Run) []scenarios.Measure {
		return kit.Measures(r.Cluster.State().(*cluster).measured())
	},
}

// settings are the knobs.
type settings struct {
	Shards  int           `default:"3" draw:"1 2 3" min:"1" help:"number of shards at first; the other servers are empty"`
	Grow    time.Duration `default:"0s" draw:"500ms 2s 4s" min:"0s" help:"when an operator spreads the rows over all servers; 0s means never"`
	By      string        `default:"jump" draw:"jump modulo tenant time region" choices:"jump modulo tenant time region" help:"how a row is assigned to a shard: by a hash of its key (jump or modulo), by customer, by age, or by region"`
	Regions int           `default:"2" min:"1" max:"4" help:"with by=region: number of regions; servers and rows belong to eu, us, asia and africa in turn"`
	Pause   time.Duration `default:"5ms" draw:"0s 50ms 300ms" min:"0s" help:"pause between batches of migrated rows, so that clients are not slowed down"`
	Work    time.Duration `default:"200us" min:"0s" help:"CPU time of a server per request"`
	Fsync   time.Duration `default:"1ms" draw:"1ms 5ms 20ms" min:"1us" help:"how long an fsync takes"`
	Timeout time.Duration `default:"300ms" min:"1ms" help:"how long a request to a shard may take"`
}

// mutants break the rules of the protocol.
type mutants struct {
	TrustsDoubleWrites bool `breaks:"S2: a row is not copied again if its write to the new shard has failed" scenario:"grow-crashes" check:"linearizable" seeds:"20"`
	ReadsUnsynced      bool `breaks:"S1: a read returns a row that is not on the disk yet, and a crash then loses the row" scenario:"power-loss" check:"linearizable" seeds:"20"`
	GrowsAcrossRegions bool `breaks:"S3: a new shard takes rows of all regions" scenario:"regions" check:"residency" seeds:"3" knobs:"by=region"`
	SealsEarly         bool `breaks:"S2: clients use the new shards before all rows are copied" scenario:"grow" check:"linearizable" seeds:"20"`
}

// counts become the measures of a run.
type counts struct {
	PagesPerRequest float64   `help:"pages of the index that a request reads"`
	Busiest         kit.Share `help:"share of all requests that the busiest shard answered"`
	Moved           kit.Share `help:"share of the rows that moved to another shard"`
	Redirected      int       `help:"requests that went to the wrong shard, because the client did not know the new route"`
}

// cluster is what all servers of a run share.
type cluster struct {
	*scenarios.Cluster
	settings
	mutants
	names    []string
	counts   counts
	load     map[string]int // requests by server
	pages    int            // that they read
	requests int
	servers  map[string]*server

	residency scenarios.Result
}

func (c *cluster) measured() counts {
	m := c.counts
	m.PagesPerRequest = float64(c.pages) / float64(max(c.requests, 1))
	for _, name := range c.names {
		m.Busiest.Part = max(m.Busiest.Part, c.load[name])
	}
	m.Busiest.Of = c.requests
	return m
}

func sound(v scenarios.Values, nodes int) error {
	s := kit.Settings[settings](v)
	if s.By == "region" && s.Regions > s.Shards {
		return &scenarios.KnobError{Knob: "regions", Text: fmt.Sprintf("each region needs a shard, but shards is %d", s.Shards)}
	}
	if s.Shards > nodes {
		return &scenarios.KnobError{Knob: "shards", Text: fmt.Sprintf("there are only %d servers, expected at most as many shards", nodes)}
	}
	return nil
}

func place(sc *scenarios.Cluster) {
	c := &cluster{
		Cluster: sc, settings: kit.Settings[settings](sc.Values), mutants: kit.Injected[mutants](sc), names: sc.Servers(),
		load: map[string]int{}, servers: map[string]*server{}, residency: scenarios.Result{Verdict: checker.OK},
	}
	sc.SetState(c)
	for i, name := range c.names {
		node := sc.World().Node(name, c.boot(name))
		node.SetDisk(sim.DiskConfig{Sync: sim.Constant(c.Fsync)})
		if c.By == "region" {
			node.SetLabel("region", c.region(i))
		}
	}
	if c.Grow > 0 {
		sc.World().Node(sc.NodeName("operator"), c.migrate)
	}
}

// number returns the row number of a key such as k17.
func number(key string) uint32 {
	n, err := strconv.ParseUint(key[1:], 10, 32)
	if err != nil {
		panic(fmt.Sprintf("shard: key %q: %v", key, err)) // the workload made it
	}
	return uint32(n)
}

// place returns the shard of a row.
func (c *cluster) place(key string, r Route) string {
	const rowsPerTenant, rowsPerShard = 20, 100
	shards := c.names[:max(r.Shards, 1)]
	switch c.By {
	case "tenant":
		return kit.Jump(shards, 0)(strconv.Itoa(int(number(key)/rowsPerTenant)), 1)[0]
	case "region":
		return c.placeAtHome(key, r)
	case "time":
		return shards[min(int(number(key)/rowsPerShard), len(shards)-1)]
	}
	return kit.Placements[c.By](shards, 0)(key, 1)[0]
}

// migrate is the work of an operator who adds shards while clients go on (the steps are those of Notion, "Herding
// Elephants: Lessons learned from sharding Postgres at Notion", 2021).
func (c *cluster) migrate(p *sim.Proc) {
	to := Route{2, len(c.names)}
	step := func(name string) (missing int) {
		for _, shard := range c.names {
			for {
				patience := 4 * c.Timeout // a shard that loses power never answers
				began := p.Elapsed()
				n, err := sim.Call[int](p, shard, Step{name, to}, patience)
				if missing += n; err == nil {
					break
				}
				if p.Elapsed()-began < patience { // else ask at once, so as not to miss the end of a long step
					p.Sleep(c.Timeout)
				}
			}
		}
		return missing
	}
	p.Sleep(c.Grow)
	c.Milestone(p, fmt.Sprintf("begins to move rows from %d to %d shards: clients write them to both", c.Shards, to.Shards))
	fill := func() {
		for missing := 1; missing > 0 && !c.SealsEarly; {
			missing = step("fill")
			c.Milestone(p, fmt.Sprintf("copies the rows: the new shards lacked %d", missing))
		}
	}
	step("double")
	fill()
	p.Moment("filled")
	step("seal")
	if !c.TrustsDoubleWrites {
		fill() // the double write of a row may have failed after the row was copied
	}
	c.opens(p, to)
	step("open")
	c.Milestone(p, "has opened the new shards")
}

// session is a client's side. It remembers where rows are.
type session struct {
	*cluster
	route  Route
	rand   *sim.Rand
	server string
}

// Server implements [workload.Attributed].
func (s *session) Server() string { return s.server }

// Do implements [workload.Session].
func (s *session) Do(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	var request any = Get{op.Key}
	if op.Name == "write" {
		request = Put{op.Key, op.Input}
	}
	for deadline := p.Elapsed() + timeout; p.Elapsed() < deadline; {
		s.server = s.place(op.Key, s.route)
		reply, err := sim.Call[Reply](p, s.server, request, min(s.Timeout, deadline-p.Elapsed()))
		switch {
		case err != nil && op.Name == "write" && !sim.NothingDone(err):
			return checker.Nil, checker.OutcomeUnknown
		case err == nil && !reply.Moved:
			return reply.Value, checker.OutcomeOK
		case err == nil && reply.Route.Version > s.route.Version:
			s.counts.Redirected++
			s.route = reply.Route
		default:
			p.Sleep(min(s.rand.Duration(5*time.Millisecond, 15*time.Millisecond), deadline-p.Elapsed()))
		}
	}
	return checker.Nil, checker.OutcomeFailed
}
