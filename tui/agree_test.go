package tui_test

// The tests in this file have twins in package web: both players must say the same.

import (
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/tui/play"
)

func TestMovesAfterAChange(t *testing.T) {
	const move = "hold message 7th Decide from n2 to n1"
	p := open(t, play.Script{Scenario: load(t, "commit/calm"), Seed: 1, For: 2 * time.Second}, "", "1.011s", 140, 30)
	p.keys("m", "down", "h").wait().sees(move, "held").lacks("skipped")
	change := func(fault string) *person {
		runs, _ := p.m.Runs()
		script := runs[0].Script()
		script.Acts = append(faults.Schedule{faults.MustParse(fault)}, script.Acts...)
		p.m.Change(script, fault)
		return p.wait()
	}
	change("at 0s: delay 5ms all").sees(move).lacks("skipped")
	change("at 0s: crash n2").sees(move + " was skipped: n2 sent no such message to n1")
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
