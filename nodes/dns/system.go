package dns

import (
	"embed"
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

// System is a DNS record with its automation.
var System = &scenarios.System{
	Name:  "dns",
	Doc:   scenarios.DocText(files),
	Nodes: 3,
	Knobs: kit.Knobs[settings](),
	Kinds: []workload.Kind{{Name: "lookups", Help: "clients look up the addresses", Next: func(c *workload.Client) workload.Op {
		return workload.Op{Name: "look", Key: c.Key()}
	}}},
	Checks: []scenarios.Check{
		{Name: "resolves", Claim: "the record always has addresses",
			Chance: "applied plan", AtEnd: true, Judge: resolves},
		{Name: "only-newer", Claim: "a plan is never replaced by an older one",
			Chance: "replaced plan", AtEnd: true, Judge: onlyNewer},
	},
	Mutants: kit.Mutants[mutants](),
	Roles: []scenarios.Role{{Name: "registry", Help: "the node with the plans and the record", Find: func(c *scenarios.Cluster) []string {
		return []string{of(c).name}
	}}},
	Commands: []scenarios.Command{{Name: "repair", Help: "an operator puts the newest plan into the record", Run: func(c *scenarios.Cluster, p *sim.Proc) {
		kit.Insist[bool](p, of(c).name, Repair{}, time.Second, kit.Forever)
	}}},
	Worlds:    worlds,
	Scenarios: files,
	Place: func(sc *scenarios.Cluster) {
		c := &cluster{settings: kit.Settings[settings](sc.Values), mutants: kit.Injected[mutants](sc), around: sc, name: sc.NodeName("dns")}
		sc.SetState(c)
		sc.World().Node(c.name, c.registry)
		for _, name := range sc.Servers() {
			sc.World().Node(name, c.enactor)
		}
	},
	Connect: func(sc *scenarios.Cluster, _ *sim.Proc) workload.Session { return session{of(sc)} },
}

// settings are the knobs.
type settings struct {
	Guard     string        `default:"apply" choices:"apply start" help:"when an enactor (a server that applies DNS plans) checks that its plan is newer than the record: on applying the plan, or only on starting work"`
	PlanEvery time.Duration `default:"1s" draw:"200ms 1s" min:"1ms" help:"time between two new plans; enactors poll at the same interval"`
	Work      time.Duration `default:"500ms" draw:"20ms 100ms 500ms" min:"0s" help:"CPU time of an enactor per plan"`
	Keep      uint64        `default:"5" draw:"0 1 5" min:"0" help:"number of older plans that an enactor keeps when it cleans up"`
}

// mutants break the rules.
type mutants struct {
	IgnoresAge bool `breaks:"D2: the registry applies a plan that is older than the one in the record" scenario:"slow-enactor" check:"only-newer" seeds:"5"`
}

// cluster is what all nodes of a run share.
type cluster struct {
	settings
	mutants
	around *scenarios.Cluster
	name   string // of the registry

	// Seen from outside:
	reversed, emptied struct { // the first times that an older plan and a deleted plan came into the record
		scenarios.Earlier
		plan, newer uint64
	}
}

func of(c *scenarios.Cluster) *cluster { return c.State().(*cluster) }

func resolves(r *scenarios.Run) scenarios.Result {
	if e := of(r.Cluster).emptied; e.plan > 0 {
		return scenarios.Violated("the record was empty: at %v, %s applied plan %d, which the others had deleted", e.Earlier, e.Who, e.plan)
	}
	return scenarios.Result{Verdict: checker.OK}
}

func onlyNewer(r *scenarios.Run) scenarios.Result {
	if e := of(r.Cluster).reversed; e.plan > 0 {
		return scenarios.Violated("at %v, %s replaced plan %d by plan %d", e.Earlier, e.Who, e.newer, e.plan)
	}
	return scenarios.Result{Verdict: checker.OK}
}

type session struct{ *cluster }

// Do implements [workload.Session].
func (s session) Do(p *sim.Proc, _ workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	if _, err := sim.Call[uint64](p, s.name, Look{}, timeout); err != nil {
		return checker.Nil, record.OutcomeOf(err)
	}
	return checker.Nil, checker.OutcomeOK
}
