package lease

import (
	"embed"
	"fmt"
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

// System is a service with a lease in a shared store.
var System = &scenarios.System{
	Name:     "lease",
	Doc:      scenarios.DocText(files),
	Nodes:    4,
	MinNodes: 2,
	Names: func(nodes int, _ scenarios.Values) []string {
		names := []string{"store"}
		for i := 1; len(names) < nodes; i++ {
			names = append(names, fmt.Sprint("n", i))
		}
		return names
	},
	Knobs: kit.Knobs[settings](),
	Validate: func(v scenarios.Values, _ int) error {
		s, wrong := kit.Settings[settings](v), scenarios.Contradictions{}
		wrong.If(s.Deadline >= s.Lease, "deadline", "another server leads before the leader stops, expected less than lease (%v)", s.Lease)
		return wrong.Err()
	},
	Workloads: []string{"counter"},
	Checks: []scenarios.Check{{Name: "one-leader", Claim: "at most one server leads at a time",
		Chance: "request that a leader served"}},
	Mutants: kit.Mutants[mutants](),
	Roles: []scenarios.Role{
		{Name: "leader", Help: "the server that has the lease", Find: func(c *scenarios.Cluster) []string { return c.ByField("role", "leader") }},
		{Name: "followers", Help: "the servers that wait for the lease", Find: func(c *scenarios.Cluster) []string { return c.ByField("role", "follower") }},
	},
	Worlds:    worlds,
	Scenarios: files,
	Forgets:   true,
	Place: func(sc *scenarios.Cluster) {
		names := sc.Servers()
		c := &cluster{Cluster: sc, settings: kit.Settings[settings](sc.Values), mutants: kit.Injected[mutants](sc), store: names[0]}
		sc.SetState(c)
		sc.World().Node(c.store, (&store{cluster: c}).run)
		for _, name := range names[1:] {
			sc.World().Node(name, (&server{cluster: c}).run)
		}
	},
	Connect: func(sc *scenarios.Cluster, _ *sim.Proc) workload.Session {
		return &session{servers: sc.Servers()[1:]}
	},
}

// settings are the knobs.
type settings struct {
	Lease    time.Duration `default:"1500ms" draw:"750ms 1500ms" min:"10ms" help:"how long the lease must stay unchanged before another server takes it"`
	Deadline time.Duration `default:"1s" draw:"500ms 1s" min:"1ms" help:"how long a server acts as leader after sending its request to take or renew the lease"`
	Retry    time.Duration `default:"200ms" draw:"100ms 200ms" min:"1ms" help:"how often the leader renews the lease, and how often the other servers read the lease"`
	Timeout  time.Duration `default:"300ms" draw:"150ms 300ms" min:"1ms" help:"how long the leader waits for the store"`
}

// mutants break the rules of the protocol.
type mutants struct {
	TakesBlindly   bool `breaks:"L1: the store lets a server take the lease even if the lease has changed since that server read it" scenario:"leader-crash" check:"one-leader" seeds:"20"`
	ComparesClocks bool `breaks:"L1: a server compares its own clock with the time that the leader wrote into the lease" scenario:"wrong-clock" check:"one-leader" seeds:"5"`
	IgnoresTokens  bool `breaks:"L2: the store accepts writes with old fencing tokens" scenario:"late-write" check:"linearizable" seeds:"20"`
	KeepsTerm      bool `breaks:"L2: the leader continues its term although one of its writes got no answer" scenario:"no-answer" check:"linearizable" seeds:"20"`
}

// cluster is what all nodes of a run share.
type cluster struct {
	*scenarios.Cluster
	settings
	mutants
	store  string
	newest uint64            // token
	leader scenarios.Earlier // when its term began
}

// session is a client. It asks the server that last led.
type session struct {
	servers []string
	at      int
}

// Server implements [workload.Attributed].
func (s *session) Server() string { return s.servers[s.at] }

// Do implements [workload.Session]. It asks again only if the last server did nothing.
func (s *session) Do(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	for deadline := p.Elapsed() + timeout; p.Elapsed() < deadline; p.Sleep(20 * time.Millisecond) {
		answer, err := sim.Call[Answer](p, s.Server(), Do{op}, deadline-p.Elapsed())
		if answer.Done {
			return checker.Int(answer.Number), checker.OutcomeOK
		}
		s.at = (s.at + 1) % len(s.servers)
		if err != nil && !sim.NothingDone(err) {
			return checker.Nil, record.OutcomeOf(err)
		}
	}
	return checker.Nil, checker.OutcomeFailed
}
