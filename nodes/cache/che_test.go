package cache

import (
	"fmt"
	"math"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

// che predicts the hit rate of an LRU cache under independent requests (Che, Tung and Wang,
// "Hierarchical Web Caching Systems: Modeling, Design and Experimental Results", IEEE JSAC
// 20(7), 2002, section III). It assumes that every row stays in the cache for the same time T
// after its last request. T follows from the capacity, and q(i) is the probability that a
// request is for row i:
//
//	sum over i of 1 - exp(-q(i) T) = capacity
//
// A request for row i is a hit if there was another one within T before it.
func che(popularity []float64, capacity int) float64 {
	within := func(t float64) (there, hits float64) {
		for _, q := range popularity {
			p := -math.Expm1(-q * t)
			there += p
			hits += q * p
		}
		return there, hits
	}
	lo, hi := 0.0, 1.0
	for there, _ := within(hi); there < float64(capacity); there, _ = within(hi) {
		hi *= 2
	}
	for range 100 {
		mid := (lo + hi) / 2
		if there, _ := within(mid); there < float64(capacity) {
			lo = mid
		} else {
			hi = mid
		}
	}
	_, hits := within(lo)
	return hits
}

// mostPopular is the hit rate of a cache that always has the most popular rows. No policy can
// exceed it under independent requests.
func mostPopular(popularity []float64, capacity int) (hits float64) {
	for _, q := range popularity[:capacity] {
		hits += q
	}
	return hits
}

func zipfPopularity(keys int, skew float64) []float64 {
	q, sum := make([]float64, keys), 0.0
	for i := range q {
		q[i] = math.Pow(float64(i+1), -skew)
		sum += q[i]
	}
	for i := range q {
		q[i] /= sum
	}
	return q
}

// The hit rate of the whole system is the predicted one, if clients read rows by Zipf's law.
func TestCheApproximation(t *testing.T) {
	if testing.Short() {
		t.Skip("it takes the hit rates of long runs")
	}
	const keys, warmUp, run = 1000, 20 * time.Second, 80 * time.Second
	for _, test := range []struct {
		skew     float64
		capacity int
		eviction string
	}{
		{0.6, 50, "lru"}, {0.6, 200, "lru"}, {0.8, 50, "lru"}, {0.8, 200, "lru"},
		{1, 50, "lru"}, {1, 200, "lru"}, {0.8, 200, "lfu"}, {1, 200, "lfu"},
	} {
		if !effort.All() && test.skew != 0.8 {
			continue
		}
		t.Run(fmt.Sprintf("%s of %d, skew %.1f", test.eviction, test.capacity, test.skew), func(t *testing.T) {
			t.Parallel()
			popularity := zipfPopularity(keys, test.skew)
			predicted, tolerance := che(popularity, test.capacity), 0.01
			if test.eviction == "lfu" {
				// An evicted row loses its count and starts again at 1, so LFU stays below this.
				predicted, tolerance = mostPopular(popularity, test.capacity), 0.08
			}
			got := measuredHitRate(t, keys, test.skew, test.capacity, test.eviction, warmUp, run)
			t.Logf("a hit rate of %.1f%%, predicted %.1f%%", 100*got, 100*predicted)
			chapterShows(t, "| %.1f | %d | %s | %.1f%% | %.1f%% |", test.skew, test.capacity, test.eviction, 100*got, 100*predicted)
			if math.Abs(got-predicted) > tolerance {
				t.Error("the difference is too large")
			}
		})
	}
}

// chapterShows checks that the page on accuracy has this table row.
func chapterShows(t *testing.T, format string, args ...any) {
	t.Helper()
	chapter, err := os.ReadFile("../../docs/project/accuracy.md")
	if row := fmt.Sprintf(format, args...); err != nil || !strings.Contains(string(chapter), row+"\n") {
		t.Errorf("docs/project/accuracy.md does not have the row %s (%v)", row, err)
	}
}

// measuredHitRate ignores the requests during the warm-up, when the cache is not full yet.
func measuredHitRate(t *testing.T, keys int, skew float64, capacity int, eviction string, warmUp, run time.Duration) float64 {
	t.Helper()
	w := sim.New(sim.Config{Seed: 1, Link: sim.Link{Latency: sim.Constant(time.Millisecond)}})
	defer w.Close()
	tier := Place(scenarios.NewCluster(w, System, []string{"n1"}, scenarios.Values{
		"strategy": "read-through", "ttl": "0s", "eviction": eviction, "capacity": strconv.Itoa(capacity), "cache-work": "0s",
		"single-flight": "false", "db-cores": "8",
	}), nil)
	spec := workload.Defaults
	spec.Kind, spec.Clients, spec.Keys, spec.Rate, spec.Reads, spec.Zipf = "register", 1, keys, 800, 1, skew
	workload.Start(w, spec, workload.Find("register"), warmUp+run, func(p *sim.Proc) workload.Session { return tier.Client(p) })
	if out := w.Run(warmUp); !out.OK() {
		t.Fatal(out)
	}
	before := tier.Count.HitRate
	if out := w.Run(run); !out.OK() {
		t.Fatal(out)
	}
	after := tier.Count.HitRate
	return float64(after.Part-before.Part) / float64(after.Of-before.Of)
}
