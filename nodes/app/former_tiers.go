package app

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/result/former"
	"github.com/orrery-sim/orrery/nodes/cache"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/nodes/replica"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// formerTiers returns the system tiers.
func formerTiers() *scenarios.System {
	staleness := scenarios.Check{
		Name: "bounded-staleness", Claim: "no read is staler than max-age, or than ttl and the time to fill the cache",
		Judge: judgeTiersStaleness,
	}
	ofDatabase := storeChecks(&app{services: []*service{{store: stores["database"]}}})
	return &scenarios.System{
		Name: "tiers",
		Doc: "Package tiers is a web application with a balancer, servers, a cache and a database.\n\n" +
			"It is deprecated, and runs as an application. Begin new scenarios with a copy of app/four-tiers.\n",
		Nodes:    tiersFixedNodes + 3,
		MinNodes: tiersFixedNodes + 1,
		Names: func(nodes int, _ scenarios.Values) []string {
			return slices.Concat([]string{"lb"}, numbered("app", nodes-tiersFixedNodes), numbered("cache", 2), numbered("db", 3))
		},
		Tiers:     []string{"balancer", "app", "cache", "database"},
		Knobs:     kit.Knobs[tiersKnobs](),
		Workloads: []string{"register"},
		Checks:    slices.Concat(checksNamed(durability), []scenarios.Check{staleness}, ofDatabase),
		Mutants:   declareMutants(tiersMutants),
		Roles:     tiersRoles(),
		Scenarios: formerScenarios("tiers"),
		Place:     placeTiers,
		Connect:   connect,
		Measure:   measureTiers,
	}
}

const tiersFixedNodes = 6 // the balancer, the cache and the database

func numbered(prefix string, n int) (names []string) {
	for i := range n {
		names = append(names, prefix+strconv.Itoa(i+1))
	}
	return names
}

// tiersKnobs are the knobs of the system tiers.
type tiersKnobs struct {
	//nolint:lll // a tag cannot be split
	Balance string `default:"least-connections" choices:"round-robin weighted random least-connections two-choices ewma peak-ewma hash" help:"how the balancer chooses a server"`

	Retries  int           `default:"2" min:"0" max:"100" help:"tries of a client after the first"`
	Timeout  time.Duration `default:"1300ms" min:"1ms" help:"how long a client waits for one try"`
	Work     sim.Dist      `default:"exponential 4ms" help:"CPU time of a request"`
	Strategy string        `default:"aside" choices:"aside read-through write-through" help:"how the cache is filled"`
	Leases   bool          `default:"true" help:"with aside, a server needs the key's lease to fill it"`
	TTL      time.Duration `default:"2s" min:"1ms" help:"how long an entry of the cache lives"`
	Ack      string        `default:"semisync" choices:"async semisync sync" help:"when the database acknowledges a write"`
	Reads    string        `default:"primary" choices:"primary any nearest" help:"which server of the database answers a read"`
	MaxAge   time.Duration `default:"0s" min:"0s" help:"limit of bounded-staleness; 0s: ttl and the time to fill the cache"`
}

var tiersMutants = []formerMutant{
	{"forgets-invalidation", "forgets-invalidation", mutants{ForgetsInvalidation: true}, "fresh", "bounded-staleness"},
	{"fills-from-replica", "fills-from-replica", mutants{FillsFromReplica: true}, "fresh", "bounded-staleness"},
	{"repeats-writes", "retries-once", mutants{RetriesOnce: true}, "paused-app", "bounded-staleness"},
	{"acknowledges-unconfirmed", "acknowledges-unconfirmed", mutants{AcknowledgesUnconfirmed: true}, "every-tier", durability},
	{"shares-session", "shares-session", mutants{SharesSession: true}, "every-tier", durability},
}

// The knob work replaces the CPU times, and the workload of the scenario replaces the rate.
const tiersApplication = `
users: {balancer.read: 1/s}
services:
  balancer: {read: [app.read], write: [once, app.write]}
  app: {read: [1ms, cache.read], write: [once, 1ms, cache.write]}
  cache: {is: cache, of: database, timeout: 1100ms, store-timeout: 1s, cache-timeout: 50ms, eject-for: 1s}
  database: {is: database, timeout: 1s, retry: 250ms, ping: 150ms, down-after: 600ms}
`

// The indices of the stores.
const (
	tiersCache = formerServers + 1 + iota
	tiersDatabase
)

func placeTiers(c *scenarios.Cluster) {
	k, front := kit.Settings[tiersKnobs](c.Values), kit.Settings[formerKnobs](c.Values)
	front.UpstreamTimeout, front.EjectFor, front.Workers, front.Queue = 1200*time.Millisecond, time.Second, 16, 50
	m := migrate(c, tiersApplication, front, "lb", numbered("app", len(c.Servers())-tiersFixedNodes))
	monitors := numbered("monitor", 3)
	m.configure("cache", overrides{nodes: numbered("cache", 2)},
		map[string]any{"strategy": k.Strategy, "leases": k.Leases, "ttl": k.TTL})
	m.configure("database", overrides{nodes: numbered("db", 3), monitors: monitors},
		map[string]any{"ack": k.Ack, "reads": k.Reads})
	m.place(tiersMutants)
	for _, name := range monitors {
		c.World().Lookup(name).SetLabel("service", "monitor")
	}
}

func tiersRoles() []scenarios.Role {
	up := func(service int) func(*scenarios.Cluster) []string {
		return func(c *scenarios.Cluster) []string { return c.Up(of(c).services[service].names) }
	}
	list := []scenarios.Role{
		{Name: "balancer", Help: "the balancer", Find: func(*scenarios.Cluster) []string { return []string{"lb"} }},
		{Name: "apps", Help: "the application servers that are up", Find: up(formerServers)},
		{Name: "caches", Help: "the cache nodes that are up", Find: up(tiersCache)},
	}
	for _, role := range replica.System.Roles {
		list = append(list, scenarios.Role{Name: role.Name, Help: role.Help, Find: func(c *scenarios.Cluster) []string {
			return role.Find(of(c).services[tiersDatabase].part.Cluster)
		}})
	}
	return list
}

// judgeTiersStaleness judges the reads of the users. The cache's own check cannot see that a user has retried a write.
func judgeTiersStaleness(r *scenarios.Run) scenarios.Result {
	s := of(r.Cluster).services[tiersCache]
	tier, fill := s.part.State().(*cache.Tier), s.Timeout
	if tier.Strategy != "aside" {
		fill = tier.StoreTimeout
	} else if tier.Leases {
		fill = tier.LeaseTime
	}
	bound := checker.BoundedStaleness{MaxAge: cmp.Or(r.Cluster.Duration("max-age"), tier.TTL+fill)}
	return scenarios.FromHistory(bound.Check(r.Workload.History(), r.Limits()))
}

func measureTiers(r *scenarios.Run) []scenarios.Measure {
	services := of(r.Cluster).services
	count := services[tiersCache].part.State().(*cache.Tier).Count
	losses, _ := kit.Losses(r, services[tiersDatabase].part.State().(*replica.Group).Value) // the checks report errors
	hits := float64(count.HitRate.Part) / float64(max(count.HitRate.Of, 1))
	return append([]scenarios.Measure{
		{Name: "hit-rate", Help: "reads that the cache answered", Value: hits, Unit: scenarios.UnitShare},
		{Name: "cache-passed-by", Help: "requests that found no cache node", Value: float64(count.Direct)},
		{Name: "lost-keys", Help: "keys that lack an acknowledged write on the primary", Value: float64(len(losses))},
	}, former.Staleness(r.Workload.History())...)
}
