package program

import (
	"context"
	"regexp"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/cmd/testmain"
	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/nodes/program/internal/installed"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/story"
	"github.com/orrery-sim/orrery/sim"
)

func TestComposeStartsInOrder(t *testing.T) {
	if !effort.All() {
		t.Skip("it builds a program")
	}
	p := play(t, "scenario: order\ncompose: testdata/compose/compose.yaml\nrun: 4s\nsettle: 1s", scenarios.Options{})
	for _, want := range []string{
		`migrate: second 0 in /empty: "" "" 1`, `auth: second 1 in /: "" "" 1`, `api: second 3 in /app: "hello" "{name}" 1`,
	} {
		if !strings.Contains(p.lines, want) {
			t.Errorf("no line has %s:\n%s", want, p.lines)
		}
	}
	p.repeat(t)
}

const shopFolder = "../../docs/services/"

// needsServers skips a test unless this machine can run the shop.
func needsServers(t *testing.T) {
	t.Helper()
	if !effort.All() {
		t.Skip("it builds two services")
	}
	effort.Program(t, "pg_createcluster", "postgresql")
	if _, err := installed.Prepare(installed.Spec{Kind: installed.Redis}); err != nil {
		effort.Missing(t, err.Error())
	}
}

func runOnce(t *testing.T, s *scenarios.Scenario, o scenarios.Options) *scenarios.Report {
	t.Helper()
	r, err := scenarios.NewRun(s, o)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	return r.Execute(nil)
}

func TestShop(t *testing.T) {
	needsServers(t)
	const seeds = 40
	for name, tells := range map[string]string{
		"stock":   `(?s)SELECT n FROM stock.*(SELECT n.*UPDATE stock|UPDATE stock.*SELECT n).*UPDATE stock`,
		"price":   `(?s)SELECT cents.*INSERT INTO prices.*HSET price:`,
		"invoice": `(?s)SELECT count.*SELECT count.*INSERT INTO invoices.*INSERT INTO invoices`,
		"order":   `(?s)INSERT INTO charges.*INSERT INTO charges`,
	} {
		t.Run(name, func(t *testing.T) {
			s, err := scenarios.Catalog{System}.Load(shopFolder + name + ".yaml")
			if err != nil {
				t.Fatal(err)
			}
			o := scenarios.Options{Seed: 1}
			report := runOnce(t, s, o)
			for ; report.Outcome() != sim.Violated && o.Seed < seeds; report = runOnce(t, s, o) {
				o.Seed++
			}
			told, err := story.Tell(context.Background(), s, o, report) // it also checks that the run repeats
			t.Logf("seed %d:\n%v", o.Seed, told)
			if err != nil || told == nil || !regexp.MustCompile(tells).MatchString(told.String()) {
				t.Errorf("seed %d is %s: %s\n%v\n%v", o.Seed, report.Status, report.Reason, told, err)
			}
			o.Knobs = scenarios.Values{"orders.FIXED": "yes"}
			if fixed := runOnce(t, s, o); fixed.Outcome() != sim.OK {
				t.Errorf("seed %d of the fixed shop is %s: %s", o.Seed, fixed.Status, fixed.Reason)
			}
		})
	}
}

func TestPromises(t *testing.T) {
	needsServers(t)
	p := play(t, `scenario: promises
compose: `+shopFolder+`compose.yaml
http: {get: "POST :8080/order", post: "POST :8080/order"}
always:
  holds: SELECT FROM charges WHERE order_id = ''
  unused: SELECT FROM invoices WHERE number < 0
  misspelt: SELECT FROM charge
  writes: DELETE FROM charges RETURNING 1
  two: SELECT FROM charges; SELECT 1
finally:
  late: {db: "SELECT FROM charges HAVING count(*) > 3", rows: 1}
  never: SELECT count(*) > 3 AS many FROM charges
workload: {clients: 2, every: 200ms}
faults: ["at 500ms for 100ms: crash db"]
run: 1s
settle: 1s`, scenarios.Options{})
	want := map[string]string{
		"holds": "ok  changes of its tables", "unused": "not tested no change of its tables", "late": "ok  changes of its tables",
		"misspelt": `unknown the query fails: relation "charge" does not exist`,
		"writes":   "unknown the query fails: cannot execute DELETE in a read-only transaction",
		"two":      "unknown the query fails: expected one statement",
		"never":    "violated the query returns 1 row, expected 0: many=t",
	}
	for _, c := range p.Checks {
		got := c.Verdict.String() + " " + c.Reason + " " + strings.TrimLeft(c.Evidence, "0123456789 ")
		if !strings.HasPrefix(got, want[c.Check]) {
			t.Errorf("%s: got %q, want %q", c.Check, got, want[c.Check])
		}
		delete(want, c.Check)
	}
	if len(want) > 0 || !strings.Contains(strings.Join(p.Notes, "\n"), "db is the installed PostgreSQL 1") {
		t.Errorf("these checks are missing: %v, and the notes are %q", want, p.Notes)
	}
	p.repeat(t)
}

func TestReal(t *testing.T) {
	needsServers(t)
	s, err := scenarios.Catalog{System}.LoadReal(shopFolder + "compose.yaml")
	if err != nil {
		t.Fatal(err)
	}
	report := runOnce(t, s, scenarios.Options{Seed: 1})
	if report.Outcome() != sim.OK || len(report.History().Ops) == 0 || !strings.HasSuffix(report.Command, "compose.yaml --real --seed 1") {
		t.Errorf("%s after %d operations: %s\n%s", report.Status, len(report.History().Ops), report.Reason, report.Command)
	}
}

// docs/guides/go-test.md shows this test.
func TestFixedStock(t *testing.T) {
	needsServers(t)
	s, err := scenarios.Catalog{System}.Load(shopFolder + "stock.yaml")
	if err != nil {
		t.Fatal(err)
	}
	fixed := scenarios.Options{Knobs: scenarios.Values{"orders.FIXED": "yes"}}
	testmain.Sweep(t, scenarios.Sweep{Scenario: s, Options: fixed, From: 1, To: 4, Proof: true})
}
