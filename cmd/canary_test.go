package cmd

import (
	"bytes"
	"compress/gzip"
	"context"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/spf13/pflag"

	engine "github.com/orrery-sim/orrery/cmd/internal/sweep"
	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/scenarios"
)

// inCanaryProject makes a folder with a service that prints and sends its secrets the current one. Each secret has the word CANARY.
func inCanaryProject(t *testing.T) {
	t.Helper()
	if !effort.All() {
		t.Skip("it builds a program")
	}
	source, err := os.ReadFile("testdata/canary/main.go")
	if err != nil {
		t.Fatal(err)
	}
	const exporter = "go.opentelemetry.io/otel/exporters/otlp/otlptrace" // a program with this package gets a collector
	tree := fstest.MapFS{}
	for name, text := range map[string]string{
		"main.go": string(source), "otel.go": "package main\nimport _ \"" + exporter + "\"",
		"go.mod":      "module example.com/canary\ngo 1.26\nrequire " + exporter + " v1.0.0\nreplace " + exporter + " => ./otel",
		"otel/go.mod": "module " + exporter, "otel/otel.go": "package otlptrace\nfunc init() { println() }",
		".env": "API_KEY=CANARY-of-dotenv\nFLAG=CANARY-argument", "key.txt": "CANARY-secret",
		"api.env":  "GREETING=CANARY-of-file\nTENANT=CANARY_in_name\nSTAGE=production\nHOOK=http://hooks.example/CANARY1path",
		"data/log": "1", "data/gone": "g", "data/mapped": "m", "data/old/a": "a",
		"compose.yaml": `services:
  api:
    build: .
    command: [api, "-dsn=host=db;password=CANARY-in-flag", "${FLAG}"]
    env_file: api.env
    environment: {API_KEY: "${API_KEY}", DATABASE_URL: "postgres://ann:CANARY@db/a", LITERAL: CANARY-literal, MODE: "1"}
    secrets: [key]
    volumes: [".:/src", "./data:/data"]
secrets: {key: {file: key.txt}}`,
		"leaks.yaml": `scenario: leaks
compose: compose.yaml
programs: {api: {env: {OWN: "amqp://ann:CANARY-in-url@queue"}}}
http: {read: "GET :8080/wrong/{key}", write: "PUT :8080/{key} {value}"}
prints: {sometimes: [of-dotenv]}
metrics: {request: GET :8080/metrics, every: 200ms}
workload: {clients: 2, every: 100ms}
faults: ["at 300ms for 100ms: crash api"]
run: 1s
settle: 0s`,
		"unreadable.yaml": "scenario: unreadable\ncompose: .\nhttp: {read: 'GET :8080/{key}', write: 'PUT :8080/{key} {value}'}\nrun: 1s",
		"users.yaml":      "scenario: users\ncompose: .\nusers: {look: [{request: GET :8080/, expect: 404}]}\nrun: 1s",
		"calm.yaml":       "scenario: calm\ncompose: .\nhttp: {get: GET :8080/, post: GET :8080/}\nworkload: {clients: 2, every: 100ms}",
		"metrics.yaml": "scenario: metrics\ncompose: .\nhttp: {get: GET :8080/, post: GET :8080/}\nmetrics: GET :8080/metrics\n" +
			"workload: {clients: 1, every: 200ms}\nrun: 6s",
		"rules.yml": `groups: [{name: a, rules: [{alert: Down, expr: up == 0}, {alert: Selected, expr: 'errors{stage="production"} > 0'},
  {alert: Two, expr: 'count(jobs) == 2'}, {alert: Hint, expr: jobs_CANAR_in_name > 0},
  {alert: Each, expr: '{__name__=~"jobs.*"} > 0', annotations: {summary: "{{ $labels }}"}}]}]`,
	} {
		tree[name] = &fstest.MapFile{Data: []byte(text)}
	}
	t.Chdir(t.TempDir())
	if err := os.CopyFS(".", tree); err != nil {
		t.Fatal(err)
	}
}

// canaryLines has each command that takes a scenario, and each flag that writes a file. All files go into the folder out.
var canaryLines = []string{
	"run leaks.yaml --verbose --player out/a.html --history out/a.jsonl --picture out/b.html --spacetime out/a.svg --shiviz out/a.txt " +
		"--log out/a.log --metrics out/a.om --traces out/a.otlp.json --profile out/a.pprof",
	"run leaks.yaml --json --knob api.OWN=redis://:CANARY-typed@cache --report out/c.html --log out/a.loki.json --traces out/a.jaeger.json",
	"run leaks.yaml --knob api.MODE=exit --player out/d.html",
	"run unreadable.yaml --player out/e.html", "run users.yaml --player out/f.html --history out/a.edn",
	"run . --real --json --for 1s",
	"sweep leaks.yaml --seeds 2 --json --cover out/a.cover",
	"prove leaks.yaml --below 60% --from 1",
	"compare leaks.yaml --knob api.MODE=a,exit --seeds 2 --csv out/a.csv --plot out/b.svg",
	"shrink leaks.yaml --runs 10 --json --output saved.yaml",
	"trace leaks.yaml", "trace leaks.yaml --why violation",
	"odds leaks.yaml --futures 2", "crashpoints leaks.yaml",
	"alerts rules.yml leaks.yaml --test out/a.yaml", "alerts rules.yml metrics.yaml --json --test out/b.yaml",
	"incidents calm.yaml --count 1 --output out/incidents",
	"explain leaks.yaml", "import compose.yaml",
}

// A new command or flag fails here until canaryLines has it.
func TestCanaryKnowsAllOutputs(t *testing.T) {
	// These run no program, except for tui. That shows the same events, states, operations and report as the page.
	exempt := []string{"check", "lesson", "museum", "new", "risks", "tui"}
	for _, c := range installed.command(io.Discard).Commands() {
		var given []string
		for _, line := range canaryLines {
			if words := strings.Fields(line); words[0] == c.Name() {
				given = append(given, words...)
			}
		}
		c.Flags().VisitAll(func(f *pflag.Flag) {
			kind, _ := pflag.UnquoteUsage(f)
			isOutput := (kind == "FILE" || kind == "DIR") && !slices.Contains(inputFlags, f.Name)
			isMissing := isOutput && !slices.Contains(given, "--"+f.Name) || takesScenario(c) && given == nil
			if isMissing && !slices.Contains(exempt, c.Name()) {
				t.Errorf("canaryLines lacks %s --%s", c.Name(), f.Name)
			}
		})
	}
}

func outputOf(t *testing.T, line string) (text string, code int) {
	t.Helper()
	var out bytes.Buffer
	code = installed.execute(t.Context(), strings.Fields(line), &out, &out)
	return out.String(), code
}

var hashInReport = regexp.MustCompile(`hash [0-9a-f]{16}`)

func TestCanary(t *testing.T) {
	inCanaryProject(t)
	if err := os.Mkdir("out", 0o700); err != nil {
		t.Fatal(err)
	}
	outputs := map[string]string{}
	for _, line := range canaryLines {
		text, code := outputOf(t, line)
		outputs[line] = text
		if code == failed && !strings.HasPrefix(line, "crashpoints") { // its error quotes the violation
			t.Errorf("%s: %.500s", line, text)
		}
	}
	err := filepath.WalkDir("out", func(path string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() {
			outputs[path], err = unpacked(path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	saved, err := os.ReadFile("saved.yaml")
	if err != nil {
		t.Fatal(err)
	}
	outputs["saved.yaml"] = strings.Replace(string(saved), "CANARY-in-url", "", 1) // the run needs what its scenario says
	outputs["the journal"] = journalOf(t, "leaks.yaml", scenarios.Values{"api.MODE": "exit", "api.OWN": "redis://:CANARY-typed@cache"})
	for name, text := range outputs {
		if at := strings.Index(text, "CANARY"); at >= 0 {
			t.Errorf("%s shows a secret: %.160q", name, text[max(0, at-100):])
		}
	}
	for _, want := range []string{"API_KEY=***", "GREETING=***", "MODE=1", "OWN=amqp://ann:***@queue"} {
		if !strings.Contains(outputs[filepath.Join("out", "a.log")], want) {
			t.Errorf("the log lacks %s", want)
		}
	}
	for name, wanted := range map[string][]string{
		filepath.Join("out", "a.otlp.json"): {"own span "},
		filepath.Join("out", "a.om"):        {`key="***_2"`, `key="***_3"`, "jobs_hidden{"},
		filepath.Join("out", "b.yaml"):      {`errors{`, `stage="production"`, `key="***_2"`},
		"the journal":                       {"api ended with exit status 2"},
	} {
		for _, want := range wanted {
			if !strings.Contains(outputs[name], want) {
				t.Errorf("%s lacks %s", name, want)
			}
		}
	}
	if text, _ := outputOf(t, "alerts rules.yml metrics.yaml"); !strings.Contains(text, "never fired: Down\n") {
		t.Errorf("the rules must see the real labels:\n%s", text)
	}
	if text, code := outputOf(t, "run saved.yaml"); code != 1 || strings.Contains(text, "not the saved run") {
		t.Errorf("the saved run does not repeat:\n%s", text)
	}
	if text, _ := outputOf(t, "run leaks.yaml --json"); !regexp.MustCompile(`of-dotenv\\"": [1-9]`).MatchString(text) {
		t.Errorf("the field prints must see the real lines:\n%s", text)
	}
}

// journalOf interrupts a sweep after its first result, and returns its journal. Commands keep none in a test.
func journalOf(t *testing.T, file string, knobs scenarios.Values) string {
	t.Helper()
	scenario, err := installed.systems.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	cache, err := os.UserCacheDir() // another folder would build the program again
	if err != nil {
		t.Fatal(err)
	}
	pattern := filepath.Join(cache, "orrery", "sweeps", "*.jsonl")
	older, _ := filepath.Glob(pattern) // the pattern is valid
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	s := scenarios.Sweep{Scenario: scenario, Options: scenarios.Options{Knobs: knobs}, From: 1, To: 1000, Workers: 1}
	s.Progress = func(sum *scenarios.Summary) {
		if sum.Done > 0 {
			interrupt()
		}
	}
	if _, err := engine.Run(ctx, s, engine.Config{Journal: true, Notes: io.Discard}); err != nil {
		t.Fatal(err)
	}
	paths, _ := filepath.Glob(pattern)
	for _, path := range paths {
		text, _ := os.ReadFile(path) // another sweep can have removed its own
		if !slices.Contains(older, path) && bytes.Contains(text, []byte(scenario.FullName())) {
			if err := os.Remove(path); err != nil {
				t.Error(err)
			}
			return string(text)
		}
	}
	t.Fatal("the sweep has left no journal")
	return ""
}

func unpacked(path string) (string, error) {
	content, err := os.ReadFile(path)
	if packed, notPacked := gzip.NewReader(bytes.NewReader(content)); notPacked == nil {
		content, err = io.ReadAll(packed)
	}
	return string(content), err
}

func TestFilesOfProject(t *testing.T) {
	inCanaryProject(t)
	for _, input := range []string{"main.go", "go.mod", ".env", "api.env", "key.txt", "compose.yaml", "data/old/a"} {
		expectExit(t, installed, "run leaks.yaml --player "+input, failed, "would replace "+input+", which this command reads")
	}
	// The second run finds the page of the first in its mount.
	first, _ := outputOf(t, "run leaks.yaml --player page.html")
	second, _ := outputOf(t, "run leaks.yaml --player page.html")
	if hash := hashInReport.FindString(first); hash == "" || hash != hashInReport.FindString(second) {
		t.Errorf("a file that no program opens has changed the run:\n%s\n%s", first, second)
	}
	const scenario = "scenario: files\ncompose: .\nprograms: {api: {env: {MODE: files}}}\nfaults: ['at 1s for 1s: crash api']\nrun: 3s"
	if err := os.WriteFile("files.yaml", []byte(scenario), 0o600); err != nil {
		t.Fatal(err)
	}
	log, _ := outputOf(t, "run files.yaml --log -")
	for _, want := range []string{
		"before: gone=g log=1 mapped=m old= a=a", "changes: m <nil> <nil> <nil> <nil> <nil>",
		"after: log=12 mapped=m new= a=a", "before: log=12 mapped=m new= a=a",
	} {
		if !strings.Contains(log, want) {
			t.Errorf("no line has %q:\n%s", want, log)
		}
	}
}
