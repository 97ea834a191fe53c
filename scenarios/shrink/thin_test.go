package shrink

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// placed returns a scenario of the system fragile with other servers.
func placed(t *testing.T, text string, place func(c *scenarios.Cluster)) *scenarios.Scenario {
	t.Helper()
	system := *fragile
	system.Place = place
	return parsed(t, &system, "scenario: own\nsystem: fragile\nworkload: {clients: 1, keys: 1, every: 5s}\n"+text)
}

func parsed(t *testing.T, system *scenarios.System, text string) *scenarios.Scenario {
	t.Helper()
	s, err := scenarios.Parse("own.yaml", []byte(text), func(string) (*scenarios.System, []string) { return system, nil })
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// shrunk shrinks the first seed that fails, and checks that the saved text repeats the failure.
func shrunk(t *testing.T, s *scenarios.Scenario) *Result {
	t.Helper()
	sum, err := scenarios.Sweep{Scenario: s, From: 1, To: 1000, Workers: 1, Stop: 1}.Run(t.Context())
	if err != nil || sum.Failed == 0 {
		t.Fatalf("no seed fails: %v", err)
	}
	r, err := Run(t.Context(), Config{Scenario: s, Options: scenarios.Options{Seed: sum.Failures[0].Seed}})
	if err != nil {
		t.Fatal(err)
	}
	saved := parsed(t, s.System, string(r.Scenario.YAML()))
	again, err := scenarios.Replay(t.Context(), saved, scenarios.Options{})
	if err != nil || !again.Failed(r.Check) || len(again.Notes) > 0 {
		t.Fatalf("the file does not repeat the failure: %v\n%s", err, saved.YAML())
	}
	return r
}

// The bug needs a restart of n1 and then of n2. It also needs luck, which each earlier fault draws anew.
func TestHundredFaultsThatAllChangeTheTiming(t *testing.T) {
	s := placed(t, "checks: [always lucky]\nrun: 11s\nsettle: 0s", func(c *scenarios.Cluster) {
		w, past, last := c.World(), uint64(0), ""
		lucky := w.Always("lucky")
		for _, name := range c.Servers() {
			w.Node(name, func(p *sim.Proc) {
				if past = sim.Digest(fmt.Sprint(past, w.Seed(), w.Now())); p.Node().Incarnation() > 1 {
					lucky.Check(last != "n1" || name != "n2" || past%25 != 0)
					last = name
				}
			})
		}
	})
	for i, n := range append(slices.Repeat([]int{1, 3}, 49), 1, 2) {
		s.Faults = append(s.Faults, faults.MustParse(fmt.Sprintf("at %dms for 10ms: crash n%d", 100*(i+1), n)))
	}
	if r := shrunk(t, s); r.After.Faults > 3 || r.Check != "always lucky" {
		t.Errorf("left is\n%s", r.Scenario.YAML())
	}
}

func TestResultNamesNoEvent(t *testing.T) {
	for action, want := range map[string]string{"for 2s: hold": "hold n1 -> n2", ": drop": "cut n1 -> n2"} {
		var sent uint64
		s := placed(t, "checks: [always in time]\nrun: 3s\nsettle: 0s", func(c *scenarios.Cluster) {
			w, arrived := c.World(), false
			w.Node("n1", func(p *sim.Proc) {
				p.Sleep(time.Second)
				p.Send("n2", "hello")
				sent = w.Events()
				p.Sleep(100 * time.Millisecond)
				w.Always("in time").Check(arrived)
			})
			w.Node("n2", func(p *sim.Proc) {
				p.Handle(func(_ *sim.Proc, m sim.Message) { arrived = arrived || m.Body == "hello" })
			})
			w.Node("n3", func(*sim.Proc) {})
		})
		if calm, _ := (scenarios.Sweep{Scenario: s}).Once(1, nil); calm.Failed {
			t.Fatal(calm.Reason)
		}
		for _, message := range []string{fmt.Sprint(sent), "1st string from n1 to n2"} {
			s.Faults = faults.Schedule{faults.MustParse(fmt.Sprintf("at 1.000001s %s message %s", action, message))}
			if left := shrunk(t, s).Scenario.Faults; len(left) != 1 || left[0].Step.String() != want {
				t.Errorf("left of message %s is %v, expected %s", message, left, want)
			}
		}
	}
}

func TestResultStaysWithinThePromises(t *testing.T) {
	s, err := fragile.Scenario("calm")
	if err != nil {
		t.Fatal(err)
	}
	system := *fragile
	system.Worlds.Promises = []scenarios.Promise{{
		Check: "progress", If: "nodes > 1 and depth = 2, without damage",
		Holds: func(s *scenarios.Scenario, v scenarios.Values) bool {
			return s.Nodes > 1 && v.Int("depth") == 2 && s.Storm.Budget.Damage == faults.NoServer
		},
	}}
	s.System, s.Mutant, s.Checks = &system, "deaf", []string{"progress"}
	if left := shrunk(t, s).Scenario; left.Nodes != 2 || left.Knobs["depth"] != "2" || left.Settle != s.Settle {
		t.Errorf("left is\n%s", left.YAML())
	}
}

func TestResizeCreatesNoOverlap(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		seconds := func(least, most int) time.Duration {
			return time.Duration(rapid.IntRange(least, most).Draw(t, "seconds")) * time.Second
		}
		c := &scenarios.Scenario{}
		for range 5 {
			when := faults.When{At: c.Run + seconds(0, 3), For: seconds(1, 3)}
			c.Faults, c.Run = append(c.Faults, faults.Fault{When: when}), when.At+when.For
		}
		from := seconds(0, 15)
		resize(c, from, from+seconds(0, 15), seconds(0, 5))
		end := time.Duration(0)
		for _, f := range c.Faults {
			if f.At < end || f.For <= 0 || f.At+f.For > c.Run {
				t.Fatalf("in %v:\n%v", c.Run, c.Faults)
			}
			end = f.At + f.For
		}
	})
}
