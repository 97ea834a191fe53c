package cache

import (
	"embed"
	"time"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

//go:embed doc.go scenarios
var files embed.FS

// System is a cache tier in front of a database.
var System = &scenarios.System{
	Name:      "cache",
	Doc:       scenarios.DocText(files),
	Nodes:     3,
	Knobs:     kit.Knobs[settings](),
	Validate:  sound,
	Workloads: []string{"register"},
	Checks:    checks,
	Mutants:   kit.Mutants[mutants](),
	Roles: []scenarios.Role{{Name: "database", Help: "the node that runs the database", Find: func(*scenarios.Cluster) []string {
		return []string{databaseName}
	}}},
	Worlds:    worlds,
	Picture:   shapes,
	Scenarios: files,
	Place:     func(c *scenarios.Cluster) { Place(c, nil) },
	Connect:   func(c *scenarios.Cluster, p *sim.Proc) workload.Session { return of(c).Client(p) },
	Measure:   measure,
}

const databaseName = "db"

// of returns the tier of a run.
func of(c *scenarios.Cluster) *Tier { return c.State().(*Tier) }

// settings are the knobs.
type settings struct {
	Strategy     string        `default:"aside" draw:"aside aside read-through write-through write-behind" choices:"aside read-through write-through write-behind" help:"who reads and writes the database: the client (aside) or the cache; write-behind can lose writes"`
	Placement    string        `default:"ring" draw:"ring rendezvous jump modulo" choices:"ring rendezvous jump modulo" help:"how keys are assigned to cache nodes; when a node is lost, modulo moves most keys, and jump moves many"`
	VirtualNodes int           `default:"100" min:"1" max:"10000" help:"points of each cache node on the hash ring; more points spread the keys more evenly"`
	Eviction     string        `default:"lru" draw:"lru lfu" choices:"lru lfu" help:"which entry a full cache node drops: the least recently or the least frequently used"`
	Capacity     int           `default:"1000" draw:"3 1000 1000" min:"1" max:"1000000" help:"entries per cache node; a full node evicts one entry for each new one"`
	TTL          time.Duration `default:"10s" draw:"1s 3s" min:"0s" help:"how long an entry lives; a longer TTL gives more hits and older stale reads; 0s: no expiry"`
	Clock        string        `default:"monotonic" choices:"monotonic wall" help:"the clock that expires entries: monotonic, as in memcached, or wall, as in Redis; a jump of the wall clock expires them early or late"`
	Jitter       float64       `default:"0.1" min:"0" max:"1" help:"random share of each TTL, so that entries don't expire together; with 0.1, an entry lives for 90% to 100% of the TTL"`
	NegativeTTL  time.Duration `default:"1s" draw:"0s 1s" min:"0s" help:"how long the cache remembers that a row does not exist; 0s: no negative caching"`
	SingleFlight bool          `default:"true" draw:"true false" help:"concurrent misses on one machine share a database read; with strategy=aside, this needs leases=false"`
	FlightTime   time.Duration `default:"30s" draw:"500ms 1s" min:"1ms" help:"with single-flight=true: timeout of a shared database read; after that, a miss starts a new read"`
	Leases       bool          `default:"true" draw:"true false" help:"with strategy=aside, a client must hold a key's lease to put that key in the cache; this prevents stampedes and stale fills"`
	LeaseTime    time.Duration `default:"10s" draw:"300ms 1s" min:"1ms" help:"how long a lease lasts; if its holder crashes, other clients wait at most this long"`
	LeaseWait    time.Duration `default:"10ms" min:"1us" help:"longest wait before a client asks again for a key that another client is filling"`
	LeaseEvery   time.Duration `default:"0s" min:"0s" help:"shortest time between two leases of a key (10s at Facebook); in between, clients get the key's stale value; 0s: no stale values"`
	CacheTimeout time.Duration `default:"100ms" min:"1us" help:"how long a client waits for a cache node; if the node calls the database, store-timeout is added"`
	StoreTimeout time.Duration `default:"500ms" min:"1us" help:"how long clients and cache nodes wait for the database"`
	OnError      string        `default:"keep" choices:"keep delete" help:"with strategy=aside: whether a client deletes a key from the cache when its database read fails; deleting sends other clients to the database, too"`
	EjectAfter   int           `default:"2" draw:"1 2 5" min:"1" max:"1000" help:"consecutive failed calls after which a client ejects a cache node and uses the others"`
	EjectFor     time.Duration `default:"5s" draw:"500ms 2s" min:"1ms" help:"how long a client avoids an ejected cache node before it tries the node again"`
	Flush        time.Duration `default:"200ms" min:"0s" help:"with strategy=write-behind: pause between writes to the database; the longer the pause, the more writes a crash loses"`
	Queue        int           `default:"1000" min:"1" max:"1000000" help:"with strategy=write-behind: maximum number of keys in the write queue; when the queue is full, the cache writes through"`
	CacheWork    time.Duration `default:"20us" min:"0s" help:"CPU time of a cache node per request"`
	DBCores      int           `default:"2" min:"1" max:"1000" help:"cores of the database; with fewer, it is overloaded sooner"`
	DBRead       time.Duration `default:"2ms" min:"1us" help:"mean CPU time of a database read; exponentially distributed"`
	DBWrite      time.Duration `default:"1ms" min:"1us" help:"mean CPU time of a database write, without its disk sync; exponentially distributed"`
	Fsync        time.Duration `default:"1ms" draw:"1ms 5ms 20ms" min:"1us" help:"how long a sync of the database's disk takes; every write waits for one"`
	Rows         int           `default:"1000000" draw:"0 1000000" min:"0" max:"1000000" help:"rows in the database at the start: k0, k1, ..., each with the value nil"`
	Warm         int           `default:"0" min:"0" max:"1000000" help:"number of database rows in the cache at the start; 0: a cold cache"`
	MaxAge       time.Duration `default:"0s" min:"0s" help:"stalest read that the check bounded-staleness accepts; 0s: the TTL plus the time to fill a key"`
	MinHitRate   float64       `default:"0.0" min:"0" max:"1" help:"lowest hit rate that the check hit-rate accepts"`
	MaxLoad      int           `default:"100" min:"1" max:"1000000" help:"maximum number of concurrent database requests that the check database-load accepts"`
}

// mutants break the rules in doc.go.
type mutants struct {
	SetsWithoutLease   bool `breaks:"L1: a cache node accepts fills with a revoked lease" scenario:"race-leases" check:"bounded-staleness" seeds:"5" storm:"storm-slow"`
	LeasesForAll       bool `breaks:"L2: a cache node grants leases of one key to many clients at once" scenario:"stampede-leases" check:"database-load" seeds:"3"`
	DeletesBeforeWrite bool `breaks:"L3: a client deletes the key from the cache before it writes to the database" scenario:"race-leases" check:"bounded-staleness" seeds:"5" storm:"storm-slow"`
	TTLUnchecked       bool `breaks:"L4: entries never expire" scenario:"lost-invalidation" check:"bounded-staleness" seeds:"5"`
	JitterForgotten    bool `breaks:"L5: TTLs have no jitter, so entries cached together expire together" scenario:"avalanche-jitter" check:"database-load" seeds:"3"`
	NegativeStays      bool `breaks:"L6: a write does not delete a negative entry" scenario:"penetration-negative" check:"bounded-staleness" seeds:"5" storm:"storm-slow"`
	SharesAcrossWrites bool `breaks:"L7: the result of a database read is cached and shared, even if a write has changed the key meanwhile" scenario:"read-through" check:"bounded-staleness" seeds:"5" storm:"storm-write-through"`
	PutsOutOfOrder     bool `breaks:"L8: a write-through cache may apply the writes of a key in a different order than the database does" scenario:"write-through" check:"linearizable" seeds:"5" storm:"storm-write-through"`
	DropsLaterWrite    bool `breaks:"L9: after flushing one write of a key, the write-behind queue also drops a later one" scenario:"write-behind" check:"acknowledged-writes" seeds:"10" storm:"storm-slow"`
	RingNotUpdated     bool `breaks:"L10: when a client ejects a cache node, the node's keys do not move to other nodes" scenario:"node-dies" check:"hit-rate" seeds:"3"`
	Unsynced           bool `breaks:"L11: the database acknowledges a write before it is synced to disk" scenario:"database-crash" check:"acknowledged-writes" seeds:"10"`
	WaitsForever       bool `breaks:"L12: when a database crash loses a shared read, all readers of that key keep waiting" scenario:"lost-read" check:"progress" seeds:"3"`
}

// sound finds settings that contradict each other.
func sound(v scenarios.Values, nodes int) error {
	var c scenarios.Contradictions
	s := kit.Settings[settings](v)
	c.If(s.TTL > 0 && s.NegativeTTL > s.TTL, "negative-ttl", "%v is longer than ttl (%v)", s.NegativeTTL, s.TTL)
	c.If(s.Leases && s.LeaseWait > s.LeaseTime, "lease-wait", "%v is longer than lease-time (%v)", s.LeaseWait, s.LeaseTime)
	c.If(s.Warm > s.Rows, "warm", "%d rows, but the database has only %d (see rows)", s.Warm, s.Rows)
	c.If(s.Warm > nodes*s.Capacity, "warm", "%d rows do not fit into %d cache nodes with %d entries each (see capacity)", s.Warm, nodes, s.Capacity)
	return c.Err()
}

// Tier is a cache tier in one world.
type Tier struct {
	*scenarios.Cluster
	settings
	mutants
	store   Store
	clients map[string]*Client // by machine

	// Seen from outside the cluster:
	Count         Counts
	db            *database        // as booted last
	nodes         map[string]*node // as booted last
	before, after []string         // the rotation before and after a client first ejected a node
	overloaded    uint64           // the event at which the database first had too many requests
	expired       map[string]bool  // keys whose entry a reader has found expired, until they are cached again
}

// Place adds a cache tier to the world, in front of a database. If that is nil, it adds one on a separate
// node, db.
func Place(c *scenarios.Cluster, database Store) *Tier {
	t := &Tier{
		Cluster: c, settings: kit.Settings[settings](c.Values), mutants: kit.Injected[mutants](c), store: database,
		clients: map[string]*Client{}, nodes: map[string]*node{}, expired: map[string]bool{},
	}
	c.SetState(t)
	for _, name := range c.Servers() {
		c.World().Node(name, t.boot).SetLabel("service", "cache")
	}
	if t.store == nil {
		t.store = remote(databaseName)
		db := c.World().Node(databaseName, t.bootDatabase)
		db.SetLabel("service", "database")
		db.SetDisk(sim.DiskConfig{Sync: sim.Constant(t.Fsync)})
		db.SetCores(t.DBCores)
	}
	return t
}

func (t *Tier) place(nodes []string) kit.Placement {
	return kit.Placements[t.Placement](nodes, t.VirtualNodes)
}

// maxStaleness returns the limit of the staleness of reads, or 0 if there is none. It is the TTL
// plus the time from when a row is read from the database until it is in the cache.
func (t *Tier) maxStaleness() time.Duration {
	if t.MaxAge > 0 || t.TTL == 0 {
		return t.MaxAge
	}
	fill := 3*t.CacheTimeout + t.LeaseTime
	if !t.Leases {
		fill += t.StoreTimeout // no lease expires while a Set is delayed
	}
	return t.TTL + fill
}

// Counts become the measures of a run.
type Counts struct {
	HitRate         kit.Share `help:"reads answered by the cache"`
	Direct          int       `unit:"requests" help:"requests sent to the database because no cache node answered"`
	DatabaseReads   int       `unit:"reads" help:"reads sent to the database"`
	DatabaseWrites  int       `unit:"writes" help:"writes sent to the database"`
	DatabasePeak    int       `unit:"requests" help:"maximum number of concurrent database requests"`
	LeaseWaits      int       `unit:"waits" help:"times a client waited for another client's fill"`
	RefusedSets     int       `unit:"sets" help:"fills rejected because their lease was revoked or had expired"`
	Evicted         int       `unit:"entries" help:"entries evicted by full cache nodes"`
	MovedKeys       kit.Share `help:"keys reassigned when the first cache node was ejected"`
	MovedNeedlessly kit.Share `help:"reassigned keys that were not on the ejected node"`
}
