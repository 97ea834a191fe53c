package shape

import (
	"context"
	"flag"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/base/statement"
	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/nodes"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
	"github.com/orrery-sim/orrery/scenarios/story"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

var everyScenario = flag.Bool("every-scenario", false, "draw all scenarios of the systems, not one each")

// published has a scenario of each system that publishes shapes, and the pictures that players offer for it.
var published = map[string]string{
	"raft/storm": "Network Logs", "paxos/storm": "Logs Network", "zab/storm": "Logs Network", "replica/storm": "Logs Network",
	"queue/storm": "Logs Network", "outbox/storm": "Logs Network", "region/storm": "Logs Groups Network",
	"quorum/storm": "Placement Network", "shard/storm": "Placement Network", "txn/storm": "Placement Lanes Network",
	"cache/storm": "Placement Network", "files/storm": "Placement Network", "search/storm": "Placement Network",
	"commit/storm": "Lanes Network", "saga/storm": "Lanes Network", "bank/storm": "Lanes Network",
	"chain/storm": "Tree Network", "app/kubernetes": "Groups Network", "edge/storm": "Groups Network",
	"training/storm": "Logs Network", "devices/storm": "Groups Network",
}

// shot is a recorded run with its camera.
type shot struct {
	*Camera
	tape         *record.Run
	hash         uint64 // after its last event
	transactions []*Transaction
}

func shoot(t *testing.T, name string, o scenarios.Options) *shot {
	t.Helper()
	s, err := nodes.All.Load(name)
	if err != nil {
		t.Fatal(err)
	}
	camera, err := NewCamera(s, o)
	if err != nil {
		t.Fatal(err)
	} else if camera == nil {
		t.Skip("it publishes nothing")
	}
	t.Cleanup(camera.Close)
	x := &shot{Camera: camera, tape: record.New(record.Options{})}
	o.Observe = func(run *scenarios.Run) { x.tape.Watch(run.World) }
	run, err := scenarios.NewRun(s, o)
	if err != nil {
		t.Fatal(err)
	}
	defer run.Close()
	run.Start()
	out := run.Pass(nil)
	x.tape.Finish()
	x.hash = run.World.Hash()
	report := run.Judge(out)
	told := story.Of(x.tape, report)
	if told != nil {
		camera.Follows = told.Follows
	}
	if x.transactions, err = camera.Transactions(context.Background(), x.tape, report, told); err != nil {
		t.Fatal(err)
	}
	return x
}

func (x *shot) take(t *testing.T, event uint64) []picture.Shape {
	t.Helper()
	shapes, err := x.Take(context.Background(), event)
	if err != nil {
		t.Fatalf("event %d: %v", event, err)
	}
	return shapes
}

// draw returns the first picture at a time, in the size of a wide page.
func (x *shot) draw(t *testing.T, at time.Duration) []Mark {
	t.Helper()
	event := x.tape.ByTime(at)
	return Draw(Find(x.take(t, event), x.Views(x.transactions)[0]), NewMoment(x.tape.At(event), x.Follows, x.transactions), sizes[3])
}

// TestSystems takes pictures throughout a run of each system. They must fit, and the run must stay the same.
func TestSystems(t *testing.T) {
	for name, views := range published {
		names := []string{name}
		if system, _, _ := strings.Cut(name, "/"); *everyScenario {
			names = scenariosOf(t, system)
		}
		for _, name := range names {
			t.Run(name, func(t *testing.T) {
				o := scenarios.Options{Seed: 1}
				if !effort.All() && !*everyScenario {
					o.Until = 2 * time.Second
				}
				x := shoot(t, name, o)
				if got := strings.Join(x.Views(nil), " "); got != views && published[name] != "" {
					t.Errorf("the pictures are %s, expected %s", got, views)
				}
				if x.Follows.Name == "" {
					x.Follows.Name = "k1"
				}
				x.checkThroughout(t, uint64(effort.Of(10, 60)))
			})
		}
	}
}

func scenariosOf(t *testing.T, system string) (names []string) {
	t.Helper()
	all, err := nodes.All.Scenarios()
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range all {
		if s.System.Name == system && s.System.Picture != nil {
			names = append(names, s.FullName())
		}
	}
	return names
}

func (x *shot) checkThroughout(t *testing.T, moments uint64) {
	for i := range moments + 1 {
		event := x.tape.Events() * i / moments
		shapes, moment := x.take(t, event), NewMoment(x.tape.At(event), x.Follows, x.transactions)
		if len(shapes) != len(x.first) {
			t.Fatalf("event %d has %d shapes, but the beginning had %d", event, len(shapes), len(x.first))
		}
		for _, s := range shapes {
			for _, size := range sizes {
				marks := Draw(s, moment, size)
				if wrong := flaw(marks, size); wrong != "" {
					t.Fatalf("%s after event %d: %s", Name(s), event, wrong)
				}
				if raw := slices.IndexFunc(marks, func(m Mark) bool { return rawValue(m.Text) }); raw >= 0 {
					t.Fatalf("%s after event %d shows a raw value: %s", Name(s), event, marks[raw].Text)
				}
			}
		}
	}
	if w := x.run.World; w.Hash() != x.hash {
		t.Errorf("with pictures, the hash after event %d is %x, and without them %x after %d", w.Events(), w.Hash(), x.hash, x.tape.Events())
	}
}

func rawValue(text string) bool {
	return strings.ContainsAny(text, `[]{}"`) || slices.ContainsFunc(strings.Fields(text), func(word string) bool {
		return word == "true" || word == "false" || word == "nil" || word == "<nil>"
	})
}

func TestGoingBack(t *testing.T) {
	x := shoot(t, "queue/peak", scenarios.Options{Seed: 1, Until: 2 * time.Second})
	early := x.tape.Events() / 2
	first, later := x.take(t, early), x.take(t, x.tape.Events())
	if again := x.take(t, early); !reflect.DeepEqual(again, first) || reflect.DeepEqual(later, first) {
		t.Errorf("first\n%v\nthen\n%v\nand back\n%v", first, later, again)
	}
}

// TestTroubleHasItsMark looks for the point of some scenarios among the marks, without reading any text.
func TestTroubleHasItsMark(t *testing.T) {
	if !effort.All() {
		t.Skip("it records seven runs: ORRERY_TESTS=all")
	}
	for _, c := range []struct {
		scenario, point string
		calm, troubled  time.Duration
		mark            Mark
	}{
		{"queue/peak", "lag", time.Second, 6 * time.Second, Mark{Kind: Bar, Tone: Warn, Fill: Hatched}},
		{"replica/split-brain", "a tail that diverges", time.Second, 8 * time.Second, Mark{Kind: Bar, Tone: Warn, Fill: Hatched}},
		{"search/last-copy", "a lost copy", time.Second, 6 * time.Second, Mark{Kind: Bar, Tone: Warn, Fill: Hollow}},
		{"shard/grow", "rows on their way", time.Second, 3050 * time.Millisecond, Mark{Kind: Bar, Tone: Warn, Fill: Hatched}},
		{"chain/fork", "a dropped branch", 0, 35 * time.Second, Mark{Kind: Bar, Tone: Soft, Fill: Hatched}},
		{"app/kubernetes", "a lost machine", time.Second, 31 * time.Second, Mark{Kind: Box, Tone: Warn, Fill: Dotted}},
		{"edge/cut-off", "a full buffer", time.Second, 30 * time.Second, Mark{Kind: Bar, Tone: Warn, Fill: Hatched}},
	} {
		x := shoot(t, c.scenario, scenarios.Options{Seed: 1, Until: c.troubled + time.Second})
		is := func(m Mark) bool { return m.Kind == c.mark.Kind && m.Tone == c.mark.Tone && m.Fill == c.mark.Fill }
		if before, after := slices.ContainsFunc(x.draw(t, c.calm), is), slices.ContainsFunc(x.draw(t, c.troubled), is); before || !after {
			t.Errorf("%s shows %s at %v: %v, and at %v: %v", c.scenario, c.point, c.calm, before, c.troubled, after)
		}
	}
}

func TestLanesShowTheTransactionOfTheStory(t *testing.T) {
	x := shoot(t, "commit/split-decision", scenarios.Options{Seed: 1})
	if len(x.transactions) != 1 || !x.transactions[0].followed {
		t.Fatalf("%d transactions, expected the one that the story follows", len(x.transactions))
	}
	ends := map[picture.Phase]string{}
	for _, p := range x.transactions[0].steps {
		if p.kind == phaseStep {
			ends[p.phase] = p.from
		}
	}
	if ends[picture.Done] == "" || ends[picture.Undone] == "" || ends[picture.Done] == ends[picture.Undone] {
		t.Errorf("the last servers in each phase are %v, expected one that commits and another that aborts", ends)
	}
}

func TestPlacementMarksTheKeyOfTheStory(t *testing.T) {
	x := shoot(t, "cache/race", scenarios.Options{Seed: 1, Until: 3 * time.Second})
	var followed []string
	for _, piece := range x.take(t, x.tape.Events())[0].(picture.Placement).Pieces {
		if piece.Followed {
			followed = append(followed, piece.Name)
		}
	}
	if x.Follows.Name == "" || !slices.Equal(followed, []string{x.Follows.Name}) {
		t.Errorf("the story follows %q, and the picture %q", x.Follows.Name, followed)
	}
}

func TestLogsMarkTheLostWrite(t *testing.T) {
	x := shoot(t, "replica/split-brain", scenarios.Options{Seed: 1})
	var marked []string
	for _, own := range x.take(t, x.tape.ByTime(9*time.Second))[0].(picture.Logs)[0].Copies {
		if own.Followed > 0 {
			marked = append(marked, own.Node)
		}
	}
	if !slices.Equal(marked, []string{"n1"}) {
		t.Errorf("the write %+v is marked on %q, expected only on the old primary", x.Follows, marked)
	}
}

func TestLanesHaveStatements(t *testing.T) {
	w, tape := sim.New(sim.Config{Seed: 1}), record.New(record.Options{})
	defer w.Close()
	w.Node("db", func(p *sim.Proc) {
		p.Serve(func(p *sim.Proc, m sim.Message) (any, error) {
			p.Log("%v", statement.Line{Client: m.From, Statements: []statement.Statement{{Text: "SELECT n FROM stock", Result: "4"}}})
			return nil, nil
		})
	})
	w.Client("c1", func(p *sim.Proc) {
		defer p.Span("read stock").End()
		if _, err := sim.Call[any](p, "db", []byte("Q"), time.Second); err != nil {
			t.Error(err)
		}
	})
	tape.Watch(w)
	w.Run(time.Second)
	tape.Finish()
	var got []string
	for _, found := range collect(tape, picture.Lanes{Request: func(any) (text, name string) { return "", "" }}).samples() {
		for _, p := range found.steps {
			got = append(got, fmt.Sprint(p.from, " to ", p.to, ": ", p.text))
		}
	}
	if want := []string{"c1 to db: SELECT n FROM stock → 4"}; !slices.Equal(got, want) {
		t.Errorf("the steps are %q, expected %q", got, want)
	}
}

// TestStatementThatWaitedForALock has a server that answers the second client while it serves the first one.
func TestStatementThatWaitedForALock(t *testing.T) {
	w, tape := sim.New(sim.Config{Seed: 1}), record.New(record.Options{})
	defer w.Close()
	w.Node("db", func(p *sim.Proc) {
		p.Handle(func(p *sim.Proc, m sim.Message) {
			log := func(client, text string) {
				p.Log("%v", statement.Line{Client: client, Statements: []statement.Statement{{Text: text}}})
			}
			if log(m.From, m.Body.(string)); m.Body == "commit" {
				log("c2", "UPDATE stock")
			}
		})
	})
	for client, texts := range map[string][]string{"c1": {"begin", "commit"}, "c2": {"begin"}} {
		w.Client(client, func(p *sim.Proc) {
			defer p.Span("order").End()
			for _, text := range texts {
				p.Send("db", text)
				p.Sleep(100 * time.Millisecond)
			}
		})
	}
	tape.Watch(w)
	w.Run(time.Second)
	tape.Finish()
	got := map[string][]string{}
	for _, found := range collect(tape, picture.Lanes{Request: func(any) (text, name string) { return "", "" }}).all {
		for _, p := range found.steps {
			got[found.operations[0].Client] = append(got[found.operations[0].Client], p.text)
		}
	}
	if want := (map[string][]string{"c1": {"begin", "commit"}, "c2": {"begin", "UPDATE stock"}}); !reflect.DeepEqual(got, want) {
		t.Errorf("the statements are %q, expected %q", got, want)
	}
}

func TestPanicOfASystemIsAnError(t *testing.T) {
	s, err := nodes.All.Load("echo/calm")
	if err != nil {
		t.Fatal(err)
	}
	system := *s.System
	system.Picture = func(*scenarios.Cluster, scenarios.Subject) []picture.Shape { panic("no such key") }
	s.System = &system
	if _, err := NewCamera(s, scenarios.Options{}); err == nil || !strings.Contains(err.Error(), "no such key") {
		t.Errorf("the error is %v", err)
	}
}
