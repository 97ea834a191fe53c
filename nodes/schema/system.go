package schema

import (
	"embed"
	"fmt"
	"strconv"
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

// System is a database with two versions of an application.
var System = &scenarios.System{
	Name:     "schema",
	Doc:      scenarios.DocText(files),
	Nodes:    3,
	MinNodes: 3,
	Names: func(nodes int, _ scenarios.Values) []string {
		names := []string{"db", "new", "old"}
		for i := 2; len(names) < nodes; i++ {
			names = append(names, fmt.Sprint("old", i))
		}
		return names
	},
	Knobs:     kit.Knobs[settings](),
	Workloads: []string{"register"},
	Checks: []scenarios.Check{
		{Name: "kept", Claim: "no version removes a field that another one has written",
			Chance: "field of a replaced document"},
		{Name: "understood", Claim: "each version reads the value that was meant",
			Chance: "read of a written field"},
	},
	Mutants:   kit.Mutants[mutants](),
	Worlds:    worlds,
	Scenarios: files,
	Forgets:   true,
	Place: func(sc *scenarios.Cluster) {
		names := sc.Servers()
		c := &cluster{kit.Settings[settings](sc.Values), kit.Injected[mutants](sc), sc, names[0], names[1:], 0, map[fact]meaning{}}
		sc.SetState(c)
		sc.World().Node(c.database, c.runDatabase).SetDisk(sim.DiskConfig{Sync: sim.Constant(c.Fsync)})
		for i, name := range c.applications {
			a := &application{c, []string{price}, false}
			if i == 0 {
				a.fields, a.cents = []string{price, discount}, c.ChangesUnit
			}
			sc.World().Node(name, a.run)
		}
	},
	Connect: func(sc *scenarios.Cluster, _ *sim.Proc) workload.Session {
		c := sc.State().(*cluster)
		c.clients++
		return &session{cluster: c, home: c.applications[c.clients%len(c.applications)]}
	},
}

const price, discount = "price", "discount"

// settings are the knobs.
type settings struct {
	Fsync   time.Duration `default:"1ms" draw:"1ms 5ms 20ms" min:"1us" help:"how long an fsync takes"`
	Timeout time.Duration `default:"300ms" draw:"150ms 300ms" min:"1ms" help:"how long an application waits for the database"`
}

// mutants break the rules of the protocol.
type mutants struct {
	DropsFields      bool `breaks:"V1: the old version writes documents back without the fields that it does not know" scenario:"calm" check:"kept" seeds:"5"`
	ChangesUnit      bool `breaks:"V2: the new version stores cents in a field that the old version reads as euros" scenario:"calm" check:"understood" seeds:"5"`
	OverwritesOthers bool `breaks:"V3: the database replaces a document that has changed since the application read it" scenario:"hot-document" check:"linearizable" seeds:"20"`
}

// cluster is what all nodes of a run share.
type cluster struct {
	settings
	mutants
	around       *scenarios.Cluster
	database     string
	applications []string // the first one is the new version
	clients      int
	written      map[fact]meaning
}

// session is a client of one application. Only the new one can show and change discounts.
type session struct {
	*cluster
	home, server string
}

// Server implements [workload.Attributed].
func (s *session) Server() string { return s.server }

// Do implements [workload.Session]. Each document has two keys: k0 and k1 are the price and the discount of the first one.
func (s *session) Do(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	n, _ := strconv.Atoi(op.Key[1:])
	m := Do{strconv.Itoa(n / 2), price, op}
	s.server = s.home
	if n%2 == 1 {
		m.Field, s.server = discount, s.applications[0]
	}
	value, err := sim.Call[checker.Value](p, s.server, m, timeout)
	return value, record.OutcomeOf(err)
}
