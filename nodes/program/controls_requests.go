package program

import (
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

// plainRequests returns the HTTP requests of a workload whose operations have no model, or nil.
func (d *deployment) plainRequests(kind string) []*request {
	if kind == "request" && d.http["get"] != nil {
		return []*request{d.http["get"], d.http["post"]}
	}
	return d.stepRequests()
}

// name returns a request as the file writes it, without its body.
func (r *request) name() string { return r.method + " " + r.kind + r.target }

func (r *request) reads() bool { return slices.Contains([]string{"GET", "HEAD", "OPTIONS"}, r.method) }

// requestControls returns a control for each request that it fits, or else one that does not apply.
func (d *deployment) requestControls(kind scenarios.Control, requests []*request) (list []scenarios.Control) {
	for _, r := range requests {
		c := kind
		c.Target = r.name()
		isListed := slices.ContainsFunc(list, func(other scenarios.Control) bool { return other.Target == c.Target })
		if isListed || r.reads() != (c.Name == staleRead.Name) {
			continue
		}
		c.Plant = func(run *scenarios.Run) func() scenarios.Planted { return d.plantInRequests(run, c) }
		list = append(list, c)
	}
	if list == nil {
		return []scenarios.Control{kind}
	}
	return list
}

func (d *deployment) plantInRequests(r *scenarios.Run, c scenarios.Control) func() scenarios.Planted {
	plant := &requestPlant{users: d.users, control: c, answers: map[string]response{}, confirmed: map[*request][]confirmed{}}
	intercept(r, func(p *sim.Proc, s workload.Session, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
		switch s := s.(type) {
		case *user:
			s.client.plant = plant
		case *session:
			s.client.plant = plant
		}
		return s.Do(p, op, timeout)
	})
	return func() scenarios.Planted { return plant.result(idleNotes[c.Name]) }
}

// requestPlant is one control in one run.
type requestPlant struct {
	plantCount
	users     []journey
	control   scenarios.Control
	answers   map[string]response      // the last true answer to each read
	confirmed map[*request][]confirmed // the last two successes of each write
	madeUp    int                      // the number of confirmations
}

// filled is a request with the values of its placeholders.
type filled struct {
	*request
	values map[string]string
	out    *http.Request
}

type response struct {
	status int
	body   string
}

type confirmed struct {
	response
	values map[string]string // of its request
}

// at returns the JSON value at a path in the answer.
func (c confirmed) at(path string) string { return gjson.Get(c.body, fillPath(path, c.values)).Raw }

// send stands in for [HTTP.exchange].
func (x *requestPlant) send(p *sim.Proc, client *HTTP, r filled, timeout time.Duration) (int, string, error) {
	if r.name() != x.control.Target {
		return client.exchange(p, r.out, timeout)
	}
	if x.control.Name == lostWrite.Name && x.draws(p) {
		if answer, valid := x.confirmation(r); valid {
			x.hit(p)
			return answer.status, answer.body, nil
		}
	}
	status, body, err := client.exchange(p, r.out, timeout)
	answer := response{status, body}
	switch {
	case err != nil:
	case x.control.Name == staleRead.Name:
		answer = x.replay(p, r, answer)
	case status/100 != 2:
	case x.control.Name == lostWrite.Name:
		earlier := x.confirmed[r.request]
		x.confirmed[r.request] = append(earlier[max(len(earlier)-1, 0):], confirmed{answer, maps.Clone(r.values)})
	case x.draws(p):
		x.repeat(p, client, r, answer, timeout)
	}
	return answer.status, answer.body, err
}

// replay returns the answer that the same request has got before, for some of those whose answer has changed.
func (x *requestPlant) replay(p *sim.Proc, r filled, answer response) response {
	if answer.status/100 != 2 && answer.status != http.StatusNotFound {
		return answer
	}
	same := fmt.Sprint(fill(r.target, r.values, inURL), " ", fill(fmt.Sprint(r.headers, r.body), r.values, verbatim))
	earlier, known := x.answers[same]
	x.answers[same] = answer
	if known && earlier != answer && x.draws(p) {
		x.hit(p)
		return earlier
	}
	return answer
}

// repeat sends a request again. The client gets only the first answer, as if a proxy had retried.
func (x *requestPlant) repeat(p *sim.Proc, client *HTTP, r filled, first response, timeout time.Duration) {
	x.begin(p)
	again := r.out.Clone(r.out.Context())
	again.Body, _ = r.out.GetBody() // it reads a string
	switch status, body, err := client.exchange(p, again, timeout); {
	case err != nil || status >= 500 || status == http.StatusTooManyRequests:
	case r.method == "PUT" || r.method == "DELETE":
		x.harmless("a second " + r.method + " is meant to change nothing")
	case status >= 400:
		x.harmless("the service refused the repeats")
	default:
		x.repeated(p, r.isRecognizable() && (status != first.status || body == first.body))
	}
}

// isRecognizable reports whether a request has a value by which a service could tell a repeat from a new request.
func (r *request) isRecognizable() bool {
	return slices.ContainsFunc(variable.FindAllString(fmt.Sprint(r.target, r.body, r.headers), -1), func(name string) bool {
		return name != "{user}" && (name != "{key}" || strings.Contains(fmt.Sprint(r.headers), name))
	})
}

var wordInAnswer = regexp.MustCompile(`[\w-]+`)

// confirmation makes up the answer of a service that does a write and then forgets it. It is the last true answer, with
// the values of this request and new IDs. An answer that the step itself would refuse is not valid: a check would notice
// that answer, and not the loss.
func (x *requestPlant) confirmation(r filled) (answer response, valid bool) {
	earlier := x.confirmed[r.request]
	if len(earlier) < 2 {
		return answer, false
	}
	before, last := earlier[0], earlier[1]
	answer = last.response
	answer.body = wordInAnswer.ReplaceAllStringFunc(last.body, func(word string) string {
		for _, name := range slices.Sorted(maps.Keys(last.values)) {
			if value, has := r.values[name]; has && last.values[name] == word {
				return value
			}
		}
		return word
	})
	s, later := x.stepOf(r.request)
	if s == nil || slices.Index(s.expect, answer.status) > 0 {
		return answer, true
	}
	for _, saved := range s.save {
		if slices.ContainsFunc(later, func(s *step) bool { return strings.Contains(fmt.Sprint(s.headers), "{"+saved.name+"}") }) {
			return answer, false // a token that is made up would be refused, whether or not the service has stored it
		}
		id, old := gjson.Get(answer.body, fillPath(saved.value, r.values)), last.at(saved.value)
		if id.Raw != old || old == before.at(saved.value) {
			continue // it comes from the request, or it is constant
		}
		if id.Index == 0 || id.Type != gjson.String && id.Type != gjson.Number {
			return answer, false
		}
		x.madeUp++
		answer.body = answer.body[:id.Index] + unusedID(id.Raw, x.madeUp) + answer.body[id.Index+len(id.Raw):]
	}
	return answer, s.judge(answer.status, answer.body, maps.Clone(r.values)) == nil
}

// stepOf returns the step that sends a request, and those after it. It returns nil for the field http.
func (x *requestPlant) stepOf(r *request) (found *step, later []*step) {
	for _, j := range x.users {
		if i := slices.IndexFunc(j.steps, func(s *step) bool { return s.request == r }); i >= 0 {
			return j.steps[i], j.steps[i+1:]
		}
	}
	return nil, nil
}

var (
	longIDEnd  = regexp.MustCompile(`^(".{12,})[0-9A-Za-z]{6}"$`)
	lastNumber = regexp.MustCompile(`^(.*?)(\d{1,15})(\D*)$`)
)

// unusedID returns the nth ID that looks like one in JSON, but that the service is unlikely to have given out.
// A UUID keeps its form, and a small number still fits into 32 bits.
func unusedID(raw string, n int) string {
	const beyond = 1_000_000
	if m := longIDEnd.FindStringSubmatch(raw); m != nil {
		return fmt.Sprintf(`%s9%05d"`, m[1], n%100_000)
	}
	if m := lastNumber.FindStringSubmatch(raw); m != nil {
		number, _ := strconv.ParseInt(m[2], 10, 64) // it has at most 15 digits
		return fmt.Sprintf("%s%0*d%s", m[1], len(m[2]), number+beyond+int64(n), m[3])
	}
	return fmt.Sprintf(`%s%d"`, strings.TrimSuffix(raw, `"`), n)
}
