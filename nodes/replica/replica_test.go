package replica

import (
	"fmt"
	"strings"
	"testing"
	"time"

	_ "github.com/orrery-sim/orrery/internal/dev/steady"
	"pgregory.net/rapid"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/systest"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/simtest"
)

// TestSystem runs all scenarios and mutants.
func TestSystem(t *testing.T) { systest.Check(t, System) }

// You can add a replicated database to your own simulation.
func Example() {
	w := sim.New(sim.Config{Seed: 1})
	defer w.Close()
	database := scenarios.NewCluster(w, System, []string{"db1", "db2", "db3"}, scenarios.Values{"reads": "any", "token": "wait"})
	System.Place(database)
	w.Client("shop", func(p *sim.Proc) {
		p.Sleep(100 * time.Millisecond)
		session := System.Connect(database, p)
		fmt.Println(session.Do(p, workload.Op{Name: "write", Key: "price", Input: checker.Int(12)}, time.Second))
		fmt.Println(session.Do(p, workload.Op{Name: "read", Key: "price"}, time.Second))
		w.Lookup("db1").Crash()
		fmt.Println(session.Do(p, workload.Op{Name: "write", Key: "price", Input: checker.Int(13)}, 5*time.Second))
		fmt.Println(session.Do(p, workload.Op{Name: "read", Key: "price"}, time.Second))
		fmt.Println("primary:", database.Role("primary"))
	})
	fmt.Println(w.RunUntil(func() bool { return w.ClientsLeft() == 0 }, time.Minute))
	// Output:
	// nil ok
	// 12 ok
	// nil ok
	// 13 ok
	// primary: [db3]
	// ok
}

// The stories in testdata have three servers, three monitors, and the clients a and b.
func TestStories(t *testing.T) {
	for dir, knobs := range map[string]scenarios.Values{ // order-free: each by itself
		"async":    {"ack": "async", "reads": "any", "token": "redirect", "fencing": "none", "work": "0s"},
		"semisync": {"log-keep": "5", "work": "0s"},
	} {
		t.Run(dir, func(t *testing.T) { stories(t, "testdata/"+dir, knobs) })
	}
}

func stories(t *testing.T, dir string, knobs scenarios.Values) {
	clients := map[string]*asker{}
	build := func(w *sim.World) {
		g := placed(w, knobs)
		g.Oracle.Enforce(promises[:4]...)
		clear(clients)
		for _, name := range []string{"a", "b"} {
			a := &asker{}
			clients[name] = a
			w.Node(name, func(p *sim.Proc) { a.serve(g, p) })
		}
	}
	simtest.Story(t, dir, build, map[string]simtest.Command{
		"ask":  func(w *sim.World, words []string) (string, error) { return clients[words[0]].ask(w, words[1:]) },
		"kill": func(w *sim.World, words []string) (string, error) { w.Lookup(words[0]).Kill(); return "", nil },
	})
}

// placed returns a group of three servers in a world.
func placed(w *sim.World, knobs scenarios.Values) *Group {
	c := scenarios.NewCluster(w, System, []string{"n1", "n2", "n3"}, knobs)
	System.Place(c)
	return of(c)
}

// asker is a client that sends the operations of a story.
type asker struct {
	questions *sim.Chan[workload.Op]
	session   *session
	answer    string
}

func (a *asker) serve(g *Group, p *sim.Proc) {
	a.questions = sim.NewChan[workload.Op](1)
	a.session = g.connect(p)
	for {
		op, _ := a.questions.Recv(p)
		began := p.Elapsed()
		value, outcome := a.session.Do(p, op, 3*time.Second)
		a.answer = outcome.String()
		if outcome == checker.OutcomeOK && op.Name == "read" {
			a.answer += " " + value.String()
		}
		a.answer += fmt.Sprintf(", after %v", (p.Elapsed() - began).Round(time.Millisecond))
	}
}

func (a *asker) ask(w *sim.World, words []string) (string, error) {
	op := workload.Op{Name: words[0], Key: words[1]}
	if len(words) > 2 {
		value, err := checker.ParseValue(strings.Join(words[2:], " "))
		if err != nil {
			return "", err
		}
		op.Input = value
	}
	if a.answer = ""; a.questions == nil {
		w.Run(0)
	}
	a.questions.TrySend(op)
	if out := w.RunUntil(func() bool { return a.answer != "" }, 10*time.Second); !out.OK() {
		return fmt.Sprintln(out), nil
	}
	return a.answer + "\n", nil
}

// Contradictory knobs are errors before the run, at their lines.
func TestSound(t *testing.T) {
	text := `scenario: wrong
system: replica
nodes: 2
knobs:
  k: 2
  quorum: 4
  fencing: lease
  by-hand: 3s
`
	for _, c := range []struct{ more, want string }{
		{"", "w.yaml:5:3: knob k: semisync waits for 2 replicas, but there are only 1, expected a lower k, more nodes, or ack: async\n" +
			"w.yaml:6:3: knob quorum: 4 of 3 monitors can never agree, expected at most 3\n" +
			"w.yaml:8:3: knob by-hand: it is the time of a manual failover, expected failover: manual"},
		{"  failover: manual\n  ack: async\n", "w.yaml:7:3: knob fencing: only monitors can grant leases, expected failover: monitors, or fencing: none"},
	} {
		_, err := scenarios.Parse("w.yaml", []byte(text+c.more), func(string) (*scenarios.System, []string) { return System, nil })
		if fmt.Sprint(err) != c.want {
			t.Errorf("error:\n%v\nexpected:\n%s", err, c.want)
		}
	}
	_, err := scenarios.Parse("w.yaml", []byte("scenario: wrong\nsystem: replica\nnodes: 1\nknobs:\n  ack: sync\n"),
		func(string) (*scenarios.System, []string) { return System, nil })
	if want := "w.yaml:5:3: knob ack: sync needs a replica to wait for, expected at least 2 nodes"; fmt.Sprint(err) != want {
		t.Errorf("error %v, expected %s", err, want)
	}
}

// TestLostElection lets one of two monitors vote for a candidate that gives up. That monitor grants no more leases to the
// primary, and the other one cannot vote while it does. So the primary must make way.
func TestLostElection(t *testing.T) {
	w := sim.New(sim.Config{Seed: 1})
	defer w.Close()
	g := placed(w, scenarios.Values{"monitors": "2"})
	var cuts []*sim.Cut
	w.At(time.Second, "cut", func() { cuts = []*sim.Cut{w.Cut("m1", "n1"), w.Cut("n1", "m1")} })
	w.At(4*time.Second, "mend", func() { cuts[0].Mend(); cuts[1].Mend() })
	w.Client("c", func(p *sim.Proc) {
		p.Sleep(3 * time.Second)
		if o, err := sim.Call[Opinion](p, "m1", Ask{Epoch: 2, Candidate: "c"}, time.Second); !o.Vote {
			t.Errorf("m1 does not vote: %v, %v", o, err)
		}
		p.Sleep(10 * time.Second)
		if _, outcome := g.connect(p).Do(p, workload.Op{Name: "write", Key: "x", Input: checker.Int(1)}, time.Second); outcome != checker.OutcomeOK {
			t.Errorf("10 s later, a write ends with %v", outcome)
		}
	})
	w.Run(20 * time.Second)
}

// Whatever crashes or is cut off, and when: with semisync nothing that was acknowledged
// is lost, and in the end all logs are one. Whether a log is a prefix of its epoch's
// history is looked at whenever one grows.
func TestOneHistory(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		servers := []string{"n1", "n2", "n3"}
		ack := rapid.SampledFrom([]string{"async", "semisync", "sync"}).Draw(t, "ack")
		w := sim.New(sim.Config{Seed: rapid.Uint64().Draw(t, "seed"), Checking: true})
		defer w.Close()
		g := placed(w, scenarios.Values{"ack": ack, "log-keep": "10", "down-after": "400ms", "lease": "400ms"})
		g.Oracle.Enforce(promises...)
		for i := range rapid.IntRange(0, 6).Draw(t, "faults") {
			at := time.Duration(rapid.IntRange(100, 5000).Draw(t, "at, in ms")) * time.Millisecond
			for_ := time.Duration(rapid.IntRange(10, 1500).Draw(t, "for, in ms")) * time.Millisecond
			name := rapid.SampledFrom(servers).Draw(t, "server")
			if rapid.Bool().Draw(t, "crash") {
				w.At(at, "crash", w.Lookup(name).Crash)
				w.At(at+for_, "restart", w.Lookup(name).Restart)
				continue
			}
			rest := append([]string{"m1", "m2", "m3"}, servers...)
			var cuts []*sim.Cut
			w.At(at, fmt.Sprint("cut ", i), func() {
				for _, other := range rest {
					if other != name {
						cuts = append(cuts, w.Cut(name, other), w.Cut(other, name))
					}
				}
			})
			w.At(at+for_, fmt.Sprint("mend ", i), func() {
				for _, c := range cuts {
					c.Mend()
				}
			})
		}
		for c := range 3 {
			w.Client(fmt.Sprint("c", c), func(p *sim.Proc) {
				session := g.connect(p)
				for i := range 60 {
					session.Do(p, workload.Op{Name: "write", Key: fmt.Sprint("k", i%2), Input: checker.Int(int64(1000*i + c))}, 300*time.Millisecond)
					p.Sleep(70 * time.Millisecond)
				}
			})
		}
		if out := w.Run(15 * time.Second); !out.OK() {
			t.Fatal(out)
		}
		leader, _ := g.Oracle.Leader()
		last := leader.View()
		for _, name := range servers {
			if s := g.Oracle.Server(name).View(); s.Sum != last.Sum || s.Log.Last() != last.Log.Last() {
				t.Fatalf("%s ends at %v, the primary at %v", name, s.Log.Last(), last.Log.Last())
			}
		}
		if lost := g.Oracle.Lost(); ack != "async" && len(lost) > 0 {
			t.Fatalf("%d acknowledged writes are lost, the first is %+v", len(lost), lost[0])
		}
	})
}
