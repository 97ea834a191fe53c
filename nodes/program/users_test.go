package program

import (
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/story"
)

const ordersFile = `scenario: orders
programs:
  orders: {program: testdata/orders, env: {BUG: none}}
users:
  buy:
    - 'POST orders:8080/orders {"n": {unique}}'
    - {headers: {Token: secret}, tries: 2}
    - save: {order: order.id}
    - request: GET orders:8080/orders/{order}
      expect: 200
      has: {state: paid, id: "{order}"}
  look:
    - GET :8080/orders/{user}
    - expect: [200, 404]
stubs:
  POST api.bank.example/charges:
    answer: ['201 {"id": {unique}}', 201, 503]
    delay: uniform 10ms 150ms
    idempotency-key: Idempotency-Key
    at-most: 1
    per: order
workload: {clients: 2, every: 50ms}
run: 1s
settle: 1s
`

var ordersOnce = sync.OnceValues(func() (*scenarios.Scenario, error) { return parse(ordersFile) })

func TestUsersAndStubs(t *testing.T) {
	if testing.Short() {
		t.Skip("building a program takes too long")
	}
	s, err := ordersOnce()
	if err != nil {
		t.Fatal(err)
	}
	const panicked = "violated program: a handler of orders panicked at orders/main.go:66: assignment to entry in nil map"
	for _, c := range []struct{ bug, want, more string }{
		{"none", "ok", ""},
		{"forget", "violated expected: orders answered GET /orders/a%20%22b%22%2F", "with 404 404 page not found: expected status 200"},
		{"state", "violated expected: orders answered GET", `"state":"open"}: expected paid at state`},
		{"twice", "violated calls: api.bank.example has carried out POST /charges with order ", " 2 times, first at "},
		{"refund", "unknown the field stubs has no answer for POST api.bank.example/charges/refund", ""},
		{"assert", `violated always orders are paid: it fails on orders at cmd/pay.go:45 with {"n":1}`, ""},
		{"unreachable", "violated always unreachable no way: it fails on orders at cmd/pay.go:45", ""},
		{"panic", panicked, ""},
		{"json-panic", panicked, ""},
	} {
		r := reportOf(t, s, scenarios.Options{Seed: 1, Knobs: scenarios.Values{"orders.BUG": c.bug}})
		mustContain(t, r.Status+" "+r.Reason, c.want, c.more)
		if c.bug != "none" {
			continue
		}
		bought := 0
		for _, op := range r.History().Ops {
			if op.Op == "buy" && op.Outcome == checker.OutcomeOK {
				bought++
			}
		}
		if m := r.Measures[0]; bought < 5 || m.Name != "post-api-bank-example-charges" || int(m.Value) <= bought {
			t.Errorf("%d orders, of which some need a retry, and the measure %+v", bought, m)
		}
		mustContain(t, fmt.Sprint(r.ChecksWith(checker.OK)), expected, stubCalls)
		free, declared := r.Assertions["sometimes an order is free"]
		if !declared || free > 0 || r.Assertions["sometimes reached the answer"] == 0 {
			t.Errorf("the assertions are %v", r.Assertions)
		}
	}
}

func TestOperationsWithJSON(t *testing.T) {
	if !effort.All() {
		t.Skip("each file loads its program")
	}
	const counter = `scenario: x
program: testdata/orders
http:
  headers: {Token: secret}
  read: {request: "GET :8080/count", value: sums.0.total}
  add-and-get: {request: 'POST :8080/count {"by": {value}}', value: sums.0.total}
workload: {kind: counter, clients: 2, keys: 1}
run: 500ms
settle: 500ms`
	for _, c := range []struct{ old, new, want string }{
		{"", "", "ok"},
		{", value: sums.0.total", "", `unknown n1 answered read with the object {"sums":[{"total":0}]}: name the field with the value`},
		{"sums.0.total", "total", "which has no JSON value at total"},
		{"secret", "wrong", "HTTP status 415"},
	} {
		p := play(t, strings.ReplaceAll(counter, c.old, c.new), scenarios.Options{})
		mustContain(t, fmt.Sprint(p.Status, " ", p.Reason, p.Errors), c.want)
	}
	p := play(t, ordersFile+"panics: allow\nknobs: {orders.BUG: panic}", scenarios.Options{})
	if p.Failed("program") || !strings.Contains(p.lines, "panic serving") {
		t.Errorf("the panics are allowed, but the run is %s: %s", p.Status, p.Reason)
	}
}

var userMistakes = []struct{ text, want string }{
	{"users: {a: [{expect: 200}]}", "x.yaml:2:13: users: expected a request first"},
	{"users: {a b: GET :80/}", `x.yaml:2:9: users: "a b" is no name`},
	{"users: {a: 'GET :80/{ordr}'}", "x.yaml:2:12: there is no placeholder {ordr}, only {key}, {unique}, {user}"},
	{"users: {a: [{request: 'GET :80/{id}', save: {id: id}}]}", "there is no placeholder {id}"},
	{"users:\n  a:\n    - POST :80/ {\"n\": a{ordr}}", "there is no placeholder {ordr}"}, // the colon needs no quotes
	{"users: {a: [GET db:80/]}", `x.yaml:2:13: "db" is no name in the field programs`},
	{"users: {a: [GET :80/, {expcet: 200}]}", `unknown field of a request "expcet"`},
	{"users: {a: [GET :80/, {expect: fine}]}", "x.yaml:2:32: expect: expected a status"},
	{"users: {a: [GET :80/, {has: {id: {key}}}]}", "has: expected a text, in quotes if it begins with a brace"},
	{"users: {a: [GET :80/, {tries: 0}]}", "tries: expected a number from 1 to 10"},
	{"users: {a: [GET :80/, {headers: {a b: c}}]}", `headers: "a b" is no name of a header`},
	{"users: {a: GET :80/}\nhttp: {get: GET :80/, post: POST :80/}", `the field "http" or the field users, not both`},
	{"http: {get: {value: n}, post: POST :80/}", `x.yaml:2:13: field "request" is missing`},
	{"stubs: {GET /x: 200}", `x.yaml:2:9: "GET /x" is not a request`},
	{"stubs: {GET n1/x: 200}", "n1 is the name of a program or a client"},
	{"stubs: {GET bank/x: fine}", "x.yaml:2:21: answer: expected a status"},
	{"stubs: {GET bank/x: {delay: soon}}", "x.yaml:2:29: delay: "},
	{"stubs: {GET bank/x: {per: id}}", "per: it only applies to the field at-most"},
	{"http: {read: {request: 'GET :80/', none: {}}, write: PUT :80/}", "x.yaml:2:42: none: expected a text"},
	{"http: {read: GET :80/, write: {request: 'PUT :80/', none: 0}}", "none: it only applies to the operations read and dequeue"},
	{"panics: yes", "x.yaml:2:9: panics: expected fail or allow"},
}

func TestMistakesOfUsers(t *testing.T) {
	for _, c := range userMistakes {
		if _, err := parse("program: x\n" + c.text + "\nscenario: x\nrun: 1s"); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s\nthe error is\n%v\nwant\n%s", c.text, err, c.want)
		}
	}
}

// FuzzUsers ends each file with an error, so that no program is built.
func FuzzUsers(f *testing.F) {
	for _, c := range userMistakes {
		f.Add(c.text)
	}
	f.Add(ordersFile)
	f.Fuzz(func(t *testing.T, text string) {
		if _, err := parse("panics: never\n" + text); err == nil {
			t.Error("no error")
		}
	})
}

func TestFillBody(t *testing.T) {
	values := map[string]string{"id": `a"b`, "n": "7", "list": `["x"]`}
	for text, want := range map[string]string{
		`{"id": "<{id}>", "n": {n}, "l": {list}}`: `{"id": "<a\"b>", "n": 7, "l": ["x"]} true`,
		`["\\", "{id}"]`:    `["\\", "a\"b"] true`,
		`id="{id}" {other}`: `id="a"b" {other} false`,
		`{n}`:               `7 false`,
	} {
		if body, isJSON := fillBody(text, values); fmt.Sprint(body, " ", isJSON) != want {
			t.Errorf("%s gives %s %v, expected %s", text, body, isJSON, want)
		}
	}
}

// A server that keeps its data in memory restarts. Clients are programs, so their answers come a while before their results.
func TestStoriesOfLostData(t *testing.T) {
	if !effort.All() {
		t.Skip("it loads two programs")
	}
	s, err := parse(withClient("", "workload: {clients: 2, keys: 1, reads: 0.3, every: 100ms}\nfaults: [at 600ms: restart n1]"))
	if err != nil {
		t.Fatal(err)
	}
	for kind, want := range map[string][]string{
		"set":      {" to k0, and n1 confirms it", "additions that go missing", "from n1, and the set lacks ", "such as 100"},
		"counter":  {"raises k0 to 1, and n1 confirms it", "confirmed additions"},
		"queue":    {" to k0, and n1 confirms it", "No client ever gets "},
		"register": {"and n1 confirms it", "a stale read"},
	} {
		s.Workload.Kind = kind
		o := scenarios.Options{Seed: 1}
		for ; o.Seed < 10 && !reportOf(t, s, o).Failed("linearizable"); o.Seed++ {
		}
		told, err := story.Tell(t.Context(), s, o, reportOf(t, s, o))
		if err != nil || told == nil {
			t.Fatalf("%s has no story: %v", kind, err)
		}
		t.Log(told.Sentences)
		mustContain(t, fmt.Sprint(told.Sentences), append(want, "n1 restarts")...)
	}
}
