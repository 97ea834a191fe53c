package story_test

import (
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/nodes"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/story"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// retrying is a client that repeats an operation without an answer, although the server cannot recognise it.
type retrying struct{ workload.Session }

func (r retrying) Do(p *sim.Proc, op workload.Op, _ time.Duration) (checker.Value, checker.Outcome) {
	const timeout = 50 * time.Millisecond
	if output, outcome := r.Session.Do(p, op, timeout); outcome == checker.OutcomeOK {
		return output, outcome
	}
	p.Sleep(2 * timeout)
	return r.Session.Do(p, op, timeout)
}

func TestAnAdditionCountsTwice(t *testing.T) {
	calm, err := nodes.All.Load("echo/calm")
	if err != nil {
		t.Fatal(err)
	}
	s, system := *calm, *calm.System
	s.System = &system
	system.Connect = func(c *scenarios.Cluster, p *sim.Proc) workload.Session { return retrying{calm.System.Connect(c, p)} }
	s.Workload.Clients, s.Workload.Reads = 1, 0
	cut, err := faults.Parse("at 1s for 150ms: cut n1 -> c1")
	if err != nil {
		t.Fatal(err)
	}
	tape := record.New(record.Options{})
	watch := func(r *scenarios.Run) { tape.Watch(r.World) }
	run, err := scenarios.NewRun(&s, scenarios.Options{Seed: 1, Faults: faults.Schedule{cut}, Observe: watch})
	if err != nil {
		t.Fatal(err)
	}
	defer run.Close()
	report := run.Execute(nil)
	tape.Finish()
	expectSentences(t, story.Of(tape, report), "The network cuts n1 -> c1.", "n1 receives c1's addition of 1",
		"n1 receives the same addition from c1 again, and may count it twice.", "but the sum can only be")
}

func TestACrashTakesAnAddition(t *testing.T) {
	told := story.Of(recorded(t, "echo/restarts", scenarios.Options{Seed: 1, Mutant: "unsynced"}))
	expectSentences(t, told, "raises k1 to 34, and n1 confirms it before it is on disk.",
		"n1 crashes", "answers 0, but the sum can only be 34.")
}

// expectSentences demands that a story has some texts, in their order.
func expectSentences(t *testing.T, told *scenarios.Story, texts ...string) {
	t.Helper()
	if told == nil {
		t.Fatal("the run has no story")
	}
	rest, found := told.String(), false
	for _, text := range texts {
		if _, rest, found = strings.Cut(rest, text); !found {
			t.Fatalf("%q is missing, or comes too early:\n%s", text, told)
		}
	}
}
