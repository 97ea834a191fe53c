package replica

import (
	"embed"
	"strconv"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/result/former"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

//go:embed doc.go scenarios
var files embed.FS

// System is a primary with replicas.
var System = &scenarios.System{
	Name:      "replica",
	Doc:       scenarios.DocText(files),
	Nodes:     3,
	MinNodes:  1,
	Knobs:     kit.Knobs[settings](),
	Validate:  sound,
	Workloads: []string{"register"},
	Checks:    append(kit.Checks(promises...), sessionChecks()...),
	Mutants:   kit.Mutants[mutants](),
	Roles: append(kit.Roles(
		scenarios.Role{Name: "primary", Help: "the primary of the newest epoch"},
		scenarios.Role{Name: "replicas", Help: "the servers that are up and not the primary", Serves: func(v scenarios.Values) bool {
			return v.String("reads") != "primary"
		}},
	), scenarios.Role{Name: "monitors", Help: "the monitors that are up", Find: func(c *scenarios.Cluster) []string { return c.Up(of(c).monitors) }}),
	Worlds:    worlds,
	Picture:   shapes,
	Scenarios: files,
	Forgets:   true,
	Place:     place,
	Connect:   func(c *scenarios.Cluster, p *sim.Proc) workload.Session { return of(c).connect(p) },
	Measure:   measure,
}

// settings are the knobs.
type settings struct {
	Ack        string        `default:"semisync" draw:"semisync semisync sync" choices:"async semisync sync" help:"who must have a write on disk before it is acknowledged: the primary, also k replicas, or also all replicas"`
	K          int           `default:"1" draw:"1 1 2" min:"1" help:"number of replicas that semisync waits for"`
	Fallback   time.Duration `default:"0s" min:"0s" help:"how long the primary waits for replicas before it acknowledges alone, as in MySQL; 0s means never"`
	Reads      string        `default:"primary" draw:"primary any nearest" choices:"primary any nearest" help:"which server answers a read: the primary, a random one, or the nearest; replicas can be stale"`
	Token      string        `default:"off" draw:"off wait redirect" choices:"off wait redirect" help:"read-your-writes for sessions: a lagging replica waits to catch up, or redirects the read to the primary"`
	Wait       time.Duration `default:"200ms" min:"1ms" help:"how long a lagging replica waits, with token=wait, before it redirects the read to the primary"`
	Failover   string        `default:"monitors" choices:"monitors manual" help:"who promotes a new primary: monitors by majority vote, or an operator at the time set by the knob by-hand"`
	Monitors   int           `default:"3" draw:"1 3 3" min:"1" max:"9" help:"number of monitors: m1, m2, ..."`
	Quorum     int           `default:"2" draw:"1 2" min:"1" help:"number of monitors that must find the primary down before a failover starts"`
	Ping       time.Duration `default:"200ms" min:"1ms" help:"interval between a monitor's pings to a server"`
	DownAfter  time.Duration `default:"1s" draw:"300ms 500ms 1s" min:"10ms" help:"silence after which a monitor finds a server down; a lower value causes needless failovers"`
	ByHand     time.Duration `default:"0s" min:"0s" help:"when the operator promotes a new primary, with failover=manual; 0s means never"`
	Fencing    string        `default:"lease" choices:"none lease" help:"what stops a deposed primary: nothing (split brain), or a lease that monitors no longer renew"`
	Lease      time.Duration `default:"1s" draw:"500ms 1s" min:"10ms" help:"how long a lease lasts; no new primary is elected before it expires"`
	ApplyDelay time.Duration `default:"0s" min:"0s" help:"delay before the last replica applies writes; guards against mistakes such as accidental deletes"`
	LogKeep    uint64        `default:"200" draw:"5 60 200" min:"1" help:"number of log entries kept for lagging replicas; a replica further behind copies all data"`
	Sites      int           `default:"1" min:"1" max:"9" help:"number of sites over which servers, monitors and clients are spread"`
	Distance   time.Duration `default:"60ms" min:"0s" help:"one-way latency between two sites"`
	Work       time.Duration `default:"20us" min:"0s" help:"CPU time of a server per request"`
	Fsync      time.Duration `default:"1ms" draw:"1ms 5ms 20ms" min:"1us" help:"how long an fsync takes; every write waits for at least one"`
	Retry      time.Duration `default:"300ms" draw:"150ms 300ms" min:"1ms" help:"how long a client waits for a reply before it tries another server"`
}

// mutants break the rules of the protocol.
type mutants struct {
	AcknowledgesEarly      bool `breaks:"P2: acknowledges a write before k replicas have it on disk" scenario:"failover-semisync" check:"acknowledged-writes" seeds:"5"`
	AcknowledgesBeforeSync bool `breaks:"P9: a replica acknowledges entries before they are on its disk" scenario:"power-loss" check:"persistence" seeds:"5" knobs:"fsync=10ms"`
	ShipsBeforeSync        bool `breaks:"P7: the primary sends entries before they are on its own disk" scenario:"power-loss" check:"same-history" seeds:"5" knobs:"fsync=10ms"`
	PromotesLeast          bool `breaks:"P2: a failover promotes the replica with the oldest log" scenario:"failover-semisync" check:"acknowledged-writes" seeds:"5"`
	AsksTooFew             bool `breaks:"P2: a failover asks fewer than N-k servers for their logs" scenario:"failover-waits" check:"acknowledged-writes" seeds:"5"`
	FollowsDeposedPrimary  bool `breaks:"P2: replicas keep following a deposed primary" scenario:"fenced-by-epoch" check:"acknowledged-writes" seeds:"10" storm:"storm-unfenced"`
	IgnoresDivergence      bool `breaks:"P7: a replica ignores that its log differs from the primary's" scenario:"old-primary-returns" check:"same-history" seeds:"5"`
	ReplaysEntries         bool `breaks:"P8: after a restart, applies an entry twice" scenario:"restarts" check:"same-state" seeds:"5"`
	CopyForgetsClients     bool `breaks:"P8: leaves client sessions out of a full copy" scenario:"full-copy" check:"same-state" seeds:"5"`
	WritesRetries          bool `breaks:"P1: applies a retried write twice" scenario:"restarts" check:"linearizable" seeds:"20"`
	VotesTwice             bool `breaks:"P5: a monitor votes twice in an epoch" scenario:"split-vote" check:"one-primary-per-epoch" seeds:"20"`
	ReadsAfterRestart      bool `breaks:"P1: a restarted primary answers reads before it knows what is committed" scenario:"primary-restarts" check:"linearizable" seeds:"10"`
	IgnoresLease           bool `breaks:"P6: the primary ignores that its lease has expired" scenario:"split-brain-fenced" check:"fenced" seeds:"5"`
	RestartForgetsLease    bool `breaks:"P6: after a restart, a monitor votes while the old primary may still have a lease" scenario:"lease-restart" check:"fenced" seeds:"10"`
	IgnoresOldTokens       bool `breaks:"P3: ignores session tokens from before a failover" scenario:"failover-sessions" check:"read-your-writes" seeds:"10" storm:"storm-sessions"`
	AnswersAfterWait       bool `breaks:"P3: a lagging replica waits, then answers with stale data" scenario:"own-post-token" check:"read-your-writes" seeds:"10" storm:"storm-sessions"`
	PromisesBeforeSync     bool `breaks:"P9: a server promises a new epoch before the promise is on its disk" scenario:"storm" check:"persistence" seeds:"10"`
	CountsDivergentLog     bool `breaks:"P2: the primary takes the length of a replica's log as an acknowledgement, although the entries differ" scenario:"divergent-tail" check:"acknowledged-writes" seeds:"5"`
}

// counts become the measures of a run.
type counts struct {
	DivergentWrites int                 `unit:"writes" help:"writes that servers dropped because the new primary does not have them"`
	DivergentFor    time.Duration       `help:"age of the oldest of these writes when it was dropped"`
	Failovers       int                 `help:"number of times that a new primary took over"`
	FullCopies      int                 `help:"number of times that a replica copied all data"`
	LostSessions    int                 `help:"sessions that lost a write they had made or read"`
	Lag             scenarios.Latencies `help:"replication lag, until a replica has applied a write"`
	ReplicaReads    kit.Share           `help:"share of reads that replicas answered"`
	Redirected      kit.Share           `help:"share of reads that replicas redirected to the primary"`
}

var promises = []kit.Promise{
	kit.OneLeader.As("one-primary-per-epoch", "at most one primary per epoch"),
	kit.LogMatching.As("same-history", "two logs with the same entry (epoch and index) are identical up to it"),
	kit.SameState.As("same-state", "servers that applied the same entries have the same data"),
	kit.Persistence.As("persistence", "after a crash, a server still has every entry and epoch that it acknowledged"),
	kit.AcknowledgedWrites.As("acknowledged-writes", "no acknowledged write is lost"),
	kit.Fenced.As("fenced", "a deposed primary acknowledges no writes and answers no reads as primary"),
	kit.CatchUp.As("convergence", "after the last fault, every server catches up with the primary"),
}

// sessionChecks are the session guarantees, judged by the clients' history.
func sessionChecks() []scenarios.Check {
	var list []scenarios.Check
	for _, s := range checker.Sessions {
		list = append(list, scenarios.Check{Name: s.Name(), Claim: s.Doc(), AllOperations: true, Implied: true, Judge: func(r *scenarios.Run) scenarios.Result {
			return scenarios.FromHistory(s.Check(r.Workload.History(), r.Limits()))
		}})
	}
	return list
}

// sound finds knobs that contradict each other or the number of servers.
func sound(v scenarios.Values, nodes int) error {
	var c scenarios.Contradictions
	s, replicas := kit.Settings[settings](v), nodes-1
	manual := s.Failover == "manual"
	c.If(s.Ack == "sync" && replicas == 0, "ack", "sync needs a replica to wait for, expected at least 2 nodes")
	c.If(s.Ack == "semisync" && s.K > replicas, "k",
		"semisync waits for %s, but there are only %d, expected a lower k, more nodes, or ack: async", record.Count(s.K, "replica"), replicas)
	c.If(s.Quorum > s.Monitors && !manual, "quorum", "%d of %d monitors can never agree, expected at most %d", s.Quorum, s.Monitors, s.Monitors)
	c.If(s.Fencing == "lease" && manual, "fencing", "only monitors can grant leases, expected failover: monitors, or fencing: none")
	c.If(s.ByHand > 0 && !manual, "by-hand", "it is the time of a manual failover, expected failover: manual")
	c.If(s.ApplyDelay > 0 && replicas == 0, "apply-delay", "it delays the last replica, expected at least 2 nodes")
	return c.Err()
}

// Group is a primary, its replicas and its monitors in one world.
type Group struct {
	kit.Cluster
	settings
	mutants
	monitors []string // with failover=manual, only the operator
	need     int      // how many replicas must have a write

	// Seen from outside the cluster:
	rules
	counts   counts
	sessions int                      // opened so far
	tokens   map[string]*kit.Position // by client
}

// of returns the group of a run.
func of(c *scenarios.Cluster) *Group { return c.State().(*Group) }

func place(c *scenarios.Cluster) {
	g := &Group{
		Cluster: kit.NewCluster(c), settings: kit.Settings[settings](c.Values), mutants: kit.Injected[mutants](c),
		tokens: map[string]*kit.Position{}, rules: newRules(),
	}
	c.SetState(g)
	switch g.Ack {
	case "semisync":
		g.need = g.K
	case "sync":
		g.need = len(c.Servers()) - 1
	}
	for a := 1; a < g.Sites; a++ {
		for b := a + 1; b <= g.Sites; b++ {
			c.World().SetSites(site(a), site(b), sim.Link{Latency: sim.Uniform(g.Distance, g.Distance+g.Distance/20)})
		}
	}
	for i, name := range c.Servers() {
		delay := time.Duration(0)
		if i == len(c.Servers())-1 {
			delay = g.ApplyDelay
		}
		g.add(i, name, g.boot(name, delay))
	}
	if g.Failover == "manual" {
		g.monitors = []string{c.NodeName("operator")}
	} else if names := c.Values[former.MonitorNames]; names != "" {
		g.monitors = strings.Fields(names)
	} else {
		for i := range g.Monitors {
			g.monitors = append(g.monitors, c.NodeName("m"+strconv.Itoa(i+1)))
		}
	}
	for i, name := range g.monitors {
		g.add(i, name, g.monitor(name))
	}
}

// add adds a server or a monitor, the i-th of its kind.
func (g *Group) add(i int, name string, boot func(p *sim.Proc)) {
	n := g.World().Node(name, boot)
	n.SetDisk(sim.DiskConfig{Sync: sim.Constant(g.Fsync)})
	g.locate(n, i)
}

func site(i int) string { return "site" + strconv.Itoa(i) }

// locate spreads nodes of one kind over the sites.
func (g *Group) locate(n *sim.Node, i int) {
	if g.Sites > 1 && n.Site() == "" {
		n.SetSite(site(i%g.Sites + 1))
	}
}

// Primary returns the primary of the newest epoch, or "" if it does not run.
func (g *Group) Primary() string {
	_, name := g.Oracle.Leader()
	return name
}

// Value returns the value of a key on the primary, or nil if there is no primary.
func (g *Group) Value(key string) checker.Value {
	if s, _ := g.Oracle.Leader(); s != nil {
		return s.(*kit.Replica).Read(key)
	}
	return checker.Nil
}

func measure(r *scenarios.Run) []scenarios.Measure {
	g := of(r.Cluster)
	m := g.counts
	m.Failovers, m.Lag = g.Oracle.Epochs()-1, g.Oracle.Lags
	return kit.Measures(m)
}
