package queue

import (
	"embed"
	"fmt"
	"math"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/nodes/kit/insync"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

//go:embed doc.go scenarios
var files embed.FS

// System is a message queue with its consumers.
var System = &scenarios.System{
	Name:     "queue",
	Doc:      scenarios.DocText(files),
	Nodes:    3,
	Knobs:    kit.Knobs[settings](),
	Validate: sound,
	Kinds: []workload.Kind{{Name: "events", Help: "producers send events", Quiet: drain, Next: func(c *workload.Client) workload.Op {
		return workload.Op{Name: "send", Key: c.Key(), Input: c.Unique()}
	}}},
	Checks: []scenarios.Check{
		{Name: "acknowledged-events", Claim: "no acknowledged event is lost", AtEnd: true,
			Judge: func(r *scenarios.Run) scenarios.Result {
				c := of(r.Cluster)
				lost, sent := outside(r, c.stored(), 1, math.MaxInt)
				return c.replication.Judge(lost, sent, func(op checker.Operation) logged {
					e := Event{op.Key, op.Input}
					return logged{Record{Event: e}, c.sent[e]}
				})
			},
			Lost: func(r *scenarios.Run) (int, bool) {
				lost, sent := outside(r, of(r.Cluster).stored(), 1, math.MaxInt)
				return len(lost), sent > 0
			}},
		{Name: "processed", Claim: "every acknowledged event is processed, or else is a dead letter", AtEnd: true, Judge: processed,
			Chance: "acknowledged event", Count: kit.Succeeded("send")},
		{Name: "once", Claim: "no event is processed twice", AtEnd: true, Judge: once,
			Chance: "processed event", Count: func(r *scenarios.Run) int { return len(of(r.Cluster).database.order) }},
		{Name: "ordered", Claim: "events with the same key are processed in the order in which they were sent", Judge: ordered},
	},
	Mutants: kit.Mutants[mutants](),
	Roles: []scenarios.Role{
		{Name: "controller", Help: "the broker that decides which copies are in sync", Find: func(c *scenarios.Cluster) []string { return c.ByField("controller", "true") }},
		{Name: "consumers", Help: "the nodes that process events", Find: func(c *scenarios.Cluster) []string { return of(c).consumers }},
		{Name: "database", Help: "the node with the results", Find: func(*scenarios.Cluster) []string { return []string{databaseName} }},
	},
	Worlds:    worlds,
	Picture:   shapes,
	Scenarios: files,
	Place:     func(c *scenarios.Cluster) { Place(c, nil) },
	Connect: func(sc *scenarios.Cluster, p *sim.Proc) workload.Session {
		c := of(sc)
		c.sessions++
		return &session{cluster: c, random: p.Rand("brokers"), broker: c.names[0], last: sequence{Producer: c.sessions}}
	},
	Measure: func(r *scenarios.Run) []scenarios.Measure {
		c := of(r.Cluster)
		unprocessed, _ := outside(r, c.database.effects, 1, math.MaxInt)
		repeated, _ := outside(r, c.database.effects, 0, 1)
		c.counts.Unprocessed, c.counts.Repeated = len(unprocessed), len(repeated)
		c.counts.DeadLetters = len(c.deadLetters())
		return kit.Measures(c.counts)
	},
}

const databaseName = "db"

// drain is the least time that consumers get for the last events.
const drain = time.Second

// settings are the knobs.
type settings struct {
	Partitions  int           `default:"4" draw:"1 2 4" min:"1" help:"number of partitions; each belongs to one consumer at a time"`
	Replication int           `default:"3" draw:"2 3 3" min:"1" help:"number of copies of each partition"`
	Acks        string        `default:"all" choices:"all one" help:"which copies must have an event before it is acknowledged: all in-sync copies, or only the primary"`
	MinInSync   int           `default:"2" draw:"1 2" min:"1" help:"a partition refuses events if fewer copies are in sync"`
	Unclean     bool          `default:"false" help:"an incomplete copy may take over if the last complete copy is lost"`
	Flush       bool          `default:"true" help:"brokers write events to the disk before they acknowledge them; Kafka does not"`
	Idempotent  bool          `default:"true" draw:"true false" help:"producers number their events, so brokers recognise retries"`
	Consumers   int           `default:"2" draw:"1 2 3" min:"1" help:"number of nodes that process events"`
	Delivery    string        `default:"exactly-once" draw:"at-most-once at-least-once exactly-once" choices:"at-most-once at-least-once exactly-once" help:"when a consumer commits its offset: before processing events, afterwards, or atomically with the results"`
	Batch       int           `default:"10" draw:"30 100" min:"1" help:"number of events that a consumer takes at a time"`
	Process     time.Duration `default:"2ms" draw:"2ms 2ms 4ms" min:"0s" help:"CPU time of a consumer per event"`
	Poison      uint64        `default:"0" draw:"0 0 50" help:"one in N events cannot be processed; 0 means none"`
	DeadLetters bool          `default:"true" help:"events that cannot be processed go to a dead-letter queue, and have no effect"`
	MaxAttempts int           `default:"3" min:"1" max:"1000" help:"number of times that a consumer tries an event before it becomes a dead letter"`
	Session     time.Duration `default:"1s" draw:"300ms 1s" min:"10ms" help:"silence after which a consumer loses its partitions"`
	Poll        time.Duration `default:"50ms" min:"1ms" help:"how long an idle consumer waits before it polls again"`
	Silence     time.Duration `default:"600ms" min:"200ms" help:"silence after which a broker counts as dead"`
	Work        time.Duration `default:"20us" min:"0s" help:"CPU time of a broker per request"`
	Fsync       time.Duration `default:"1ms" draw:"1ms 5ms 20ms" min:"1us" help:"how long an fsync takes"`
	Timeout     time.Duration `default:"300ms" min:"1ms" help:"how long nodes wait for each other"`
}

// mutants break the rules of the protocol.
type mutants struct {
	ForgetsTail          bool `breaks:"Q1: a broker that restarts drops events that other copies may lack, as Kafka did before version 0.11 (KIP-101)" scenario:"power-loss" check:"acknowledged-events" seeds:"20"`
	BeatsBetweenBatches  bool `breaks:"Q2: a busy consumer sends no heartbeats, so it loses its partition before it can commit" scenario:"long-batches" check:"processed" seeds:"10" knobs:"delivery=at-least-once" storm:"storm-at-least-once"`
	StoresDeadLetters    bool `breaks:"Q2: a consumer stores a result for a dead letter" scenario:"dead-letters" check:"processed" seeds:"3" knobs:"poison=50"`
	SearchesRecentEvents bool `breaks:"Q3: a broker ignores sequence numbers, and detects retries only among the last 1,000 events" scenario:"late-retries" check:"once" seeds:"3"`
	RewindsPosition      bool `breaks:"Q3: a late commit moves a consumer's offset back" scenario:"late-commits" check:"once" seeds:"20" knobs:"delivery=at-most-once" storm:"storm-at-most-once"`
	SpreadsKeys          bool `breaks:"Q4: events with the same key go to different partitions" scenario:"calm" check:"ordered" seeds:"3"`
	TrustsOldConsumers   bool `breaks:"Q3: the database accepts results of a consumer that has lost the partition" scenario:"frozen-consumer" check:"once" seeds:"20"`
	ServesUnreplicated   bool `breaks:"Q2: consumers read unreplicated events, and after a failover skip the events that replace them" scenario:"storm" check:"processed" seeds:"60"`
	RenumbersRetries     bool `breaks:"Q3: a producer sends an event again under a new sequence number" scenario:"storm" check:"once" seeds:"20"`
	AcknowledgesDeposed  bool `breaks:"Q1: a replaced primary acknowledges an event because its successor has committed the same offset" scenario:"deposed-primary" check:"acknowledged-events" seeds:"20"`
	ReusesNumbers        bool `breaks:"Q1: after a send that timed out, a producer gives the next event the same sequence number" scenario:"storm" check:"acknowledged-events" seeds:"20"`
}

// counts become the measures of a run.
type counts struct {
	Unprocessed int `unit:"events" help:"acknowledged events that had no effect"`
	Repeated    int `unit:"events" help:"events that had their effect more than once"`
	Lag         int `unit:"events" help:"most events of a partition that waited for a consumer"`
	DeadLetters int `help:"events in the dead-letter queue"`
}

// cluster is what all nodes of a run share.
type cluster struct {
	backlog backlog
	*scenarios.Cluster
	settings
	mutants
	counts      counts
	names       []string // of the brokers
	consumers   []string
	replication *insync.Config[logged]
	database    *database
	handle      Handler
	brokers     map[string]*broker // seen from outside
	sessions    int
	sent        map[Event]sequence // seen from outside
}

// Handler processes an event of a consumer. If it fails, the consumer tries the event again.
type Handler func(p *sim.Proc, e Event) error

func of(c *scenarios.Cluster) *cluster { return c.State().(*cluster) }

func sound(v scenarios.Values, nodes int) error {
	s := kit.Settings[settings](v)
	switch {
	case s.Replication > nodes:
		return &scenarios.KnobError{Knob: "replication", Text: fmt.Sprintf("there are only %d brokers, expected at most as many copies", nodes)}
	case s.MinInSync > s.Replication:
		return &scenarios.KnobError{Knob: "min-in-sync", Text: fmt.Sprintf("each partition has only %d copies, expected at most as many", s.Replication)}
	}
	return nil
}

// Place adds the brokers and the consumers to the world. Without a handler, the consumers store their
// results in a database, which is added too. With one, delivery=exactly-once is not possible.
func Place(sc *scenarios.Cluster, handle Handler) {
	s, m := kit.Settings[settings](sc.Values), kit.Injected[mutants](sc)
	c := &cluster{Cluster: sc, settings: s, mutants: m, names: sc.Servers(), handle: handle, database: newDatabase()}
	c.replication = &insync.Config[logged]{
		Cluster: sc, Master: "controller", Shards: s.Partitions + 1, Copies: s.Replication, Beat: s.Silence / 6, Silence: s.Silence, Timeout: s.Timeout,
		Unclean: s.Unclean, Unsynced: !s.Flush, ForgetsTail: m.ForgetsTail,
	}
	if s.Poison > 0 && s.DeadLetters {
		c.replication.Shards++
	}
	c.sent = map[Event]sequence{}
	c.brokers = map[string]*broker{}
	sc.SetState(c)
	disk := sim.DiskConfig{Sync: sim.Constant(c.Fsync)}
	for _, name := range c.names {
		sc.World().Node(name, c.boot(name)).SetDisk(disk)
	}
	for i := range c.Consumers {
		name := sc.NodeName(fmt.Sprintf("consumer%d", i+1))
		c.consumers = append(c.consumers, name)
		sc.World().Node(name, c.consume(name))
	}
	if handle == nil {
		sc.World().Node(databaseName, c.store).SetDisk(disk)
	}
}

// partition returns the partition of an event, which depends only on its key.
func (c *cluster) partition(e Event) int {
	if c.SpreadsKeys {
		e.Key = e.String()
	}
	return int(kit.Hash(e.Key) % uint64(c.Partitions))
}

// deadLog returns the log of the dead-letter queue. It follows the partitions and the log of positions.
func (c *cluster) deadLog() int { return c.Partitions + 1 }

// stored counts the events in the logs of all primaries.
func (c *cluster) stored() map[Event]int {
	events := map[Event]int{}
	for i := range c.Partitions {
		for _, r := range c.replication.Log(i) {
			events[r.Data.Event]++
		}
	}
	return events
}

// outside returns the acknowledged events that do not occur between least and most times, and the number of all.
func outside(r *scenarios.Run, count map[Event]int, least, most int) (bad []checker.Operation, sent int) {
	for _, op := range r.Workload.Ops() {
		if op.Outcome == checker.OutcomeOK {
			sent++
			if n := count[Event{op.Key, op.Input}]; n < least || n > most {
				bad = append(bad, op)
			}
		}
	}
	return bad, sent
}

func judge(r *scenarios.Run, count map[Event]int, least, most int, problem string) scenarios.Result {
	if bad, sent := outside(r, count, least, most); len(bad) > 0 {
		return scenarios.ViolatedBy(bad[0], "%d of %d acknowledged events are %s", len(bad), sent, problem)
	}
	return scenarios.Result{Verdict: checker.OK}
}
