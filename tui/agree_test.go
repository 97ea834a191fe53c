package tui_test

// The tests in this file have twins in package web: both players must say the same.

import (
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/tui"
	"github.com/orrery-sim/orrery/tui/play"
)

func TestChangesLeaveOutDisplacedMoves(t *testing.T) {
	dir, text := t.TempDir(), kiosk+"faults: ['at 1s: hold message 70']\n"
	byHand := faults.Schedule{faults.MustParse("at 1.8s: drop message 900")}
	p := open(t, play.Script{Scenario: load(t, write(t, dir, text)), Acts: byHand}, dir, "1.5s", 100, 24)
	edit := func(text string) *person {
		write(t, dir, text)
		p.send(tui.Poll())
		return p.wait()
	}
	has := func(want int) {
		t.Helper()
		runs, _ := p.m.Runs()
		script := runs[0].Script()
		if all := append(script.Lines(), string(script.Base().YAML())); strings.Count(strings.Join(all, ""), " message ") != want {
			t.Errorf("expected %d moves in %q", want, all)
		}
	}
	edit(text + "# a comment\n").sees("edit of open.yaml").lacks("left out")
	has(2)
	p.keys("a", "crash catalog", "enter").wait().sees("1 move left out, since messages get new numbers", "u undoes at 1.5s")
	has(1)
	p.keys("u").wait()
	edit(strings.Replace(text, "50/s", "none", 1)).sees("2 moves left out", "u undoes edit of open.yaml")
	has(0)
	edit(strings.Replace(text, "50/s", "80/s", 1)).lacks("left out")
	has(0)
	p.keys("u", "u").wait()
	has(2)
	p.keys(":", "settings", "enter", "enter", "ctrl+u", "2", "enter").wait().sees("seed 2", "2 moves left out")
	has(0)
}

func TestNoMovesAfterTheFaults(t *testing.T) {
	p := open(t, play.Script{Scenario: load(t, "commit/calm"), For: 2 * time.Second}, "", "2.011s", 140, 30)
	p.keys("m", "space").sees("No more: messages can only be moved before 2s").keys("h").sees("✗ messages can only be moved before 2s")
	p.keys("esc", "tab", "tab", "a").sees("faults end at 2s: go to an earlier moment").lacks("break something")
}

func TestTraceHasTheErrorOfTheClient(t *testing.T) {
	script := play.Script{Scenario: load(t, "raft/calm"), For: 2 * time.Second, Acts: faults.Schedule{faults.MustParse("at 0s: isolate all")}}
	open(t, script, "", "", 100, 30).keys(":", "services", "enter", "w", "t").sees("failed after 1s: timeout")
}

func TestHeadlineAndWindow(t *testing.T) {
	p := open(t, play.Script{Scenario: load(t, "replica/split-brain")}, "", "", 80, 24)
	p.keys(":", "services", "enter").sees(`The check "acknowledged-writes" failed. Lost: `, "the oldest by")
	open(t, play.Script{Scenario: load(t, write(t, t.TempDir(), kiosk))}, "", "1s", 80, 24).sees("1s to 1.2s")
}

func TestControllerLeads(t *testing.T) {
	p := open(t, play.Script{Scenario: load(t, "queue/calm"), For: 2 * time.Second}, "", "1s", 200, 50).keys("v")
	if screen := p.screen(); strings.Count(screen, "★") != 1 || !strings.Contains(screen, " controller  ") {
		t.Errorf("expected one controller:\n%s", screen)
	}
}
