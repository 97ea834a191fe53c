package program

import (
	"regexp"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/story"
	"github.com/orrery-sim/orrery/sim"
)

// firstViolation returns the report, with its story, of the first seed that is violated and fits.
func firstViolation(t *testing.T, text string, fits func(r *scenarios.Report) bool) *scenarios.Report {
	t.Helper()
	if testing.Short() {
		t.Skip("building a program takes too long")
	}
	s, err := parse(text)
	if err != nil {
		t.Fatal(err)
	}
	for o := (scenarios.Options{Seed: 1}); o.Seed <= 20; o.Seed++ {
		r := reportOf(t, s, o)
		if r.Outcome() != sim.Violated || fits != nil && !fits(r) {
			continue
		}
		if r.Story, err = story.Tell(t.Context(), s, o, r); err != nil {
			t.Fatal(err)
		}
		t.Logf("%s\n%v", r.Reason, r.Story)
		return r
	}
	t.Fatalf("no seed is violated:\n%s", text)
	return nil
}

func mustMatch(t *testing.T, text, pattern string) {
	t.Helper()
	if !regexp.MustCompile("(?s)" + pattern).MatchString(text) {
		t.Errorf("%s\ndoes not match %s", text, pattern)
	}
}

func TestWrongAnswerShowsValueAndTries(t *testing.T) {
	explain := func(r *scenarios.Report) string {
		var b strings.Builder
		if err := r.WriteText(&b); err != nil {
			t.Fatal(err)
		}
		return b.String()
	}
	r := firstViolation(t, `scenario: x
program: testdata/orders
env: {BUG: state}
users:
  buy:
    - {request: 'POST :8080/orders {"n": {unique}}', headers: {Token: secret}, tries: 9, save: {order: order.id}}
    - {request: "GET :8080/orders/{order}", has: {state: paid}}
stubs: {POST api.bank.example/charges: {answer: [201, 503, 503, 503, 503]}}
workload: {clients: 1}
run: 2s`, func(r *scenarios.Report) bool { return strings.Contains(explain(r), "in try 2, and gets 200") })
	mustContain(t, r.Reason, `expected paid at state, but got "open"`)
	mustMatch(t, r.Story.String(), `c1 sends POST /orders \{"n": 1000\} to n1, and gets 502\.\n`+
		`.*c1 sends POST /orders \{"n": 1000\} to n1 in try 2, and gets 200 \{"order".*\n`+
		`.*n1 answers GET /orders/\S+ of c1 with "open" at state: expected paid\.\n$`)
}

func TestPowerLossNamesItsFiles(t *testing.T) {
	const file = "scenario: x\nprogram: ./testdata/store\nargs: [index]\nfaults: [at 1s for 100ms: power-loss n1]\nrun: 2s"
	r := firstViolation(t, file, nil)
	mustMatch(t, r.Story.String(), `n1 crashes and loses 1 unsynced write, in /data/index\.\n.*the index is empty`)
}

// The query does not show the key by which the statements name the row, and other rows change meanwhile.
func TestStoryFollowsTheRow(t *testing.T) {
	needsServers(t)
	for _, field := range []string{"always", "finally"} {
		r := firstViolation(t, `scenario: x
compose: `+shopFolder+`compose.yaml
knobs: {orders.FIXED: "yes"}
users: {add: "POST :8080/stock/{key} 1"}
`+field+`: {little stock: SELECT n AS amount FROM stock WHERE n > 3 ORDER BY n DESC}
workload: {clients: 1, keys: 3, every: 50ms, timeout: 100ms}
start: 1s
run: 1s
settle: 200ms`, nil)
		told := r.Story.String()
		update := regexp.MustCompile(`UPDATE stock SET n = (\d+) WHERE item = '(k\d)' on db, .* while it serves POST /stock/(k\d) of c1\.`)
		found := update.FindAllStringSubmatch(told, -1)
		if len(found) != 4 || !strings.HasSuffix(r.Reason, "amount="+found[3][1]) {
			t.Fatalf("%s: expected the last four updates of the row:\n%s", field, told)
		}
		for _, m := range found {
			if m[2] != found[0][2] || m[3] != m[2] {
				t.Errorf("%s: the story is about several rows:\n%s", field, told)
			}
		}
	}
}

// The log has a statement only after its end, which this run does not reach.
func TestStoryNamesAnUnfinishedStatement(t *testing.T) {
	needsServers(t)
	c := puppetCase{
		routes: "START => sql CREATE TABLE stock AS SELECT 3 AS n\n/ => sql UPDATE stock SET n = -1; COMMIT; UPDATE stock SET n = 1",
		file:   "users: {buy: POST :80/}\nalways: {enough: SELECT * FROM stock WHERE n < 0}",
	}
	r := firstViolation(t, c.text(withDatabase), nil)
	mustMatch(t, r.Story.String(), `api runs UPDATE stock SET n = -1; .* on db, which commits before it ends\.\n.*n=-1\.\n$`)
}

func TestUnfinishedStatementShowsNoSecret(t *testing.T) {
	needsServers(t)
	const withToken = "compose: [testdata/puppet/compose.yaml, testdata/puppet/token.yaml]\nprograms: {api: {args: %s}}"
	c := puppetCase{
		routes: "START => sql CREATE TABLE stock AS SELECT 3 AS n\n" +
			"/ => sql UPDATE stock SET n = -1; COMMIT; UPDATE stock SET n = length('$token')",
		file: "users: {buy: POST :80/}\nalways: {enough: SELECT * FROM stock WHERE n < 0}",
	}
	r := firstViolation(t, c.text(withToken), nil)
	mustMatch(t, r.Story.String(), `length\('\*\*\*'\) on db, which commits before it ends`)
}
