package app

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/nodes/systest"
	"github.com/orrery-sim/orrery/scenarios"
)

func runFormer(t *testing.T, name string, o scenarios.Options) (*scenarios.Run, *scenarios.Report) {
	t.Helper()
	s, err := scenarios.Catalog{System}.Load(name)
	if err != nil {
		t.Fatal(err)
	}
	o.Seed = max(o.Seed, 1)
	r, err := scenarios.NewRun(s, o)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	return r, r.Execute(nil)
}

// The scenarios end as they did with 89b856e, and the same checks catch the mutants.
func TestFormerScenariosAndMutants(t *testing.T) {
	for _, s := range System.Replaces {
		for _, e := range systest.Exams(s, systest.Seeds()) {
			if strings.HasPrefix(e.Name, "scenario/") || strings.HasPrefix(e.Name, "mutant/") && effort.All() {
				if err := e.Run(); err != nil {
					t.Errorf("%s, %s: %v", s.Name, e.Name, err)
				}
			}
		}
	}
}

// A seed gives another run than with 89b856e, and few seeds hit a shrunk failure.
func TestFormerShrunkRunStillFails(t *testing.T) {
	for seed := range uint64(300) {
		if _, r := runFormer(t, "testdata/shrunk-by-89b856e.yml", scenarios.Options{Seed: seed + 1}); r.Failed(atMostOnce) {
			return
		}
	}
	t.Error("the check does not catch the mutant")
}

func TestFormerClientsHaveNoStaleConnections(t *testing.T) {
	o := scenarios.Options{Knobs: scenarios.Values{"retries": "0"}, Until: 4 * time.Second}
	o.Faults = faults.Schedule{faults.MustParse("at 2s for 1ms: crash balancer")}
	_, r := runFormer(t, "service/calm", o)
	for _, op := range r.History().Ops {
		if at := time.Duration(op.Call); at > 2010*time.Millisecond && at < 3*time.Second && op.Outcome != checker.OutcomeOK {
			t.Fatalf("%s at %v: %v", op.Op, at, op.Outcome)
		}
	}
}

func TestFormerNamesOfNodes(t *testing.T) {
	for name, c := range map[string]struct {
		knobs scenarios.Values
		nodes string
	}{
		"service": {scenarios.Values{"health-deep": "true", "rollout": "1s"}, "balancer dependency n1 n2 n3 n4 rollout"},
		"tiers":   {nil, "app1 app2 app3 cache1 cache2 db1 db2 db3 lb monitor1 monitor2 monitor3"},
	} {
		run, _ := runFormer(t, name+"/calm", scenarios.Options{Knobs: c.knobs, Until: 1})
		got, err := faults.Select(run.Cluster, "app="+name)
		if slices.Sort(got); err != nil || strings.Join(got, " ") != c.nodes {
			t.Errorf("%s has the nodes %v: %v", name, got, err)
		}
	}
}

// The migration drops no knob: each changes the run. A row has the change, and then the knobs that it needs.
func TestFormerKnobsHaveAnEffect(t *testing.T) {
	rows := map[string][]string{
		"service": {
			"balance=ewma balance=peak-ewma", "weights=3 balance=weighted", "half-life=10ms balance=ewma", "bound=9 balance=hash",
			"upstream-timeout=50ms", "health-interval=1s", "health-timeout=9ms", "health-fall=3", "health-rise=3",
			"health-deep=true", "outlier=1 upstream-timeout=50ms", "eject-for=50ms outlier=1 upstream-timeout=50ms", "max-out=0",
			"work=1ms", "cores=2 workers=2", "workers=2", "queue=0", "timeout=50ms", "retries=0", "budget=0 reserve=0",
			"reserve=1 timeout=20ms", "backoff=1ms", "backoff-max=20ms timeout=20ms", "jitter=none", "hedge=9ms",
			"rollout=1s", "rollout-takes=9ms rollout=1s", "drain=false rollout=1s", "drain-for=0s rollout=1s work=99ms",
		},
		"tiers": {
			"balance=random", "retries=0 timeout=9ms", "timeout=9ms", "work=1ms", "strategy=write-through", "leases=false",
			"ttl=9ms", "ack=async", "reads=any", "max-age=1ms reads=any",
		},
	}
	fault := map[string]string{"service": "at 100ms for 800ms: crash n2", "tiers": "at 0s: delay 900ms db1 -> db3"}
	for _, s := range System.Replaces {
		hashes := map[string]string{}
		hash := func(settings []string) string {
			key := strings.Join(settings, " ")
			if hashes[key] == "" {
				o := scenarios.Options{Knobs: scenarios.Values{}, Until: 3 * time.Second}
				o.Faults = faults.Schedule{faults.MustParse(fault[s.Name])}
				for _, setting := range slices.Backward(settings) {
					name, value, _ := strings.Cut(setting, "=")
					o.Knobs[name] = value
				}
				_, r := runFormer(t, s.Name+"/calm", o)
				hashes[key] = r.Hash
			}
			return hashes[key]
		}
		for i, k := range s.Knobs {
			row := strings.Fields(rows[s.Name][i])
			if !strings.HasPrefix(row[0], k.Name+"=") || hash(row) == hash(row[1:]) {
				t.Errorf("%s: knob %s has no effect in %v", s.Name, k.Name, row)
			}
		}
	}
}
