package faults_test

import (
	"fmt"
	"math/bits"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/dev/golden"
	"github.com/orrery-sim/orrery/sim"
)

// everything is a budget that allows every family.
var everything = faults.Budget{
	Down: faults.AllServers, PowerLoss: faults.AllServers, Recover: time.Second,
	Loss: faults.Amount{Unit: faults.Percent, N: 300_000}, Delay: 200 * time.Millisecond,
	Bandwidth: faults.Amount{Unit: faults.Rate, N: 64_000}, Slow: faults.Amount{Unit: faults.Factor, N: 20_000},
	Drift: faults.Amount{Unit: faults.PPM, N: 100_000_000}, Jump: 3 * time.Second,
	Disk: faults.AllServers, Damage: 1,
}

func stormOf(b faults.Budget, most int) *faults.Storm {
	s := faults.DefaultStorm
	s.Budget, s.MaxFaults = b, most
	return &s
}

// Every storm is possible in its cluster, ends in time, and is the same when drawn again.
func TestStormIsSound(t *testing.T) {
	const end = 20 * time.Second
	drawn := map[string]bool{}
	for seed := range uint64(150) {
		c := newQuiet(t, seed, int(1+seed%7))
		storm := stormOf(everything, 30)
		if errs := storm.Check(c, end); errs != nil {
			t.Fatal(errs)
		}
		s := storm.Draw(c, end)
		if again := storm.Draw(c, end); s.String() != again.String() {
			t.Fatalf("seed %d drew\n%sand then\n%s", seed, s, again)
		}
		if err := s.Check(c); err != nil || len(s) == 0 {
			t.Fatalf("seed %d: %v\n%s", seed, err, s)
		}
		for _, f := range s {
			if f.At+f.For > end {
				t.Errorf("seed %d: %s: it ends after %v", seed, f, end)
			}
			if act, ok := f.Step.(faults.Action); ok {
				drawn[act.Name] = true
			}
		}
	}
	if len(drawn) < 25 {
		t.Errorf("only %d kinds of faults were drawn: %v", len(drawn), drawn)
	}
}

// TestStormKnowsTheSystem draws storms for a system that does nothing and has run for a while. All
// their faults have an effect on such a system too.
func TestStormKnowsTheSystem(t *testing.T) {
	for seed := range uint64(30) {
		c := newQuiet(t, seed, 5)
		c.runFor(t, 2*time.Second)
		drawn := stormOf(everything, 12).Draw(c, 20*time.Second)
		if len(drawn) == 0 {
			t.Errorf("seed %d has no fault", seed)
		}
		for _, f := range drawn {
			for _, name := range []string{"clock jump", "clock strobe", ": slow", "disk slow", "disk full", "duplicate", "reorder"} {
				if strings.Contains(f.String(), name) {
					t.Errorf("seed %d: %s", seed, f)
				}
			}
		}
	}
}

// TestStormKnowsEachServer draws storms for a cluster in which only n1 and n2 work. No fault that needs a
// busy server selects another one, neither by its name nor by its role.
func TestStormKnowsEachServer(t *testing.T) {
	found := 0
	for seed := range uint64(100) {
		c := &toy{}
		c.fill(t, seed, 5, func(p *sim.Proc) {
			if name := p.Node().Name(); name == "n1" || name == "n2" {
				c.run(p)
			}
		})
		c.runFor(t, 2*time.Second)
		for _, f := range stormOf(everything, 12).Draw(c, 20*time.Second) {
			line, _, _ := strings.Cut(f.String(), " and ")
			if !strings.Contains(line, "disk slow") && !strings.Contains(line, "disk full") && !strings.Contains(line, "clock jump") {
				continue
			}
			found++
			if strings.Contains(line, "leader") || strings.Contains(line, "n3") || strings.Contains(line, "n4") || strings.Contains(line, "n5") {
				t.Errorf("seed %d: %s", seed, line)
			}
		}
	}
	if found < 10 {
		t.Errorf("the storms have only %d such faults", found)
	}
}

// TestStormGolden shows some storms: low seeds have few faults, and each seed has other families.
func TestStormGolden(t *testing.T) {
	var b strings.Builder
	for _, seed := range []uint64{1, 2, 12, 13, 100} {
		fmt.Fprintf(&b, "seed %d\n%s", seed, stormOf(everything, 12).Draw(newQuiet(t, seed, 5), 20*time.Second))
	}
	golden.Check(t, b.String(), "testdata/storm.golden")
}

func ExampleStorm_Draw() {
	storm := faults.DefaultStorm
	storm.Budget = faults.Budget{Down: 1, PowerLoss: faults.AllServers, Delay: 100 * time.Millisecond}
	c := newPair()
	defer c.w.Close()
	fmt.Print(storm.Draw(c, 20*time.Second))
	// Output:
	// at 13.379s: restart random 1 of leader
	// at 13.791s for 1.124s: terminate random 1 of leader
}

// TestStormKeepsItsBudget runs random storms. Whenever a fault begins or ends, it adds up all
// active effects and compares them with the budget.
func TestStormKeepsItsBudget(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		const end = 4 * time.Second
		servers := rapid.IntRange(1, 7).Draw(t, "servers")
		share := rapid.SampledFrom([]faults.Share{0, 1, faults.MinorityServers, faults.AllServers})
		b := everything
		b.Down, b.PowerLoss = share.Draw(t, "down"), share.Draw(t, "power-loss")
		b.Disk, b.Damage = share.Draw(t, "disk"), share.Draw(t, "damage")
		b.Recover = time.Duration(rapid.IntRange(0, 1).Draw(t, "recover")) * 300 * time.Millisecond
		c := newToy(t, rapid.Uint64().Draw(t, "seed"), servers)
		c.leader = func() string { return c.servers[0] }
		keepsBudget(t, c, stormOf(b, 30), end)
	})
}

// TestPowerComesBack draws storms whose budget allows more servers to be down during a power loss
// than otherwise. The number must be low enough again when power is back.
func TestPowerComesBack(t *testing.T) {
	for seed := range uint64(40) {
		seed += 1000 // high seeds draw many faults
		storm := stormOf(faults.Budget{Down: 1, PowerLoss: faults.AllServers}, 12)
		storm.Families, storm.MaxDuration = []string{"crash", "power"}, 2*time.Second
		keepsBudget(t, newQuiet(t, seed, 4), storm, 8*time.Second)
	}
}

// keepsBudget runs a storm and compares the active effects with its budget.
func keepsBudget(t tester, c *toy, storm *faults.Storm, end time.Duration) {
	t.Helper()
	drawn := storm.Draw(c, end)
	plan, err := drawn.Install(c)
	if err != nil {
		t.Fatalf("%v\n%s", err, drawn)
	}
	a := &accounts{c: c, b: &storm.Budget, plan: plan, left: map[string]time.Duration{}, damaged: map[string]bool{}}
	for seen := 0; c.w.Now() < end; seen = len(plan.Log()) {
		c.w.Run(time.Millisecond)
		if len(plan.Log()) == seen && c.w.Now()%(20*time.Millisecond) != 0 {
			continue // nothing has begun or ended
		}
		if wrong := a.audit(); wrong != "" {
			t.Fatalf("at %v %s, with these active effects\n%v\nof\n%s", c.w.Now(), wrong, plan.Active(), drawn)
		}
	}
}

// accounts is the part of the budget that a storm uses.
type accounts struct {
	c       *toy
	b       *faults.Budget
	plan    *faults.Plan
	left    map[string]time.Duration // when a server was last down
	power   time.Duration            // when power was last lost
	lost    bool
	damaged map[string]bool
}

// audit returns a text that lists everything above the budget, or "".
func (a *accounts) audit() string {
	now, n := a.c.w.Now(), len(a.c.servers)
	var disks = map[string]bool{}
	sums, factors := map[string]float64{}, map[string]float64{}
	cuts := map[faults.Link]bool{}
	silenced := 0 // faults between clients and servers
	for _, f := range a.plan.Active() {
		what, err := faults.ParseStep(f.Text)
		if err != nil {
			return err.Error()
		}
		act := what.(faults.Action)
		switch act.Name {
		case "power-loss":
			a.power, a.lost = now, true
			fallthrough
		case "crash", "kill", "terminate", "pause", "clog", "wipe":
			for _, s := range f.Nodes {
				a.left[s] = now
			}
		case "partition", "isolate", "majority-ring", "cut", "hold":
			if slices.Contains(f.Nodes, "c1") {
				silenced++
			}
			for _, l := range f.Links {
				cuts[l] = true
			}
		case "disk full", "disk read-error", "disk write-error", "disk sync-error", "disk torn-write":
			for _, s := range f.Nodes {
				disks[s] = true
			}
		case "loss", "duplicate", "reorder", "corrupt":
			sums["loss"] += act.Amounts[0].Float()
		case "delay", "jitter":
			sums["delay"] += act.Amounts[0].Float()
		case "slow", "disk slow":
			factors[act.Name] = max(factors[act.Name], 1) * act.Amounts[0].Float()
		case "clock drift":
			sums["drift"] += max(act.Amounts[0].Float(), -act.Amounts[0].Float())
		case "clock jump", "clock strobe":
			sums["jump"] += max(act.Amounts[0].Float(), -act.Amounts[0].Float())
		}
		if act.Name == "wipe" || act.Name == "disk sync-lies" {
			for _, s := range f.Nodes {
				a.damaged[s] = true
			}
		}
	}
	out := a.unavailable(cuts)
	switch allowed := a.allowed(now, n); {
	case out > allowed:
		return fmt.Sprintf("%d servers are down, but only %d are allowed", out, allowed)
	case len(disks) > a.b.Disk.Of(n):
		return fmt.Sprintf("the disks of %v fail", disks)
	case len(a.damaged) > a.b.Damage.Of(n):
		return fmt.Sprintf("the disks of %v are damaged", a.damaged)
	case silenced > 1:
		return fmt.Sprintf("%d faults are between clients and servers", silenced)
	case sums["loss"] > a.b.Loss.Float()+1e-9 || sums["drift"] > a.b.Drift.Float()+1e-9 ||
		sums["delay"] > float64(a.b.Delay) || sums["jump"] > float64(a.b.Jump):
		return fmt.Sprintf("the sums are %v", sums)
	case max(factors["slow"], factors["disk slow"]) > a.b.Slow.Float()+1e-9:
		return fmt.Sprintf("the factors are %v", factors)
	}
	return ""
}

func (a *accounts) allowed(now time.Duration, n int) int {
	if a.lost && now-a.power <= a.b.Recover {
		return max(a.b.Down.Of(n), a.b.PowerLoss.Of(n))
	}
	return a.b.Down.Of(n)
}

// unavailable counts the servers that are down or recovering, and the fewest others without which
// no link is cut. It tries all subsets.
func (a *accounts) unavailable(cuts map[faults.Link]bool) int {
	now := a.c.w.Now()
	down := 0
	var up []string
	for _, s := range a.c.servers {
		if at, was := a.left[s]; was && now-at <= a.b.Recover {
			down++
		} else {
			up = append(up, s)
		}
	}
	best := len(up)
	for set := range 1 << len(up) {
		whole := true
		for i, x := range up {
			for j, y := range up {
				if set&(1<<i) == 0 && set&(1<<j) == 0 && cuts[faults.Link{From: x, To: y}] {
					whole = false
				}
			}
		}
		if whole {
			best = min(best, bits.OnesCount(uint(set)))
		}
	}
	return down + best
}
