package tui_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"
	"pgregory.net/rapid"

	"github.com/orrery-sim/orrery/internal/dev/golden"
	_ "github.com/orrery-sim/orrery/internal/dev/steady"
	"github.com/orrery-sim/orrery/internal/dev/toy"
	"github.com/orrery-sim/orrery/nodes"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/tui"
	"github.com/orrery-sim/orrery/tui/play"
)

// TestScreens compares whole screens at common sizes.
func TestScreens(t *testing.T) {
	sizes := [][2]int{{60, 20}, {80, 24}, {160, 48}}
	if testing.Short() { // the goroutines are the same
		sizes = sizes[:1]
	}
	for _, size := range sizes {
		p := sit(t, "", 0, size[0], size[1])
		check := func(name string) {
			t.Helper()
			golden.Check(t, p.screen(), fmt.Sprintf("testdata/%s-%dx%d.txt", name, size[0], size[1]))
		}
		check("start")
		p.keys("isolated-leader", "enter").wait().keys("down", "down", "right", "right", "right")
		check("story")
		p.keys("?")
		check("help")
		p.keys("esc", ":", "debug", "enter")
		check("debug")
		p.keys("f", "failed", "enter", "down", "t")
		check("trace")
		p.keys(":", "story", "enter", "b").wait().keys("a", "crash leader", "enter").wait()
		check("futures")
	}
}

// TestPlay plays from one sentence to the next, and slows down near them.
func TestPlay(t *testing.T) {
	p := sit(t, "registers/isolated-leader", 5, 100, 30)
	begin := p.reads(` ([0-9.]+)s  [✓✗]`)
	p.keys("space").sees("space pause")
	p.send(tui.Frame(40 * time.Millisecond))
	if now := p.reads(` ([0-9.]+)s  [✓✗]`); now != begin {
		t.Errorf("at %s after 40ms of real time, expected %s: it must be slow near a sentence", now, begin)
	}
	frames := 0
	for ; strings.Contains(p.screen(), "space pause"); frames++ {
		if frames > 500 {
			t.Fatalf("it does not reach the next sentence in 20s:\n%s", p.screen())
		}
		p.send(tui.Frame(40 * time.Millisecond))
	}
	if frames < 50 {
		t.Errorf("the next sentence came after %d frames, expected at least 2s", frames)
	}
	p.sees("▸").keys("end").lacks(" 0.000s").keys("space").sees(" 0.000s", "space pause")
}

// TestStory tells why a run has failed, instead of its milestones.
func TestStory(t *testing.T) {
	sit(t, "registers/stale-reads", 1, 160, 48).sees("a stale read.", "✗ linearizable").lacks("Fault:")
}

// TestStoryScrolls reaches the text below the last sentence in a small terminal.
func TestStoryScrolls(t *testing.T) {
	p := sit(t, "registers/stale-reads", 1, 60, 20).wait().keys("end").lacks("operations (")
	p.keys("down").sees("operations (")
	p.keys("up").lacks("operations (")
}

// TestTwoFutures crashes the leader in one future and cuts it off in the other.
func TestTwoFutures(t *testing.T) {
	p := sit(t, "registers/calm", 3, 160, 48).keys(":", "go to", "enter", "5s", "enter").sees("5.000s")
	p.keys("b").sees("second future").wait().keys("a", "crash leader", "enter").wait().sees("+1", "at 5s: crash leader", "✕ n", " B  ✓ ok")
	p.keys("o", "a", "isolate leader", "enter").wait().sees("╳", "at 5s: isolate leader")
	p.keys("u").wait().sees("undone: isolate leader").keys(":", "redo", "enter").wait().sees("redone: isolate leader")
	p.keys("home", ":", "first difference", "enter").sees(" 5.0")
	p.keys("b").sees("there are two futures already")
	p.keys(":", "close other", "enter").lacks(" B  ✓ ok").sees("+1")
}

// TestCompare compares the values of a setting, continues with more seeds, and opens a run that fails.
func TestCompare(t *testing.T) {
	p := sit(t, "registers/isolated-leader", 5, 100, 30).wait().keys("tab").sees("▸ seeds", "quorum    majority, one", "Does it always end like this?")
	p.keys("down", "down").sees("beat      10ms, 100ms, 1s").keys("home", "down", "enter")
	p.sees("quorum, 10 seeds", "▸quorum=majority  quorum=one",
		"With quorum=majority, the median write took twice as long as with quorum=one", "Only quorum=one returned stale values")
	golden.Check(t, p.screen(), "testdata/compare-100x30.txt")
	p.keys("m").sees("quorum, 20 seeds").keys("right", "down").sees("▸quorum=one", "available: operations that succeeded")
	p.keys("enter").sees("runs with quorum=one").keys("seed 7", "enter").wait().sees("registers/isolated-leader seed 7", "✗ linearizable violated", "stale read.")
	p.keys("tab").sees("shrink").keys("down", "enter").wait().sees("shrunk in", "Shrunk from registers/isolated-leader, seed 7")
}

// TestCompareFutures compares two futures of a run, and a value that the system refuses.
func TestCompareFutures(t *testing.T) {
	p := sit(t, "registers/calm", 3, 100, 30).wait().keys(":", "go to", "enter", "5s", "enter", "b").wait().keys("a", "isolate leader", "enter").wait()
	p.keys("tab").sees("▸ futures").keys("enter").sees("B: isolate leader", "futures, 10 seeds", "verdict")
	p.keys("esc", "down", "down", "down", "enter").sees("compare beat").keys("ctrl+u", "1ms,soon", "enter").sees(`"soon" is not a duration`)
}

// TestDebug filters events, searches them, and follows causes.
func TestDebug(t *testing.T) {
	p := sit(t, "registers/isolated-leader", 5, 120, 40).keys(":", "debug", "enter").sees("events: what clients and servers do")
	p.keys("f", "faults", "enter", "down", "down", "down").sees("events: faults and notes", "leader")
	p.keys("f", "failed", "enter", "down").sees("finishes", "because").keys("t").sees("trace: c")
	p.reads(`trace: c.*\n(.*▸)`) // the operation, which has just failed
	p.keys("down", "esc").sees("events: failed")
	before := p.reads(`(event [0-9,]+ at)`)
	if p.keys("w"); p.reads(`(event [0-9,]+ at)`) == before {
		t.Error("w stays at the event")
	}
	p.keys("/", "n1 beat", "enter").sees("events: n1 beat").reads(`(▸ .* sends Beat to n1)`)
}

// TestSettings changes the seed, a knob and a mutant, disables a fault, and takes it all back.
func TestSettings(t *testing.T) {
	p := sit(t, "registers/isolated-leader", 5, 120, 30)
	p.keys(":", "settings", "enter", "seed", "enter", "ctrl+u", "x", "enter").sees("expected a whole number").keys("ctrl+u", "43", "enter").wait().sees("seed 43")
	p.keys(":", "settings", "enter", "quorum", "enter", "one", "enter").wait().sees("quorum=one")
	p.keys(":", "settings", "enter", "mutant", "enter", "hasty", "enter").wait().sees("mutant hasty")
	p.keys(":", "faults", "enter").sees("at 5s for 5s: isolate leader", "disable it").keys("enter").wait().sees("disabled: at 5s for 5s: isolate leader")
	p.keys(":", "reproduce", "enter").sees("no command repeats this run").keys("esc")
	p.keys("u", "u", "u", "u").wait().sees("seed 5", "undone: seed 43")
}

// TestReproduce: the command contains everything that was changed, also labels.
func TestReproduce(t *testing.T) {
	s, err := toy.Systems.Load("registers/calm")
	if err != nil {
		t.Fatal(err)
	}
	labels, err := scenarios.ParseLabel("app=web: n1 n2")
	if err != nil {
		t.Fatal(err)
	}
	m, err := tui.New(tui.Config{Catalog: toy.Systems, Script: &play.Script{Scenario: s, Seed: 3, Labels: labels, For: 4 * time.Second}})
	if err != nil {
		t.Fatal(err)
	}
	seat(t, m, 160, 30).keys(":", "reproduce", "enter").sees("orrery run registers/calm --seed 3 --label 'app=web: n1 n2' --for 4s")
}

// TestSave saves a run, and asks again for a name that is taken.
func TestSave(t *testing.T) {
	p := sit(t, "registers/calm", 1, 100, 30).keys("s", "enter").sees("saved calm-by-hand.yaml and calm_by_hand_test.go", "go test").keys("esc")
	p.keys("s", "enter").sees("exists already").keys("-2", "enter").sees("calm-by-hand-2.yaml")
}

// TestBreak offers only faults that are possible, and takes those that are typed.
func TestBreak(t *testing.T) {
	p := sit(t, "registers/calm", 1, 80, 24).keys("down", "a", "crash n9").sees("nothing matches").keys("enter").sees("n9")
	p.keys("ctrl+u", "loss 33% all").sees("as you typed it").keys("enter").wait().sees("+1", "loss 33% all")
	p.keys("a", "end loss", "enter").wait().sees("ended: loss 33% all")
	system := *toy.Registers
	system.Roles = nil
	s, err := toy.Systems.Load("registers/calm")
	if err != nil {
		t.Fatal(err)
	}
	s.System = &system
	m, err := tui.New(tui.Config{Catalog: scenarios.Catalog{&system}, Script: &play.Script{Scenario: s, Seed: 1}})
	if err != nil {
		t.Fatal(err)
	}
	seat(t, m, 80, 24).keys("a").sees("▸ crash random 1").lacks("isolate leader ")
}

// TestNewerFile says what to do about a file that this version cannot read, however long the message is.
func TestNewerFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "newer.yaml")
	if err := os.WriteFile(path, []byte("scenario: newer\nsystem: registers\norrery: v99.0.0\nfuture: 1\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	screen := sit(t, "registers/calm", 1, 80, 24).keys(":", path, "enter").screen()
	words := strings.Join(strings.Fields(strings.ReplaceAll(screen, "║", "")), " ") // lines can break anywhere
	if !strings.Contains(words, "unknown field") || !strings.Contains(words, "use the newer one") {
		t.Errorf("the error or its hint is not on the screen:\n%s", screen)
	}
}

// TestQuit: changes are not lost without a question.
func TestQuit(t *testing.T) {
	if !sit(t, "registers/calm", 1, 80, 24).quits("q") {
		t.Error("q does not quit")
	}
	p := sit(t, "registers/calm", 1, 80, 24).keys("a", "loss 20%", "enter").wait()
	if p.quits("q") {
		t.Error("q discards a change without a question")
	}
	if p.sees("discard your changes").keys("leave"); !p.quits("enter") {
		t.Error("leave does not quit")
	}
	if !sit(t, "", 0, 80, 24).quits("esc") {
		t.Error("esc does not quit on the start page")
	}
}

// TestTour opens each run of the start page, and searches for topics.
func TestTour(t *testing.T) {
	m, err := tui.New(tui.Config{Catalog: nodes.All})
	if err != nil {
		t.Fatal(err)
	}
	p := seat(t, m, 120, 40).sees("▸ stale read", "quorum read", "split brain", "thundering herd", "retry storm")
	for search, scenario := range map[string]string{"metastable": "app/retry-storm", "cache stampede": "cache/stampede", "linearizability": "raft/"} { // order-free: each by itself
		p.keys(search).sees(scenario).keys("esc")
	}
	p.keys("thundering hrd").sees("nothing matches", `"thundering herd"`).keys("esc")
	p.keys("enter").sees("raft/minority-leader seed 2 mutant reads-without-quorum")
}

// TestBackgroundPanics: a bug in the background must not end the player.
func TestBackgroundPanics(t *testing.T) {
	p := sit(t, "registers/calm", 1, 80, 24)
	p.m.Background(func(context.Context) func() { panic("boom") })
	p.keys("down").sees("✗ a bug in Orrery: boom").keys("down").lacks("boom")
}

// TestBeginAt opens a run at a time and at an event.
func TestBeginAt(t *testing.T) {
	s, err := toy.Systems.Load("registers/calm")
	if err != nil {
		t.Fatal(err)
	}
	for at, screen := range map[string]string{"1.2s": "1.200s", "100": " 0.157s"} { // order-free: each by itself
		m, err := tui.New(tui.Config{Script: &play.Script{Scenario: s, Seed: 1}, At: at})
		if err != nil {
			t.Fatal(err)
		}
		seat(t, m, 100, 30).sees(screen)
	}
	if _, err := tui.New(tui.Config{Script: &play.Script{Scenario: s, Seed: 1}, At: "soon"}); err == nil {
		t.Error("soon is accepted as a moment")
	}
}

// TestSmall shows a message if the terminal is too small.
func TestSmall(t *testing.T) {
	p := sit(t, "registers/calm", 1, 40, 10).sees("40x10", "60x16")
	p.send(tea.WindowSizeMsg{Width: 80, Height: 24})
	p.sees("registers/calm")
}

// TestMouse clicks a sentence, the line of time, and an entry of a list.
func TestMouse(t *testing.T) {
	p := sit(t, "registers/isolated-leader", 5, 100, 30)
	click := func(x, y int) { p.send(tea.MouseClickMsg{X: x, Y: y, Button: tea.MouseLeft}) }
	sentence := p.reads(`  ([0-9]+\.[0-9][0-9]s) `)
	click(70, slices.IndexFunc(strings.Split(p.screen(), "\n"), func(l string) bool { return strings.Contains(l, sentence) }))
	p.sees("▸" + sentence)
	click(0, 28)
	p.sees(" 0.000s")
	p.keys(":")
	p.send(tea.MouseWheelMsg{X: 50, Y: 10, Button: tea.MouseWheelDown})
	p.sees("▸ next")
}

// TestAnything presses random keys at random sizes. The player must not panic.
func TestAnything(t *testing.T) {
	s, err := toy.Systems.Load("registers/isolated-leader")
	if err != nil {
		t.Fatal(err)
	}
	short := *s
	short.Run, short.Settle, short.Faults = 3*time.Second, time.Second, nil
	keys := strings.Fields("up down left right home end pgup pgdown enter enter enter esc tab space backspace J K crash cut 5s n1 one")
	keys = append(keys, "t", "v", "w", "h", "d") // of other screens
	rapid.Check(t, func(t *rapid.T) {
		m, err := tui.New(tui.Config{Catalog: toy.Systems, Script: &play.Script{Scenario: &short, Seed: 1}, Dir: "none"})
		if err != nil {
			t.Fatal(err)
		}
		p := seat(t, m, 100, 30)
		all := append(slices.Clone(keys), m.Keys()...)
		for range rapid.IntRange(1, 25).Draw(t, "steps") {
			switch rapid.IntRange(0, 12).Draw(t, "what") {
			case 0:
				p.send(tea.WindowSizeMsg{Width: rapid.IntRange(0, 200).Draw(t, "width"), Height: rapid.IntRange(0, 60).Draw(t, "height")})
			case 1:
				p.send(tea.MouseClickMsg{X: rapid.IntRange(-1, 200).Draw(t, "x"), Y: rapid.IntRange(-1, 60).Draw(t, "y"), Button: tea.MouseLeft})
			case 2:
				p.send(tea.MouseWheelMsg{X: 5, Y: 5, Button: tea.MouseWheelDown})
			case 3:
				p.send(tui.Frame(time.Duration(rapid.IntRange(0, 1000).Draw(t, "ms")) * time.Millisecond))
			default:
				p.keys(rapid.SampledFrom(all).Draw(t, "key"))
			}
			_ = p.m.View()
		}
		p.keys("ctrl+c")
	})
}
