package scene_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/nodes"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

func TestSettingsAreThoseOfTheOpenScenario(t *testing.T) {
	s := load(t, "app/retry-storm")
	list, err := scene.Settings(s, scenarios.Options{Knobs: scenarios.Values{"services.shop.tries": "2"}})
	if err != nil {
		t.Fatal(err)
	}
	want := map[string]string{"defaults.tries": "3", "services.stock.timeout": "300ms", "services.shop.tries": "2", "services.web.tries": "3"}
	for _, x := range list {
		if value, found := want[x.Name]; found && (value != x.Value || !x.Common) {
			t.Errorf("%+v, expected the common value %s", x, value)
		}
		delete(want, x.Name)
		if !slices.Contains([]string{"", "web", "shop", "stock"}, x.Service) || !slices.Contains(x.Choices, x.Value) {
			t.Errorf("%+v is of another service, or its choices lack its value", x)
		}
	}
	if len(want) > 0 {
		t.Errorf("missing: %v", want)
	}
}

func TestEveryChoiceIsValid(t *testing.T) {
	for _, s := range []*scenarios.Scenario{parse(t, diamond), load(t, "raft/calm"), load(t, "queue/peak")} {
		list, err := scene.Settings(s, scenarios.Options{})
		if err != nil {
			t.Fatal(err)
		}
		for _, x := range list {
			k := s.System.Knobs[slices.IndexFunc(s.System.Knobs, func(k scenarios.Knob) bool { return k.Name == x.Name })]
			for _, value := range x.Choices {
				if err := k.Check(value); err != nil {
					t.Errorf("%s: %v", s.FullName(), err)
				}
			}
		}
	}
}

func TestWorthComparing(t *testing.T) {
	limited := parse(t, strings.Replace(diamond, "services:", "defaults: {budget: 10%}\nservices:", 1))
	for _, c := range []struct {
		s           *scenarios.Scenario
		scene       *scene.Scene
		name, value string
	}{
		{load(t, "app/retry-storm"), nil, "defaults.budget", "10%"},
		{limited, watch(t, limited, scenarios.Options{}, 0).Scene, "services.proxy.limit", "100/s"},
		{load(t, "raft/calm"), nil, "reads", "local"},
	} {
		list, err := scene.Settings(c.s, scenarios.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if x, _ := scene.WorthComparing(list, c.scene); x.Name != c.name || !slices.Contains(x.Choices, c.value) {
			t.Errorf("%s: %+v, expected %s with %s", c.s.FullName(), x, c.name, c.value)
		}
	}
}

func TestSourceKeepsComments(t *testing.T) {
	text, err := scene.Source(load(t, "app/shop"))
	if err != nil || !strings.Contains(string(text), "# more users") || parse(t, string(text)).Name != "shop" {
		t.Errorf("%v:\n%s", err, text)
	}
}

func TestMistakesHaveTheirLines(t *testing.T) {
	for _, c := range []struct {
		old, new string
		line     int
	}{{"tries: 3", "tries: many", 3}, {"slow 5x stock", "slow 5x stok", 9}, {"run: 2s", "run: 2s\n  x: [", 11}} {
		_, err := scene.Parse(nodes.All, "a:1.yaml", []byte(strings.Replace(storm, c.old, c.new, 1)))
		if list := scene.Mistakes("a:1.yaml", err); len(list) != 1 || list[0].Line != c.line || strings.Contains(list[0].Text, ".yaml") {
			t.Errorf("%s: %+v, expected one mistake in line %d", c.new, list, c.line)
		}
	}
}

func TestMovesReplayExactly(t *testing.T) {
	s := load(t, "commit/calm")
	o := scenarios.Options{For: 2 * time.Second}
	w := watch(t, s, o, 0)
	at := time.Second
	still := func(at time.Duration) scene.Standstill {
		return scene.Standstill{Record: w.record, Faults: o.Faults, FaultsEnd: w.FaultsEnd, At: at}
	}
	for len(still(at).Tray()) < 3 {
		at, _ = scene.NextSend(w.record, at)
	}
	began, tray := at, still(at).Tray()
	for i, move := range []scene.Move{scene.Hold, scene.Drop, scene.Deliver} {
		f, err := still(at).Intervene(move, tray[i].ID)
		if err != nil {
			t.Fatal(err)
		}
		o.Faults, at = append(o.Faults, f), f.At
		w = watch(t, s, o, 0)
	}
	now := still(at).Tray()
	if now[0].ID != tray[0].ID || !now[0].Held || at > began+3*time.Microsecond {
		t.Errorf("at %v, the tray begins with %+v, expected message %d to be held at %v", at, now[0], tray[0].ID, began)
	}
	if m, _ := w.record.Message(tray[2].ID); m.Fate != sim.KindDeliver || m.Ended != at {
		t.Errorf("message %+v, expected it to arrive at %v", m, at)
	}
	if dropped := now[1]; dropped.ID != tray[1].ID || !dropped.Lost || len(dropped.Moves) > 0 || dropped.Due < at+100*time.Millisecond {
		t.Errorf("%+v, expected a lost call that arrives after a retransmission", dropped)
	}
	later := still(now[1].Due - 1).Tray()
	if !slices.ContainsFunc(later, func(p scene.Pending) bool { return p.ID == tray[1].ID && !p.Lost }) || len(w.Skipped) > 0 {
		t.Errorf("the retransmission is not in %+v, or moves were skipped: %v", later, w.Skipped)
	}
	if _, err := still(at).Intervene(scene.Hold, tray[2].ID); err == nil {
		t.Error("a message that has arrived can be held")
	}
	if again := watch(t, parse(t, string(w.saved.YAML())), scenarios.Options{}, 0); again.report.Hash != w.report.Hash {
		t.Errorf("the saved scenario has the hash %v, expected %v", again.report.Hash, w.report.Hash)
	}
}

func TestWindows(t *testing.T) {
	for end, want := range map[time.Duration]time.Duration{3: 200 * time.Millisecond, 30: time.Second, 600: 10 * time.Second} {
		s := scene.Scene{Every: min(scene.Round(end*time.Second/250), time.Second), End: end * time.Second}
		for _, s.To = range []time.Duration{s.End / 2, s.End} { // they stay the same while the run goes on
			if from, to := s.Window(s.End); to-from != want || from >= s.To || to < s.To {
				t.Errorf("%+v ends with the window from %v to %v, expected one of %v", s, from, to, want)
			}
		}
	}
}
