package scene

import (
	"cmp"
	"slices"
	"time"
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
		FaultsEnd: m.faultsEnd, Skipped: m.faults.skipped, intervals: m.intervals, subjects: map[string]subject{}, join: m.join,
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
	s.Worst = time.Duration(s.Clients.Worst())*s.Every + s.Every/2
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
	nodes := map[string][]int{}
	for i, m := range members {
		if !m.client && !m.helper {
			if nodes[m.service] == nil {
				names = append(names, m.service)
			}
			nodes[m.service] = append(nodes[m.service], i)
		}
	}
	for _, name := range names {
		whole := subject{nodes: nodes[name], purpose: s.purposeOf(nodes[name])}
		service := Service{Name: name}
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

// Window returns the period around a moment whose numbers the players show, because those of one interval jump about.
// It lasts about a second. It is shorter in short runs, and a run has at most 60.
func (s *Scene) Window(at time.Duration) (from, to time.Duration) {
	const least, most = 20, 60 // windows, before their length is rounded up
	length := Round(max(s.End/most, min(time.Second, s.End/least)))
	length = (length + s.Every - 1) / s.Every * s.Every
	from = max(min(at, s.To-1), 0).Truncate(length)
	return from, from + length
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
