package raft

import (
	"cmp"
	"flag"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

var paperTrials = flag.Int("paper.trials", effort.Of(12, 50), "number of trials for each row of the table in section 9.3 of the Raft paper")

// downtime is a line of figure 16 of Ongaro and Ousterhout, "In Search of an Understandable Consensus
// Algorithm", USENIX ATC 2014, section 9.3: how long a cluster of five was without a leader after the
// leader had crashed.
type downtime struct {
	min, max  time.Duration // of the election timeout
	published string        // a number in the text of the paper; the other lines are only drawn
	// The statistic must be between least and most, in milliseconds.
	statistic   func(sorted []time.Duration) time.Duration
	least, most float64
	link        sim.Dist // latency, if not that of the other rows
}

// endless is the downtime of a trial without a second leader.
const endless = 10 * time.Second

// TestPaperDowntime repeats the experiment of section 9.3 and prints the results next to the
// published ones. As in the paper, the heartbeat interval is half the shortest timeout, and the
// leader crashes at a random time between two heartbeats.
//
// In the paper, a broadcast took about 15 ms. It does not say how much of that is network and how
// much is disk. This test assumes a latency of 1.5 to 5 ms in each direction, and 5 ms for a sync,
// so a candidate gets a vote after 8 to 15 ms. In the paper, the logs had different lengths, so
// some servers could not win. Here all logs are equal.
//
// Without random timeouts, this assumption fails: in the paper, elections took over 10 s. Here the
// latency varies so much that one candidate soon gets ahead. The last row has a steady latency.
func TestPaperDowntime(t *testing.T) {
	median := func(d []time.Duration) time.Duration { return d[len(d)/2] }
	worst := func(d []time.Duration) time.Duration { return d[len(d)-1] }
	ms := time.Millisecond
	for _, row := range []downtime{
		{min: 150 * ms, max: 150 * ms, published: "over 10 s, so this row fails", statistic: median, least: 400, most: 1500},
		{min: 150 * ms, max: 151 * ms},
		{min: 150 * ms, max: 155 * ms, published: "median 287 ms", statistic: median, least: 230, most: 350},
		{min: 150 * ms, max: 175 * ms},
		{min: 150 * ms, max: 200 * ms, published: "worst 513 ms", statistic: worst, least: 170, most: 1100},
		{min: 150 * ms, max: 300 * ms},
		{min: 100 * ms, max: 200 * ms},
		{min: 50 * ms, max: 100 * ms},
		{min: 25 * ms, max: 50 * ms},
		{min: 12 * ms, max: 24 * ms, published: "mean 35 ms, worst 152 ms", statistic: mean, least: 25, most: 45},
		{
			min: 150 * ms, max: 150 * ms, published: "over 10 s", statistic: median, least: 10_000, most: 10_000,
			link: sim.Uniform(3*ms, 3500*time.Microsecond),
		},
	} {
		if row.statistic == nil && !testing.Verbose() {
			continue // it would only be printed
		}
		trials := min(*paperTrials, 50) // they all take 10 s
		if row.link == (sim.Dist{}) {
			trials = *paperTrials
			row.link = sim.Uniform(1500*time.Microsecond, 5*time.Millisecond)
		}
		var down []time.Duration
		for seed := range trials {
			down = append(down, row.trial(t, uint64(seed)+1))
		}
		slices.Sort(down)
		t.Logf("timeout %v-%v: median %.0f ms, mean %.0f ms, worst %.0f ms; published: %s (%d trials)",
			row.min, row.max, median(down).Seconds()*1e3, mean(down).Seconds()*1e3, worst(down).Seconds()*1e3, cmp.Or(row.published, "only drawn"), trials)
		if row.statistic == nil {
			continue
		}
		if got := row.statistic(down).Seconds() * 1000; got < row.least || got > row.most {
			t.Errorf("%v-%v: %.0f ms, expected %v to %v", row.min, row.max, got, row.least, row.most)
		}
	}
}

func mean(d []time.Duration) time.Duration {
	var sum time.Duration
	for _, x := range d {
		sum += x
	}
	return sum / time.Duration(len(d))
}

// trial crashes the leader of a fresh cluster and returns how long there was none.
func (d *downtime) trial(t *testing.T, seed uint64) time.Duration {
	t.Helper()
	sc, err := System.Scenario("calm")
	if err != nil {
		t.Fatal(err)
	}
	sc.Link = sim.Link{Latency: d.link}
	run, err := scenarios.NewRun(sc, scenarios.Options{Seed: seed, Knobs: scenarios.Values{
		"election-min": fmt.Sprint(d.min), "election-max": fmt.Sprint(d.max), "heartbeat": fmt.Sprint(d.min / 2),
		"fsync": "5ms", "work": "0s", "pre-vote": "false", "check-quorum": "false",
	}})
	if err != nil {
		t.Fatal(err)
	}
	defer run.Close()
	w, leader := run.World, func() []string { return run.Cluster.ByField("role", "leader") }
	hasLeader := func() bool { return len(leader()) == 1 }
	for _, name := range run.Cluster.Servers()[1:] { // so that the first election ends soon
		w.Lookup(name).Crash()
		w.At(d.min/2, "restart", w.Lookup(name).Restart)
	}
	if out := w.RunUntil(hasLeader, time.Minute); !out.OK() {
		t.Fatalf("seed %d: no first leader: %v", seed, out)
	}
	w.Run(20*d.min + w.Rand("paper", "moment").Duration(0, d.min/2))
	for _, name := range leader() {
		w.Lookup(name).Crash()
	}
	crashed := w.Now()
	w.RunUntil(hasLeader, endless)
	return w.Now() - crashed
}
