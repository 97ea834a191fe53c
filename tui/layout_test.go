package tui_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/nodes"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/tui"
	"github.com/orrery-sim/orrery/tui/play"
)

// brief returns a scenario that lasts three seconds, with a crash in place of its faults.
func brief(t *testing.T, name string) *scenarios.Scenario {
	t.Helper()
	crash, err := faults.Parse("at 2s for 500ms: crash random 1")
	if err != nil {
		t.Fatal(err)
	}
	s := (&scenarios.Options{NoFaults: true}).Extend(load(t, name))
	s.Shows, s.Run, s.Settle, s.Faults = load(t, name).Shows, 2500*time.Millisecond, 500*time.Millisecond, faults.Schedule{crash}
	return s
}

var cutNumber = regexp.MustCompile(`[0-9]…`)

// TestLayout shows every screen of every system. Nothing may be drawn over a text, and no number may be cut.
func TestLayout(t *testing.T) {
	names := []string{"queue/peak", "app/shop"}
	if effort.All() {
		names = append(names, "app/retry-storm", "app/kubernetes", "app/fan-out")
		for _, system := range nodes.All {
			if all := system.ScenarioNames(); len(all) > 0 {
				names = append(names, system.Name+"/"+all[max(slices.Index(all, "calm"), 0)])
			}
		}
	}
	steps := [][]string{
		{":", "story", "enter"}, {"right"}, {"v"}, {"v"}, {"tab"}, {"tab"}, {"t"}, {":", "services", "enter"}, {"end"}, {"v"},
		{"home", "down", "enter"}, {"down", "enter"}, {"t"}, {"end"}, {"?"}, {"esc", "c"}, {"esc", "m"}, {"space"}, {"space", "h"}, {"esc"},
		{":", "services", "enter"}, {"b"}, {":", "story", "enter"},
	}
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			p := open(t, play.Script{Scenario: brief(t, name)}, "", "2.2s", 80, 24)
			for _, keys := range steps {
				p.keys(keys...).wait()
				for _, size := range []tea.WindowSizeMsg{{Width: 200, Height: 50}, {Width: 80, Height: 24}} {
					p.send(size)
					c := p.m.Canvas()
					if flaws := append(c.Flaws(), cutNumber.FindAllString(c.String(), -1)...); len(flaws) > 0 {
						t.Fatalf("after %q: %q\n%s", keys, flaws, c)
					}
				}
			}
		})
	}
}

func TestStatesReadWell(t *testing.T) {
	p := open(t, play.Script{Scenario: brief(t, "queue/peak")}, "", "1.5s", 80, 24).keys("v").sees("consumer1", "consumer2")
	if n := strings.Count(p.screen(), "★"); n != 1 || strings.Contains(p.screen(), "false") {
		t.Errorf("%d controllers, expected one:\n%s", n, p.screen())
	}
	p = open(t, play.Script{Scenario: brief(t, "app/retry-storm")}, "", "1.5s", 80, 24).keys("tab")
	p.reads(`(?m)^   (web) .*\n    shop .*\n     stock `) // each tier below its caller
}

// hundred returns an application with 100 services of three replicas each, in a tree.
func hundred() string {
	var b strings.Builder
	b.WriteString("scenario: hundred\nusers: {s0.get: 20/s}\ndefaults: {replicas: 3}\nrun: 10s\nservices:\n")
	for i := range 100 {
		calls := []string{"exponential 1ms"}
		for callee := 3*i + 1; callee <= min(3*i+3, 99); callee++ {
			calls = append(calls, fmt.Sprintf("s%d.get", callee))
		}
		fmt.Fprintf(&b, "  s%d: {get: [%s]}\n", i, strings.Join(calls, ", "))
	}
	return b.String()
}

// BenchmarkServices measures how long the player takes to answer a key and to draw the result, with 100 services at
// 200x50.
func BenchmarkServices(b *testing.B) {
	p := open(b, play.Script{Scenario: load(b, write(b, b.TempDir(), hundred()))}, "", "5s", 200, 50)
	for _, keys := range [][2]string{
		{"down", "up"}, {"pgdown", "pgup"}, {"right", "left"}, {"enter", "esc"}, {"m", "esc"}, {"c", "esc"}, {"tab", "tab"},
	} {
		b.Run(keys[0], func(b *testing.B) {
			for b.Loop() {
				for _, key := range keys {
					p.keys(key).m.View()
				}
			}
			b.ReportMetric(b.Elapsed().Seconds()*1000/float64(2*b.N), "ms/key")
		})
	}
}

// BenchmarkEdit measures the time from an edit of app/retry-storm until the whole new run is on the screen.
func BenchmarkEdit(b *testing.B) {
	text, dir := string(load(b, "app/retry-storm").YAML()), b.TempDir()
	p := open(b, play.Script{Scenario: load(b, write(b, dir, text))}, dir, "", 200, 50)
	for i := 0; b.Loop(); i++ {
		write(b, dir, strings.Replace(text, "300ms", fmt.Sprint(301+i, "ms"), 1))
		p.send(tui.Poll())
		p.wait().sees("Grey, before").lacks("Until ")
	}
}
