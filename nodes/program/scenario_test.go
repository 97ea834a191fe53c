package program

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/scenarios"
)

func parse(text string) (*scenarios.Scenario, error) {
	return scenarios.Parse("x.yaml", []byte(text), func(name string) (*scenarios.System, []string) {
		if name == System.Name {
			return System, nil
		}
		return nil, []string{System.Name}
	})
}

// Errors name their place, and the program is not built before they are corrected.
func TestMistakes(t *testing.T) {
	const rest = "\nscenario: x\nrun: 1s\n"
	for _, c := range []struct{ text, want string }{
		{"program: testdata/c/echo.wasm\nworkload: {clients: 2}", `x.yaml:2:21: the scenario does not say what clients do`},
		{"http: {read: GET :80/, write: PUT :80/}", `x.yaml:1:7: field "program" is missing, a program needs it`},
		{"program: x\nreplicas: none", "x.yaml:2:11: replicas: expected a number from 1 to 100"},
		{"program: x\nargs: [\"{nam}\"]", "x.yaml:2:8: there is no placeholder {nam}, only {name}, {number}, {others} and {all}"},
		{"program: x\nenv: {A: 1, A: 2}", "x.yaml:2:13: A is given twice"},
		{"program: x\nrestart: allways 1s", `x.yaml:2:10: restart: "allways" is not one of no, on-failure, always`},
		{"program: x\nrestart: always soon", `x.yaml:2:10: restart: "soon" is not a time such as 1s`},
		{"program: x\nready: /health", `x.yaml:2:8: "/health" is not a request: expected a method, a port with a path, and perhaps a body, such as PUT :8080/kv/{key} {value}`},
		{"program: x\nmaelstrom: brodcast", `x.yaml:2:12: "brodcast" is not a workload of Maelstrom: expected echo, `},
		{"program: x\nmaelstrom: echo\nready: GET :80/", `x.yaml:3:8: a program has the field "ready" or the field maelstrom, not both`},
		{"program: testdata/c/echo.wasm\nhttp: {read: GET :80/, write: PUT :80/}", `x.yaml:2:7: testdata/c/echo.wasm has no server: expected a Go package that uses package net. `},
		{"program: x\nhttp: {raed: GET :80/}", `x.yaml:2:8: http: there is no operation "raed"`},
		{"program: x\nhttp: {write: PUT :80/}", "x.yaml:2:7: http: expected all operations of a workload: register (read, write), "},
	} {
		_, err := parse(c.text + rest)
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s\nthe error is\n%v\nwant\n%s", c.text, err, c.want)
		}
	}
}

// A package that does not compile for WebAssembly is explained with the imports that lead to it.
func TestUnsupported(t *testing.T) {
	if testing.Short() {
		t.Skip("it runs the Go compiler")
	}
	_, err := Build("testdata/unsupported", ".")
	if err == nil {
		t.Fatal("the program was built")
	}
	mustContain(t, err.Error(), ". imports example.com/shop/lock, which does not build for WebAssembly:\n",
		"  example.com/shop\n  -> example.com/shop/store\n  -> example.com/shop/lock\n", "undefined: syscall.Kqueue\n",
		"hint: import example.com/shop/store only in files with the line //go:build !wasip1")
	if _, err = Build("testdata/unsupported", "./store"); err == nil || !strings.Contains(err.Error(), "does not build") {
		t.Errorf("a package that is not a program: %v", err)
	}
}

// The path of a program can begin at the root. If a folder is missing, the error names the place that was searched.
func TestPaths(t *testing.T) {
	if testing.Short() {
		t.Skip("building a program takes too long")
	}
	here, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := Build(".", filepath.Join(here, "testdata", "probe")); err != nil {
		t.Error(err)
	}
	missing := filepath.Join(here, "testdata", "prob")
	if _, err := Build("testdata", "./prob"); err == nil || err.Error() != "there is no folder "+missing {
		t.Errorf("%v\nexpected the path %s", err, missing)
	}
}

// A program in any language can speak Maelstrom's protocol.
func TestMaelstrom(t *testing.T) {
	s, err := parse("scenario: echo\nprogram: testdata/c/echo.wasm\nreplicas: 2\nmaelstrom: echo\nrun: 2s\nfaults: [\"at 1s for 100ms: crash n1\"]")
	if err != nil {
		t.Fatal(err)
	}
	r, err := scenarios.NewRun(s, scenarios.Options{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	report := r.Execute(nil)
	if !report.AsExpected() || len(r.Workload.Ops()) < 20 {
		t.Errorf("%d operations end with %s: %s", len(r.Workload.Ops()), report.Status, report.Reason)
	}
	// No compiler changes this program, so its run is the same on every machine. To compare with another processor:
	// GOARCH=arm64 go test -exec qemu-aarch64 -run TestMaelstrom ./nodes/program
	if want := "e5d8bd2094677025"; report.Hash != want {
		t.Errorf("the hash is %s, want %s", report.Hash, want)
	}
}

// A scenario file is all that a program needs: clients, readiness, restarts, variables as knobs.
func TestScenario(t *testing.T) {
	load(t)
	s, err := parse(`
scenario: hello
program: ./testdata/probe
replicas: 3
args: [serve]
env: {GREETING: hi}
restart: always 500ms
ready: GET :8080/hello
http:
  get: GET :8080/hello
  post: POST :8080/hello {key}
workload: {kind: request, clients: 2, keys: 1, every: 100ms}
faults: ["at 2s: kill n1", "at 4s for 1s: terminate n2"]
run: 6s
settle: 2s
`)
	if err != nil {
		t.Fatal(err)
	}
	r, err := scenarios.NewRun(s, scenarios.Options{Seed: 1, Knobs: scenarios.Values{"GREETING": "hello"}})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	report := r.Execute(nil)
	if !report.AsExpected() {
		t.Errorf("the run ended with %s: %s", report.Status, report.Reason)
	}
	if len(report.Served) < 6 {
		t.Errorf("the clients used only some of the servers: %v", report.Served)
	}
}

// A wrong port is the most common mistake in a scenario file.
func TestNotReady(t *testing.T) {
	load(t)
	s, err := parse("scenario: x\nprogram: ./testdata/probe\nargs: [serve]\nhttp: {get: GET :80/, post: POST :80/}\nrun: 1s")
	if err != nil {
		t.Fatal(err)
	}
	r, err := scenarios.NewRun(s, scenarios.Options{Seed: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	mustContain(t, r.Execute(nil).Reason, "n1 is not ready after 30s: connection refused. Its program listens on 8080: ", " listens")
}
