package web

// The tests in this file have twins in package tui: both players must say the same.

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/nodes"
)

func shortened(t *testing.T, name, old, run string) (*session, Ask) {
	t.Helper()
	s, a := &session{systems: nodes.All}, Ask{Scenario: name, Seed: 1}
	text := answer[checked](t, s, query{Open: &a}).Opened.Text
	if !strings.Contains(text, old) {
		t.Fatalf("%s has no %q", name, old)
	}
	a.Text = strings.Replace(text, old, run, 1)
	return s, a
}

func TestChangesLeaveOutDisplacedMoves(t *testing.T) {
	const inText, byHand = "at 1s: hold message 70", "at 2s: drop message 900"
	s, before := newSession(), turnedAway(t)
	before.Text, before.Faults = strings.Replace(before.Text, "\nfaults:\n", "\nfaults:\n  - "+inText+"\n", 1), []string{byHand}
	after := before
	after.Text += "# a comment\n"
	if c := answer[carried](t, s, query{Carry: &carry{before, after}}); c.Note != "" {
		t.Errorf("a comment gives %+v", c)
	}
	after.Faults = []string{byHand, "at 1.5s: crash api"}
	c := answer[carried](t, s, query{Carry: &carry{before, after}})
	if !slices.Equal(c.Faults, after.Faults[1:]) || c.Text != "" || !strings.HasPrefix(c.Note, "1 move left out") {
		t.Errorf("a fault between the moves gives %+v", c)
	}
	after.Seed = 2
	c = answer[carried](t, s, query{Carry: &carry{before, after}})
	rest, err := scene.Parse(s.systems, "rest.yaml", []byte(c.Text))
	if err != nil || len(rest.Faults) != 1 || !strings.Contains(c.Text, "# - "+inText) || !strings.HasPrefix(c.Note, "2 moves left out") {
		t.Errorf("another seed gives %+v: %v", c, err)
	}
}

func TestNoMovesAfterTheFaults(t *testing.T) {
	s, a := shortened(t, "commit/calm", "run: 10s", "run: 2s")
	const at, why = 2011278 * time.Microsecond, "messages can only be moved before 2s"
	next := answer[*moment](t, s, query{About: &a, Tray: &trayQuery{at}}).Next
	m := answer[*moment](t, s, query{About: &a, Tray: &trayQuery{next}})
	_, err := s.answer(query{About: &a, Move: &moveQuery{next, scene.Hold, m.Pending[0].ID}}, nil)
	if len(m.Pending[0].Moves) > 0 || !strings.Contains(m.Closed, why) || err == nil || err.Error() != m.Closed {
		t.Errorf("%+v, and a move gives %v", m, err)
	}
}

func TestTraceHasTheErrorOfTheClient(t *testing.T) {
	s, a := shortened(t, "raft/calm", "run: 30s", "run: 2s")
	a.Faults = []string{"at 0s: isolate all"}
	worst := run(t, s, a).View.(*overview).Observed.Worst
	if got := answer[*traced](t, s, query{About: &a, Trace: &traceQuery{At: worst}}).Trace.Error; got != "timeout" {
		t.Errorf("the trace has the error %q, expected a timeout", got)
	}
}

func TestHeadlineAndWindow(t *testing.T) {
	s := &session{systems: nodes.All}
	got := run(t, s, Ask{Scenario: "replica/split-brain", Seed: 1}).View.(*overview).Observed.Headline
	if !strings.HasPrefix(got, `The check "acknowledged-writes" failed. Lost: `) || !strings.Contains(got, "Stale reads: ") {
		t.Errorf("the headline is %q", got)
	}
	a := turnedAway(t)
	a.Text = strings.Replace(a.Text[:strings.Index(a.Text, "\nfaults:")], "\nservices:", "\nrun: 2s\nsettle: 1s\nservices:", 1)
	if window := run(t, s, a).View.(*overview).Observed.Window; window != micros(200*time.Millisecond) {
		t.Errorf("a run of 3s has windows of %dµs, expected 0.2s", window)
	}
}

func TestControllerLeads(t *testing.T) {
	s, a := shortened(t, "queue/calm", "run: 12s", "run: 2s")
	var roles []any
	for _, state := range answer[*moment](t, s, query{About: &a, Tray: &trayQuery{time.Second}}).States {
		if state != nil && state.Fields["leads as"] != nil {
			roles = append(roles, state.Fields["leads as"])
		}
	}
	if !slices.Equal(roles, []any{"controller"}) {
		t.Errorf("the servers lead as %v, expected one controller", roles)
	}
}
