package app

import (
	"slices"
	"time"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// formerService returns the system service.
func formerService() *scenarios.System {
	return &scenarios.System{
		Name: "service",
		Doc: "Package service is a load balancer in front of equal servers.\n\n" +
			"It is deprecated, and runs as an application. Begin new scenarios with a copy of app/calm.\n",
		Nodes:     4,
		Knobs:     kit.Knobs[formerKnobs](),
		Validate:  validateService,
		Workloads: []string{"request"},
		Checks: checksNamed(atMostOnce, inRotation, noDeadServer, counted, readmission, fair, boundedLoad, queueLimit,
			retryBudget, losersCancelled),
		Mutants: append(declareMutants(serviceMutants), scenarios.Mutant{
			Name: budgetUnpaid, Breaks: "A2: retries cost no budget", Scenario: "retry-budget", Check: retryBudget, Seeds: 2,
		}),
		Scenarios: formerScenarios("service"),
		Place:     placeService,
		Connect:   connect,
		Measure:   measureService,
	}
}

// formerKnobs are the knobs of the system service.
type formerKnobs struct {
	//nolint:lll // a tag cannot be split
	Balance string `default:"round-robin" choices:"round-robin weighted random least-connections two-choices ewma peak-ewma hash" help:"how the balancer chooses a server"`

	Weights         weights       `default:"1" help:"capacities of the servers, such as 5,1,1"`
	HalfLife        time.Duration `default:"1s" min:"1ms" help:"with ewma and peak-ewma: age at which a latency counts half"`
	Bound           float64       `default:"1.25" min:"1" max:"1000" help:"with hash: highest load, relative to the average"`
	UpstreamTimeout time.Duration `default:"1s" min:"1ms" help:"how long the balancer waits for a server"`

	HealthInterval time.Duration `default:"500ms" min:"0s" help:"time between health checks; 0s: none"`
	HealthTimeout  time.Duration `default:"200ms" min:"1ms" help:"how long a health check may take"`
	HealthFall     int           `default:"1" min:"1" max:"100" help:"consecutive failed checks that make a server unhealthy"`
	HealthRise     int           `default:"1" min:"1" max:"100" help:"consecutive passed checks that make it healthy"`
	HealthDeep     bool          `default:"false" help:"a health check also needs an answer from the node dependency"`
	Outlier        int           `default:"5" min:"0" help:"consecutive failed requests that eject a server; 0: never"`
	EjectFor       time.Duration `default:"2s" min:"1ms" help:"how long the first ejection lasts"`
	MaxOut         float64       `default:"0.5" min:"0" max:"1" help:"if a greater share is unhealthy, all servers are used"`

	Work    sim.Dist `default:"exponential 20ms" help:"CPU time of a request"`
	Cores   int      `default:"1" min:"1" max:"1024" help:"CPU cores of each server"`
	Workers int      `default:"1" min:"1" max:"100000" help:"requests that a server works on at a time"`
	Queue   int      `default:"100" min:"0" max:"1000000000" help:"requests that may wait in a server"`

	Timeout    time.Duration `default:"500ms" min:"1ms" help:"how long a client waits for one try"`
	Retries    int           `default:"2" min:"0" max:"100" help:"tries after the first"`
	Budget     float64       `default:"0.2" min:"0" max:"100" help:"retry budget: retries per request, on average"`
	Reserve    int           `default:"10" min:"0" max:"1000000" help:"retries that a client may make at once"`
	Backoff    time.Duration `default:"20ms" min:"0s" help:"longest pause before the first retry; it doubles with each retry"`
	BackoffMax time.Duration `default:"1s" min:"0s" help:"longest pause before any retry"`
	Jitter     string        `default:"full" choices:"full none" help:"whether a retry waits for a random part of the pause"`
	Hedge      time.Duration `default:"0s" min:"0s" help:"how long a get waits before a second one is sent; 0s: never"`

	Rollout      time.Duration `default:"0s" min:"0s" help:"when a rolling restart begins; 0s: never"`
	RolloutTakes time.Duration `default:"500ms" min:"0s" help:"how long each server is down"`
	Drain        bool          `default:"true" help:"whether a server finishes its requests before it stops"`
	DrainFor     time.Duration `default:"3s" min:"0s" help:"how long draining may take"`
}

const budgetUnpaid = "budget-unpaid" // the only mutant without a successor

var serviceMutants = []formerMutant{
	{"posts-retried", "retries-once", mutants{RetriesOnce: true}, "gray-failure", atMostOnce},
	{"ejected-stays-in-rotation", "ejected-stays", mutants{EjectedStays: true, ProbesIgnored: true}, "server-crash", inRotation},
	{"drain-ignored", "drain-ignored", mutants{DrainIgnored: true}, "rollout", inRotation},
	{"share-ignored", "panic-ignored", mutants{PanicIgnored: true}, "ill-checks", "objectives"},
	{"probes-ignored", "probes-ignored", mutants{ProbesIgnored: true}, "server-crash", noDeadServer},
	{"failures-leak", "failures-leak", mutants{FailuresLeak: true}, "server-crash", counted},
	{"never-readmitted", "never-readmitted", mutants{NeverReadmitted: true}, "gray-failure", readmission},
	{"round-robin-skips", "unfair", mutants{Unfair: true}, "calm", fair},
	{"bound-ignored", "bound-ignored", mutants{BoundIgnored: true}, "hot-key", boundedLoad},
	{"queue-unbounded", "queue-unbounded", mutants{QueueUnbounded: true}, "overload", queueLimit},
	{"loser-runs-on", "loser-runs-on", mutants{LoserRunsOn: true}, "hedging", losersCancelled},
}

func validateService(v scenarios.Values, nodes int) error {
	var c scenarios.Contradictions
	k := kit.Settings[formerKnobs](v)
	c.If(k.HealthInterval > 0 && k.HealthTimeout >= k.HealthInterval, "health-timeout",
		"%v, expected less than health-interval, %v", k.HealthTimeout, k.HealthInterval)
	c.If(k.HealthDeep && k.HealthInterval == 0, "health-deep", "there are no health checks with health-interval 0s")
	c.If(len(k.Weights) > nodes, "weights", "%d weights for %d servers", len(k.Weights), nodes)
	c.If(slices.Contains(k.Weights, 0), "weights", "a weight is 0, expected at least 1")
	c.If(v.String("weights") != "1" && k.Balance != "weighted" && k.Balance != "least-connections", "weights",
		"balance %s has no weights, expected weighted or least-connections", k.Balance)
	c.If(k.Cores > k.Workers, "cores", "%d cores, but only %d workers can use them", k.Cores, k.Workers)
	c.If(k.Backoff > k.BackoffMax, "backoff", "%v is above backoff-max, %v", k.Backoff, k.BackoffMax)
	c.If(k.Hedge >= k.Timeout, "hedge", "%v, expected less than the timeout, %v", k.Hedge, k.Timeout)
	return c.Err()
}

// The knob work replaces the CPU times, and the workload of the scenario replaces the rate.
const (
	serviceApplication = `
users: {balancer.get: 1/s}
services:
  balancer: {get: [app.get], post: [once, app.post]}
  app:
    get: [1ms]
    post: [once, 1ms]
`
	deepHealthCheck = `
    health: [dependency.ping]
  dependency: {ping: [skip]}
`
)

func placeService(c *scenarios.Cluster) {
	old, description := kit.Settings[formerKnobs](c.Values), serviceApplication
	if old.HealthDeep {
		description += deepHealthCheck
	}
	m := migrate(c, description, old, "balancer", c.Servers())
	m.unpaid = c.Mutant(budgetUnpaid)
	if old.HealthDeep {
		m.configure("dependency", overrides{nodes: []string{"dependency"}}, map[string]any{"timeout": old.HealthTimeout})
	}
	m.place(serviceMutants)
	if old.Rollout > 0 {
		c.World().Node("rollout", m.rollOut)
	}
}

func measureService(r *scenarios.Run) []scenarios.Measure {
	a := of(r.Cluster)
	clients, servers := &a.services[formerBalancer].stats, a.services[formerServers]
	sent, all := make([]int, len(servers.names)), 0
	for _, c := range a.callers {
		for i, to := range c.pool.endpoints {
			if c.deployed == servers {
				sent[i] += to.sent
				all += to.sent
			}
		}
	}
	ratio := func(part, all int) float64 { return float64(part) / float64(max(all, 1)) }
	extra, s := clients.Retries+clients.Hedges, &servers.stats
	return []scenarios.Measure{
		{Name: "amplification", Help: "tries per request", Value: ratio(clients.Calls, clients.Calls-extra)},
		{Name: "retries", Help: "retries and hedges", Value: float64(extra)},
		{Name: "hedges", Help: "tries while another was in flight", Value: float64(clients.Hedges)},
		{Name: "rejected", Help: "tries rejected because a queue was full", Value: float64(s.Shed)},
		{Name: "ejections", Help: "servers ejected because requests failed", Value: float64(s.ejections)},
		{Name: "longest-queue", Help: "most requests that waited in one server", Value: float64(s.longestQueue)},
		scenarios.TimeMeasure("mean-wait", "mean time in the queue", s.waited/time.Duration(max(1, s.latency.n-s.Shed))),
		{Name: "busiest", Help: "largest share of a server", Value: ratio(slices.Max(sent), all), Unit: scenarios.UnitShare},
	}
}
