package program

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
)

// withClient returns a scenario of the store, with more fields for its client and for itself.
func withClient(client, rest string) string {
	return `
scenario: x
program: ./testdata/store
args: [serve]
env: {BUG: "", DELAY: 0s}
client: {program: ./testdata/store, args: [client, "{all:7000}"], ` + client + `}
run: 1s
settle: 1s
` + rest
}

func TestClientProgramServesEveryWorkload(t *testing.T) {
	for _, kind := range workload.Kinds {
		client := ""
		if slices.Contains(transactional, kind.Name) {
			client = "isolation: strict-serializable"
		}
		if kind.Name == "counter" {
			client = `env: {MISSING: "0"}`
		}
		p := play(t, withClient(client, "workload: {clients: 2, keys: 1, reads: 0.3, every: 200ms, kind: "+kind.Name+"}"), scenarios.Options{})
		ops := p.run.Workload.Ops()
		failed := slices.IndexFunc(ops, func(op checker.Operation) bool { return op.Outcome != checker.OutcomeOK })
		if p.Status != "ok" || len(ops) < 20 || failed >= 0 {
			t.Errorf("%s: %d operations, of which number %d failed, end as %s: %s", kind.Name, len(ops), failed, p.Status, p.Reason)
		}
	}
}

func TestLastReadsGoThroughEveryServer(t *testing.T) {
	text := withClient("", "replicas: 3\nworkload: {kind: set, clients: 1, keys: 1, every: 200ms}")
	if p := play(t, text, scenarios.Options{}); p.Status != "ok" || len(p.Untested) > 0 {
		t.Errorf("the run is %s: %s %v", p.Status, p.Reason, p.Untested)
	}
	if p := play(t, text, scenarios.Options{Knobs: scenarios.Values{"BUG": "n3"}}); !p.Failed("linearizable") {
		t.Errorf("n3 has no data, but the run is %s: %s", p.Status, p.Reason)
	}
	p := play(t, strings.Replace(text, "{all:7000}", "n1:7000", 1), scenarios.Options{})
	mustContain(t, strings.Join(p.Untested, "\n"), "the last reads did not get through n1, n2, n3")
}

func TestNoLastReadIsNotOK(t *testing.T) {
	// The only client writes nothing after its last successful read.
	const rest = "workload: {kind: register, clients: 1, keys: 1, every: 600ms}\nchecks: [linearizable]"
	for seed := range uint64(effort.Of(2, 10)) {
		p := play(t, withClient("env: {BUG: tired}", rest), scenarios.Options{Seed: seed + 1})
		ops := p.run.Workload.Ops()
		if all, _ := p.run.Workload.Unread(); !all || p.Status != "unknown" || ops[len(ops)-1].Error != "too tired" {
			t.Errorf("the run is %s: %s; its last operation is %+v", p.Status, p.Reason, ops[len(ops)-1])
		}
	}
}

func TestBadClientsEndTheRun(t *testing.T) {
	for _, c := range []struct{ client, delay, want string }{
		{"env: {BUG: chatter}", "0s", `answered "hello": expected a result such as`},
		{"env: {BUG: exit}", "0s", "the client program on c1 ended with exit status 1"},
		{"ready-within: 5s", "1h", "the client program on c1 is not ready after 5s"},
	} {
		p := play(t, withClient(c.client, "workload: {clients: 1}"), scenarios.Options{Knobs: scenarios.Values{"DELAY": c.delay}})
		mustContain(t, p.Reason, c.want, "connecting to [n1:7000]")
	}
}

func TestClientsRestart(t *testing.T) {
	const rest = "workload: {clients: 1, every: 150ms}\nfaults: [\"at 500ms for 100ms: crash c1\"]"
	p := play(t, withClient("env: {BUG: exit}, restart: on-failure", rest), scenarios.Options{})
	isCut := func(op checker.Operation) bool { return op.Error == errEnded.Error() }
	if starts := strings.Count(p.lines, "connecting to"); p.Status != "ok" || starts < 4 || !slices.ContainsFunc(p.run.Workload.Ops(), isCut) {
		t.Errorf("the run is %s after %d starts: %s", p.Status, starts, p.Reason)
	}
}

func TestFaultsCountFromReadiness(t *testing.T) {
	for _, faults := range []string{
		`faults: ["at 0s for 100ms: isolate n2"]`,
		"storm: {budget: {down: all}, families: [pause], for: 100ms-200ms}",
		"storm: {dense: true, vary: [], budget: {down: all}, families: [pause], for: 100ms-200ms}",
	} {
		o := scenarios.Options{Knobs: scenarios.Values{"DELAY": "4500ms"}}
		file := withClient("", "replicas: 2\nworkload: {clients: 1, every: 200ms}\n"+faults)
		p := play(t, file, o)
		for len(p.run.Faults.Log()) == 0 && o.Seed < 5 { // a dense storm waits for events, which depend on the version of Go
			o.Seed++
			p = play(t, file, o)
		}
		log := p.run.Faults.Log()
		if len(log) == 0 || log[0].At < 5*time.Second || p.run.Scenario.Run != 6*time.Second {
			t.Errorf("%s: the faults are %v, and end at %v", faults, log, p.run.Scenario.Run)
		}
		p.repeat(t)
	}
}

var answers = []struct{ op, line, value, problem string }{
	{"read", `{"id":1,"type":"ok","value":["7",8,"07",null]}`, `[7 8 "07" nil]`, ""},
	{"read", `{"id":1,"type":"ok","value":9007199254740993}`, "9007199254740993", ""},
	{"read", `{"id":1,"type":"ok","value":null}`, "nil", ""},
	{"write", `{"id":1,"type":"ok","value":"OK"}`, "nil", ""},
	{"read", `{"id":1,"type":"ok"}`, "", "expected data or null as the value of read"},
	{"cas", `{"id":1,"type":"ok","value":null}`, "", "expected true or false"},
	{"add-and-get", `{"id":1,"type":"ok","value":1.5}`, "", "expected the new count"},
	{"txn", `{"id":1,"type":"ok","value":[["r","k0",["1"]]]}`, `[[:r "k0" [1]]]`, ""},
	{"txn", `{"id":1,"type":"ok","value":[["r","k1",[]]]}`, "", "expected the same steps"},
	{"txn", `{"id":1,"type":"ok","value":[["r","k0",1]]}`, "", "expected the same steps"},
	{"read", `{"id":2,"type":"ok"}`, "", "expected the id of an operation"},
	{"read", `{"level":"info"}`, "", "expected the type ready, ok, fail or info"},
}

func askedFor(name string) *pipe {
	op := workload.Op{Name: name, Input: workload.Transaction([]workload.Step{{Key: "k0"}})}
	return &pipe{asked: 1, open: map[int]*question{1: {op: op}}}
}

func TestAnswersOfClients(t *testing.T) {
	for _, c := range answers {
		s := askedFor(c.op)
		switch err := s.receive(c.line); {
		case err != nil && (c.problem == "" || !strings.Contains(err.Error(), c.problem)):
			t.Errorf("%+v: %v", c, err)
		case err == nil && s.open[1].reply.value.String() != c.value:
			t.Errorf("%+v: the value is %v", c, s.open[1].reply.value)
		}
	}
}

func FuzzAnswers(f *testing.F) {
	for _, c := range answers {
		f.Add(c.op, c.line)
	}
	f.Fuzz(func(t *testing.T, op, line string) {
		s := askedFor(op)
		if s.receive(line) == nil && s.open[1].reply != nil && s.receive(line) == nil {
			t.Error("an operation has two results")
		}
	})
}
