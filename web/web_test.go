package web_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/internal/dev/toy"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/web"
)

func load(t *testing.T, name string) *scenarios.Scenario {
	t.Helper()
	s, err := toy.Systems.Load(name)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// write writes a page with one run, and returns its path.
func write(t *testing.T, s *scenarios.Scenario, o scenarios.Options) string {
	t.Helper()
	r, err := web.Recorded(s, o)
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "run.html")
	f, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if err := r.WriteRun(f, s); err != nil {
		t.Fatal(err)
	}
	return path
}

// TestRecord: recording a run does not change it, and everything that the page draws is there.
func TestRecord(t *testing.T) {
	s, o := load(t, "registers/stale-reads"), scenarios.Options{Seed: 1}
	run, err := scenarios.NewRun(s, o)
	if err != nil {
		t.Fatal(err)
	}
	defer run.Close()
	want := run.Execute(nil)
	r, err := web.Recorded(s, o)
	if err != nil {
		t.Fatal(err)
	}
	if got := r.End.Report.Hash; got != want.Hash {
		t.Errorf("hash %s, without a record %s", got, want.Hash)
	}
	var nodes, messages, operations int
	for _, p := range r.Parts {
		nodes += len(p.Nodes)
		messages += len(p.Messages)
		operations += len(p.Ops)
	}
	if nodes != len(want.Nodes)+s.Workload.Clients || messages == 0 || operations == 0 {
		t.Errorf("%d nodes, %d messages and %d operations", nodes, messages, operations)
	}
	if stale := want.Staleness(); len(r.End.Stale) != stale.Stale {
		t.Errorf("%d stale reads, expected %d", len(r.End.Stale), stale.Stale)
	}
	for i, x := range r.End.Story {
		if later := x.Kind == "fault" && x.From >= x.At; !later && (x.From > x.At || x.At > x.To) {
			t.Errorf("sentence %d is not in its scene: %+v", i, x)
		}
	}
}

// TestOneFile opens a page with one run. Without scripts, it is a text.
func TestOneFile(t *testing.T) {
	s := load(t, "registers/stale-reads")
	s.Shows = `<img src="x" onerror="document.title='broken in'">` // a file can say anything
	path := write(t, s, scenarios.Options{Seed: 1})
	b := start(t)
	b.open(path, "")
	b.wait(`document.querySelector('#sentences button')`)
	if got := b.text("#shows"); got != s.Shows {
		t.Errorf("the page shows %q, expected the text of the file", got)
	}
	b.click("#sentences button", "a stale read")
	b.wait(`document.querySelector('.client.bad')`)
	b.click(".server", "")
	if got := b.text("#menu code"); !strings.Contains(got, "run registers/stale-reads --seed 1") {
		t.Errorf("the menu advises %q, expected the command of the report", got)
	}
	b.press("Escape")
	b.click("[data-chart=latency] svg", "")
	b.wait(`document.querySelectorAll('#trace .spans li').length > 1`)
	b.open(path, "#/story?run=raft/calm&format=7")
	b.wait(`/format 7, .* format 2/.test(document.querySelector('#note').textContent) && location.hash.endsWith('format=7')`)
	b.call("Emulation.setScriptExecutionDisabled", map[string]any{"value": true}, nil)
	b.open(path, "")
	if got := b.eval(`document.body.innerText`); !strings.Contains(got, "a stale read") || !strings.Contains(got, "Result: the check linearizable failed.") {
		t.Errorf("without scripts, the page shows:\n%s", got)
	}
	b.quiet()
}

// TestSite uses a site as a person would: it opens the file, plays, breaks something, and follows a link.
func TestSite(t *testing.T) {
	b := start(t)
	path := site(t)
	b.open(path, "#/lesson")
	b.click("#tabs a", "Story")
	b.wait(`document.querySelector('#stage').clientWidth > 0`)
	b.open(path, "")
	b.click(".starts a", "Follow a story")
	b.click("#sentences button", "becomes leader")
	b.wait(`document.body.classList.contains('playing')`)
	b.click(".server", "leader")
	b.click("#menu button", "Crash")
	b.click("#changes li", "crash n")
	b.wait(ready)
	link := b.eval(`location.hash`)
	story := b.text("#sentences")
	if !strings.Contains(link, "fault=") {
		t.Errorf("the link %s has no fault", link)
	}
	b.open(path, link)
	b.wait(ready)
	if got := b.text("#sentences"); got != story {
		t.Errorf("the link shows another story:\n%s\nexpected:\n%s", got, story)
	}
	b.open(path, "#/story?run=raft/minority-leader&seed=2&mutant=reads-without-quorum&hash=00000000&version=v0.1.0")
	b.wait(`document.querySelector('#note').textContent.includes('another version of Orrery (v0.1.0)')`)
	b.open(path, "#/compare?run=cache/stampede-unprotected&compare=leases")
	b.click("#compare td a", "watch")
	b.wait(ready)
	if got := b.eval(`location.hash`); !strings.Contains(got, "story?run=cache/stampede-unprotected") || !strings.Contains(got, "knob=leases=") {
		t.Errorf("the first column of the comparison leads to %s", got)
	}
	b.open(path, "#/story?run=raft/none&seed=<img src=x onerror=alert(1)>")
	b.wait(ready)
	if got := b.text("#note"); !strings.Contains(got, "There is no scenario raft/none here.") {
		t.Errorf("a damaged link says %q", got)
	}
	b.open(path, "#/story?run=raft/calm&fault=at+1s:+crush+n1")
	b.wait(`document.querySelector('#note span button')`)
	if got := b.text("#note"); !strings.Contains(got, "crush") {
		t.Errorf("a link with a wrong fault says %q", got)
	}
	b.click("#note span button", "")
	b.wait(ready)
	followStoredLink(t, b, path)
	takeLesson(t, b, path)
	b.quiet()
}

// TestAsk: a link can hold every seed, and JSON in a browser has only 53 bits for a number.
func TestAsk(t *testing.T) {
	text, err := json.Marshal(web.Ask{Scenario: "raft/calm", Seed: 1<<64 - 1})
	if want := `{"run":"raft/calm","seed":"18446744073709551615"}`; err != nil || string(text) != want {
		t.Errorf("%s %v, expected %s", text, err, want)
	}
}
