package zab

import (
	"embed"
	"time"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

//go:embed doc.go scenarios
var files embed.FS

// System is a coordination service on ZAB.
var System = &scenarios.System{
	Name:      "zab",
	Doc:       scenarios.DocText(files),
	Nodes:     5,
	Knobs:     kit.Knobs[settings](),
	Workloads: []string{"register", "cas-register", "lock"},
	Checks: append(kit.Checks(
		kit.OneLeader.As("one-leader-per-epoch", "at most one leader per epoch"),
		kit.LogMatching.As("total-order", "two logs with the same entry (zxid) are identical up to it"),
		(kit.LeaderCompleteness|kit.SameCommits).As("leader-completeness", "a new leader has every committed entry"),
		kit.SameState.As("same-state", "servers that applied the same entries have the same state"),
		kit.Persistence.As("persistence", "after a crash, a server still has the epoch and the entries that it acknowledged"),
		kit.AcknowledgedWrites.As("acknowledged-writes", "no acknowledged write is lost"),
		kit.CatchUp.As("catch-up", "after the last fault, every server catches up with the leader"),
	), scenarios.Check{
		Name: "one-writer", Claim: "once a holder of a lock has changed the resource, older holders change nothing",
		Chance:  "change after one by another holder",
		Applies: func(r *scenarios.Run) bool { return r.Workload.Model() == "lock" },
		Watch:   func(r *scenarios.Run) { of(r.Cluster).watchLocks() },
	}),
	Mutants: kit.Mutants[mutants](),
	Roles: kit.Roles(
		scenarios.Role{Name: "leader", Help: "the leader of the newest epoch"},
		scenarios.Role{Name: "followers", Help: "all other servers that are up"},
	),
	Worlds:    worlds,
	Picture:   shapes,
	Scenarios: files,
	Forgets:   true,
	Place:     place,
	Connect:   func(c *scenarios.Cluster, p *sim.Proc) workload.Session { return of(c).connect(p) },
	Measure: func(r *scenarios.Run) []scenarios.Measure {
		c := of(r.Cluster)
		c.counts.Epochs = c.Oracle.Epochs()
		return kit.Measures(c.counts)
	},
}

// settings are the knobs.
type settings struct {
	Reads   string        `default:"local" draw:"local ordered" choices:"local ordered" help:"local: a server answers reads from its own state, which can be stale; ordered: reads are ordered like writes"`
	Session time.Duration `default:"2s" draw:"200ms 500ms 2s" min:"100ms" help:"silence after which a session expires and its locks are released"`
	Fencing bool          `default:"true" help:"the resource behind a lock rejects fencing tokens older than the newest that it has seen"`
	Herd    bool          `default:"false" draw:"false true" help:"clients that wait for a lock all watch its holder, instead of their predecessor in the queue"`
	Tick    time.Duration `default:"100ms" min:"1ms" help:"interval between heartbeats, and timeout in elections; must exceed two round trips"`
	Silence time.Duration `default:"400ms" min:"10ms" help:"silence after which a follower and its leader disconnect"`
	LogKeep uint64        `default:"200" draw:"1 5 60" min:"1" help:"number of log entries kept for servers that are behind; a server further behind copies all data"`
	Work    time.Duration `default:"20us" min:"0s" help:"CPU time of a server per request"`
	Fsync   time.Duration `default:"1ms" draw:"1ms 5ms 20ms" min:"1us" help:"how long an fsync takes"`
}

// mutants break the rules of the protocol.
type mutants struct {
	KeepsExtraEntries      bool `breaks:"Z3: a server that joins late keeps entries that the leader lacks (ZOOKEEPER-1154)" scenario:"late-joiner" check:"total-order" seeds:"20"`
	AcknowledgesBeforeSync bool `breaks:"Z5: a follower acknowledges entries before they are on its disk" scenario:"power-loss" check:"persistence" seeds:"20" knobs:"fsync=10ms"`
	RefusesWinner          bool `breaks:"Z8: a server that has voted for a losing candidate never follows the winner" scenario:"rival-candidates" check:"catch-up" seeds:"20"`
	StrandsFollowers       bool `breaks:"Z8: a connected follower gets no snapshot when it needs entries that the leader has discarded" scenario:"slow-follower" check:"catch-up" seeds:"5" knobs:"log-keep=5"`
	IgnoresTokens          bool `breaks:"Z9: the resource does not compare fencing tokens" scenario:"paused-holder-fenced" check:"one-writer" seeds:"10" storm:"storm-locks"`
	ForgetsTokens          bool `breaks:"Z9: the resource forgets the newest token when it restarts" scenario:"resource-restarts" check:"one-writer" seeds:"20" storm:"storm-locks"`
	LeavesOrphans          bool `breaks:"progress: a client does not learn that its key was created, so that key blocks the lock" scenario:"lock-lost-answer" check:"progress" seeds:"5" storm:"storm-locks"`
	CommitsInherited       bool `breaks:"Z4: a new leader commits its old entries before a majority has them (ZOOKEEPER-3911)" scenario:"brief-leader" check:"leader-completeness" seeds:"5"`
	AcknowledgesHistory    bool `breaks:"Z5: a follower acknowledges the history of a new leader before saving it to disk (ZOOKEEPER-4646)" scenario:"storm" check:"persistence" seeds:"40"`
	CountsOldEntries       bool `breaks:"Z4: a leader commits entries of older epochs by counting their copies (Ongaro, section 3.6.2)" scenario:"half-a-history" check:"leader-completeness" seeds:"3"`
	ComparesLengths        bool `breaks:"Z4: an election prefers the longest log, whatever its epochs" scenario:"storm" check:"leader-completeness" seeds:"40"`
}

// counts become the measures of a run.
type counts struct {
	Epochs   int `help:"epochs that had a leader"`
	Expired  int `help:"locks that were released because their session had expired"`
	Releases int `help:"locks that their holders released"`
	WakeUps  int `help:"times that a waiting client was woken"`
	Fenced   int `help:"holders that came too late and were refused"`
}

// cluster is what all servers of a run share.
type cluster struct {
	kit.Cluster
	settings
	mutants
	names    []string
	resource string
	counts   counts
	clients  int

	writers map[string]writer         // by lock; nil unless the scenario checks one-writer
	holders map[Use]scenarios.Earlier // when a client has got a lock; likewise
}

func of(c *scenarios.Cluster) *cluster { return c.State().(*cluster) }

func place(sc *scenarios.Cluster) {
	c := &cluster{
		Cluster: kit.NewCluster(sc), settings: kit.Settings[settings](sc.Values), mutants: kit.Injected[mutants](sc),
		names: sc.Servers(), resource: sc.NodeName("resource"),
	}
	sc.SetState(c)
	for _, name := range c.names {
		sc.World().Node(name, c.boot(name)).SetDisk(sim.DiskConfig{Sync: sim.Constant(c.Fsync)})
	}
	sc.World().Node(c.resource, c.guard)
}
