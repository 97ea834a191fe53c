package paxos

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

// System is Multi-Paxos.
var System = &scenarios.System{
	Name:      "paxos",
	Doc:       scenarios.DocText(files),
	Nodes:     5,
	Knobs:     kit.Knobs[settings](),
	Validate:  sound,
	Workloads: []string{"register", "cas-register", "counter", "set"},
	Checks: awaitSlots(kit.Checks(
		(kit.SameCommits|kit.SameState|kit.LogMatching).As("one-value-per-slot", "all servers learn the same value for a slot"),
		kit.OneLeader.As("one-leader-per-ballot", "at most one leader per ballot"),
		kit.Persistence.As("persistence", "after a crash, a server still has the ballot that it promised"),
		kit.AcknowledgedWrites.As("acknowledged-writes", "no acknowledged write is lost"),
		kit.CatchUp.As("catch-up", "after the last fault, every server learns what was chosen"),
	)),
	Mutants: kit.Mutants[mutants](),
	Roles: kit.Roles(
		scenarios.Role{Name: "leader", Help: "the leader of the newest ballot"},
		scenarios.Role{Name: "followers", Help: "all other servers that are up"},
	),
	Commands: []scenarios.Command{
		{Name: "add-member", Help: "the server becomes an acceptor", Run: command(func(current []string, name string) []string {
			return append(kit.Without(current, []string{name}), name)
		})},
		{Name: "remove-member", Help: "the server is no longer an acceptor; the last acceptor stays", Run: command(func(current []string, name string) []string {
			return kit.Without(current, []string{name})
		})},
	},
	Worlds:    worlds,
	Picture:   shapes,
	Scenarios: files,
	Forgets:   true,
	Place:     place,
	Connect:   func(c *scenarios.Cluster, p *sim.Proc) workload.Session { return of(c).connect(p) },
	Measure: func(r *scenarios.Run) []scenarios.Measure {
		c := of(r.Cluster)
		c.counts.Ballots = c.Oracle.Epochs()
		return kit.Measures(c.counts)
	},
}

// settings are the knobs.
type settings struct {
	Heartbeat   time.Duration `default:"100ms" min:"1ms" help:"interval between the heartbeats of the leader"`
	Patience    time.Duration `default:"500ms" draw:"300ms 500ms" min:"10ms" help:"election timeout; a server starts a ballot if the leader is silent for 1 to 2 times this long"`
	Duel        bool          `default:"false" help:"a preempted leader starts a higher ballot at once, without waiting for a timeout"`
	Window      uint64        `default:"50" draw:"3 10 50" min:"1" help:"number of slots that the leader may use at once; a change of members takes effect that many slots later"`
	Spares      int           `default:"0" draw:"0 1 1 2" min:"0" help:"number of servers that are not acceptors at first"`
	Reconfigure time.Duration `default:"0s" draw:"0s 1s 3s" min:"0s" help:"interval at which an operator replaces a random acceptor by a spare; 0s means never"`
	LogKeep     uint64        `default:"200" draw:"5 60 200" min:"1" help:"number of chosen values kept for servers that are behind; a server further behind copies all data"`
	Work        time.Duration `default:"20us" min:"0s" help:"CPU time of a server per request"`
	Fsync       time.Duration `default:"1ms" draw:"1ms 5ms 20ms" min:"1us" help:"how long an fsync takes"`
	Retry       time.Duration `default:"300ms" draw:"150ms 300ms" min:"1ms" help:"how long clients and servers wait for a reply before they ask again"`

	ReconfigureUntil time.Duration `default:"0s" min:"0s" help:"time after which no acceptor is replaced; 0s means no limit"`
}

// mutants break the rules of the protocol.
type mutants struct {
	IgnoresVotes      bool `breaks:"P2: a new leader proposes its own values in slots that have votes for other values" scenario:"storm" check:"one-value-per-slot" seeds:"5"`
	LeavesHoles       bool `breaks:"P6: a new leader does not fill slots that nobody has voted on" scenario:"holes" check:"progress" seeds:"20"`
	ForgetsPromise    bool `breaks:"P4: an acceptor answers phase 1 before its promise is on disk" scenario:"power-loss" check:"persistence" seeds:"20" knobs:"fsync=10ms"`
	AcceptsOldBallots bool `breaks:"P2: an acceptor accepts values of a ballot older than its promise" scenario:"minority-leader" check:"one-value-per-slot" seeds:"20"`
	SkipsPhase1       bool `breaks:"P2: after a change of members, the leader skips phase 1 with the new acceptors" scenario:"replaced-members" check:"one-value-per-slot" seeds:"50"`
	ReusesBallot      bool `breaks:"P2: a server leads before its ballot is on its disk, and reuses the ballot after a crash" scenario:"slow-candidate" check:"one-value-per-slot" seeds:"20"`
	SpareWaits        bool `breaks:"P6: a spare never learns that it has become an acceptor unless a leader tells it" scenario:"unaware-acceptor" check:"progress" seeds:"10"`
	VoteIsNoPromise   bool `breaks:"P2: a vote does not raise the promised ballot, so an older ballot can overwrite the vote" scenario:"missed-ballot" check:"one-value-per-slot" seeds:"30"`
	LearnsOldVote     bool `breaks:"P2: a server learns that a slot is chosen, and assumes that its own older vote is the value" scenario:"storm" check:"one-value-per-slot" seeds:"10"`
	RedatesVotes      bool `breaks:"P2: an acceptor reports its votes with its last promised ballot, not the ballot of each vote" scenario:"storm" check:"one-value-per-slot" seeds:"20"`
}

// counts become the measures of a run.
type counts struct {
	Ballots int `help:"ballots that had a leader"`
	NoOps   int `help:"slots that a new leader filled with a no-op"`
	Changes int `help:"number of times that an acceptor was replaced"`
}

// cluster is what all servers of a run share.
type cluster struct {
	kit.Cluster
	settings
	mutants
	names   []string
	counts  counts
	clients int
}

func of(c *scenarios.Cluster) *cluster { return c.State().(*cluster) }

func sound(v scenarios.Values, nodes int) error {
	s := kit.Settings[settings](v)
	switch {
	case s.Spares >= nodes:
		return &scenarios.KnobError{Knob: "spares", Text: "no acceptor is left, expected fewer spares than servers"}
	case s.Reconfigure > 0 && s.Spares == 0:
		return &scenarios.KnobError{Knob: "reconfigure", Text: "no server can replace another, expected at least 1 spare"}
	}
	return nil
}

func place(sc *scenarios.Cluster) {
	c := &cluster{
		Cluster: kit.NewCluster(sc), settings: kit.Settings[settings](sc.Values), mutants: kit.Injected[mutants](sc), names: sc.Servers(),
	}
	c.Oracle.Epoch = "ballot"
	sc.SetState(c)
	for i, name := range c.names {
		sc.World().Node(name, c.boot(i)).SetDisk(sim.DiskConfig{Sync: sim.Constant(c.Fsync)})
	}
	if c.Reconfigure > 0 {
		sc.World().Node(sc.NodeName("operator"), c.administer)
	}
}

// session is a client's side.
type session struct {
	*cluster
	kit.Client
	name string
	seq  uint64 // of the last command
}

func (c *cluster) connect(p *sim.Proc) workload.Session {
	c.clients++
	name := "client " + strconv.Itoa(c.clients)
	const pause = 30 * time.Millisecond
	return &session{cluster: c, name: name, Client: kit.Client{
		Servers: c.names, Timeout: c.Retry, Retry: kit.Retry{Backoff: pause}, Rand: p.Rand("client " + name),
	}}
}

// Do implements [workload.Session]. Reads take a slot too, so they see every write before them.
func (s *session) Do(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	s.seq++
	a, outcome := s.Ask(p, Request{kit.Command{Client: s.name, Seq: s.seq, Op: op}}, timeout)
	switch {
	case op.Name != "read" && outcome == checker.OutcomeOK:
		s.Oracle.Acknowledge(p, a.At)
	case op.Name == "read" && outcome == checker.OutcomeUnknown:
		outcome = checker.OutcomeFailed // a read has no effect
	}
	return a.Value, outcome
}
