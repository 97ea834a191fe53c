package tui_test

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/internal/dev/golden"
	"github.com/orrery-sim/orrery/nodes"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/tui"
	"github.com/orrery-sim/orrery/tui/draw"
	"github.com/orrery-sim/orrery/tui/play"
)

// kiosk is app/shop in small: the rate limit of web rejects half of the requests.
const kiosk = `scenario: kiosk
users: {web.home: 100/s}
services:
  web: {replicas: 2, limit: 50/s, home: [2ms, catalog.list]}
  catalog: {list: [1ms]}
run: 2s
settle: 1s
`

// write writes a scenario file, and returns its path.
func write(t testing.TB, dir, text string) string {
	t.Helper()
	path := filepath.Join(dir, "open.yaml")
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

func load(t testing.TB, name string) *scenarios.Scenario {
	t.Helper()
	s, err := nodes.All.Load(name)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// open opens the player with the built-in systems. It saves into the folder dir.
func open(t testing.TB, script play.Script, dir, at string, width, height int) *person {
	t.Helper()
	script.Seed = 1
	m, err := tui.New(tui.Config{Catalog: nodes.All, Theme: draw.Themes[0], Dir: dir, At: at, Script: &script})
	if err != nil {
		t.Fatal(err)
	}
	return seat(t, m, width, height)
}

// execute runs a scenario file.
func execute(t testing.TB, path string) *scenarios.Report {
	t.Helper()
	s := load(t, path)
	run, err := scenarios.NewRun(s, scenarios.Options{Seed: s.DefaultSeed()})
	if err != nil {
		t.Fatal(err)
	}
	defer run.Close()
	return run.Execute(nil)
}

// cure sees who fails and why, reaches a failed trace, lifts the limit, and saves the result.
func cure(t *testing.T, p *person, dir string) {
	const why = "too many requests: rate limit"
	p.sees(why, "✗ web").reads(`(?m)^.✗ clients .*\n ✗ (web) `) // the worst comes first
	p.keys("down", "enter").sees("web-1", "web-2", "→ catalog")
	p.keys("down", "enter").sees("calls ", "to web-", "✗ "+why)
	p.keys("enter").sees("failed after", "serves ✗ too many", "fails: "+why)
	p.keys("c").sees("settings of web", "▸ limit = ").keys("enter").sees("the present value").keys("none", "enter").wait()
	p.keys("esc", "esc").sees("services.web.limit=none", "None of", "Grey, before: ", "before ").lacks("✗ web", "✗ clients")
	p.keys("s", "ctrl+u", "cured", "enter").sees("saved cured.yaml")
	if report := execute(t, filepath.Join(dir, "cured.yaml")); len(report.Errors) > 0 || !report.AsExpected() {
		t.Errorf("the saved run is %s with the errors %v", report.Status, report.Errors)
	}
}

func TestCureTheKiosk(t *testing.T) {
	dir := t.TempDir()
	cure(t, open(t, play.Script{Scenario: load(t, write(t, dir, kiosk))}, dir, "", 80, 24), dir)
}

// TestCureTheShop also compares the picture in the README; -update draws it again.
func TestCureTheShop(t *testing.T) {
	if !effort.All() {
		t.Skip("four runs of the shop take their time: ORRERY_TESTS=all")
	}
	const width, height = 118, 34
	dir := t.TempDir()
	p := open(t, play.Script{Scenario: load(t, "app/shop")}, dir, "", width, height)
	golden.Check(t, svg(p.m.View().Content, width, height), "../docs/pictures/player-services.svg")
	p.send(tea.WindowSizeMsg{Width: 80, Height: 24})
	p.sees("25% of 10,307 requests failed", "1-10 of 18").keys("end").sees("9-18 of 18").keys("home")
	cure(t, p, dir)
}

func TestFilterTimeAndSpikes(t *testing.T) {
	text := strings.Replace(strings.Replace(kiosk, "limit: 50/s, ", "", 1), "run:", "faults: [at 1s for 300ms: kill catalog]\nrun:", 1)
	p := open(t, play.Script{Scenario: load(t, write(t, t.TempDir(), text))}, "", "500ms", 100, 30).sees("0.4s to 0.6s")
	p.keys("right").sees("0.6s to 0.8s").keys("left", "left").sees("0.2s to 0.4s").keys("t").sees(": ok after").keys("esc")
	p.keys("/", "cat", "enter").sees("filter: cat", "to catalog").lacks("clients  ", " web  ")
	p.keys("w").sees("kill catalog").keys("enter").sees("catalog-1 killed").keys("esc", "esc").sees("worst first")
	p.keys("/", "nobody", "enter").sees("no match").keys("esc", "v").sees("v: errors")
	lines := strings.Split(p.keys("left", "left", "left", "left").screen(), "\n")
	y := slices.IndexFunc(lines, func(line string) bool { return strings.Contains(line, "└0s") })
	x := slices.Index([]rune(lines[y]), '▒') - 1
	for range 2 { // to the moment, then to its worst request
		p.send(tea.MouseClickMsg{X: x, Y: y - 1, Button: tea.MouseLeft})
	}
	p.sees("failed after", "catalog-1")
}

func TestEditKeepsTheLastGoodRun(t *testing.T) {
	dir := t.TempDir()
	path := write(t, dir, kiosk)
	p := open(t, play.Script{Scenario: load(t, path)}, dir, "", 80, 24).sees("✗ web")
	broken := strings.Replace(kiosk, "50/s", "plenty", 1)
	write(t, dir, broken)
	p.send(tui.Poll())
	p.wait().sees("open.yaml:4: ", `"plenty"`, "4 │   web: {replicas: 2, limit: plenty", "▲", "The last good run stays", "rate limit")
	t.Setenv("VISUAL", "vim")
	p.m.WithEditor(func(args []string) error {
		if text, err := os.ReadFile(path); err != nil || string(text) != broken || !slices.Equal(args[len(args)-2:], []string{"+4", path}) {
			t.Errorf("the editor gets %q, and the text %q: %v", args, text, err)
		}
		write(t, dir, strings.Replace(kiosk, "50/s", "none", 1))
		return nil
	})
	p.keys("e").wait().sees("None of", "Grey, before: ", "edit of open.yaml").lacks("last good run")
	p.keys("u").wait().sees("✗ web", "Grey, before: none")
	p.m.WithEditor(func([]string) error { return errors.New("exit status 127") })
	p.keys("e").sees("editor vim: exit status 127; set $EDITOR")
}

func TestEditedFileWinsOverATurnedKnob(t *testing.T) {
	dir := t.TempDir()
	knobs := scenarios.Values{"services.web.limit": "20/s", "services.web.replicas": "3"}
	p := open(t, play.Script{Scenario: load(t, write(t, dir, kiosk)), Knobs: knobs}, dir, "", 120, 24)
	write(t, dir, strings.Replace(kiosk, "50/s", "none", 1))
	p.send(tui.Poll())
	p.wait().sees("None of", "replicas=3", "no longer fit").lacks("limit=20/s")
}

func TestEditCopiesABuiltInScenario(t *testing.T) {
	dir := t.TempDir()
	taken := filepath.Join(dir, "calm.yaml")
	if err := os.WriteFile(taken, []byte("mine"), 0o644); err != nil {
		t.Fatal(err)
	}
	p := open(t, play.Script{Scenario: load(t, "raft/calm"), For: time.Second}, dir, "", 80, 24).lacks("seed 7")
	p.m.WithEditor(func(args []string) error {
		text, err := os.ReadFile(args[len(args)-1])
		return errors.Join(err, os.WriteFile(filepath.Join(dir, "calm-2.yaml"), append(text, "seed: 7\n"...), 0o644))
	})
	p.keys("e").wait().sees("raft/calm seed 7", "edit of calm-2.yaml")
	if text, err := os.ReadFile(taken); err != nil || string(text) != "mine" {
		t.Errorf("calm.yaml is now %q: %v", text, err)
	}
}

func TestEditorWithArguments(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("it needs a shell")
	}
	const path = "-a b; $HOME.yaml"
	if out, err := tui.EditorCommand("printf '%s|' --wait", path, 3).Output(); err != nil || string(out) != "--wait|./"+path+"|" {
		t.Errorf("the editor gets %q: %v", out, err)
	}
}

func TestMessagesByHand(t *testing.T) {
	dir := t.TempDir()
	p := open(t, play.Script{Scenario: load(t, "commit/calm"), For: 2 * time.Second}, dir, "1.011s", 100, 30)
	p.keys("m").sees("stands still at 1.011000s, with 4 messages pending").keys("h").wait().sees("held")
	p.keys("h").sees("is held already").keys("down", "d").wait().sees("dropped").keys("down", "enter").wait()
	p.sees("at 1.011003s, with 3 messages", "hold message", "drop message", "deliver message").lacks("skipped")
	p.keys("space").lacks("at 1.011003s, with").keys("s", "enter").sees("saved calm-by-hand.yaml")
	runs, _ := p.m.Runs()
	if saved := execute(t, filepath.Join(dir, "calm-by-hand.yaml")); saved.Hash != runs[0].Report().Hash {
		t.Errorf("the saved run has the hash %v, expected %v", saved.Hash, runs[0].Report().Hash)
	}
	p.keys("esc", "u", "u", "u").wait().keys("esc", ":", "go to", "enter", "1.011s", "enter", "tab", "tab").sees("sends Decide")
	p.keys("a").sees("▸ deliver message", "hold message", "drop message").keys("down", "enter").wait().sees("+1", "hold Decide")
}

func TestStopALongRun(t *testing.T) {
	script := play.Script{Scenario: load(t, write(t, t.TempDir(), kiosk)), Seed: 1, For: 1000 * time.Hour}
	m, err := tui.New(tui.Config{Catalog: nodes.All, Script: &script})
	if err != nil {
		t.Fatal(err)
	}
	m.WithoutFrames()
	p := &person{t, m}
	t.Cleanup(func() { p.keys("ctrl+c") })
	p.sees("running 0%", "x stop").keys("x").wait().sees("stopped", "x run again", "Until ")
	p.keys("tab").sees("Only a run that comes")
}

func TestGallery(t *testing.T) {
	dir := t.TempDir()
	path := write(t, dir, kiosk)
	p := open(t, play.Script{Scenario: load(t, path)}, dir, "", 100, 40)
	p.keys("g").sees("stale read", "bank/", "Topics: ").lacks("app/calm").keys("esc").sees("✗ web")
	p.keys("g", "down", "down", "down", "down", "down", "down", "down", "down", "enter").sees("> app/", "app/calm").lacks("bank/")
	p.keys("ctrl+u", dir, "enter").sees("is no file")
	p.keys("ctrl+u", "metastable").sees("app/retry-storm").keys("ctrl+u", path, "enter").wait().sees("app/kiosk").lacks("gallery")
}
