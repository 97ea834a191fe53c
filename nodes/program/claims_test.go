package program

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/scenarios"
)

// puppetCase is a scenario with the program testdata/puppet, and what its first seed must show.
type puppetCase struct {
	name   string
	routes string // one on each line
	file   string // further fields
	want   string // a pattern for the outcome with its reason, the untested claims and the blind spots
}

// text returns the file, in which programs describes the servers with %s for their arguments.
func (c puppetCase) text(programs string) string {
	var args []string
	for route := range strings.SplitSeq(c.routes, "\n") {
		args = append(args, strconv.Quote(strings.TrimSpace(route)))
	}
	text := fmt.Sprintf("scenario: x\n"+programs+"\n%s\n", "["+strings.Join(args, ", ")+"]", c.file)
	for _, line := range []string{"workload: {clients: 2, keys: 2, every: 100ms}", "run: 500ms", "settle: 500ms"} {
		if field, _, _ := strings.Cut(line, " "); !strings.Contains(text, "\n"+field) {
			text += line + "\n"
		}
	}
	return text
}

const (
	alone        = "program: ./testdata/puppet\nargs: %s"
	withDatabase = "compose: testdata/puppet/compose.yaml\nprograms: {api: {args: %s}}"
)

// checkCases runs the cases, or the first of them in a quick test.
func checkCases(t *testing.T, programs string, quick int, cases []puppetCase) {
	t.Helper()
	for _, c := range cases[:effort.Of(quick, len(cases))] {
		t.Run(c.name, func(t *testing.T) {
			p := play(t, c.text(programs), scenarios.Options{Seed: 1})
			got := strings.TrimSpace(p.Status + " " + p.Reason)
			for _, claim := range p.Claims {
				if claim.Chances == 0 {
					got += "\nuntested: " + claim.Name + ": " + claim.Reason
				}
			}
			for _, spot := range p.Untested {
				got += "\nnote: " + spot
			}
			if !regexp.MustCompile("(?s)^" + c.want).MatchString(got) {
				t.Errorf("the run is\n%s\nexpected\n%s", got, c.want)
			}
			if untested := strings.Contains(got, "\nuntested: "); p.Status == "ok" && untested != (p.Strict() != nil) {
				t.Errorf("--strict says %v about\n%s", p.Strict(), got)
			}
		})
	}
}

func TestClaimsOfUsers(t *testing.T) {
	const buy = "users: {buy: [{request: 'POST :80/buy', expect: [200, 409]}, {request: 'POST :80/pay', has: {price: 9.90}}]}"
	checkCases(t, alone, 3, []puppetCase{
		{"sound", "/buy\n/pay => say 200 {\"price\": 9.9}", buy, `ok$`},
		{"never reached", "/buy => say 409\n/pay", buy,
			`unknown not tested: step 2 of buy \(POST :80/pay\): it was never sent, since step 1 ended with HTTP status 409`},
		{"always fails", "/buy\n/pay => say 500", buy + "\nchecks: [program]", `unknown not tested: step 2 of buy .* last with HTTP status 500`},
		{"another price", "/buy\n/pay => say 200 {\"price\": 9.9000000000000001}", buy, `violated expected`},
		{"only the second status", "/buy => say 409\n/look", "users: {buy: [{request: 'POST :80/buy', expect: [200, 409]}], look: GET :80/look}",
			`ok\nuntested: step 1 of buy`},
		{"always 404", "/post", "http: {get: GET :80/nothing, post: POST :80/post}", `unknown not tested: get \(GET :80/nothing\).* status 404`},
		{"early hints", "/", "users: {a: {request: 'GET :80/?hints', expect: 200}}", `ok$`},
		{"no posts wanted", "/", "http: {get: GET :80/, post: POST :80/}\nworkload: {reads: 1}", `ok$`},
		{"a step stops working", "/buy\n/pay => if restarted => say 500 => say 200 {\"price\": 9.9}",
			buy + "\nchecks: [program]\nfaults: [at 400ms: restart n1]\nsettle: 1s", `unknown step 2 of buy \(POST :80/pay\) stopped working`},
		{"printed only at the start", "START => print replayed\n/", "users: {a: GET :80/}\nprints: {sometimes: replayed, never: corrupt}",
			`ok\nuntested: sometimes a line has "replayed": it was reached only before the clients started$`},
		{"a line without an end", "/ => begin corrupt", "users: {a: GET :80/}\nprints: {never: corrupt}", `violated always no line has`},
		{"a text for a truth", `/ => say 200 {"paid": "true"}`, "users: {a: [GET :80/, has: {paid: true}]}",
			`violated expected: .* got "true"`},
		{"a truth and a list", `/ => say 200 {"a": true, "b": "true", "c": [1.0]}`,
			`users: {a: [GET :80/, has: {a: true, b: "true", c: "[1]"}]}`, `ok$`},
		{"no ID", `/ => say 200 {"id": null}`, "users: {a: [POST :80/, save: {id: id}, 'GET :80/{id}']}",
			`violated expected: .* value at id`},
		{"no cursor", `/ => say 200 {"id": ""}`, "users: {a: [GET :80/, save: {id: id}, 'GET :80/?after={id}']}", `ok$`},
		{"declined after a restart", "/buy => if restarted => say 409\n/pay => say 200 {\"price\": 9.9}",
			buy + "\nfaults: [at 400ms: restart n1]", `ok\nnote: step 1 of buy .* never got the status 200 after the faults$`},
		{"prints nothing", "/", "users: {a: GET :80/}\nprints: {never: corrupt}", `ok\nuntested: always no line .*: no server printed a line$`},
	})
}

func TestClaimsOfStubs(t *testing.T) {
	const (
		users  = "users: {buy: 'POST :80/pay {unique}'}\n"
		once   = users + "stubs: {POST bank/charges: {at-most: 1, per: order}}"
		charge = ` => post http://bank/charges {"order": $body}`
	)
	checkCases(t, alone, 1, []puppetCase{
		{"retry with a query", `/pay => post http://bank/charges?try=1 {"order": $body} => post http://bank/charges?try=2 {"order": "$body"}`,
			once, `violated calls: bank has carried out POST /charges with order \d+ 2 times`},
		{"sound", "/pay" + charge, once, `ok$`},
		{"one key for all orders", "/pay" + charge, users + "stubs: {POST bank/charges: {at-most: 1, per: order, idempotency-key: Key}}",
			`ok\nnote: the stub POST bank/charges did not carry out some calls`},
		{"order in the query", "/pay => post http://bank/charges?order=$body", once, `ok$`},
		{"order in a form", "/pay => post http://bank/charges order=$body&sum=1", once, `ok$`},
		{"without per", "/pay => post http://bank/charges?order=$body", users + "stubs: {POST bank/charges: {at-most: 1}}",
			`violated calls: .* name it in the field per`},
		{"never succeeds", "/pay" + charge + charge, users + "stubs: {POST bank/charges: {answer: 503, at-most: 1}}",
			`unknown .*not tested: the stub POST bank/charges: it carried out none of \d+ calls`},
		{"hidden", "/pay" + charge + charge, users + "stubs: {POST bank/*: 200, POST bank/charges: {at-most: 1}}",
			`unknown .*not tested: the stub POST bank/charges: the earlier stub POST bank/\* takes its calls`},
		{"called at the start", "START => post http://bank/charges\n/pay", users + "stubs: {POST bank/charges: 200}",
			`ok\nuntested: the stub POST bank/charges: it was called only before the clients started$`},
	})
}

func TestEveryServerIsJudged(t *testing.T) {
	const (
		replicas = "replicas: 2\nrestart: always\nfaults: [at 300ms: restart n2]\n"
		get      = replicas + "http: {get: GET :80/, post: POST :80/}\n"
		users    = replicas + "users: {look: [GET :80/, {tries: 5}]}\n"
		two      = replicas + "users: {look: GET :80/look, pay: POST :80/pay}\n"

		store    = "PUT / => put\nGET / => if new => say 404 => say 200 $value"
		register = "replicas: 2\nhttp: {read: 'GET :80/{key}', write: 'PUT :80/{key} {value}'}\nworkload: {clients: 1, keys: 2}"
	)
	checkCases(t, alone, 3, []puppetCase{
		{"a replica stores nothing", store, register, `violated linearizable`},
		{"crash loop", "START => if n2 restarted => exit 1 the store is damaged\n/", get,
			`violated program: n2 still fails at each start after the faults. It has exited \d+ times, last with status 1: the store is damaged`},
		{"sound", "/", users, `ok$`},
		{"loop with status 0", "START => if n2 restarted => exit 0 bye\n/", get, `violated program: n2 still fails .* status 0: bye`},
		{"renews itself", "/end => exit 0 bye\n/",
			"restart: always\nhttp: {get: GET :80/, post: POST :80/end}\nchecks: [program]\nworkload: {reads: 0.8}\nsettle: 2s",
			`unknown not tested: post`},
		{"loop without the check", "START => if n2 restarted => exit 1 damaged\n/", get + "checks: [progress]", `unknown n2 still fails`},
		{"never ready", "START => exit 3 dirty version\n/", "restart: always 1s\nusers: {look: GET :80/}",
			`violated program: n1 is not ready after 30s: .* has exited \d+ times, last with status 3: dirty version`},
		{"hangs at its start", "START => if n2 restarted => sleep 1h\n/", get + "settle: 3s", `unknown n2 does not listen again`},
		{"always an error", "/ => if n2 => say 500", users + "settle: 2s", `unknown not tested: answers of n2 after the faults`},
		{"errors after a restart", "/ => if n2 restarted => say 500", users + "settle: 2s", `unknown n2 stopped working`},
		{"errors for a client that has left", "/ => if n2 restarted => say 500", get,
			`ok\nuntested: answers of n2 after the faults: it was asked`},
		{"clients come back", "/", get, `ok$`},
		{"standby", "/ => if n2 => say 503", users + "settle: 2s", `ok\nuntested: answers of n2 after the faults.* take over$`},
		{"one step fails at one replica", "/look\n/pay => if n2 => say 500", two + "settle: 3s",
			`unknown not tested: step 1 of pay \(POST :80/pay\) at n2: it was sent`},
		{"one step stops at one replica", "/look\n/pay => if n2 restarted => say 500", two + "settle: 10s",
			`unknown step 1 of pay \(POST :80/pay\) at n2 stopped working`},
		{"posts fail at one replica", "GET /\nPOST / => if n2 => say 500", get, `ok\n.*untested: post \(POST :80/\) at n2`},
		{"a follower declines posts", "GET /\nPOST / => if n2 => say 503", get + "workload: {reads: 0.8, every: 20ms}", `ok$`},
	})
}

func TestServersWithoutClientsAreJudged(t *testing.T) {
	const (
		programs = "programs: {api: {program: ./testdata/puppet, args: [/]}, " +
			"back: {program: ./testdata/puppet, restart: always 100ms, args: %s}}"
		file = "front: api\nusers: {look: GET :80/}\nfaults: [at 400ms: restart back]\nsettle: 3s"
	)
	checkCases(t, programs, 0, []puppetCase{
		{"sound", "/", file, `ok$`},
		{"a job that repeats", "START => sleep 10ms => exit 0 done", file, `ok$`},
		{"a worker gives up", "START => if restarted => exit 0 locked => sleep 1h", file,
			`unknown back ran until a fault.* status 0: locked`},
		{"a backend gives up", "START => if restarted => exit 0 locked\n/", file, `violated program: back still fails at each start`},
		{"a backend hangs", "START => if restarted => sleep 1h\n/", file, `unknown back does not listen again`},
	})
}

func TestUnreadableAnswersAreNoViolation(t *testing.T) {
	register := func(read string) string {
		return "http: {write: 'PUT :80/{key} {value}', read: {request: 'GET :80/{key}', " + read + "}}\nworkload: {clients: 1, keys: 4}"
	}
	store := func(none, some string) string {
		return "PUT / => put\nGET / => if new => say " + none + " => say 200 " + some
	}
	object := store(`200 {"$key": ""}`, `{"$key": "$value"}`)
	checkCases(t, alone, 2, []puppetCase{
		{"empty text", object, register(`value: "{key}"`), `unknown n1 answered read with .* add none: "" to read`},
		{"none", object, register(`value: "{key}", none: ""`), `ok$`},
		{"zero", store("200 0", "$value"), register("headers: {}"), `unknown .* add none: "0" to read`},
		{"an error for none", store("500 no $key", "$value.0"), register(`none: "no {key}"`), `ok$`},
		{"none hides no loss", "PUT /\nGET / => say 200 0", register("none: 0"), `violated linearizable`},
		{"a page", store("404", "<b>$value</b>"), register("headers: {}"), `unknown .* expects a number that a client wrote`},
	})
}

func TestQueriesSeeEveryCommit(t *testing.T) {
	needsServers(t)
	const (
		table     = "START => sql CREATE TABLE stock AS SELECT 3 AS n\n"
		procedure = "DO $$ BEGIN UPDATE stock SET n = n - 10; COMMIT; UPDATE stock SET n = n + 10; END $$"
		two       = "BEGIN; UPDATE stock SET n = n - 10; COMMIT; BEGIN; UPDATE stock SET n = n + 10; COMMIT"
		async     = "START => sql ALTER ROLE postgres SET synchronous_commit TO off\n"
		users     = "users: {buy: POST :80/}\n"
		file      = users + "always: {enough: SELECT * FROM stock WHERE n < 0}\n"
	)
	checkCases(t, withDatabase, 0, []puppetCase{
		{"sound", table + "/ => sql " + strings.ReplaceAll(procedure, "10", "1"), file, `ok$`},
		{"procedure", table + "/ => sql " + procedure, file, `violated enough: .* n=-7`},
		{"with notices", table + "/ => sql " + strings.Replace(procedure, "COMMIT", "RAISE NOTICE 'a'; COMMIT", 1), file, `violated enough`},
		{"two in a message", table + "/ => sql " + two, file, `violated enough: .* n=-7`},
		{"without syncs", table + async + "/ => sql " + procedure, file,
			`unknown .*untested: enough: some commits were not seen: with synchronous_commit off`},
		{"two in a message without syncs", table + async + "/ => sql " + two, file,
			`unknown .*untested: enough: some commits were not seen`},
		{"the second without BEGIN", table + async + "/ => sql " + "UPDATE stock SET n = -1; COMMIT; UPDATE stock SET n = 1", file,
			`unknown .*untested: enough: some commits were not seen`},
		{"sound without syncs", table + async + "/ => sql UPDATE stock SET n = n + 1", file,
			`ok\nnote: db runs with synchronous_commit off, whose harm may not show[^\n]*$`},
		{"left out of checks", table + "/ => sql UPDATE stock SET n = n - 1", file + "checks: [progress]", `violated enough`},
		{"changed only at the start", table + "START => sleep 50ms => sql INSERT INTO stock VALUES (1)\n/ => sql SELECT * FROM stock", file,
			`unknown no safety check was tested: enough`},
		{"changed at each start", "START => sql CREATE TABLE IF NOT EXISTS stock (n int); INSERT INTO stock VALUES (1)\n/",
			file + "faults: [at 200ms: restart api]", `unknown no safety check was tested: enough`},
		{"joins an empty table", table + "START => sql CREATE TABLE sold (n int)\n/ => sql UPDATE stock SET n = n + 1",
			users + "always: {fits: SELECT * FROM stock JOIN sold USING (n)}", `ok\nnote: fits never saw a row in its table sold$`},
		{"locked between commits", table + "/ => sql BEGIN; LOCK stock; SELECT pg_sleep(0.1); UPDATE stock SET n = n + 1; COMMIT", file,
			`unknown .*untested: enough: some commits were not seen: a client held a lock`},
		{"row comes later", table + "START => sleep 50ms => sql INSERT INTO stock VALUES (1)\n/ => sql UPDATE stock SET n = n + 1",
			users + "always: {two: {db: SELECT * FROM stock, rows: 2}}", `ok$`},
		{"broken when ready", table + "/ => sql UPDATE stock SET n = 4", users + "always: {four: SELECT * FROM stock WHERE n < 4}",
			`violated four: .* n=3`},
		{"database is not used", "/ => sql SELECT 1", users + "faults: [at 100ms for 100ms: kill db]\nsettle: 2s",
			`ok\nuntested: requests to db: no request of a client reached db`},
	})
}

// roles says for each field what tests it. A setting claims nothing. A claim must be in [deployment.evidence], or be a
// [scenarios.Check] that is unknown without evidence, and the named test must show it as untested.
var roles = []struct {
	of       string
	fields   []string
	claims   map[string]func(*testing.T)
	settings string
}{
	{"a program", fieldNames, map[string]func(*testing.T){
		"users": TestClaimsOfUsers, "http": TestClaimsOfUsers, "prints": TestClaimsOfUsers, "stubs": TestClaimsOfStubs,
		"always": TestQueriesSeeEveryCommit, "finally": TestQueriesSeeEveryCommit, "replicas": TestEveryServerIsJudged,
	}, "program args env restart files build-tags memory upgrade disk hosts programs front roles date compose ready client maelstrom " +
		"panics metrics"},
	{"a step", stepFields, map[string]func(*testing.T){
		"request": TestClaimsOfUsers, "expect": TestClaimsOfUsers, "has": TestClaimsOfUsers, "save": TestClaimsOfUsers,
	}, "headers tries sleep"},
	{"a stub", stubFields, map[string]func(*testing.T){"at-most": TestClaimsOfStubs}, "answer delay idempotency-key per"},
	{"an operation", operationFields, map[string]func(*testing.T){"request": TestClaimsOfUsers}, "headers value none"},
	{"a client", clientFields, map[string]func(*testing.T){"isolation": TestIsolationIsAClaim},
		"program args env restart files build-tags memory ready-within"},
}

func TestEveryFieldIsClaimOrSetting(t *testing.T) {
	for _, r := range roles {
		settings := strings.Fields(r.settings)
		for _, field := range r.fields {
			if (r.claims[field] != nil) == slices.Contains(settings, field) {
				t.Errorf("the field %s of %s must be either a claim with its chances or a setting: see roles", field, r.of)
			}
		}
	}
}

func TestIsolationIsAClaim(t *testing.T) {
	r := &parser{deployment: &deployment{}}
	s := base()
	r.readIsolation(yamlOf(t, "serializable"), s)
	if c := s.Checks[len(s.Checks)-1]; !c.Required || len(r.Errors) > 0 {
		t.Errorf("the field checks can drop %s: %v", c.Name, r.Errors)
	}
}
