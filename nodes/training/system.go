package training

import (
	"embed"
	"fmt"
	"reflect"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

//go:embed doc.go scenarios
var texts embed.FS

// System is a cluster that trains a model.
var System = &scenarios.System{
	Name:  "training",
	Doc:   scenarios.DocText(texts),
	Nodes: 4,
	Knobs: kit.Knobs[settings](),
	Kinds: []workload.Kind{{Name: "predictions", Help: "clients request predictions from the newest checkpoint", Next: func(c *workload.Client) workload.Op {
		return workload.Op{Name: "predict", Key: c.Key(), Input: checker.Int(int64(c.Rand.IntN(1000)))}
	}}},
	Checks: []scenarios.Check{{Name: "exact", Claim: "each checkpoint equals that of a training without failures",
		Chance: "checkpoint", Judge: func(r *scenarios.Run) scenarios.Result {
			return of(r.Cluster).verdict
		}}},
	Mutants: kit.Mutants[mutants](),
	Roles: []scenarios.Role{
		{Name: "storage", Help: "the node that has the checkpoints", Find: func(c *scenarios.Cluster) []string { return []string{of(c).controller} }},
	},
	Worlds:    worlds,
	Picture:   shapes,
	Scenarios: texts,
	Place:     place,
	Connect:   func(sc *scenarios.Cluster, _ *sim.Proc) workload.Session { return session{of(sc)} },
	Measure: func(r *scenarios.Run) []scenarios.Measure {
		c := of(r.Cluster)
		var useful, steps time.Duration
		for step, took := range c.took { // order-free: a sum
			if step <= c.last {
				useful += took
				steps++
			}
		}
		c.counts.Steps, c.counts.StepTime = int(steps), useful/max(steps, 1)
		c.counts.Goodput = kit.Share{Part: int(useful), Of: int(r.World.Now())}
		return kit.Measures(c.counts)
	},
}

// settings are the knobs.
type settings struct {
	Compute  sim.Dist      `default:"normal 50ms 5ms" help:"CPU time of a worker for its part of a step"`
	Batch    int           `default:"4" draw:"1 4" min:"1" help:"number of examples of each worker in a step"`
	Interval int           `default:"20" draw:"1 3 8" min:"1" help:"number of steps between two checkpoints"`
	Save     time.Duration `default:"100ms" draw:"10ms 100ms" min:"1us" help:"how long it takes to write a checkpoint"`
	Patience time.Duration `default:"1s" draw:"500ms 1s" min:"10ms" help:"how long workers wait for each other before they start again from the last checkpoint"`
}

// mutants break the rules of the protocol.
type mutants struct {
	ForgetsMomentum bool `breaks:"T1: checkpoints have the step and the weights, but not the state of the optimizer" scenario:"crashes" check:"exact" seeds:"3"`
	ForgetsPosition bool `breaks:"T1: after a restart, the workers read the data from the beginning" scenario:"crashes" check:"exact" seeds:"3"`
	SavesLate       bool `breaks:"T1: a checkpoint that arrives late replaces a newer one" scenario:"late-checkpoint" check:"exact" seeds:"3"`
}

// counts become the measures of a run.
type counts struct {
	Steps    int           `help:"steps that are part of the last checkpoint"`
	Goodput  kit.Share     `help:"share of the time that was spent on these steps"`
	StepTime time.Duration `help:"mean time of a step"`
	Restarts int           `help:"times that the workers started again from the last checkpoint"`
}

// cluster is what all nodes of a run share.
type cluster struct {
	settings
	mutants
	around     *scenarios.Cluster
	counts     counts
	names      []string // of the workers
	controller string

	// Seen from outside:
	took    map[int]time.Duration // by step, the last time it was done
	last    int                   // step of the newest checkpoint
	right   State                 // of a training without failures, at the newest checkpoint
	started scenarios.Earlier
	verdict scenarios.Result
}

func of(c *scenarios.Cluster) *cluster { return c.State().(*cluster) }

func place(sc *scenarios.Cluster) {
	c := &cluster{
		settings: kit.Settings[settings](sc.Values), mutants: kit.Injected[mutants](sc), around: sc, names: sc.Servers(), controller: sc.NodeName("controller"),
		took: map[int]time.Duration{}, right: first(), verdict: scenarios.Result{Verdict: checker.OK},
	}
	sc.SetState(c)
	sc.World().Node(c.controller, c.control).SetDisk(sim.DiskConfig{Sync: sim.Constant(c.Save)})
	for i, name := range c.names {
		sc.World().Node(name, c.work(i))
	}
}

// begin notes that the workers start from a checkpoint.
func (c *cluster) begin(p *sim.Proc, s Start) {
	if c.started.Event > 0 {
		c.counts.Restarts++
	}
	c.started = scenarios.Now(p, "starts all workers from its last checkpoint")
}

// look compares a checkpoint with a training that never fails.
func (c *cluster) look(p *sim.Proc, got State) {
	if got.Step > 0 {
		p.Chance("exact")
	}
	c.last = got.Step
	for c.right.Step < got.Step {
		gradient, examples := make([]int64, features), c.Batch*len(c.names)
		for i := range examples {
			addGradient(gradient, c.right.Weights, c.right.Position+i)
		}
		c.right = c.right.next(gradient, examples)
	}
	if c.verdict.Verdict != checker.OK || reflect.DeepEqual(got, c.right) {
		return
	}
	problem := "other weights than"
	if got.Position != c.right.Position {
		problem = fmt.Sprintf("used %d examples instead of %d, unlike", got.Position, c.right.Position)
	}
	c.verdict = scenarios.Violated("the checkpoint of step %d has %s a training without failures; %s has started the workers at %v", got.Step, problem, c.started.Who, c.started)
	if got.Step < c.right.Step {
		c.verdict = scenarios.Violated("%s replaces the checkpoint of step %d by that of step %d", c.controller, c.right.Step, got.Step)
	}
	c.verdict.Event = p.World().Events()
}

// session is a client's side.
type session struct{ *cluster }

// Do implements [workload.Session].
func (s session) Do(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	example, _ := op.Input.Int()
	y, err := sim.Call[int64](p, s.controller, Predict{int(example)}, timeout)
	return checker.Int(y), record.OutcomeOf(err)
}
