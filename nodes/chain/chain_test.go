package chain

import (
	"math"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/nodes/systest"
	"github.com/orrery-sim/orrery/scenarios"
)

func TestSystem(t *testing.T) { systest.Check(t, System) }

// measure runs a scenario for many blocks.
func measure(t *testing.T, name string, seed uint64, blocks int, knobs scenarios.Values) counts {
	t.Helper()
	if testing.Short() {
		t.Skip("it runs thousands of blocks")
	}
	sc, err := System.Scenario(name)
	if err != nil {
		t.Fatal(err)
	}
	interval, err := time.ParseDuration(knobs["interval"])
	if err != nil {
		t.Fatal(err)
	}
	quiet := *sc
	quiet.Workload.Rate, quiet.Workload.Every = 0, time.Minute
	r, err := scenarios.NewRun(&quiet, scenarios.Options{Seed: seed, Knobs: knobs, For: time.Duration(blocks) * interval})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	r.Execute(nil)
	return of(r.Cluster).measured()
}

// nakamoto is the probability in section 11 of the Bitcoin paper that an attacker with the share q of the computing power
// takes back a payment with z confirmations. It takes the number of blocks that the attacker finds meanwhile as Poisson.
func nakamoto(q float64, z int) float64 {
	lambda, sum := float64(z)*q/(1-q), 1.0
	poisson := math.Exp(-lambda)
	for k := range z + 1 {
		sum -= poisson * (1 - math.Pow(q/(1-q), float64(z-k)))
		poisson *= lambda / float64(k+1)
	}
	return sum
}

// exact is the same with the true distribution (Rosenfeld, "Analysis of Hashrate-Based Double Spending", 2014, section 5).
func exact(q float64, z int) float64 {
	p, sum := 1-q, 1.0
	binomial := math.Pow(p, float64(z)) // of k blocks of the attacker before z of the others
	for k := range z + 1 {
		sum -= binomial * (1 - math.Pow(q/p, float64(z-k)))
		binomial *= q * float64(z+k) / float64(k+1)
	}
	return sum
}

// TestDoubleSpend compares the share of payments that an attacker takes back with both formulas.
func TestDoubleSpend(t *testing.T) {
	if got := nakamoto(0.1, 5); math.Abs(got-0.0009137) > 1e-7 { // printed in the paper
		t.Fatalf("nakamoto(0.1, 5) = %v", got)
	}
	t.Log("attacker confirmations  measured  Nakamoto   exact")
	for _, test := range []struct {
		attacker      string
		q             float64
		confirmations string
		z             int
	}{
		{"0.1", 0.1, "1", 1}, {"0.1", 0.1, "2", 2}, {"0.3", 0.3, "1", 1}, {"0.3", 0.3, "6", 6},
	} {
		var reversed kit.Share
		for seed := range uint64(effort.Of(1, 4)) {
			m := measure(t, "double-spend", seed, 4_000, scenarios.Values{"interval": "10s", "attacker": test.attacker, "confirmations": test.confirmations})
			reversed.Part += m.Reversed.Part
			reversed.Of += m.Reversed.Of
		}
		got, want := share(reversed), exact(test.q, test.z)
		t.Logf("%8s %13s %8.1f%% %8.1f%% %6.1f%%   of %d", test.attacker, test.confirmations, 100*got, 100*nakamoto(test.q, test.z), 100*want, reversed.Of)
		if slack := 4 * math.Sqrt(want*(1-want)/float64(reversed.Of)); math.Abs(got-want) > slack {
			t.Errorf("expected %.3f, and at most %.3f more or less", want, slack)
		}
	}
}

func share(s kit.Share) float64 { return float64(s.Part) / float64(s.Of) }

// TestForks compares the share of stale blocks with the time that blocks need to spread. Meanwhile, nodes that do not have a block
// can find another one (Decker and Wattenhofer, "Information Propagation in the Bitcoin Network", P2P 2013, section V).
func TestForks(t *testing.T) {
	for _, interval := range []string{"2s", "1s", "500ms"} {
		m := measure(t, "calm", 1, 5_000, scenarios.Values{"interval": interval})
		mean, _ := time.ParseDuration(interval)
		got, want := share(m.Stale), 1-math.Exp(-m.Spread.Seconds()/mean.Seconds())
		t.Logf("a block every %v, spread in %v: %.2f%% of %d are stale, expected %.2f%%", mean, m.Spread, 100*got, m.Blocks, 100*want)
		if slack := 4 * math.Sqrt(want/float64(m.Blocks)); math.Abs(got-want) > slack {
			t.Errorf("expected at most %.2f%% more or less", 100*slack)
		}
	}
}
