package program

import (
	"errors"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/base/exchange"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

const (
	notFound    = 404
	unavailable = 503
)

// session is a client of the field http. It sends each operation to one server, and turns to the next one after a failure.
type session struct {
	*deployment
	client HTTP
	all    *state
	at     int
	asked  string
	pinned string // the only server that it asks, or ""
	toured int    // the number of turns that it has made after the faults
}

func (d *deployment) connect(c *scenarios.Cluster, p *sim.Proc) workload.Session {
	d.awaitReady(c, p)
	// Clients begin with different servers.
	return &session{deployment: d, all: c.State().(*state), at: slices.Index(c.World().Nodes(), p.Node())}
}

// Server returns the server that got the last request.
func (s *session) Server() string { return s.asked }

// Servers implements [workload.Spread].
func (s *session) Servers() []string {
	if read := s.http["read"]; read != nil && len(read.servers(s.all.Running)) > 1 {
		return read.servers(s.all.Running)
	}
	return nil
}

// Through implements [workload.Spread].
func (s *session) Through(_ *sim.Proc, server string, _ time.Duration, use func(workload.Session)) {
	s.pinned = server
	use(s)
	s.pinned = ""
}

// choose returns the server for the next operation. Without last reads, each client goes once through all servers after the
// faults. Otherwise all could stay with those that work.
func (s *session) choose(p *sim.Proc, servers []string) string {
	if s.pinned != "" {
		return s.pinned
	}
	if !s.all.hasLastReads() && p.World().Now() >= recoveredBy(s.all.scenario) && s.toured < len(servers) {
		s.toured++
		s.at = s.toured
	}
	return servers[s.at%len(servers)]
}

func (all *state) hasLastReads() bool {
	kind := workload.Find(all.scenario.Workload.Kind)
	return kind != nil && kind.Last != ""
}

// Do implements workload.Session.
func (s *session) Do(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	r := reading{s.http[op.Name], s.all.scenario.Workload.Kind, op.Name, map[string]string{"key": op.Key, "value": op.Input.String()}}
	s.asked = s.choose(p, r.servers(s.all.Running))
	status, body, err := r.send(p, &s.client, s.asked, r.values, timeout)
	ofRequest, ofServer := s.all.tallies.of(r.request), s.all.tallies.of(s.asked)
	ofBoth := s.all.tallies.of(requestAt{r.request, s.asked})
	reads := op.Name == "read" || op.Name == "get"
	if !reads && s.all.hasLastReads() { // only a read shows what a server has kept
		ofServer = &tally{}
	}
	lacks := status == notFound || body != "" && r.meansNone(body)
	switch {
	case err == nil && status/100 == 2:
		value, unreadable := r.read(body)
		if unreadable != nil {
			p.World().GiveUp("%s answered %s with %v", s.asked, op.Name, unreadable)
		}
		ofRequest.add(p, passed, "")
		ofServer.add(p, passed, "")
		ofBoth.add(p, passed, "")
		return value, checker.OutcomeOK
	case err == nil && lacks && (reads || op.Name == "dequeue"):
		ofRequest.add(p, declined, statusText(status, body))
		ofServer.add(p, passed, "")
		ofBoth.add(p, declined, statusText(status, body))
		return r.nothing(), checker.OutcomeOK
	}
	isRefused := errors.Is(err, ErrNotSent) || err == nil && slices.Contains(s.refused, status)
	result := failed
	if err == nil && (isRefused || status < 500 || status == unavailable) { // as a follower does with writes
		result = declined
	}
	if err == nil {
		err = exchange.StatusError{Status: status, Body: body}
	}
	p.SetErr(err)
	what := exchange.Describe(err)
	ofBoth.add(p, result, what)
	ofRequest.add(p, failed, what)
	ofServer.add(p, failed, what)
	s.at++
	if reads || isRefused {
		return checker.Nil, checker.OutcomeFailed
	}
	return checker.Nil, checker.OutcomeUnknown
}

// statusText returns a status with the start of its body.
func statusText(status int, body string) string {
	return exchange.Describe(exchange.StatusError{Status: status, Body: body})
}
