package commit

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

// System is a set of databases that commit transactions together.
var System = &scenarios.System{
	Name:      "commit",
	Doc:       scenarios.DocText(files),
	Nodes:     4,
	Knobs:     kit.Knobs[settings](),
	Workloads: []string{"transactions"},
	Checks: []scenarios.Check{
		{Name: "atomic", Claim: "all participants of a transaction commit it, or none",
			Chance: "second decision on a transaction", Judge: func(r *scenarios.Run) scenarios.Result {
				return of(r.Cluster).split
			}},
		{Name: "isolated", Claim: "transactions are strictly serializable", Judge: func(r *scenarios.Run) scenarios.Result {
			return scenarios.JudgeIsolation(r, "strict-serializable")
		}},
	},
	Mutants:   kit.Mutants[mutants](),
	Worlds:    worlds,
	Picture:   shapes,
	Scenarios: files,
	Place:     place,
	Connect: func(sc *scenarios.Cluster, p *sim.Proc) workload.Session {
		c := of(sc)
		c.clients++
		return &session{cluster: c, Route: kit.NewRoute(c.names, c.clients), random: p.Rand("retries")}
	},
	Measure: func(r *scenarios.Run) []scenarios.Measure {
		c := of(r.Cluster)
		c.counts.Messages = float64(c.messages) / float64(max(c.counts.Transactions, 1))
		return kit.Measures(c.counts)
	},
}

// settings are the knobs.
type settings struct {
	Phases      int           `default:"2" draw:"2 3 3 3" min:"2" max:"3" help:"two-phase commit, or three-phase commit"`
	Cooperative bool          `default:"false" draw:"false true" help:"with phases=2: while the coordinator is silent, a participant asks the others for the decision"`
	Patience    time.Duration `default:"1s" draw:"50ms 300ms 1s" min:"10ms" help:"silence after which a participant considers the coordinator dead"`
	LockWait    time.Duration `default:"100ms" draw:"20ms 100ms" min:"1ms" help:"how long a transaction waits for a lock before it is aborted"`
	Work        time.Duration `default:"20us" min:"0s" help:"CPU time of a server per request"`
	Fsync       time.Duration `default:"1ms" draw:"1ms 5ms 20ms" min:"1us" help:"how long an fsync takes"`
	Timeout     time.Duration `default:"300ms" min:"1ms" help:"how long a server waits for another one"`
}

// mutants break the rules of the protocol.
type mutants struct {
	AbortsAlone      bool `breaks:"C1: a participant that has voted yes aborts when the coordinator is silent" scenario:"partitions" check:"atomic" seeds:"20"`
	TellsEarly       bool `breaks:"C1: the coordinator announces the decision before it is on the disk" scenario:"crashes" check:"atomic" seeds:"50"`
	SkipsTermination bool `breaks:"C1: with phases=3, a participant skips the termination protocol and decides alone from its peers' answers, even after a restart" scenario:"total-failure" check:"atomic" seeds:"20" knobs:"phases=3" storm:"storm-crashes"`
	ForgetsLocks     bool `breaks:"C2: a restarted participant does not lock the keys of its prepared transactions again" scenario:"crashes" check:"isolated" seeds:"10"`
	AbortsUndecided  bool `breaks:"C1: recovery treats a transaction as aborted while its coordinator still collects votes" scenario:"storm" check:"atomic" seeds:"20"`
	ForgetsVote      bool `breaks:"C2: a restarted participant forgets that it has voted yes, and drops the writes of a committed transaction" scenario:"storm" check:"isolated" seeds:"20"`
}

// counts become the measures of a run.
type counts struct {
	Transactions int           `help:"transactions that were tried"`
	Messages     float64       `help:"messages of the commit protocol per transaction, without acknowledgements"`
	Blocked      time.Duration `help:"longest time that a participant kept locks and waited for the decision"`
}

// cluster is what all servers of a run share.
type cluster struct {
	*scenarios.Cluster
	settings
	mutants
	counts    counts
	messages  int // of the commit protocol
	names     []string
	clients   int
	aborted   map[ID]bool              // seen from outside: some server has aborted it
	announced map[ID]scenarios.Earlier // seen from outside: commits that were told before they were on a disk
	decisions map[ID]decision          // the first one of each transaction, seen from outside
	split     scenarios.Result         // violated since a transaction ended in two ways

	servers map[string]*server // as booted last, seen from outside
}

type decision struct {
	phase Phase
	at    scenarios.Earlier
}

func of(c *scenarios.Cluster) *cluster { return c.State().(*cluster) }

func place(sc *scenarios.Cluster) {
	c := &cluster{Cluster: sc, settings: kit.Settings[settings](sc.Values), mutants: kit.Injected[mutants](sc), names: sc.Servers(), decisions: map[ID]decision{}, aborted: map[ID]bool{}, split: scenarios.Result{Verdict: checker.OK}}
	c.announced = map[ID]scenarios.Earlier{}
	c.servers = map[string]*server{}
	sc.SetState(c)
	for _, name := range c.names {
		sc.World().Node(name, c.boot(name)).SetDisk(sim.DiskConfig{Sync: sim.Constant(c.Fsync)})
	}
}

func (c *cluster) owner(key string) string { return kit.Jump(c.names, 0)(key, 1)[0] }

// observe compares the decisions of the participants.
func (c *cluster) observe(p *sim.Proc, id ID, phase Phase) {
	first, known := c.decisions[id]
	if known && first.at.Who != p.Node().Name() {
		p.Chance("atomic")
	}
	switch {
	case !known:
		at := scenarios.Now(p, fmt.Sprintf("has %v a transaction", phase))
		at.Pledge = scenarios.Decided
		c.decisions[id] = decision{phase, at}
	case first.phase != phase && c.split.Verdict == checker.OK:
		c.split = scenarios.Violated("%s has %v a transaction that %s has %v at %v", p.Node().Name(), phase, first.at.Who, first.phase, first.at)
		c.split.Event = p.World().Events()
	}
}

// session is a client's side. It sends its transactions to one server, and to the next one if that fails.
type session struct {
	*cluster
	*kit.Route
	random *sim.Rand
}

// Do implements [workload.Session].
func (s *session) Do(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	for deadline := p.Elapsed() + timeout; p.Elapsed() < deadline; {
		read, err := kit.Along[checker.Value](p, s.Route, Transact{op.Input}, deadline-p.Elapsed())
		if err == nil {
			return read, checker.OutcomeOK
		}
		if !sim.NothingDone(err) {
			return checker.Nil, record.OutcomeOf(err)
		}
		p.Sleep(min(s.random.Duration(0, 20*time.Millisecond), deadline-p.Elapsed()))
	}
	return checker.Nil, checker.OutcomeFailed
}
