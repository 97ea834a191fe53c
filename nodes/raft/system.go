package raft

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

// System is the replicated key-value store.
var System = &scenarios.System{
	Name:      "raft",
	Doc:       scenarios.DocText(files),
	Nodes:     5,
	MinNodes:  1,
	Knobs:     kit.Knobs[settings](),
	Workloads: []string{"register", "cas-register", "set"},
	Checks: kit.Checks(
		kit.OneLeader.As("one-leader-per-term", "at most one leader per term"),
		kit.LogMatching.As("log-matching", "two logs with the same entry (index and term) are identical up to it"),
		kit.LeaderCompleteness.As("leader-completeness", "a new leader has every committed entry"),
		(kit.SameCommits|kit.SameState).As("state-machine-safety",
			"all servers apply the same entries in the same order, and reach the same state"),
		kit.Persistence.As("persistence", "after a crash, a server still has its votes and the entries that it acknowledged"),
		kit.AcknowledgedWrites.As("acknowledged-writes", "no acknowledged write is lost"),
		kit.CatchUp.As("catch-up", "after the last fault, every member catches up with the leader"),
	),
	Mutants: kit.Mutants[mutants](),
	Roles: kit.Roles(
		scenarios.Role{Name: "leader", Help: "the leader of the newest term"},
		scenarios.Role{Name: "followers", Help: "all other servers that are up", Serves: func(v scenarios.Values) bool {
			return v.String("followers") == "forward" || v.String("reads") == "local"
		}},
	),
	Worlds:    worlds,
	Commands:  commands,
	Picture:   shapes,
	Scenarios: files,
	Forgets:   true,
	Place:     place,
	Connect:   func(c *scenarios.Cluster, p *sim.Proc) workload.Session { return of(c).connect(p) },
}

type settings struct {
	Reads         string        `default:"quorum" draw:"log quorum quorum lease lease" choices:"log quorum lease local" help:"how reads are kept fresh: log and quorum ask a majority, lease relies on clocks, local can be stale"`
	Lease         time.Duration `default:"900ms" draw:"270ms 900ms" min:"1ms" help:"how long the leader answers reads without asking a majority; must be below election-min, with a margin for clock drift"`
	Followers     string        `default:"redirect" draw:"redirect forward" choices:"redirect forward" help:"how a follower handles a request: it names the leader to the client, or forwards the request"`
	ElectionMin   time.Duration `default:"1s" draw:"300ms 1s" min:"1ms" help:"shortest election timeout; a lower value speeds up failover, but causes needless elections"`
	ElectionMax   time.Duration `default:"2s" draw:"600ms 1500ms" min:"1ms" help:"longest election timeout; a wider range causes fewer split votes"`
	Heartbeat     time.Duration `default:"100ms" min:"100us" help:"interval between the leader's heartbeats, at most half of election-min"`
	PreVote       bool          `default:"true" draw:"true false" help:"a server starts an election only if a majority would vote for it (Ongaro, section 9.6)"`
	CheckQuorum   bool          `default:"true" draw:"true true false" help:"a leader without a majority steps down, and followers do not vote while they hear from a leader"`
	Work          time.Duration `default:"20us" min:"0s" help:"CPU time of a server per request of a client"`
	Fsync         time.Duration `default:"1ms" draw:"1ms 5ms 20ms" min:"1us" help:"how long an fsync takes; every write waits for one"`
	Storage       string        `default:"async" draw:"async async inline" choices:"async inline" help:"async: a server keeps working during an fsync; inline: an fsync blocks all its messages and heartbeats"`
	SnapshotEvery uint64        `default:"200" draw:"10 50 1000" min:"1" help:"number of log entries between snapshots"`
	SnapshotKeep  uint64        `default:"50" draw:"2 50" min:"0" help:"number of entries kept before a snapshot; a follower further behind needs the snapshot"`
	Sessions      int           `default:"1000" min:"1" help:"number of client sessions remembered; a retry from a forgotten session fails"`
	Retry         time.Duration `default:"500ms" draw:"100ms 300ms 2s" min:"1ms" help:"how long a client waits for a reply before it tries another server"`
	Supervise     time.Duration `default:"1s" draw:"100ms 1s" min:"1ms" help:"how long a server stays down after a disk error"`
	Spares        int           `default:"0" draw:"0 1" min:"0" help:"number of servers that are not members at first"`
	Reconfigure   time.Duration `default:"0s" draw:"0s 2s 2s 2s" min:"0s" help:"interval at which a spare replaces a random member; 0s means never"`

	ReconfigureUntil time.Duration `default:"0s" min:"0s" help:"time after which no member is replaced; 0s means no limit"`
}

// mutants break rules that the library leaves to its user.
type mutants struct {
	VotesBeforeSync         bool `breaks:"R8: votes before the vote is on disk" scenario:"election-power-loss" check:"persistence" seeds:"4" knobs:"fsync=20ms"`
	AcknowledgesBeforeSync  bool `breaks:"R8: acknowledges entries before they are on disk" scenario:"power-loss" check:"persistence" seeds:"8" knobs:"fsync=10ms"`
	KeepsConflictingEntries bool `breaks:"R5: replaces a conflicting entry, but keeps the entries after it" scenario:"deposed-leader" check:"log-matching" seeds:"4" knobs:"retry=2s"`
	RestartForgetsApplied   bool `breaks:"R7: after a restart, reapplies entries that the snapshot includes" scenario:"power-loss" check:"state-machine-safety" seeds:"3"`
	RestartForgetsLease     bool `breaks:"R1: after a restart, votes while the leader may still have a lease" scenario:"lease-restart" check:"linearizable" seeds:"40"`
	RenamesBeforeSync       bool `breaks:"R8: replaces the old snapshot before the new one is on disk" scenario:"power-loss" check:"persistence" seeds:"3" knobs:"snapshot-every=5"`
	SyncsAgain              bool `breaks:"R8: retries a failed fsync and trusts the second result" scenario:"disk-errors" check:"persistence" seeds:"6"`
	SnapshotForgetsSessions bool `breaks:"R7: leaves client sessions out of snapshots" scenario:"power-loss" check:"state-machine-safety" seeds:"3"`
	SnapshotForgetsMembers  bool `breaks:"R7: writes outdated members into snapshots" scenario:"membership" check:"state-machine-safety" seeds:"3"`
	SnapshotLossUnreported  bool `breaks:"R3: does not report a lost snapshot, so the follower gets nothing more" scenario:"lagging-follower" check:"catch-up" seeds:"10" knobs:"snapshot-every=20 snapshot-keep=2"`
	AppliesRetries          bool `breaks:"R1: applies a retried write twice" scenario:"lost-answers" check:"linearizable" seeds:"3"`
	AnswersBeforeCommit     bool `breaks:"R2: acknowledges a write before it is committed" scenario:"minority-leader" check:"acknowledged-writes" seeds:"4"`
	ReadsWithoutQuorum      bool `breaks:"R1: answers reads without checking that it is still the leader" scenario:"minority-leader" check:"linearizable" seeds:"12" knobs:"check-quorum=false"`
	ReadsBeforeApplied      bool `breaks:"R1: answers a read before it has applied all committed entries" scenario:"slow-disk" check:"linearizable" seeds:"4" knobs:"followers=forward"`
	LostIsFailed            bool `breaks:"R1: reports a write as failed when its outcome is unknown" scenario:"partial-partition-off" check:"linearizable" seeds:"30"`
	ReadsOldCommit          bool `breaks:"R1: a new leader answers reads before it has committed an entry of its term" scenario:"first-reads" check:"linearizable" seeds:"5"`
	CountsOldHeartbeats     bool `breaks:"R1: late answers to earlier heartbeats confirm a new read" scenario:"late-heartbeats" check:"linearizable" seeds:"60"`
	TransferKeepsLease      bool `breaks:"R1: a leader still uses its lease for reads during a leadership transfer" scenario:"lease-transfer" check:"linearizable" seeds:"5"`
	LeaseOnWallClock        bool `breaks:"R1: the leader measures its lease with a clock that can jump back" scenario:"lease-clock" check:"linearizable" seeds:"40"`
	LeaseUntilDeposed       bool `breaks:"R1: a lease lasts until the leader notices that no majority answers" scenario:"lease-clock" check:"linearizable" seeds:"40"`
	JoinsPendingRound       bool `breaks:"R1: a read shares a round of heartbeats that began before the read arrived" scenario:"late-heartbeats" check:"linearizable" seeds:"60"`
	TermFromLog             bool `breaks:"R8: after a restart, takes its term from the last log entry, and forgets its vote" scenario:"election-power-loss" check:"persistence" seeds:"4"`
	ReplacesOneOfTwo        bool `breaks:"R3: a cluster that has shrunk to two members replaces one, and can get stuck" scenario:"last-two" check:"progress" seeds:"10"`
}

// cluster is the state that the servers and clients of a run share.
type cluster struct {
	kit.Cluster
	settings
	mutants
	names   []string // of the servers, by the ids that the library uses: from 1
	clients int
	leases  leases
}

func place(sc *scenarios.Cluster) {
	c := &cluster{
		Cluster: kit.NewCluster(sc), settings: kit.Settings[settings](sc.Values), mutants: kit.Injected[mutants](sc),
		names:  append([]string{""}, sc.Servers()...),
		leases: leases{map[string]confirmation{}, map[uint64]bool{}, map[Heartbeat]time.Duration{}},
	}
	c.ElectionMax, c.Heartbeat = max(c.ElectionMin, c.ElectionMax), min(c.Heartbeat, c.ElectionMin/2)
	c.Oracle.Epoch = "term"
	sc.SetState(c)
	for i, name := range sc.Servers() {
		sc.World().Node(name, c.boot(uint64(i+1))).SetDisk(sim.DiskConfig{Sync: sim.Constant(c.Fsync)})
	}
	if c.Reconfigure > 0 {
		sc.World().Node("admin", c.administer)
	}
}

// of returns the cluster of a run.
func of(c *scenarios.Cluster) *cluster { return c.State().(*cluster) }

// initial is the snapshot with which every server begins. It contains only the members.
func (c *cluster) initial() *Snapshot {
	content := kit.Snapshot{Store: kit.Store{Applied: 1, Limit: c.Sessions}}
	content.Extend(1)
	s := &Snapshot{Index: 1, Term: 1, Data: kit.Encode(content)}
	for id := 1; id <= max(1, len(c.names)-1-c.Spares); id++ {
		s.Members.Voters = append(s.Members.Voters, uint64(id))
	}
	return s
}
