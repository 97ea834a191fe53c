package release

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

var (
	labInList      = regexp.MustCompile(`(?m)^ +\d+ +([a-z-]+) `)
	workloadInTest = regexp.MustCompile(`(?m)^maelstrom: (\S+)`)
)

// labTests returns a line such as "lab calls loss lab-counter" for each test that orrery lab writes for a student.
func labTests(t *testing.T) (lines []string) {
	for _, lab := range labInList.FindAllStringSubmatch(orrery(t, "lab").expect(0), -1) {
		dir := filepath.Join(t.TempDir(), lab[1])
		orrery(t, "lab", lab[1], dir).expect(0)
		tests, err := filepath.Glob(filepath.Join(dir, "tests", "*.yaml"))
		must(t, err)
		for _, test := range tests {
			for _, workload := range workloadInTest.FindAllStringSubmatch(read(t, test), -1) {
				lines = append(lines, fmt.Sprintf("lab %s %s %s", lab[1], strings.TrimSuffix(filepath.Base(test), ".yaml"), workload[1]))
			}
		}
	}
	return lines
}

// protocols runs the program testdata/peer with each workload of client programs and of labs. The lines say which
// requests the program gets, and what the history makes of its answers.
func protocols(t *testing.T, labTests []string) (lines []string) {
	peer, err := filepath.Abs("testdata/peer")
	must(t, err)
	const load = "scenario: a\nprogram: %q\nknobs: {stalls: 0s}\nrun: 300ms\nsettle: 0s\nworkload: {clients: 1, every: 2ms%s}\n"
	for _, kind := range workload.Kinds {
		isolation := ""
		if kind.Name == "transactions" || kind.Name == "comments" {
			isolation = ", isolation: serializable"
		}
		file := fmt.Sprintf(load+"args: [server]\nclient: {program: %[1]q, args: [client]%[3]s}", peer, ", kind: "+kind.Name, isolation)
		lines = append(lines, converse(t, "protocol client/"+kind.Name, file)...)
	}
	var done []string
	for _, test := range labTests {
		if name := strings.Fields(test)[3]; !slices.Contains(done, name) {
			done = append(done, name)
			lines = append(lines, converse(t, "protocol "+name, fmt.Sprintf(load+"replicas: 1\nmaelstrom: %s", peer, "", name))...)
		}
	}
	return lines
}

func converse(t *testing.T, prefix, file string) (lines []string) {
	path := filepath.Join(t.TempDir(), "a.yaml")
	must(t, os.WriteFile(path, []byte(file), 0o666))
	run := prepare(t, load(t, path), scenarios.Options{Seed: 1})
	run.World.Observe(sim.ObserverFunc(func(e *sim.Event) {
		if line, ok := strings.CutPrefix(e.Text, "got "); ok {
			lines = append(lines, requestLines(prefix+" sends ", line)...)
		}
	}))
	report := run.Execute(nil)
	for _, served := range report.Served {
		lines = append(lines, fmt.Sprintf("%s takes an answer to %s as one of %s", prefix, served.Operation, served.By))
	}
	for _, op := range report.History().Ops {
		switch {
		case op.Return == checker.Never:
		case op.Outcome != checker.OutcomeOK && (op.Op == "read" || op.Op == "get"): // without an effect, any outcome is safe
		case op.Outcome != checker.OutcomeOK:
			lines = append(lines, fmt.Sprintf("%s takes %q as %v", prefix, op.Error, op.Outcome))
		case op.Op == "txn": // its output is as random as its input
			lines = append(lines, fmt.Sprintf("%s takes an answer to txn as ok", prefix))
		default:
			lines = append(lines, fmt.Sprintf("%s takes an answer to %s as ok, with %v", prefix, op.Op, op.Output))
		}
	}
	return lines
}

var stepInTxn = regexp.MustCompile(`\["([a-z]+)",`)

// requestLines returns the keys of a request, behind the name of its operation.
func requestLines(prefix, line string) []string {
	var request struct {
		F       string
		Timeout float64
		Body    struct{ Type string }
	}
	var whole any
	if json.Unmarshal([]byte(line), &request) != nil || json.Unmarshal([]byte(line), &whole) != nil {
		return []string{prefix + line}
	}
	prefix += request.F + request.Body.Type + " "
	lines := keys(prefix, whole)
	for _, step := range stepInTxn.FindAllStringSubmatch(line, -1) {
		lines = append(lines, prefix+"with the step "+step[1])
	}
	if request.Timeout > 1e8 && request.Timeout <= 1e9 { // the timeout is a second
		lines = append(lines, prefix+"with a timeout in nanoseconds")
	}
	return lines
}
