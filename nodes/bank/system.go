package bank

import (
	"embed"
	"fmt"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

//go:embed doc.go scenarios
var files embed.FS

// System is a set of banks.
var System = &scenarios.System{
	Name:  "bank",
	Doc:   scenarios.DocText(files),
	Nodes: 3,
	Names: func(n int, _ scenarios.Values) []string { return slices.Concat(names("b", n), names("dr", n)) },
	Knobs: kit.Knobs[settings](),
	Kinds: []workload.Kind{{Name: "payments", Help: "customers pay each other, and auditors add up all accounts of a bank", Next: next}},
	Checks: []scenarios.Check{
		{Name: "balanced", Claim: "in every answer, debits and credits are equal",
			Chance: "audit after a payment", Judge: judge("balanced")},
		{Name: "limit", Claim: "no customer spends more than they have",
			Chance: "debit", Judge: judge("limit")},
		{Name: "once", Claim: "every acknowledged payment is made exactly once", AtEnd: true, Judge: once, Lost: func(r *scenarios.Run) (int, bool) {
			lost, acknowledged := lost(r)
			return len(lost), acknowledged > 0
		}},
		{Name: "settled", Claim: "both banks end a payment in the same way, once",
			Chance: "comparison of two ends of a payment", Judge: judge("settled")},
	},
	Mutants: kit.Mutants[mutants](),
	Commands: []scenarios.Command{
		{Name: "promote", Help: "makes a standby replace its bank permanently; the standby of b1 is dr1", Run: promoteSite},
	},
	Worlds:    worlds,
	Picture:   shapes,
	Scenarios: files,
	Place:     place,
	Connect: func(sc *scenarios.Cluster, p *sim.Proc) workload.Session {
		return &session{cluster: of(sc), ids: p.Rand("ids"), peers: of(sc).clients(p)}
	},
	Measure: func(r *scenarios.Run) []scenarios.Measure { return kit.Measures(of(r.Cluster).counts) },
}

// settings are the knobs.
type settings struct {
	Sync      bool          `default:"true" help:"a bank waits for its standby before it answers"`
	Distance  time.Duration `default:"5ms" draw:"1ms 5ms 20ms" min:"0s" help:"network latency between a bank and its standby"`
	Overdraft int           `default:"200" draw:"100 200" min:"0" help:"how much a customer can owe the bank; all accounts start at 0"`
	Expiry    time.Duration `default:"2s" draw:"300ms 2s" min:"10ms" help:"how long money is reserved for a payment to another bank"`
	Patience  time.Duration `default:"500ms" draw:"100ms 500ms" min:"10ms" help:"how long the payee's bank waits before it asks the payer's bank about a pending payment"`
	Work      time.Duration `default:"20us" min:"0s" help:"CPU time of a bank per request"`
	Fsync     time.Duration `default:"1ms" draw:"1ms 5ms 20ms" min:"1us" help:"how long an fsync takes"`
	Timeout   time.Duration `default:"300ms" draw:"150ms 300ms" min:"1ms" help:"how long customers and banks wait for an answer before they ask again"`
}

// mutants break the rules.
type mutants struct {
	ReadsApart   bool `breaks:"B1: an audit reads one account after the other while payments go on" scenario:"one-account" check:"balanced" seeds:"20"`
	ChecksApart  bool `breaks:"B2: a bank checks the balance in one transaction and debits the account in another (write skew)" scenario:"one-account" check:"limit" seeds:"20"`
	PaysAnew     bool `breaks:"B3: a customer who gets no answer pays again with a new ID" scenario:"lost-answers" check:"once" seeds:"20"`
	PostsExpired bool `breaks:"B4: a bank posts a pending transfer that has expired" scenario:"slow-bank" check:"settled" seeds:"20"`
}

// counts become the measures of a run.
type counts struct {
	Payments int `help:"payments that were made"`
	Declined int `unit:"payments" help:"payments that a bank has refused, because the customer did not have the money"`
	Expired  int `unit:"payments" help:"payments to another bank that ended because it did not answer in time"`
}

// cluster is what all sites of a run share.
type cluster struct {
	settings
	mutants
	around   *scenarios.Cluster
	counts   counts
	banks    []string
	standbys []string
	sites    map[string]*site

	// The checks and rules see the following.
	asked    map[checker.Value]uint64     // the ID of each payment, by reference
	ended    map[uint64]end               // by ID
	made     map[checker.Value]end        // the first payment with a reference
	debited  map[string]scenarios.Earlier // the last payment from an account
	violated map[string]scenarios.Result  // by check
}

func of(c *scenarios.Cluster) *cluster { return c.State().(*cluster) }

func names(prefix string, n int) (list []string) {
	for i := range n {
		list = append(list, fmt.Sprint(prefix, i+1))
	}
	return list
}

func place(sc *scenarios.Cluster) {
	n := len(sc.Servers()) / 2
	c := &cluster{
		settings: kit.Settings[settings](sc.Values), mutants: kit.Injected[mutants](sc),
		banks: sc.Servers()[:n], standbys: sc.Servers()[n:], sites: map[string]*site{}, around: sc,
		asked: map[checker.Value]uint64{}, ended: map[uint64]end{}, made: map[checker.Value]end{}, debited: map[string]scenarios.Earlier{}, violated: map[string]scenarios.Result{},
	}
	sc.SetState(c)
	for i, primary := range c.banks {
		standby, disk := c.standbys[i], sim.DiskConfig{Sync: sim.Constant(c.Fsync)}
		sc.World().Node(primary, c.boot(primary, primary, standby)).SetDisk(disk)
		sc.World().Node(standby, c.boot(primary, standby, primary)).SetDisk(disk)
		sc.World().SetLink(primary, standby, sim.Link{Latency: sim.Constant(c.Distance)})
		sc.World().SetLink(standby, primary, sim.Link{Latency: sim.Constant(c.Distance)})
	}
}
