package outbox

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

// System is a database and an index that follows it.
var System = &scenarios.System{
	Name:     "outbox",
	Doc:      scenarios.DocText(files),
	Nodes:    5,
	MinNodes: 4,
	Names: func(nodes int, _ scenarios.Values) []string {
		names := []string{"db", "relay", "index"}
		for i := 1; len(names) < nodes; i++ {
			names = append(names, fmt.Sprint("app", i))
		}
		return names
	},
	Knobs: kit.Knobs[settings](),
	Kinds: []workload.Kind{{Name: "orders", Help: "orders change a few times and then never again; clients look them up in the index", Next: next}},
	Checks: []scenarios.Check{
		{Name: "delivered", Claim: "every committed change reaches the index",
			Chance: "committed change", Count: countSettled, AtEnd: true, Judge: judgeDelivery},
		{Name: "convergence", Claim: "at the end, the index has the last value of each row",
			Chance: "committed change", Count: countSettled, AtEnd: true, Judge: judgeRows},
		{Name: "once", Claim: "no change counts twice", Repeats: true,
			Chance: "change in the index", Count: countArrived, AtEnd: true, Judge: judgeEffects},
	},
	Mutants: kit.Mutants[mutants](),
	Roles: []scenarios.Role{
		{Name: "applications", Help: "the servers that clients write through", Find: func(c *scenarios.Cluster) []string { return c.Servers()[3:] }},
	},
	Worlds:    worlds,
	Picture:   shapes,
	Scenarios: files,
	Place:     place,
	Connect:   func(sc *scenarios.Cluster, _ *sim.Proc) workload.Session { return NewClient(sc) },
	Measure: func(r *scenarios.Run) []scenarios.Measure {
		c := of(r.Cluster)
		c.counts.Lost, c.counts.Twice, c.counts.Outdated = len(c.lost(r)), len(c.twice()), len(c.outdated(r))
		return kit.Measures(c.counts)
	},
}

// next draws an operation on one of the orders that are open now.
func next(c *workload.Client) workload.Op {
	const perOrder = 10 * 1000 // the last three digits are the client
	value := c.Unique()
	n, _ := value.Int()
	key := fmt.Sprintf("%s.%d", c.Key(), n/perOrder)
	if c.Reads() {
		return workload.Op{Name: "read", Key: key}
	}
	return workload.Op{Name: "write", Key: key, Input: value}
}

const dualWrite, outbox, capture = "dual-write", "outbox", "log"

// settings are the knobs.
type settings struct {
	Way        string        `default:"outbox" draw:"outbox log" choices:"dual-write outbox log" help:"how changes reach the index; dual-write: the application writes to both database and index; outbox: a relay polls an outbox table; log: a relay reads the database's log, known as change data capture"`
	Idempotent bool          `default:"true" help:"the index ignores changes that it has already applied"`
	Poll       time.Duration `default:"100ms" draw:"30ms 100ms" min:"1ms" help:"pause of the relay when the outbox is empty"`
	Save       time.Duration `default:"1s" draw:"0s 1s" min:"0s" help:"how often the relay saves its position in the log; 60s in Kafka Connect"`
	Takes      sim.Dist      `default:"exponential 2ms" help:"time from when a transaction gets its ID until it commits"`
	Indexing   sim.Dist      `default:"exponential 2ms" help:"how long the index takes to make changes visible"`
	Fsync      time.Duration `default:"1ms" draw:"1ms 5ms 20ms" min:"1us" help:"how long an fsync takes"`
	Timeout    time.Duration `default:"300ms" draw:"150ms 300ms" min:"1ms" help:"how long nodes wait for an answer"`
}

// mutants break the rules of the protocol.
type mutants struct {
	SkipsLateRows   bool `breaks:"O1: the relay selects rows WHERE id > last, so it misses a row that commits after a row with a higher ID" scenario:"late-commits" check:"delivered" seeds:"20"`
	MarksFirst      bool `breaks:"O1: the relay marks changes as sent before it sends them" scenario:"crashes" check:"delivered" seeds:"20"`
	SendsInParallel bool `breaks:"O2: the relay sends changes in parallel, so they can arrive out of order" scenario:"calm" check:"convergence" seeds:"20"`
	ForgetsKeys     bool `breaks:"O3: after a restart, the index forgets which changes it has already applied" scenario:"crashes" check:"once" seeds:"20"`
}

// counts become the measures of a run.
type counts struct {
	Lost     int                 `unit:"changes" help:"committed changes that never reached the index"`
	Repeated int                 `unit:"changes" help:"changes that reached the index again"`
	Twice    int                 `unit:"changes" help:"changes that the index counted more than once"`
	Outdated int                 `unit:"rows" help:"rows of which the index does not have the last value at the end"`
	Lag      scenarios.Latencies `help:"time from the commit of a change until the index has it"`
}

// cluster is what all nodes of a run share.
type cluster struct {
	settings
	mutants
	around                 *scenarios.Cluster
	database, relay, index string
	applications           []string
	clients                int
	db                     *database // seen from outside
	follower               *index
	commits                map[int]commit // by ID
	arrivals               map[int]uint64 // the event at which a change took effect in the index, by ID
	counts                 counts
}

// commit is when the database has committed a change, and who must bring it to the index.
type commit struct {
	by string
	scenarios.Earlier
}

func of(c *scenarios.Cluster) *cluster { return c.State().(*cluster) }

func place(sc *scenarios.Cluster) {
	names := sc.Servers()
	c := &cluster{
		settings: kit.Settings[settings](sc.Values), mutants: kit.Injected[mutants](sc), around: sc, commits: map[int]commit{}, arrivals: map[int]uint64{}, db: &database{}, follower: &index{},
		database: names[0], relay: names[1], index: names[2], applications: names[3:],
	}
	sc.SetState(c)
	disk := sim.DiskConfig{Sync: sim.Constant(c.Fsync)}
	sc.World().Node(c.database, c.runDatabase).SetDisk(disk)
	sc.World().Node(c.relay, c.runRelay).SetDisk(disk)
	sc.World().Node(c.index, c.runIndex).SetDisk(disk)
	for _, name := range c.applications {
		sc.World().Node(name, c.runApplication)
	}
}
