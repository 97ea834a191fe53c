// Package gen draws faults and workloads for property tests with
// [pgregory.net/rapid], which shrinks a property that fails to a minimal schedule.
//
//	func TestAnything(t *testing.T) {
//		calm, err := mysystem.System.Scenario("calm")
//		...
//		cluster := gen.For(calm)
//		rapid.Check(t, func(t *rapid.T) {
//			o := scenarios.Options{Seed: rapid.Uint64Range(1, 1000).Draw(t, "seed")}
//			o.Faults = cluster.Schedule().Draw(t, "faults")
//			gen.Holds(t, calm, o)
//		})
//	}
//
// Times are multiples of 0.1s, so that people can read the faults. rapid shrinks to simple
// faults: from several nodes to one, and from a role to the name of a node.
package gen

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"pgregory.net/rapid"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/base/escape"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

// Cluster describes the cluster for which faults are drawn, and their limits.
type Cluster struct {
	Servers []string
	Roles   []string // that faults can target, besides servers
	Verbs   []string // names in [faults.Catalog] to draw from

	From, To time.Duration // first and last time at which a fault begins
	Longest  time.Duration // maximum duration of a fault
	Faults   int           // maximum number in a schedule

	// Down is the maximum number of servers that are down, paused or cut off at the same
	// time, and of targets of one fault.
	Down int

	onlyNames bool // target nodes only by name
}

// For returns the cluster of a scenario. It allows up to five faults of any kind that works
// there, except faults of single messages. At most a minority of the servers is down at the same
// time, or the only server. For panics if the scenario cannot run.
func For(s *scenarios.Scenario) Cluster {
	run, err := scenarios.NewRun(s, scenarios.Options{})
	if err != nil {
		panic(fmt.Sprintf("gen: %v", err))
	}
	defer run.Close()
	const atMost, aFifth = 5, 5
	c := Cluster{
		Servers: run.Cluster.Servers(), Roles: run.Cluster.Roles(), To: s.Run - step,
		Longest: max(step, (s.Run / aFifth).Truncate(step)), Faults: atMost, Down: max(1, (s.Nodes-1)/2),
	}
	for _, e := range faults.Catalog {
		if c.can(run.Cluster, e.Name) {
			c.Verbs = append(c.Verbs, e.Name)
		}
	}
	return c
}

// can reports whether a kind of fault works in the cluster. It tries a few examples.
func (c Cluster) can(cluster faults.Cluster, verb string) bool {
	if strings.HasPrefix(verb, "stall") {
		return false // programs stall by themselves, and other systems have no goroutines
	}
	if verb == "disable" && !slices.ContainsFunc(cluster.World().Nodes(), (*sim.Node).Supervised) {
		return false // it would be kill again
	}
	if strings.HasSuffix(verb, " message") {
		return false // only a run knows which messages are in flight
	}
	c.onlyNames = true
	const few = 5
	for i := range few {
		if c.Fault(verb).Example(i).Check(cluster) != nil {
			return false
		}
	}
	return true
}

// step is the unit of all times.
const step = 100 * time.Millisecond

// Any draws a fault of any allowed kind.
func (c Cluster) Any() *rapid.Generator[faults.Fault] {
	return rapid.Custom(func(t *rapid.T) faults.Fault {
		return c.Fault(rapid.SampledFrom(c.Verbs).Draw(t, "verb")).Draw(t, "fault")
	})
}

// Fault draws a fault of one kind, named as in [faults.Catalog]. It panics if the name is unknown.
func (c Cluster) Fault(verb string) *rapid.Generator[faults.Fault] {
	i := slices.IndexFunc(faults.Catalog, func(e faults.Entry) bool { return e.Name == verb })
	if i < 0 {
		panic(fmt.Sprintf("gen: there is no fault %q", verb))
	}
	e := &faults.Catalog[i]
	return rapid.Custom(func(t *rapid.T) faults.Fault {
		f := faults.Fault{Step: c.act(t, e)}
		f.At = c.From + steps(t, 0, c.To-c.From, "at")
		if !e.Instant {
			f.For = steps(t, step, c.Longest, "for")
		}
		return f
	})
}

func steps(t *rapid.T, least, most time.Duration, label string) time.Duration {
	return time.Duration(rapid.IntRange(int(least/step), max(int(least/step), int(most/step))).Draw(t, label+", in tenths of a second")) * step
}

// Schedule draws a schedule of faults. It drops faults that would exceed the limit Down.
func (c Cluster) Schedule() *rapid.Generator[faults.Schedule] {
	return rapid.Custom(func(t *rapid.T) faults.Schedule {
		return c.within(rapid.SliceOfN(c.Any(), 0, c.Faults).Draw(t, "faults"))
	})
}

// within drops every fault that exceeds the limit Down together with those before it.
func (c Cluster) within(drawn []faults.Fault) faults.Schedule {
	var kept faults.Schedule
	for _, f := range drawn {
		if c.down(append(slices.Clone(kept), f), f) <= c.Down {
			kept = append(kept, f)
		}
	}
	return kept
}

// takesDown are the kinds of faults that stop servers from working.
var takesDown = []string{
	"partition", "isolate", "bridge", "cut", "clog", "hold",
	"crash", "kill", "disable", "terminate", "out-of-memory", "power-loss", "wipe", "restart", "pause",
}

// down returns the maximum number of servers that a schedule can stop at the same time, while
// one of its faults is active.
func (c Cluster) down(schedule faults.Schedule, f faults.Fault) int {
	most := 0
	for _, at := range schedule { // the maximum is reached when a fault begins
		if at.At < f.At || at.At > f.At+f.For {
			continue
		}
		n := 0
		for _, g := range schedule {
			if g.At <= at.At && at.At <= g.At+g.For {
				n += c.meets(g)
			}
		}
		most = max(most, n)
	}
	return most
}

// meets returns the number of servers that a fault can stop.
func (c Cluster) meets(f faults.Fault) int {
	a, ok := f.Step.(faults.Action)
	if !ok || !slices.Contains(takesDown, a.Name) {
		return 0
	}
	least := len(c.Servers) // the smaller of the groups
	for _, g := range a.Target.Groups {
		n := 0
		for _, term := range g {
			switch {
			case term.Random > 0:
				n += term.Random
			case term.Name == "all":
				n += len(c.Servers)
			case term.Name == "minority":
				n += (len(c.Servers) - 1) / 2
			case term.Name == "followers":
				n += len(c.Servers) - 1
			default:
				n++
			}
		}
		least = min(least, n)
	}
	return least
}

// Workload draws a small workload of one of the kinds, with a closed or an open loop.
func Workload(kinds ...string) *rapid.Generator[workload.Spec] {
	return rapid.Custom(func(t *rapid.T) workload.Spec {
		w := workload.Defaults
		w.Kind = rapid.SampledFrom(kinds).Draw(t, "kind")
		w.Clients = rapid.IntRange(1, 6).Draw(t, "clients")
		w.Keys = rapid.IntRange(1, 5).Draw(t, "keys")
		w.Every = time.Duration(rapid.IntRange(1, 20).Draw(t, "every, in 10 ms")) * 10 * time.Millisecond
		w.Rate = float64(rapid.SampledFrom([]int{0, 10, 50, 200}).Draw(t, "rate"))
		w.Reads = float64(rapid.IntRange(0, 10).Draw(t, "reads, in tenths")) / 10
		w.Zipf = float64(rapid.IntRange(0, 2).Draw(t, "zipf"))
		w.Timeout = time.Duration(rapid.IntRange(1, 20).Draw(t, "timeout, in 100 ms")) * 100 * time.Millisecond
		return w
	})
}

// Holds runs the scenario. If it does not end as expected, the property fails with the faults
// and the command that repeats the run.
func Holds(t *rapid.T, s *scenarios.Scenario, o scenarios.Options) {
	report, err := scenarios.Execute(t.Context(), s, o)
	if err != nil {
		t.Fatalf("%v", err)
	}
	if !report.AsExpected() {
		lines := "  " + strings.ReplaceAll(strings.TrimSpace(o.Faults.String()), "\n", "\n  ")
		t.Fatalf("%s\nwith the faults\n%s\nreproduce: %s", escape.Text(report.Reason), lines, report.Command)
	}
}
