package cmd

import (
	"bytes"
	"compress/gzip"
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

	"github.com/orrery-sim/orrery/internal/dev/effort"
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
	tree := fstest.MapFS{}
	for name, text := range map[string]string{
		"main.go": string(source), "go.mod": "module example.com/canary\n\ngo 1.26\n",
		".env": "API_KEY=CANARY-of-dotenv\nFLAG=CANARY-argument", "api.env": "GREETING=CANARY-of-file", "key.txt": "CANARY-secret",
		"data/log": "1", "data/gone": "g", "data/mapped": "m", "data/old/a": "a",
		"compose.yaml": `services:
  api:
    build: .
    command: [api, "${FLAG}"]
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
workload: {clients: 2, every: 100ms}
faults: ["at 300ms for 100ms: crash api"]
run: 1s
settle: 0s`,
		"unreadable.yaml": "scenario: unreadable\ncompose: .\nhttp: {read: 'GET :8080/{key}', write: 'PUT :8080/{key} {value}'}\nrun: 1s",
		"users.yaml":      "scenario: users\ncompose: .\nusers: {look: [{request: GET :8080/, expect: 404}]}\nrun: 1s",
		"calm.yaml":       "scenario: calm\ncompose: .\nhttp: {get: GET :8080/, post: GET :8080/}\nworkload: {clients: 2, every: 100ms}",
		"rules.yml":       "groups: [{name: a, rules: [{alert: Down, expr: up == 0}]}]",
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
	"alerts rules.yml leaks.yaml --test out/a.yaml",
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
	if text, code := outputOf(t, "run saved.yaml"); code != 1 || strings.Contains(text, "not the saved run") {
		t.Errorf("the saved run does not repeat:\n%s", text)
	}
	if text, _ := outputOf(t, "run leaks.yaml --json"); !regexp.MustCompile(`of-dotenv\\"": [1-9]`).MatchString(text) {
		t.Errorf("the field prints must see the real lines:\n%s", text)
	}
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
