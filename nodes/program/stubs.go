package program

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"math"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"
	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/nodes/program/internal/deploy"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// route is an entry of the field stubs: a request to an outside API, and how the API answers it.
type route struct {
	name               string // as in the file
	method, host, port string
	path               *regexp.Regexp // it has a group for each placeholder
	answers            []stubAnswer   // one of them at random
	delay              sim.Dist

	idempotencyKey string // the header by which the API recognizes a call that it has carried out, or ""
	atMost         int    // successful calls for each path; 0 is no limit
	per            string // a JSON path or a parameter of the request, whose value counts as a part of its path; or ""
}

// claim returns the name under which the chances of the stub count.
func (x *route) claim() string { return "the stub " + x.name }

func (x *route) matches(request *http.Request) bool {
	return x.method == request.Method && x.path.MatchString(request.URL.Path)
}

type stubAnswer struct {
	status int
	body   string
}

const stubCalls = "calls" // the name of the check

var (
	routeForm  = regexp.MustCompile(`^([A-Z]+) ([A-Za-z][\w.-]*)(?::(\d+))?(/[^\s?]*)$`)
	answerForm = regexp.MustCompile(`(?s)^([2-5]\d\d)(?: (.*))?$`)
)

func (r *parser) readStubs(n *yaml.Node, s *scenarios.System) {
	if n.Kind != yaml.MappingNode || len(n.Content) == 0 {
		r.fail(n, "stubs: expected requests with their answers, such as {POST bank:8080/charge: {answer: 200}}")
		return
	}
	for i := 0; i+1 < len(n.Content); i += 2 {
		key := n.Content[i]
		m := routeForm.FindStringSubmatch(key.Value)
		if m == nil {
			r.fail(key, "%q is not a request: expected a method, a host and a path without a query, such as POST bank:8080/charge", key.Value)
			continue
		}
		isHost := func(k *deploy.Kind) bool { return k.Name != "" && k.Name == strings.TrimRight(m[2], "0123456789") }
		if slices.ContainsFunc(r.servers.Kinds, isHost) || numberedNode.MatchString(m[2]) {
			r.fail(key, "stubs: %s is the name of a program or a client", m[2])
		}
		if slices.ContainsFunc(r.routes, func(other *route) bool { return other.name == key.Value }) {
			r.fail(key, "%s is given twice", key.Value)
		}
		x := &route{name: key.Value, method: m[1], host: m[2], port: cmp.Or(m[3], "80"), path: pathPattern(m[4])}
		r.readRoute(x, n.Content[i+1])
		r.routes = append(r.routes, x)
	}
	if slices.ContainsFunc(r.routes, func(x *route) bool { return x.atMost > 0 }) {
		s.Checks = append(s.Checks, scenarios.Check{
			Name: stubCalls, Claim: "no stub carries out a call more often than at-most allows", Chance: "successful call", Required: true,
		})
	}
	s.Measure = r.countCalls
}

var numberedNode = regexp.MustCompile(`^[nc]\d+$`)

// pathPattern compiles a path in which a placeholder is one segment, and * is any text.
func pathPattern(path string) *regexp.Regexp {
	literals := variable.Split(path, -1)
	for i := range literals {
		literals[i] = strings.ReplaceAll(regexp.QuoteMeta(literals[i]), `\*`, ".*")
	}
	return regexp.MustCompile("^" + strings.Join(literals, "([^/]+)") + "$")
}

var stubFields = []string{"answer", "delay", "idempotency-key", "at-most", "per"}

func (r *parser) readRoute(x *route, n *yaml.Node) {
	fields := map[string]*yaml.Node{"answer": n}
	if n.Kind == yaml.MappingNode {
		fields = r.Fields(n, "a stub", stubFields...)
	}
	x.answers = []stubAnswer{{status: http.StatusOK}}
	if list := fields["answer"]; list != nil {
		x.answers = nil
		for _, item := range alternatives(list) {
			m := answerForm.FindStringSubmatch(item.Value)
			if m == nil {
				r.fail(item, `answer: expected a status and perhaps a body, such as '201 {"id": {unique}}'`)
				continue
			}
			status, _ := strconv.Atoi(m[1]) // it has three digits
			x.answers = append(x.answers, stubAnswer{status, m[2]})
		}
	}
	if n := fields["delay"]; n != nil {
		var err error
		if x.delay, err = sim.ParseDist(n.Value); err != nil {
			r.fail(n, "delay: %v", err)
		}
	}
	if n := fields["idempotency-key"]; n != nil {
		if x.idempotencyKey = n.Value; !headerName.MatchString(n.Value) {
			r.fail(n, "idempotency-key: expected the name of a header, such as Idempotency-Key")
		}
	}
	if n := fields["at-most"]; n != nil && (n.Decode(&x.atMost) != nil || x.atMost < 1) {
		r.fail(n, "at-most: expected a positive number. To forbid a call, give it no stub: the run then ends if its host has other stubs")
	}
	if n := fields["per"]; n != nil {
		if x.per = r.text(n, "per", "a JSON path, such as order.id"); fields["at-most"] == nil {
			r.fail(n, "per: it only applies to the field at-most")
		}
	}
}

// stubState is what the stubs of a run remember. It survives their crashes, as the database of an API would.
type stubState struct {
	calls    map[*route]int
	done     map[stubKey][]scenarios.Earlier // by path: the calls that have succeeded
	answers  map[stubKey]stubAnswer          // by idempotency key
	hiddenBy map[*route]*route               // an earlier stub that has taken one of its calls
	queries  map[stubKey]string              // by path: of the first call that has succeeded
	unique   int

	subjects     map[stubKey]string // by idempotency key: what its first call was about
	hasReusedKey map[*route]bool    // a call about something else came with a known key
}

type stubKey struct {
	*route
	text string
}

// placeStubs adds a node for each host. Storms leave these alone, and faults can name them.
func (d *deployment) placeStubs(c *scenarios.Cluster) *stubState {
	s := &stubState{
		calls: map[*route]int{}, done: map[stubKey][]scenarios.Earlier{}, answers: map[stubKey]stubAnswer{},
		hiddenBy: map[*route]*route{}, queries: map[stubKey]string{},
		subjects: map[stubKey]string{}, hasReusedKey: map[*route]bool{},
	}
	for i, first := range d.routes {
		if slices.ContainsFunc(d.routes[:i], func(x *route) bool { return x.host == first.host }) {
			continue
		}
		c.World().Node(first.host, func(p *sim.Proc) {
			var ports []string
			for _, x := range d.routes {
				if x.host == first.host && !slices.Contains(ports, x.port) {
					ports = append(ports, x.port)
					p.Go("accept", func(p *sim.Proc) { s.accept(p, d.routes, x.port) })
				}
			}
		}).SetLabel("app", "stub")
	}
	return s
}

func (s *stubState) accept(p *sim.Proc, routes []*route, port string) {
	routes = slices.DeleteFunc(slices.Clone(routes), func(x *route) bool { return x.host != p.Node().Name() || x.port != port })
	for listener := p.Listen(port); ; {
		conn := listener.Accept(p)
		p.Go("serve", func(p *sim.Proc) {
			s.serve(p, &Stream{p: p, conn: conn, end: math.MaxInt64 / 2}, routes)
			conn.Close(p)
		})
	}
}

// serve answers the requests on a connection until it ends.
func (s *stubState) serve(p *sim.Proc, stream *Stream, routes []*route) {
	for in := bufio.NewReader(stream); ; {
		if first, err := in.Peek(1); err == nil && first[0] == 0x16 {
			p.World().GiveUp("a program speaks TLS with the stub %s: give it an address with http://", p.Node().Name())
			return
		}
		request, err := http.ReadRequest(in)
		if err != nil {
			return
		}
		body, err := io.ReadAll(request.Body)
		if err != nil {
			return
		}
		i := slices.IndexFunc(routes, func(x *route) bool { return x.matches(request) })
		if i < 0 {
			p.World().GiveUp("the field stubs has no answer for %s %s%s", request.Method, p.Node().Name(), clip(request.URL.EscapedPath()))
			return
		}
		for _, later := range routes[i+1:] {
			if later.matches(request) {
				s.hiddenBy[later] = routes[i]
			}
		}
		answer := s.call(p, routes[i], request, string(body))
		p.Sleep(routes[i].delay.Sample(p.Rand("stubs")))
		if _, err := io.WriteString(stream, answer.response(request)); err != nil || request.Close {
			return
		}
	}
}

// call carries out a request at once, so a caller that stops waiting does not undo it.
func (s *stubState) call(p *sim.Proc, x *route, request *http.Request, body string) stubAnswer {
	s.calls[x]++
	key := stubKey{x, request.Header.Get(x.idempotencyKey)}
	if x.atMost == 0 {
		p.Chance(x.claim())
	}
	if answer, repeats := s.answers[key]; repeats {
		if s.subjects[key] == x.subject(request, body) {
			x.countSuccess(p)
		} else {
			s.hasReusedKey[x] = true
		}
		return answer
	}
	s.unique++
	values := map[string]string{"unique": strconv.Itoa(s.unique)}
	for i, value := range x.path.FindStringSubmatch(request.URL.Path)[1:] {
		values[strings.Trim(variable.FindAllString(x.name, -1)[i], "{}")] = value
	}
	answer := sim.Pick(p.Rand("stubs"), x.answers)
	if answer.body, _ = fillBody(answer.body, values); answer.status/100 != 2 {
		return answer
	}
	if key.text != "" {
		s.answers[key] = answer
		s.subjects[key] = x.subject(request, body)
	}
	x.countSuccess(p)
	if x.atMost > 0 {
		s.limit(p, x, request, body)
	}
	return answer
}

// countSuccess counts a chance of at-most. A call that the stub refuses cannot break it.
func (x *route) countSuccess(p *sim.Proc) {
	if x.atMost > 0 {
		p.Chance(stubCalls)
		p.Chance(x.claim())
	}
}

// limit counts a successful call, and fails if there are too many like it. The query is no part of the path, since a retry
// can have another one.
func (s *stubState) limit(p *sim.Proc, x *route, request *http.Request, body string) {
	what := request.Method + " " + pathOf(request)
	key := stubKey{x, x.subject(request, body)}
	if x.per != "" {
		value, found := x.perValue(request, body)
		if !found {
			p.World().GiveUp("the stub %s counts calls per %s, which the request %q lacks", x.name, x.per, clip(body))
			return
		}
		what += " with " + x.per + " " + textOf(value)
	}
	if len(s.done[key]) == 0 {
		s.queries[key] = request.URL.RawQuery
	}
	hint := ""
	if x.per == "" && s.queries[key] != request.URL.RawQuery {
		hint = ". The queries differ: if a parameter tells calls apart, name it in the field per"
	}
	s.done[key] = append(s.done[key], scenarios.Now(p, "carries out "+clip(what)))
	if calls := s.done[key]; len(calls) > x.atMost {
		p.Fail(stubCalls, "%s has carried out %s %d times, first at %s%s", x.host, clip(what), len(calls), calls[0], hint)
	}
}

// pathOf returns the path of a request in one spelling, however the caller has escaped it.
func pathOf(request *http.Request) string { return (&url.URL{Path: request.URL.Path}).EscapedPath() }

// subject returns the same text for all calls that at-most counts together.
func (x *route) subject(request *http.Request, body string) string {
	path := pathOf(request)
	if x.per == "" {
		return path
	}
	value, _ := x.perValue(request, body) // [stubState.limit] ends the run if there is none
	return path + " " + canonical(asNumber(value))
}

// perValue returns the value that the field per names: in a body with JSON, in the query, or in a body with a form.
func (x *route) perValue(request *http.Request, body string) (gjson.Result, bool) {
	if part, found := lookUp(body, x.per); found {
		return part, true
	}
	form, _ := url.ParseQuery(body) // it returns the parameters that it can read
	for _, parameters := range []url.Values{request.URL.Query(), form} {
		if parameters.Has(x.per) {
			return gjson.Result{Type: gjson.String, Str: parameters.Get(x.per)}, true
		}
	}
	return gjson.Result{}, false
}

// asNumber turns the text "17" into the number 17, which names the same order. A text such as "1e3" stays a name of its own.
func asNumber(value gjson.Result) gjson.Result {
	if number, ok := plainNumber(value.Str); ok && value.Type == gjson.String && number == value.Str {
		return gjson.Parse(number)
	}
	return value
}

// response returns the answer as HTTP.
func (a stubAnswer) response(request *http.Request) string {
	kind, body := "text/plain", a.body
	if _, isJSON := fillBody(body, nil); isJSON {
		kind = "application/json"
	}
	if request.Method == http.MethodHead {
		body = ""
	}
	const form = "HTTP/1.1 %d %s\r\nContent-Type: %s\r\nContent-Length: %d\r\n\r\n%s"
	return fmt.Sprintf(form, a.status, http.StatusText(a.status), kind, len(a.body), body)
}

var notInName = regexp.MustCompile(`[^a-z0-9]+`)

func (d *deployment) countCalls(r *scenarios.Run) (list []scenarios.Measure) {
	for _, x := range d.routes {
		name := notInName.ReplaceAllString(strings.ToLower(strings.Replace(x.name, ":"+x.port+"/", "/", 1)), "-")
		calls := r.Cluster.State().(*state).stubs.calls[x]
		list = append(list, scenarios.Measure{Name: strings.Trim(name, "-"), Help: "calls of the stub " + x.name, Value: float64(calls)})
	}
	return list
}
