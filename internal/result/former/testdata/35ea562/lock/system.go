package lock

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

//go:embed *.go scenarios
var files embed.FS

// System is lock.
var System = &scenarios.System{
	Name:      "lock",
	Doc:       scenarios.DocText(files),
	Nodes:     1,
	Workloads: []string{"counter"},
	Checks:    []scenarios.Check{{Name: "says-back", Claim: "a reply repeats the word of its request"}},
	Mutants:   kit.Mutants[mutants](),
	Scenarios: files,
	Forgets:   true,
	Place: func(c *scenarios.Cluster) {
		for _, name := range c.Servers() {
			c.World().Node(name, func(p *sim.Proc) { (&server{mutants: kit.Injected[mutants](c)}).run(p) })
		}
	},
	Connect: func(c *scenarios.Cluster, _ *sim.Proc) workload.Session { return client{c} },
}

// mutants are bugs that a run can inject, to see that a check catches them.
type mutants struct {
	Unsynced bool `breaks:"E3: replies before the word is on disk" scenario:"restarts" check:"linearizable" seeds:"20"`
}

// client sends all its requests to the only server.
type client struct{ c *scenarios.Cluster }

func (cl client) Do(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	var request any = Ask{op.Key}
	if op.Name == "add-and-get" {
		request = Say{op.Key}
	}
	heard, err := sim.Call[Heard](p, cl.c.Servers()[0], request, timeout)
	if err != nil {
		return checker.Nil, record.OutcomeOf(err)
	}
	if heard.Word != op.Key {
		p.Fail("says-back", "sent %q, but the reply is for %q", op.Key, heard.Word)
	}
	return checker.Int(heard.Count), checker.OutcomeOK
}
