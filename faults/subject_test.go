package faults_test

import (
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/faults"
)

// whyIdle runs one fault and returns why it had no effect, or "".
func whyIdle(t *testing.T, c *toy, line string) string {
	t.Helper()
	c.install(t, line)
	c.runFor(t, 11*time.Second)
	c.plan.Stop()
	for _, d := range c.plan.Log() {
		if d.Undo && d.Since == 5*time.Second {
			return d.Idle
		}
	}
	t.Fatalf("%s: the action of 5s has not ended: %v", line, c.plan.Log())
	return ""
}

// TestIdleFaults runs every fault on nodes that do nothing, and on nodes that do everything.
func TestIdleFaults(t *testing.T) {
	alwaysWorks := map[string]bool{
		"load": true, "load ramp": true, "crash": true, "kill": true, "disable": true, "terminate": true, "power-loss": true,
		"wipe": true, "pause": true, "clock drift": true, "disk torn-write": true, // the example crashes the node
	}
	for _, e := range faults.Catalog {
		if e.Instant || e.Name == "hold message" || strings.HasPrefix(e.Name, "stall") { // only programs stall
			continue
		}
		quiet := newQuiet(t, 1, 5)
		quiet.w.Lookup("n3").SetCores(2)
		if got := whyIdle(t, quiet, e.Example); (got == "") != alwaysWorks[e.Name] {
			t.Errorf("%s, on idle nodes: %q", e.Example, got)
		}
		busy := newToy(t, 1, 5)
		busy.leader = func() string { return "n1" } // which gets calls
		if got := whyIdle(t, busy, e.Example); got != "" {
			t.Errorf("%s, on busy nodes: %q", e.Example, got)
		}
	}
}

func TestIdleText(t *testing.T) {
	for line, want := range map[string]string{
		"at 5s for 1s: disk slow 20x n1":    "n1 did no disk operation meanwhile",
		"at 5s for 1s: disk slow 20x n1 n2": "each of n1, n2 did no disk operation meanwhile",
		"at 5s for 1s: delay 1s n1 -> n2":   "no message was on the way meanwhile",
	} {
		if got := whyIdle(t, newQuiet(t, 1, 3), line); got != want {
			t.Errorf("%s: %q, expected %q", line, got, want)
		}
	}
}
