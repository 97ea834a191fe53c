package program

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/internal/result/control"
	"github.com/orrery-sim/orrery/scenarios"
)

// checkControls plants all controls of a scenario in a few seeds, and compares their outcomes.
func checkControls(t *testing.T, text string, want ...string) []control.Result {
	t.Helper()
	if testing.Short() {
		t.Skip("building a program takes too long")
	}
	s, err := parse(text)
	if err != nil {
		t.Fatal(err)
	}
	before := reportOf(t, s, scenarios.Options{Seed: 1})
	if before.Status != "ok" {
		t.Fatalf("without a control, the run is %s: %s", before.Status, before.Reason)
	}
	proof := scenarios.Sweep{Scenario: s, From: 1, To: 2, Workers: 1}
	results := control.Run(t.Context(), proof, &scenarios.Summary{From: 1, To: 2}, func(int) {})
	var got []string
	for _, r := range results {
		got = append(got, strings.Join(strings.Fields(fmt.Sprint(r.Name, " ", r.Target, " ", r.Outcome, " ", r.Check)), " "))
	}
	if !slices.Equal(got, want) {
		t.Errorf("%s\nexpected %q, got %q:\n%+v", text, want, got, results)
	}
	if after := reportOf(t, s, scenarios.Options{Seed: 1}); after.Hash != before.Hash {
		t.Errorf("the hash is %s before the controls, and %s after them", before.Hash, after.Hash)
	}
	return results
}

func TestControlsOfUsers(t *testing.T) {
	results := checkControls(t, `scenario: x
program: testdata/orders
users:
  buy:
    - {request: 'POST :8080/orders {"n": {unique}}', headers: {Token: secret}, save: {order: order.id}}
    - {request: "GET :8080/orders/{order}", expect: 200}
  count:
    - {request: 'POST :8080/count {"by": 1}', headers: {Token: secret}, expect: 200}
    - {request: "GET :8080/count", expect: 200}
stubs: {POST api.bank.example/charges: 201}
workload: {clients: 2, every: 30ms}
run: 400ms
settle: 100ms`,
		"lost-write POST :8080/orders noticed expected", "lost-write POST :8080/count missed",
		"runs-twice POST :8080/orders missed", "runs-twice POST :8080/count missed",
		"stale-read GET :8080/orders/{order} no hit", "stale-read GET :8080/count missed", "no-sync no hit")
	mustContain(t, results[2].Statement, "unless the service recognized the repeats")
	mustContain(t, results[3].Statement, "It would not have noticed a request that runs twice. No check failed after ")
}

// The check ends the run before the repeat has its answer.
func TestControlsSeeAnImmediateFailure(t *testing.T) {
	c := puppetCase{
		routes: `/pay => post http://bank/charges {"order": $body}`,
		file:   "users: {buy: 'POST :80/pay {unique}'}\nstubs: {POST bank/charges: {at-most: 1, per: order}}",
	}
	checkControls(t, c.text(alone),
		"lost-write POST :80/pay missed", "runs-twice POST :80/pay noticed calls", "stale-read does not apply", "no-sync no hit")
}

func TestControlsOfHTTP(t *testing.T) {
	const file = `scenario: kv
program: ../../docs/kv
args: [-peers, "{all:8080}"]
env: {SYNC: "yes"}
http: {read: "GET :8080/kv/{key}", write: "PUT :8080/kv/{key} {value}"}
workload: {clients: 1, keys: 10, every: 15ms}
run: 500ms
settle: 300ms
`
	others := []string{"lost-write noticed linearizable", "runs-twice harmless", "stale-read noticed linearizable"}
	checkControls(t, file+"faults: [at 400ms: restart n1]", append(others, "no-sync noticed linearizable")...)
	if effort.All() {
		results := checkControls(t, file+"faults: [at 400ms for 10ms: kill n1]", append(others, "no-sync missed")...)
		mustContain(t, results[3].Statement, "no server lost power after a sync")
	}
}

func TestControlsOfClientPrograms(t *testing.T) {
	const noticed = "noticed linearizable"
	cases := []struct{ kind, client, lost, twice, stale string }{
		{"counter", `env: {MISSING: "0"}`, noticed, noticed, noticed},
		{"transactions", "isolation: strict-serializable", "noticed isolation", "noticed isolation", "noticed isolation"},
		{"queue", "", noticed, noticed, noticed},
		{"lock", "", noticed, "harmless", "does not apply"},
	}
	for _, c := range cases[:effort.Of(1, len(cases))] {
		text := withClient(c.client, "workload: {clients: 2, keys: 1, every: 80ms, kind: "+c.kind+"}")
		checkControls(t, text, "lost-write "+c.lost, "runs-twice "+c.twice, "stale-read "+c.stale, "no-sync no hit")
	}
}

func TestControlsThatDoNotApply(t *testing.T) {
	checkControls(t, "scenario: x\nprogram: testdata/c/echo.wasm\nmaelstrom: echo\nrun: 1s\nsettle: 1s",
		"lost-write does not apply", "runs-twice does not apply", "stale-read does not apply", "no-sync no hit")
}

func TestUnusedID(t *testing.T) {
	for raw, want := range map[string]string{
		`17`:                                     `1000018`,
		`"order-17a"`:                            `"order-1000018a"`,
		`"abc"`:                                  `"abc1"`,
		`"5f0c2a9e-7d41-4b6a-9c3e-0a1b2c3d4e5f"`: `"5f0c2a9e-7d41-4b6a-9c3e-0a1b2c900001"`,
	} {
		if got := unusedID(raw, 1); got != want {
			t.Errorf("%s becomes %s, expected %s", raw, got, want)
		}
	}
}
