package story_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	_ "github.com/orrery-sim/orrery/internal/dev/steady" // for its rare garbage collections
	"github.com/orrery-sim/orrery/nodes"
	"github.com/orrery-sim/orrery/nodes/program"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/story"
	"github.com/orrery-sim/orrery/sim"
)

// execute runs a scenario with a mutant and its knobs.
func execute(t *testing.T, name, mutant string, seed uint64) (*scenarios.Scenario, scenarios.Options, *scenarios.Report) {
	t.Helper()
	s, err := nodes.All.Load(name)
	if err != nil {
		t.Fatal(err)
	}
	o := scenarios.Options{Seed: seed, Mutant: mutant}
	for _, m := range s.System.Mutants {
		if m.Name == mutant {
			o.Knobs = m.Knobs
		}
	}
	run, err := scenarios.NewRun(s, o)
	if err != nil {
		t.Fatal(err)
	}
	defer run.Close()
	return s, o, run.Execute(nil)
}

// TestStories shows the stories of some known bugs.
func TestStories(t *testing.T) {
	for _, c := range []struct {
		name, mutant string
		seed         uint64
		want         string
	}{
		{"quorum/deleted-row", "", 1703, `
     4.00s  n3 crashes.
     5.31s  n1 receives k79=23001 from c2.
     8.72s  n1 receives the deletion of k79 from n2.
     8.72s  c10 deletes k79, and n2 confirms it.
    10.74s  n1 forgets the deletion of k79 after its grace period, although a hint on n1 for n3 still has the old value.
    12.11s  c7 reads k79 from n1 and gets 23001: the deleted value is back.
`},
		{"queue/frozen-consumer", "trusts-old-consumers", 1296, `
     3.97s  c2 sends k13=102001, and n1 confirms it.
     4.00s  consumer1 is paused.
     6.02s  db accepts the results of consumer1 for k13=102001, event 323 of partition 2, although it has had those up to event 362.
    25.00s  86 of 4801 acknowledged events are processed more than once.
`},
		{"raft/minority-leader", "reads-without-quorum", 2, `
     5.00s  n4, the leader, is cut off from the other servers.
     6.25s  n3 becomes leader of term 3.
     6.31s  c2 writes k1=9001, and n3 confirms it.
     6.32s  c3 reads k1 from n4 and gets 5001: a stale read.
     6.32s  n4 still believes it is the leader.
`},
		{"cache/race", "", 1, `
     2.44s  c11 writes k6=14010, and db confirms it.
     2.44s  c1 receives k6=9007 from db.
     2.44s  n1 receives Delete of k6 from c11.
     2.44s  n1 receives the old value k6=9007 from c1.
     2.84s  c7 reads k6 from n1 and gets 9007: a stale read.
`},
		{"quorum/two-replicas", "counts-hints", 1, `
     4.00s  The network splits into n1 n3 | n2 n4 n5.
     4.12s  n5 receives k4=80002 from n4.
     4.16s  n1 confirms k4=82003 with 0 of the 3 replicas of k4, expected at least 2: n2 and n5 and n4 lack it.
     4.16s  c4 writes k4=82003, and n1 confirms it before any other server has it.
     4.19s  c1 reads k4 through n2 and gets 80002, which comes from n5: a stale read.
`},
		{"replica/restarts", "replays-entries", 1, `
     0.78s  c2 writes k0=8001.
     0.81s  c5 writes k0=10004.
     2.00s  n1 crashes.
     3.20s  n1 restarts.
     3.20s  After entry 60 of epoch 1, n1 has k0=10004, but its log leads to k0=8001: its state already includes entry 61, which it applies next.
`},
		{"zab/paused-holder", "", 1, `
    11.77s  c1 gets the lock locks/k0/ with token 134.
    12.00s  c1, c2 and c3 are paused.
    14.96s  resource accepts a change by c5 with token 161.
    15.00s  resource checks no tokens, so it accepts a change by c1, whose session has lost the lock meanwhile.
    15.00s  c1 changes what locks/k0/ protects with token 134, after c5 did with token 161 at 14.96s.
`},
	} {
		s, o, report := execute(t, c.name, c.mutant, c.seed)
		told, err := story.Tell(context.Background(), s, o, report)
		if err != nil {
			t.Fatal(err)
		}
		if want := strings.TrimPrefix(c.want, "\n"); told.String() != want || told.Rule != report.Reason {
			t.Errorf("%s:\n%sexpected\n%s", c.name, told, want)
		}
	}
}

// TestConnection tells what a server confirmed over a connection that had been open for long.
func TestConnection(t *testing.T) {
	if testing.Short() {
		t.Skip("building a program takes too long")
	}
	file := filepath.Join(t.TempDir(), "one.yaml")
	kv, err := filepath.Abs("../../docs/kv")
	if err != nil {
		t.Fatal(err)
	}
	text := `
scenario: one
program: ` + kv + `
args: [-peers, "{all:8080}"]
env: {SYNC: "no"}
http: {read: "GET :8080/kv/{key}", write: "PUT :8080/kv/{key} {value}"}
workload: {clients: 1, keys: 3, every: 50ms}
faults: ["at 1s for 10ms: crash n1"]
run: 2s
settle: 0s
`
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	s, err := scenarios.Catalog{program.System}.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	o := scenarios.Options{Seed: 1}
	run, err := scenarios.NewRun(s, o)
	if err != nil {
		t.Fatal(err)
	}
	defer run.Close()
	report := run.Execute(nil)
	told, err := story.Tell(context.Background(), s, o, report)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{", and n1 confirms it before it is on disk.\n", " n1 crashes and loses 1 unsynced file operation, in "} {
		if told == nil || !strings.Contains(told.String(), want) {
			t.Errorf("%q is missing in the story of %s\n%v", want, report.Reason, told)
		}
	}
}

// TestRepeat refuses to tell a run that differs from the report.
func TestRepeat(t *testing.T) {
	s, o, report := execute(t, "app/ill-checks-all-out", "", 1)
	o.Seed++
	if _, err := story.Tell(context.Background(), s, o, report); err == nil || !strings.Contains(err.Error(), "not deterministic") {
		t.Errorf("Tell accepts a run that differs: %v", err)
	}
}

// TestHang gives the plain verdict of a run with a process that hung, and does not start that process again.
func TestHang(t *testing.T) {
	s, err := nodes.All.Load("echo/calm")
	if err != nil {
		t.Fatal(err)
	}
	var enough atomic.Bool
	defer enough.Store(true)
	runs, system := 0, *s.System
	s.System = &system
	place := system.Place
	system.Place = func(c *scenarios.Cluster) {
		runs++
		place(c)
		c.World().Node("busy", func(*sim.Proc) {
			for !enough.Load() {
				time.Sleep(time.Millisecond) // leaves the processor to others
			}
		})
	}
	run, err := scenarios.NewRun(s, scenarios.Options{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer run.Close()
	report := run.Execute(nil)
	told, err := story.Tell(context.Background(), s, scenarios.Options{Seed: 1}, report)
	if err != nil || runs != 1 || told.Rule != report.Reason || len(told.Sentences) != 0 {
		t.Errorf("%d runs, %+v, %v", runs, told, err)
	}
}
