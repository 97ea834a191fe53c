package web

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/dev/toy"
	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/nodes/app"
	"github.com/orrery-sim/orrery/scenarios"
)

func newSession() *session {
	return &session{systems: append(scenarios.Catalog{app.System}, toy.Systems...)}
}

func answer[T any](t *testing.T, s *session, q query) T {
	t.Helper()
	got, err := s.answer(q, func(any) {})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := json.Marshal(got); err != nil {
		t.Fatal(err)
	}
	return got.(T)
}

func run(t *testing.T, s *session, a Ask) *End {
	t.Helper()
	return answer[*End](t, s, query{Request: Request{Run: &a}})
}

func file(t *testing.T, name string) []byte {
	t.Helper()
	text, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func turnedAway(t *testing.T) Ask {
	return Ask{Scenario: "app/turned-away", Seed: 1, Text: string(file(t, "turned-away.yaml"))}
}

// TestRewriteRepeatsTheRun: the text with an ask's changes in it gives the run of that ask.
func TestRewriteRepeatsTheRun(t *testing.T) {
	s, services := newSession(), turnedAway(t)
	services.Seed, services.Faults = 7, []string{"at 1s for 1s: delay 20ms front -> api"}
	services.Knobs = scenarios.Values{"services.api.limit": "none", "services.front.replicas": "2", "defaults.tries": "2"}
	registers := Ask{Scenario: "registers/stale-reads", Seed: 3, Knobs: scenarios.Values{"quorum": "majority"}}
	registers.Faults = []string{"at 1s: crash n1"}
	for _, a := range []Ask{services, registers} {
		text := answer[string](t, s, query{Rewrite: &rewrite{Ask: a, Whole: true}})
		again := Ask{Scenario: a.Scenario, Text: text}
		if err := json.Unmarshal([]byte(answer[checked](t, s, query{Open: &again}).Opened.Seed), &again.Seed); err != nil {
			t.Fatal(err)
		}
		if got, want := run(t, s, again).Report.Hash, run(t, s, a).Report.Hash; got != want {
			t.Errorf("the text has the hash %s, and the ask %s:\n%s", got, want, text)
		}
		if a.Text != "" && !strings.Contains(text, "\n\n  api:\n    limit: none   # too low for the peak\n") {
			t.Errorf("the setting is not at its place:\n%s", text)
		}
	}
}

func TestRewriteLoad(t *testing.T) {
	for workload, want := range map[string]string{
		"": "workload: {rate: 80}",
		"workload: {stages: [{for: 1s, rate: 10}, {for: 1s, rate: 10, to: 40}]}\n": "[{for: 1s, rate: 20}, {for: 1s, rate: 20, to: 80}]",
	} {
		a := turnedAway(t)
		a.Text += workload
		if text := answer[string](t, newSession(), query{Rewrite: &rewrite{Ask: a, Load: 80}}); !strings.Contains(text, want) {
			t.Errorf("expected %s:\n%s", want, text)
		}
	}
}

func TestMistakesHaveTheirLines(t *testing.T) {
	for wrong, line := range map[[2]string]int{{"100/s", "100/q"}: 8, {"load 6x", "crash nobody"}: 11, {"run: 4s", "ran: 4s"}: 12} {
		a := turnedAway(t)
		a.Text = strings.Replace(a.Text, wrong[0], wrong[1], 1)
		if c := answer[checked](t, newSession(), query{Open: &a}); c.Opened != nil || len(c.Mistakes) != 1 || c.Mistakes[0].Line != line {
			t.Errorf("%s: %+v, expected line %d", wrong[1], c, line)
		}
	}
}

// TestObserved: the numbers of the page add up to those of the report, and lead to a failed request.
func TestObserved(t *testing.T) {
	a := turnedAway(t)
	end := run(t, newSession(), a)
	o := end.View.(*overview).Observed
	failed := 0.
	for _, rate := range o.Chart.Failed {
		failed += rate * float64(o.Chart.Every) / 1e6
	}
	if want := end.Report.Errors[0].Count; int(failed+0.5) != want || !o.Labelled || len(o.Calls) != 2 {
		t.Errorf("%.1f failed requests in the chart and %d in the report; calls: %+v", failed, want, o.Calls)
	}
	api := o.Services[slices.IndexFunc(o.Services, func(s service) bool { return s.Name == "api" })]
	if api.Windows[0].Health != scene.Well || api.Windows[o.Worst/o.Window].Health != scene.Failing {
		t.Errorf("api has the numbers %+v", api.Windows)
	}
	found := answer[*traced](t, newSession(), query{About: &a, Trace: &traceQuery{At: o.Worst}}).Trace
	if origin := found.Spans[found.Focus]; origin.Node != "api-1" || !strings.Contains(origin.Error, "rate limit") {
		t.Errorf("the error begins in %+v", origin)
	}
}

func TestDraft(t *testing.T) {
	s, compose := newSession(), file(t, "compose.yaml")
	a := Ask{Scenario: "draft", Text: answer[string](t, s, query{Import: map[string][]byte{"compose.yaml": compose}})}
	if c := answer[checked](t, s, query{Open: &a}); c.Opened == nil || !strings.Contains(a.Text, "tickets") {
		t.Errorf("%+v in:\n%s", c.Mistakes, a.Text)
	}
	const needsPort = "services: {web: {image: nginx, ports: ['${PORT}']}}"
	answer[string](t, s, query{Import: map[string][]byte{"compose.yaml": []byte(needsPort), ".env": []byte("PORT=80")}})
	for want, files := range map[string]map[string][]byte{
		"no file describes services":                       {"notes.txt": []byte("milk")},
		"have no value: PORT; add the project's file .env": {"compose.yaml": []byte(needsPort)},
		"open it alone":                                    {"compose.yaml": compose, "mine.yaml": file(t, "turned-away.yaml")},
	} {
		if _, err := s.answer(query{Import: files}, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, expected %q", err, want)
		}
	}
}

// TestMovesAreSaved holds a message, drops it, and repeats that run from its file.
func TestMovesAreSaved(t *testing.T) {
	s, a := newSession(), turnedAway(t)
	at := answer[*moment](t, s, query{About: &a, Tray: &trayQuery{500 * time.Millisecond}}).Next
	for _, move := range []scene.Move{scene.Hold, scene.Drop} {
		first := answer[*moment](t, s, query{About: &a, Tray: &trayQuery{at}}).Pending[0]
		if first.Held != (move == scene.Drop) {
			t.Errorf("before %s: %+v", move, first)
		}
		m := answer[*moved](t, s, query{About: &a, Move: &moveQuery{at, move, first.ID}})
		a.Faults, at = append(a.Faults, m.Fault), m.At
	}
	want := run(t, s, a).Report.Hash
	saved := Ask{Scenario: "saved", Seed: 1, Text: answer[string](t, s, query{About: &a, Save: &struct{}{}})}
	if got := run(t, s, saved).Report.Hash; got != want || got == run(t, s, turnedAway(t)).Report.Hash {
		t.Errorf("the saved scenario has the hash %s, expected %s:\n%s", got, want, saved.Text)
	}
}
