package program

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tidwall/gjson"
	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/base/exchange"
	"github.com/orrery-sim/orrery/internal/base/suggest"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

// journey is an entry of the field users: requests that one user sends one after the other. It is one operation.
type journey struct {
	name  string
	steps []*step
}

// step is a request of a journey, with what the file says about its answer.
type step struct {
	*request
	expect []int  // the first lets the journey go on, and the others end it; nil accepts 200 to 299
	has    []pair // JSON paths and their values
	save   []pair // placeholders and their JSON paths
	tries  int
	sleep  time.Duration // after the answer

	keywords []string // the paths in has whose value is true, false or null without quotes
	inPaths  []string // the placeholders in save that a later request has in its path
}

const expected = "expected" // the name of the check

var stepFields = []string{"request", "headers", "expect", "has", "save", "tries", "sleep"}

func (r *parser) readUsers(n *yaml.Node, s *scenarios.System) {
	if n.Kind != yaml.MappingNode || len(n.Content) == 0 {
		r.fail(n, "users: expected names with their requests, such as {pay: [POST :8080/pay/1, {expect: 200}]}")
		return
	}
	expects := false
	for i := 0; i+1 < len(n.Content); i += 2 {
		name, j := n.Content[i], journey{name: n.Content[i].Value}
		if !variable.MatchString("{"+j.name+"}") || strings.ContainsAny(j.name, "{}") {
			r.fail(name, "users: %q is no name: expected one word, such as pay or look-up", j.name)
		} else if slices.ContainsFunc(r.users, func(other journey) bool { return other.name == j.name }) {
			r.fail(name, "%s is given twice", j.name)
		}
		j.steps = r.readSteps(n.Content[i+1])
		r.users = append(r.users, j)
		expects = expects || slices.ContainsFunc(j.steps, (*step).isJudged)
	}
	s.Kinds = []workload.Kind{{Name: "users", Help: "the requests of the field users", Next: func(c *workload.Client) workload.Op {
		return workload.Op{Name: sim.Pick(c.Rand, r.users).name, Key: c.Key(), Input: c.Unique()}
	}}}
	if expects {
		s.Checks = append(s.Checks, scenarios.Check{
			Name: expected, Claim: "answers are as the users expect, unless they are errors of the server", Chance: "answer", Required: true,
		})
	}
	s.Connect = r.connectUser
	s.Ready = func(c *scenarios.Cluster) bool { return c.State().(*state).ready }
}

func (s *step) isJudged() bool { return s.expect != nil || s.has != nil || s.save != nil }

// readSteps reads a list of requests. An item without a request belongs to the one before it.
func (r *parser) readSteps(n *yaml.Node) (steps []*step) {
	known := []string{"key", "unique", "user"}
	for _, item := range alternatives(n) {
		fields := map[string]*yaml.Node{"request": item}
		if item.Kind == yaml.MappingNode && len(item.Content) == 2 && requestForm.MatchString(item.Content[0].Value) {
			// YAML takes the colon in a body such as {"n": 1} for that of a mapping.
			line := *item.Content[0]
			line.Value += ": " + item.Content[1].Value
			fields["request"] = &line
		} else if item.Kind == yaml.MappingNode {
			fields = r.Fields(item, "a request", stepFields...)
		}
		if line := fields["request"]; line != nil {
			if len(steps) > 0 {
				known = append(known, steps[len(steps)-1].saved()...)
			}
			steps = append(steps, &step{request: r.request(line, line.Value), tries: 1})
		}
		if len(steps) == 0 {
			r.fail(item, "users: expected a request first, such as GET :8080/orders")
			return nil
		}
		last := steps[len(steps)-1]
		r.readStep(last, fields)
		r.checkVariables(item, last, known)
	}
	for i, s := range steps {
		s.inPaths = slices.DeleteFunc(s.saved(), func(name string) bool {
			return !slices.ContainsFunc(steps[i+1:], func(later *step) bool { return later.hasInPath(name) })
		})
	}
	return steps
}

func (s *step) hasInPath(placeholder string) bool {
	path, _, _ := strings.Cut(s.target, "?")
	return strings.Contains(path, "{"+placeholder+"}")
}

// keywordsIn returns the names in a mapping whose values YAML reads as true, false or null.
func keywordsIn(n *yaml.Node) (names []string) {
	for i := 0; i+1 < len(n.Content); i += 2 {
		if value := n.Content[i+1]; value.Value != "" && (value.Tag == "!!bool" || value.Tag == "!!null") {
			names = append(names, n.Content[i].Value)
		}
	}
	return names
}

func (s *step) saved() (names []string) {
	for _, p := range s.save {
		names = append(names, p.name)
	}
	return names
}

func (r *parser) readStep(s *step, fields map[string]*yaml.Node) {
	const mostTries, longestSleep = 10, 10 * time.Second
	if n := fields["headers"]; n != nil {
		s.headers = append(s.headers, r.headers(n)...)
	}
	if n := fields["expect"]; n != nil {
		for _, item := range alternatives(n) {
			status, err := strconv.Atoi(item.Value)
			if s.expect = append(s.expect, status); err != nil || status < 200 || status > 599 {
				r.fail(item, "expect: expected a status or a list of them, such as [200, 409]")
			}
		}
	}
	if n := fields["has"]; n != nil {
		s.has = append(s.has, r.pairs(n, "has", `{state: paid, id: "{order}", sizes: "[1, 2]"}`)...)
		s.keywords = append(s.keywords, keywordsIn(n)...)
	}
	if n := fields["save"]; n != nil {
		s.save = append(s.save, r.pairs(n, "save", "{order: items.0.id}")...)
		if slices.ContainsFunc(s.saved(), func(name string) bool { return variable.FindString("{"+name+"}") != "{"+name+"}" }) {
			r.fail(n, "save: expected one word before each colon, such as {order: items.0.id}")
		}
	}
	if n := fields["tries"]; n != nil && (n.Decode(&s.tries) != nil || s.tries < 1 || s.tries > mostTries) {
		r.fail(n, "tries: expected a number from 1 to %d", mostTries)
	}
	if n := fields["sleep"]; n != nil {
		var err error
		if s.sleep, err = time.ParseDuration(n.Value); err != nil || s.sleep < 0 || s.sleep > longestSleep {
			r.fail(n, "sleep: expected a time of at most %v, such as 100ms", longestSleep)
		}
	}
}

// checkVariables reports the first placeholder of a step that has no value by then.
func (r *parser) checkVariables(n *yaml.Node, s *step, known []string) {
	texts := []string{s.target, s.body}
	for _, p := range slices.Concat(s.headers, s.has) {
		texts = append(texts, p.value)
	}
	for _, found := range variable.FindAllString(strings.Join(texts, " "), -1) {
		if name := strings.Trim(found, "{}"); !slices.Contains(known, name) {
			if text := fmt.Sprintf("there is no placeholder %s, only {%s}", found, strings.Join(known, "}, {")); !r.hasFailed(text) {
				r.fail(n, "%s%s", text, suggest.Hint(name, known))
			}
			return
		}
	}
}

func (r *parser) hasFailed(text string) bool {
	return slices.ContainsFunc(r.Errors, func(f scenarios.Finding) bool { return strings.HasPrefix(f.Text, text) })
}

// user is a client that sends each request to a random server, as a load balancer would.
type user struct {
	*deployment
	all    *state
	client HTTP
	asked  string
	trail  trail
}

func (d *deployment) connectUser(c *scenarios.Cluster, p *sim.Proc) workload.Session {
	d.awaitReady(c, p)
	return &user{deployment: d, all: c.State().(*state)}
}

// Server returns the server that got the last request.
func (u *user) Server() string { return u.asked }

// Do implements [workload.Session]. The timeout applies to each try of each request.
func (u *user) Do(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	j := u.users[slices.IndexFunc(u.users, func(j journey) bool { return j.name == op.Name })]
	values := map[string]string{"key": op.Key, "unique": op.Input.String(), "user": p.Node().Name()}
	u.trail.begin(j.name)
	for i, s := range j.steps {
		status, body, err := u.try(p, s, values, timeout)
		tally := u.all.tallies.of(s)
		if err != nil {
			tally.add(p, failed, exchange.Describe(err))
			if p.SetErr(err); i == 0 && s.tries == 1 && errors.Is(err, ErrNotSent) {
				return checker.Nil, checker.OutcomeFailed
			}
			return checker.Nil, checker.OutcomeUnknown
		}
		if s.isJudged() {
			p.Chance(expected)
		}
		if slices.Index(s.expect, status) > 0 {
			tally.add(p, declined, statusText(status, body))
			break
		}
		tally.add(p, passed, "")
		if wrong := s.judge(status, body, values); wrong != nil {
			u.trail.fail(p, *wrong)
			return checker.Nil, checker.OutcomeUnknown
		}
		if s.sleep > 0 {
			p.Sleep(s.sleep)
		}
	}
	return checker.Nil, checker.OutcomeOK
}

// try sends a request until it gets an answer that the step can judge. Faults can cause all others, so they are only errors.
func (u *user) try(p *sim.Proc, s *step, values map[string]string, timeout time.Duration) (status int, body string, err error) {
	const pause = 100 * time.Millisecond
	for try := range s.tries {
		if try > 0 {
			p.Sleep(pause)
		}
		u.asked = sim.Pick(p.Rand("users"), s.servers(u.all.Running))
		if status, body, err = u.send(p, s, values, try, timeout); err != nil {
			u.countAtServer(p, s, failed, err)
			continue
		}
		temporary := status >= 500 || status == 408 || status == 429
		u.countAtServer(p, s, s.serverResult(status), exchange.StatusError{Status: status, Body: body})
		if status/100 == 2 || slices.Contains(s.expect, status) || s.isJudged() && !temporary {
			return status, body, nil
		}
		err = exchange.StatusError{Status: status, Body: body}
		if !temporary {
			break
		}
	}
	return status, body, err
}

// countAtServer adds a try to the tallies of the server that got it. The error describes the try, unless it has passed.
func (u *user) countAtServer(p *sim.Proc, s *step, r result, err error) {
	what := ""
	if r != passed {
		what = exchange.Describe(err)
	}
	u.all.tallies.of(u.asked).add(p, r, what)
	u.all.tallies.of(requestAt{s.request, u.asked}).add(p, r, what)
}

// serverResult says what a status shows of the server that has answered. A standby deliberately answers 503.
func (s *step) serverResult(status int) result {
	switch {
	case status/100 == 2 || slices.Contains(s.expect, status) && status < 500:
		return passed
	case status < 500 || status == unavailable || slices.Contains(s.expect, status):
		return declined
	}
	return failed
}

// judge returns what is wrong with an answer, or nil. It adds the values that the step saves.
func (s *step) judge(status int, body string, values map[string]string) *exchange.Wrong {
	switch {
	case s.expect == nil && status/100 != 2:
		return &exchange.Wrong{Expected: "a status from 200 to 299"}
	case s.expect != nil && status != s.expect[0]:
		return &exchange.Wrong{Expected: "status " + strings.ReplaceAll(strings.Trim(fmt.Sprint(s.expect), "[]"), " ", " or ")}
	}
	for _, p := range s.has {
		want, path := fill(p.value, values, verbatim), fillPath(p.name, values)
		part, found := lookUp(body, path)
		isMistyped := part.Type == gjson.String && slices.Contains(s.keywords, p.name) // the text "false" is true in JavaScript
		if found && equals(part, want) && !isMistyped {
			continue
		}
		wrong := &exchange.Wrong{Expected: fmt.Sprintf("%s at %s", want, path), Path: path, Wanted: want}
		if found {
			wrong.Got = part.Raw
		}
		return wrong
	}
	for _, p := range s.save {
		part, found := lookUp(body, fillPath(p.value, values))
		isEmpty := part.Type == gjson.Null || textOf(part) == ""
		if !found || isEmpty && slices.Contains(s.inPaths, p.name) { // the later request would go to another resource
			return &exchange.Wrong{Expected: "JSON with a value at " + p.value}
		}
		values[p.name] = textOf(part)
	}
	return nil
}
