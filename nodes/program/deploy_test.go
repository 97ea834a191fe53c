package program

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/nodes/program/internal/deploy"
	"github.com/orrery-sim/orrery/nodes/program/internal/wasm"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// buildOnce saves the time of the go command, which is more than that of most runs here.
func buildOnce() {
	build := deploy.BuildFolder
	store := sync.OnceValues(func() (*wasm.Program, error) { return build("./testdata/store", nil) })
	puppet := sync.OnceValues(func() (*wasm.Program, error) { return build("./testdata/puppet", nil) })
	deploy.BuildFolder = func(path string, tags []string) (*wasm.Program, error) {
		switch {
		case path == "./testdata/store" && tags == nil:
			return store()
		case strings.HasSuffix(path, "puppet"):
			return puppet()
		}
		return build(path, tags)
	}
}

// played is a finished run with the lines that its nodes printed.
type played struct {
	*scenarios.Report
	run   *scenarios.Run
	lines string
}

func play(t *testing.T, text string, o scenarios.Options) played {
	t.Helper()
	if testing.Short() {
		t.Skip("building a program takes too long")
	}
	s, err := parse(text)
	if err != nil {
		t.Fatal(err)
	}
	var lines strings.Builder
	o.Seed = max(o.Seed, s.DefaultSeed())
	o.Observe = func(r *scenarios.Run) {
		r.World.Observe(sim.ObserverFunc(func(e *sim.Event) {
			if e.Kind == sim.KindNote {
				fmt.Fprintf(&lines, "%s: %s\n", e.Node, e.Text)
			}
		}))
	}
	r, err := scenarios.NewRun(s, o)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	report := r.Execute(nil)
	return played{report, r, lines.String()}
}

// repeat checks that the saved file of a run gives the same run.
func (p played) repeat(t *testing.T) {
	t.Helper()
	text := string(p.run.Saved().YAML())
	if again := play(t, text, scenarios.Options{}); again.Hash != p.Hash {
		t.Errorf("the hash is %s, but %s for the saved file:\n%s", p.Hash, again.Hash, text)
	}
}

// of returns the lines of one node.
func (p played) of(node string) string {
	var own strings.Builder
	for line := range strings.Lines(p.lines) {
		if text, ok := strings.CutPrefix(line, node+": "); ok {
			own.WriteString(text)
		}
	}
	return own.String()
}

func TestKindsOfPrograms(t *testing.T) {
	p := play(t, `
scenario: x
programs:
  api:
    program: ./testdata/store
    args: [look, /etc/api/api.conf, db, db2.internal, api]
    env: {WORD: "{all db:5432}"}
    disk: 512KiB
    files:
      /etc/api/api.conf: |
        {name} {other} {knob:db.WORD} {each db: {number db}={name}}
  db:
    program: ./testdata/store
    replicas: 2
    args: [look, /src/spicy.go]
    env: {WORD: red}
    hosts: ["{name}.internal"]
    files: {/src: ./testdata/store}
date: 2031-05-06
faults: ["at 1s for 100ms: kill api", "at 2s for 100ms: wipe db"]
run: 3s
settle: 0s
`, scenarios.Options{Knobs: scenarios.Values{"db.WORD": "green"}})
	if p.Status != "ok" || strings.Join(p.Nodes, " ") != "api db1 db2" {
		t.Errorf("the run of %v is %s: %s", p.Nodes, p.Status, p.Reason)
	}
	mustContain(t, p.of("api"), "plain 2031-05-06 db1:5432,db2:5432\n", `/etc/api/api.conf "api {other} green 1=db1,2=db2\n" <nil>`,
		"db [10.0.0.2 10.0.0.3]\n", "db2.internal [10.0.0.3]\n", "api [10.0.0.1]\n", "pace left on device", `api.conf "changed" <nil>`)
	mustContain(t, p.of("db2"), "plain 2031-05-06 green\n", "large file: <nil>")
	if n := strings.Count(p.of("db2"), `/src/spicy.go "//go:build spicy`); n != 2 {
		t.Errorf("db2 found its file %d times, expected it at the start and after the wipe:\n%s", n, p.of("db2"))
	}
	p.repeat(t)
}

func TestDefaultDateIsRecent(t *testing.T) {
	const file = "scenario: x\nprogram: ./testdata/store\nargs: [look, /none]\nrun: 100ms\nsettle: 0s\n"
	p := play(t, file, scenarios.Options{})
	mustContain(t, p.of("n1"), "plain 2026-01-01")
	p.repeat(t)
	saved := play(t, file+"seed: 1\n", scenarios.Options{})
	mustContain(t, saved.of("n1"), "plain 2000-01-01")
}

func TestRolesFromLines(t *testing.T) {
	p := play(t, `
scenario: x
program: ./testdata/store
replicas: 3
args: [lead]
roles:
  leader: became * leader
  followers: {from: became follower, until: leader}
faults:
  - "at 500ms for 1ms: isolate leader"
  - "at 600ms for 1ms: pause followers"
  - "at 1500ms for 100ms: kill leader"
  - "at 2s for 1ms: isolate leader"
run: 2500ms
settle: 0s
`, scenarios.Options{})
	var timeline []string
	for _, m := range p.Timeline {
		timeline = append(timeline, m.Who+" "+m.Text)
	}
	mustContain(t, strings.Join(timeline, "\n"), "n1 becomes leader", "n1 is no longer followers", "fault isolate n1", "fault pause n2 n3",
		"fault kill n2", "fault skipped isolate leader")
}

func TestRollingUpgrade(t *testing.T) {
	p := play(t, `
scenario: x
program: ./testdata/store
upgrade: ./testdata/probe
replicas: 2
args: [look]
restart: always 1h
faults: ["at 1s: do upgrade n1"]
run: 2s
settle: 0s
`, scenarios.Options{})
	mustContain(t, p.of("n1"), "stops, to start the new program\nstopping\nexit status 0\nexit status 0\n") // the probe knows no look
	if strings.Contains(p.of("n2"), "stopping") {
		t.Errorf("n2 has stopped too:\n%s", p.lines)
	}
	alone, err := parse("scenario: x\nprogram: ./testdata/store")
	if err != nil || alone.System.Code == p.run.Scenario.System.Code {
		t.Errorf("the digest does not cover the second program, or: %v", err)
	}
}

func TestMemoryOfAProgram(t *testing.T) {
	p := play(t, "scenario: x\nprogram: ./testdata/store\nargs: [fill]\nmemory: 32MiB\nrun: 1s", scenarios.Options{})
	mustContain(t, p.lines, "has 16\n", "out of memory")
	if strings.Contains(p.lines, "has 32\n") || p.Status != "violated" {
		t.Errorf("the run is %s:\n%s", p.Status, p.lines)
	}
}

func TestBuildTags(t *testing.T) {
	if !effort.All() {
		t.Skip("it builds another program")
	}
	p := play(t, "scenario: x\nprogram: ./testdata/store\nargs: [look]\nbuild-tags: [spicy]\nrun: 1s", scenarios.Options{})
	mustContain(t, p.lines, "n1: spicy ")
}
