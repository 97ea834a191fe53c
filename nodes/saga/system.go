package saga

import (
	"embed"
	"fmt"
	"time"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

//go:embed doc.go scenarios
var files embed.FS

// System is a shop whose orders are sagas.
var System = &scenarios.System{
	Name:     "saga",
	Doc:      scenarios.DocText(files),
	Nodes:    4,
	MinNodes: 4,
	Names: func(nodes int, _ scenarios.Values) []string {
		names := []string{"stock", "payment", "shipping", "orders"}
		for i := 2; len(names) < nodes; i++ {
			names = append(names, fmt.Sprint("orders", i))
		}
		return names
	},
	Knobs: kit.Knobs[settings](),
	Kinds: []workload.Kind{{Name: "orders", Help: "customers check the stock and buy", Next: func(c *workload.Client) workload.Op {
		if key := c.Key(); c.Reads() {
			return workload.Op{Name: "look", Key: key}
		} else {
			return workload.Op{Name: "buy", Key: key, Input: c.Unique()}
		}
	}}},
	Checks: []scenarios.Check{
		{Name: "atomic", Claim: "all services do their step of an order, or all that have done it undo it",
			Chance: "end of a saga"},
		{Name: "once", Claim: "no service does or undoes a step twice", Repeats: true,
			Chance: "step"},
		{Name: "ends", Claim: "every saga ends",
			Liveness: true, AtEnd: true, Judge: judgeEnds},
	},
	Mutants: kit.Mutants[mutants](),
	Roles: []scenarios.Role{
		{Name: "services", Help: "stock, payment and shipping", Find: func(c *scenarios.Cluster) []string { return c.Servers()[:3] }},
		{Name: "coordinators", Help: "the order services", Find: func(c *scenarios.Cluster) []string { return c.Servers()[3:] }},
	},
	Worlds:    worlds,
	Picture:   shapes,
	Scenarios: files,
	Place:     place,
	Connect:   func(sc *scenarios.Cluster, _ *sim.Proc) workload.Session { return NewClient(sc) },
	Measure:   func(r *scenarios.Run) []scenarios.Measure { return kit.Measures(of(r.Cluster).counts) },
}

const choreography = "choreography"

// settings are the knobs.
type settings struct {
	Coordination  string        `default:"orchestration" draw:"orchestration orchestration choreography" choices:"orchestration choreography" help:"who decides on the next step: the order service, or each service when it hears of the previous step"`
	First         string        `default:"stock" draw:"stock payment" choices:"stock payment" help:"the first step of an order"`
	Recovery      string        `default:"forward" draw:"forward backward" choices:"forward backward" help:"what a coordinator does with open sagas after a restart: go on, or cancel them"`
	Patience      time.Duration `default:"1s" draw:"300ms 1s" min:"1ms" help:"how long a coordinator waits for a service before it cancels the order"`
	Pieces        int           `default:"1000" draw:"10 1000" min:"0" help:"stock of each product"`
	Declined      uint64        `default:"10" draw:"3 10" help:"one in N payments is declined; 0 means none"`
	Undeliverable uint64        `default:"20" draw:"4 20" help:"one in N orders cannot be shipped; 0 means none"`
	Takes         sim.Dist      `default:"20ms" draw:"2ms 20ms" help:"how long a service waits for its warehouse, bank or carrier"`
	Fsync         time.Duration `default:"1ms" draw:"1ms 5ms 20ms" min:"1us" help:"how long an fsync takes"`
	Timeout       time.Duration `default:"300ms" draw:"150ms 300ms" min:"1ms" help:"how long nodes wait for an answer before they ask again"`
}

// mutants break the rules of the protocol.
type mutants struct {
	UndoesAgain      bool `breaks:"S2: a service that is asked twice to undo a step undoes it twice" scenario:"crashes" check:"once" seeds:"20"`
	DoesAgain        bool `breaks:"S2: a service does not recognise a retried order, and repeats its step" scenario:"crashes" check:"once" seeds:"20"`
	NotesLate        bool `breaks:"S1: a coordinator journals a step only after running it, so a crash can erase the record of the step" scenario:"backward" check:"atomic" seeds:"20"`
	ForgetsCancelled bool `breaks:"S1: a service ignores the compensation of a step that has not arrived yet" scenario:"slow-services" check:"atomic" seeds:"20"`
	ForgetsSagas     bool `breaks:"S3: a coordinator does not continue its open sagas after a restart" scenario:"crashes" check:"ends" seeds:"20"`
}

// counts become the measures of a run.
type counts struct {
	Cancelled  kit.Share     `help:"orders that were cancelled"`
	TurnedAway int           `unit:"customers" help:"customers who read that a product is sold out, while a piece was put aside that came back"`
	Refunds    int           `help:"customers who were charged, and got their money back"`
	DirtyReads kit.Share     `help:"looks at the stock that counted an order which was cancelled later"`
	Longest    time.Duration `help:"longest time until an order ended"`
}

// cluster is what all nodes of a run share.
type cluster struct {
	settings
	mutants
	around         *scenarios.Cluster
	steps          []*step // in their order
	stock, payment *step
	orders         []string // the order services
	counts         counts
	begun          map[string]scenarios.Earlier // by order
	notes          map[string]int               // number of begun steps that are in a journal, by order
	ends           map[string]end
	views          map[string][]*int // by product: what to count if an order that was open is cancelled
	first          map[string]int    // by order: the first view after a piece was put aside for it
}

// step is a step of all orders.
type step struct {
	server string
	fails  uint64           // for one order in this number; 0 means none
	words  [4]string        // by state: what the service has done
	known  map[string]entry // its memory, seen from outside
	last   map[string]scenarios.Earlier
}

// end is how a saga has ended.
type end struct {
	cancelled bool
	at        scenarios.Earlier
}

func of(c *scenarios.Cluster) *cluster { return c.State().(*cluster) }

func place(sc *scenarios.Cluster) {
	c := &cluster{
		settings: kit.Settings[settings](sc.Values), mutants: kit.Injected[mutants](sc), around: sc, orders: sc.Servers()[3:],
		begun: map[string]scenarios.Earlier{}, notes: map[string]int{}, ends: map[string]end{}, views: map[string][]*int{}, first: map[string]int{},
	}
	c.stock = &step{words: [4]string{"not seen", "put a piece aside for", "refused", "put back the piece of"}}
	c.payment = &step{fails: c.Declined, words: [4]string{"not seen", "charged the customer for", "refused", "refunded"}}
	c.steps = []*step{c.stock, c.payment, {fails: c.Undeliverable, words: [4]string{"not seen", "shipped", "refused", "recalled"}}}
	sc.SetState(c)
	disk := sim.DiskConfig{Sync: sim.Constant(c.Fsync)}
	for i, step := range c.steps {
		step.server, step.last = sc.Servers()[i], map[string]scenarios.Earlier{}
		sc.World().Node(step.server, c.serve(step)).SetDisk(disk)
	}
	for _, name := range c.orders {
		sc.World().Node(name, c.boot(name)).SetDisk(disk)
	}
	if c.First == "payment" {
		c.steps[0], c.steps[1] = c.payment, c.stock
	}
}

// home returns the order service that an order belongs to.
func (c *cluster) home(o Order) string { return c.orders[kit.Hash(o.ID)%uint64(len(c.orders))] }
