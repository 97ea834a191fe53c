package txn

import (
	"embed"
	"fmt"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

//go:embed doc.go scenarios
var files embed.FS

// System is a database with ranges and transactions.
var System = &scenarios.System{
	Name:      "txn",
	Doc:       scenarios.DocText(files),
	Nodes:     5,
	Knobs:     kit.Knobs[settings](),
	Validate:  sound,
	Workloads: []string{"transactions", "comments"},
	Checks: []scenarios.Check{
		{Name: "isolated", Claim: "the transactions have the isolation level of the knob level", Judge: func(r *scenarios.Run) scenarios.Result {
			return scenarios.JudgeIsolation(r, of(r.Cluster).Level)
		}},
		{Name: "linearizable-keys", Claim: "a transaction sees all that was written to a key before it began", Judge: scenarios.JudgeKeys},
	},
	Mutants: kit.Mutants[mutants](),
	Roles: []scenarios.Role{{
		Name: "leaseholder", Help: "the leaseholder of the first range",
		Find: func(c *scenarios.Cluster) []string { return c.ByField("role", "leaseholder") },
	}},
	Worlds:    worlds,
	Picture:   shapes,
	Scenarios: files,
	Place:     place,
	Connect:   func(sc *scenarios.Cluster, p *sim.Proc) workload.Session { return of(sc).connect() },
	Measure:   func(r *scenarios.Run) []scenarios.Measure { return kit.Measures(of(r.Cluster).counts) },
}

// settings are the knobs.
type settings struct {
	Level      string        `default:"serializable" choices:"serializable strict-serializable" help:"the isolation level that is checked; only serializable is guaranteed"`
	Commit     string        `default:"parallel" draw:"parallel parallel sequential" choices:"parallel sequential" help:"whether a transaction writes its record while its intents replicate, or afterwards"`
	CommitWait bool          `default:"false" help:"a gateway delays its answer by max-offset, so that every clock has passed the commit timestamp, as in Spanner"`
	MaxOffset  time.Duration `default:"500ms" min:"0s" help:"the largest difference between two clocks that the servers expect"`
	Lease      time.Duration `default:"3s" draw:"1500ms 1500ms 3s" min:"10ms" help:"how long a lease lasts; must be above max-offset"`
	SplitAt    int           `default:"8" draw:"2 8" min:"1" help:"number of keys above which a range is split"`
	Move       time.Duration `default:"0s" draw:"0s 100ms 300ms 1s" min:"0s" help:"interval at which a leaseholder moves a random replica, or its lease; 0s means never"`
	Replicas   int           `default:"3" min:"1" help:"number of replicas of each range"`
	Heartbeat  time.Duration `default:"100ms" draw:"30ms 100ms" min:"1ms" help:"interval between the heartbeats of a leader"`
	Patience   time.Duration `default:"500ms" min:"10ms" help:"election timeout; a replica starts an election if the leader is silent for 1 to 2 times this long"`
	Work       time.Duration `default:"20us" min:"0s" help:"CPU time of a server per request"`
	Fsync      time.Duration `default:"1ms" draw:"1ms 5ms 20ms" min:"1us" help:"how long an fsync takes"`
	Retry      time.Duration `default:"300ms" min:"1ms" help:"how long a server waits for an answer before it asks again"`
}

// mutants break the rules of the protocol.
type mutants struct {
	CommitsUnproven         bool `breaks:"T1: a transaction commits without waiting for its intents" scenario:"moves" check:"isolated" seeds:"5"`
	RecoversBlindly         bool `breaks:"T1: recovery treats an intent that is already resolved as never written" scenario:"crashes" check:"isolated" seeds:"20"`
	ForgetsReads            bool `breaks:"T1: a transaction writes a key at a timestamp before another transaction's read of that key" scenario:"clocks" check:"isolated" seeds:"5"`
	SkipsRefresh            bool `breaks:"T1: a transaction commits at a later timestamp than its reads, without rechecking those reads" scenario:"clocks" check:"isolated" seeds:"5"`
	SkipsLostIntent         bool `breaks:"T1: a transaction writes a key again without noticing that its previous write was lost" scenario:"lease-changes" check:"isolated" seeds:"20"`
	IgnoresUncertainty      bool `breaks:"T2: a read ignores values whose timestamps are up to max-offset after its own" scenario:"clocks" check:"linearizable-keys" seeds:"5"`
	IgnoresExpiry           bool `breaks:"T2: a leaseholder answers after its lease has expired" scenario:"isolated-leaseholder" check:"linearizable-keys" seeds:"10"`
	ResumesLease            bool `breaks:"T1: a restarted server uses the lease in its log, although it has forgotten its reads and latches" scenario:"quick-restarts" check:"isolated" seeds:"60"`
	RepeatsCommitted        bool `breaks:"T1: a gateway finds an intent missing and restarts the transaction, although it may already be committed" scenario:"overtaken-commit" check:"isolated" seeds:"20" storm:"storm-clocks"`
	LeaseForgetsReads       bool `breaks:"T1: a new leaseholder accepts writes that are older than reads served by the previous leaseholder" scenario:"moving-reads" check:"isolated" seeds:"10"`
	IgnoresUncertainIntents bool `breaks:"T2: a read ignores intents whose timestamps are up to max-offset after its own" scenario:"clocks" check:"linearizable-keys" seeds:"20" knobs:"fsync=30ms"`
}

// counts become the measures of a run.
type counts struct {
	Commit    scenarios.Latencies `help:"time from the last step of a transaction to its commit"`
	Restarts  int                 `help:"times that a transaction started again"`
	Refreshes int                 `help:"times that a transaction moved to a later time instead"`
	Uncertain int                 `help:"reads that found a value which may have been written before the transaction began"`
	Deadlocks int                 `help:"circles of waiting transactions"`
	Recovered int                 `help:"transactions that others finished, because their gateway had given up"`
	Splits    int                 `help:"ranges that were split"`
}

// cluster is what all servers of a run share.
type cluster struct {
	*scenarios.Cluster
	settings
	mutants
	rules
	ids     []string // the names of the servers, from 1
	counts  counts
	clients int

	servers map[string]*server // as booted last, seen from outside
}

func of(sc *scenarios.Cluster) *cluster { return sc.State().(*cluster) }

func sound(v scenarios.Values, nodes int) error {
	s := kit.Settings[settings](v)
	switch {
	case s.Replicas > nodes:
		return &scenarios.KnobError{Knob: "replicas", Text: fmt.Sprintf("there are only %d servers, expected at most as many replicas", nodes)}
	case s.Lease <= 2*s.MaxOffset:
		return &scenarios.KnobError{Knob: "lease", Text: fmt.Sprintf("%v, expected more than twice max-offset, which is %v", s.Lease, s.MaxOffset)}
	}
	return nil
}

func place(sc *scenarios.Cluster) {
	c := &cluster{
		Cluster: sc, settings: kit.Settings[settings](sc.Values), mutants: kit.Injected[mutants](sc),
		rules: newRules(), ids: append([]string{""}, sc.Servers()...),
	}
	c.servers = map[string]*server{}
	sc.SetState(c)
	for i, name := range sc.Servers() {
		sc.World().Node(name, c.boot(uint64(i+1))).SetDisk(sim.DiskConfig{Sync: sim.Constant(c.Fsync)})
	}
}

// session is a client's side. It sends its transactions to one gateway, and to the next one if that does not answer.
type session struct {
	*cluster
	*kit.Route
}

func (c *cluster) connect() *session {
	c.clients++
	return &session{c, kit.NewRoute(c.ids[1:], c.clients)}
}

// Do implements [workload.Session].
func (s *session) Do(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	for deadline := p.Elapsed() + timeout; p.Elapsed() < deadline; {
		left := deadline - p.Elapsed()
		a, err := kit.Along[Result](p, s.Route, Run{op.Input, left * 9 / 10}, left)
		if err == nil {
			p.SetErr(reasons[a.Outcome])
			return a.Steps, a.Outcome
		}
		if !sim.NothingDone(err) {
			return checker.Nil, checker.OutcomeUnknown
		}
		p.Sleep(time.Millisecond)
	}
	return checker.Nil, checker.OutcomeFailed
}

// reasons says why a gateway answers with an outcome other than ok.
var reasons = map[checker.Outcome]error{checker.OutcomeFailed: errTimeout, checker.OutcomeUnknown: errUnsure}
