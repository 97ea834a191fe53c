package scene

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// subject is what a name stands for: the clients, a service or a replica.
type subject struct {
	nodes   []int
	purpose purpose // of the calls that count
	clients bool    // their requests count, instead of the calls to the nodes
}

// scene builds the scene.
func (m *measured) scene() *Scene {
	s := &Scene{
		Every: m.every, To: m.to, End: m.end, Services: []Service{}, Calls: []Call{}, Faults: append([]Period{}, m.faults.over...),
		Skipped: m.faults.skipped, intervals: m.intervals, subjects: map[string]subject{},
	}
	s.Faults = append(s.Faults, m.faults.active...)
	slices.SortStableFunc(s.Faults, func(a, b Period) int { return cmp.Compare(a.From, b.From) })
	s.addClients(m.members)
	s.addServices(m.members)
	for i, a := range m.arrows {
		s.addCall(i, a)
	}
	s.arrange()
	slices.SortStableFunc(s.Services, func(a, b Service) int {
		return cmp.Or(
			a.Health.Compare(b.Health), cmp.Compare(b.Total.Errors, a.Total.Errors),
			cmp.Compare(b.Total.Queue/longQueue, a.Total.Queue/longQueue), cmp.Compare(a.Layer, b.Layer), cmp.Compare(a.Row, b.Row),
		)
	})
	s.Worst, s.Headline = time.Duration(s.Clients.Worst())*s.Every+s.Every/2, s.headline()
	return s
}

func (s *Scene) addClients(members []member) {
	all := subject{clients: true}
	for i, m := range members {
		if !m.client {
			all.nodes = append(all.nodes, i)
		}
	}
	s.subjects[Users] = all
	s.Clients.Series, s.Clients.Total = s.series(all)
	s.Clients.Offered = make([]int, len(s.intervals))
	for i, in := range s.intervals {
		s.Clients.Offered[i] = in.offered
	}
}

func (s *Scene) addServices(members []member) {
	var names []string
	nodes, helpers := map[string][]int{}, map[string][]string{}
	for i, m := range members {
		switch {
		case m.helper:
			helpers[m.service] = append(helpers[m.service], m.name)
		case !m.client:
			if nodes[m.service] == nil {
				names = append(names, m.service)
			}
			nodes[m.service] = append(nodes[m.service], i)
		}
	}
	for _, name := range names {
		whole := subject{nodes: nodes[name], purpose: s.purposeOf(nodes[name])}
		service := Service{Name: name, Helpers: helpers[name]}
		service.Series, service.Total = s.series(whole)
		service.Health = service.Total.Health()
		for _, i := range whole.nodes {
			one := subject{nodes: []int{i}, purpose: whole.purpose}
			r := Replica{Name: members[i].name, States: append([]State{}, members[i].states...)}
			r.Series, r.Total = s.series(one)
			r.Health = r.Total.Health()
			if r.Health == Well && slices.ContainsFunc(r.States, func(s State) bool { return s.Word.Broken() }) {
				r.Health = Strained
			}
			if service.Health == Well && r.Health != Well {
				service.Health = Strained
			}
			if _, taken := s.subjects[r.Name]; !taken {
				s.subjects[r.Name] = one
			}
			service.Replicas = append(service.Replicas, r)
		}
		s.subjects[name] = whole
		s.Services = append(s.Services, service)
	}
}

// purposeOf returns the purpose of the calls that count for some nodes.
func (s *Scene) purposeOf(nodes []int) purpose {
	for _, in := range s.intervals {
		for _, i := range nodes {
			if i < len(in.nodes) && in.nodes[i].calls[forClient] != nil {
				return forClient
			}
		}
	}
	return background
}

// addCall adds an arrow, unless nothing has passed it yet.
func (s *Scene) addCall(index int, a arrow) {
	n := len(s.intervals)
	for p := range purposes {
		c := Call{From: a.from, To: a.to, Background: p != forClient, Calls: make([]int, n), Errors: make([]int, n), Retries: make([]int, n)}
		c.index, c.purpose = index, p
		var total tally
		for i, in := range s.intervals {
			if index < len(in.arrows) && in.arrows[index][p] != nil {
				t := in.arrows[index][p]
				c.Calls[i], c.Errors[i], c.Retries[i] = t.calls, t.errors, t.retries
				total.merge(t)
			}
		}
		if total.calls > 0 {
			c.Total = total.numbers(s.To)
			s.Calls = append(s.Calls, c)
			return
		}
	}
}

// series returns the numbers of each interval, and of all together.
func (s *Scene) series(of subject) (Series, Numbers) {
	n := len(s.intervals)
	all := Series{
		Calls: make([]int, n), Errors: make([]int, n), Retries: make([]int, n), P50: make([]time.Duration, n),
		P99: make([]time.Duration, n), CPU: make([]float64, n), Queue: make([]int, n),
	}
	var sum tally
	for i := range s.intervals {
		sum = tally{latencies: sum.latencies[:0], reasons: sum.reasons[:0]}
		x := s.sum(of, s.intervals[i:i+1], &sum)
		all.Calls[i], all.Errors[i], all.Retries[i], all.P50[i], all.P99[i] = x.Calls, x.Errors, x.Retries, x.P50, x.P99
		all.CPU[i], all.Queue[i] = float64(int(x.CPU*1000+0.5))/1000, x.Queue // three digits keep the JSON short
	}
	return all, s.sum(of, s.intervals, &tally{})
}

// sum returns the numbers of some intervals. It adds their calls to an empty tally.
func (s *Scene) sum(of subject, intervals []*interval, calls *tally) Numbers {
	var used, available float64 // sums of durations could overflow
	queue := 0
	for _, in := range intervals {
		of.visit(in, calls.merge)
		for _, i := range of.nodes {
			if i < len(in.nodes) {
				c := &in.nodes[i]
				used, available, queue = used+float64(c.used), available+float64(c.available), max(queue, c.queue)
			}
		}
	}
	n := calls.numbers(time.Duration(len(intervals)) * s.Every)
	if n.Queue = queue; available > 0 {
		n.CPU = used / available
	}
	return n
}

// visit calls a function with the tallies that count in an interval.
func (of subject) visit(in *interval, visit func(t *tally)) {
	if of.clients {
		visit(&in.clients)
		return
	}
	for _, i := range of.nodes {
		if i < len(in.nodes) && in.nodes[i].calls[of.purpose] != nil {
			visit(in.nodes[i].calls[of.purpose])
		}
	}
}

// between returns the intervals that overlap a period, at least the one in which it begins.
func (s *Scene) between(from, to time.Duration) []*interval {
	first := min(int(max(from, 0)/s.Every), len(s.intervals))
	return s.intervals[first:min(max(int((to+s.Every-1)/s.Every), first+1), len(s.intervals))]
}

// During returns the numbers of a service, a replica or [Users], in the intervals that overlap a period.
func (s *Scene) During(name string, from, to time.Duration) Numbers {
	return s.sum(s.subjects[name], s.between(from, to), &tally{})
}

// CallsDuring is [Scene.During] for the calls from one service to another.
func (s *Scene) CallsDuring(caller, callee string, from, to time.Duration) Numbers {
	var sum tally
	intervals := s.between(from, to)
	if i := slices.IndexFunc(s.Calls, func(c Call) bool { return c.From == caller && c.To == callee }); i >= 0 {
		for _, in := range intervals {
			if c := &s.Calls[i]; c.index < len(in.arrows) {
				sum.merge(in.arrows[c.index][c.purpose])
			}
		}
	}
	return sum.numbers(time.Duration(len(intervals)) * s.Every)
}

// Requests returns samples of the calls to a service or a replica, or of the requests of [Users]. They ended in the
// intervals that overlap a period. Failed ones come first, then the slowest.
func (s *Scene) Requests(name string, from, to time.Duration) []Request {
	var failed, slowest []Request
	for _, in := range s.between(from, to) {
		s.subjects[name].visit(in, func(t *tally) { failed, slowest = append(failed, t.failed...), append(slowest, t.slowest...) })
	}
	slices.SortFunc(failed, func(a, b Request) int { return cmp.Compare(a.Event, b.Event) })
	slices.SortFunc(slowest, func(a, b Request) int { return cmp.Or(cmp.Compare(b.Took, a.Took), cmp.Compare(a.Event, b.Event)) })
	return append(failed, slowest...)
}

// headline says how many requests have failed, with which error, and where a queue was long.
func (s *Scene) headline() string {
	var all tally
	s.sum(s.subjects[Users], s.intervals, &all)
	if all.errors == 0 {
		return ""
	}
	share := scenarios.Measure{Value: float64(all.errors) / float64(all.calls), Unit: scenarios.UnitShare}
	text := fmt.Sprintf("%s of %s requests failed", share.Text(), Thousands(all.calls))
	if why := all.commonest(); 2*why.count > all.errors && why.text != "failed" && why.text != "unknown" {
		how := "most"
		if why.count == all.errors {
			how = "all"
		}
		if why.text == sim.ErrTimeout.Error() {
			text += fmt.Sprintf(", %s with a timeout%s", how, s.source(" at ", why))
		} else {
			text += fmt.Sprintf(", %s with %q%s", how, why.text, s.source(" from ", why))
		}
	}
	if len(s.Services) > 0 {
		longest := slices.MaxFunc(s.Services, func(a, b Service) int { return cmp.Compare(a.Total.Queue, b.Total.Queue) })
		if longest.Total.Queue >= longQueue {
			text += fmt.Sprintf(". The longest queue is at %s: %s", longest.Name, Thousands(longest.Total.Queue))
		}
	}
	return text + "."
}

// source returns a word and the service that gave the clients an error, or "" if that is not one service.
func (s *Scene) source(word string, why reason) string {
	var found []string
	for _, c := range s.Calls {
		if c.From == Users && c.Total.Error == why.text {
			found = append(found, c.To)
		}
	}
	if len(found) != 1 {
		return ""
	}
	return word + found[0]
}

// Thousands returns a count with commas, such as 10,307.
func Thousands(n int) string {
	if n < 1000 {
		return fmt.Sprint(n)
	}
	return fmt.Sprintf("%s,%03d", Thousands(n/1000), n%1000)
}
