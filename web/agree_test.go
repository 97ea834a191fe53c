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

func TestMovesAfterAChange(t *testing.T) {
	const at, move = 1011 * time.Millisecond, "hold message 7th Decide from n2 to n1"
	s, a := shortened(t, "commit/calm", "run: 10s", "run: 2s")
	decide := answer[*moment](t, s, query{About: &a, Tray: &trayQuery{at}}).Pending[1]
	made := answer[*moved](t, s, query{About: &a, Move: &moveQuery{at, scene.Hold, decide.ID}}).Fault
	if !strings.HasSuffix(made, move) {
		t.Errorf("the move is %q, expected %q", made, move)
	}
	a.Faults = []string{made, "at 0s: delay 5ms all"}
	if end := run(t, s, a); end.Moves != nil || end.Report.Actions != 2 {
		t.Errorf("with another timing, %d of 2 faults began, with the notes %q", end.Report.Actions, end.Moves)
	}
	a.Faults = []string{made, "at 0s: crash n2"}
	if notes := run(t, s, a).Moves; len(notes) != 1 || !strings.HasSuffix(notes[0], move+" was skipped: n2 sent no such message to n1") {
		t.Errorf("without its sender, the move has the notes %q", notes)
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
