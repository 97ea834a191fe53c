package scenarios

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

// Served counts the successful operations of one kind that the servers of one role answered. It
// shows what a run has not tried, such as reads from followers.
type Served struct {
	Operation string `json:"operation"` // such as read
	By        string `json:"by"`        // the role, or the name of a server without a role
	Count     int    `json:"count"`
}

// attributed is a session that counts who answered, see [workload.Attributed].
type attributed struct {
	workload.Attributed
	run *Run
}

func (r *Run) connect(p *sim.Proc) workload.Session {
	s := r.Scenario.System.Connect(r.Cluster, p)
	r.noteStart()
	if each, ok := s.(workload.Spread); ok {
		return spread{each, r}
	}
	if a, ok := s.(workload.Attributed); ok {
		return attributed{a, r}
	}
	return s
}

// Do implements [workload.Session].
func (a attributed) Do(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	value, outcome := a.Attributed.Do(p, op, timeout)
	if outcome == checker.OutcomeOK {
		a.run.served = addServed(a.run.served, Served{op.Name, a.run.Cluster.roleOf(a.Server()), 1})
	} else {
		a.run.examples.add(p.Err())
	}
	return value, outcome
}

// spread is [attributed] for a [workload.Spread].
type spread struct {
	workload.Spread
	run *Run
}

// Do implements [workload.Session].
func (s spread) Do(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	return attributed{s.Spread, s.run}.Do(p, op, timeout)
}

// Through implements [workload.Spread].
func (s spread) Through(p *sim.Proc, server string, timeout time.Duration, use func(workload.Session)) {
	s.Spread.Through(p, server, timeout, func(one workload.Session) {
		if a, ok := one.(workload.Attributed); ok {
			one = attributed{a, s.run}
		}
		use(one)
	})
}

// roleOf returns the first role that a server has now, or else its name.
func (c *Cluster) roleOf(server string) string {
	for i := range c.system.Roles {
		if r := &c.system.Roles[i]; slices.Contains(r.Find(c), server) {
			return r.Name
		}
	}
	return server
}

func addServed(list []Served, s Served) []Served {
	for i := range list {
		if list[i].Operation == s.Operation && list[i].By == s.By {
			list[i].Count += s.Count
			return list
		}
	}
	return append(list, s)
}

// sortServed sorts by operation, the servers with the most operations first.
func sortServed(list []Served) {
	slices.SortFunc(list, func(a, b Served) int {
		return cmp.Or(cmp.Compare(a.Operation, b.Operation), cmp.Compare(b.Count, a.Count), cmp.Compare(a.By, b.By))
	})
}

// ServedText returns a line for each kind of operation, such as "read: answered by leader 96%,
// followers 4%". Kinds with the same shares have one line.
func (s *Summary) ServedText() []string {
	var names, shares []string // by line
	for rest := s.Served; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n].Operation == rest[0].Operation {
			n++
		}
		text := sharesText(rest[:n])
		if i := slices.Index(shares, text); i >= 0 {
			names[i] += ", " + rest[0].Operation
		} else {
			names, shares = append(names, rest[0].Operation), append(shares, text)
		}
		rest = rest[n:]
	}
	for i := range names {
		names[i] += ": answered by " + shares[i]
	}
	return names
}

// sharesText lists the shares of one kind of operation, without those that round to 0.
func sharesText(list []Served) string {
	const most = 5
	total := 0
	for _, s := range list {
		total += s.Count
	}
	percent := func(n int) int { return (200*n + total) / (2 * total) }
	var parts []string
	rest := 0
	for i, s := range list {
		share := percent(s.Count)
		switch {
		case s.Count == total:
			return s.By
		case i >= most:
			rest += s.Count
		case share == 100:
			parts = append(parts, s.By+" over 99%")
		case share > 0:
			parts = append(parts, fmt.Sprintf("%s %d%%", s.By, share))
		}
	}
	if percent(rest) > 0 {
		parts = append(parts, fmt.Sprintf("others %d%%", percent(rest)))
	}
	return strings.Join(parts, ", ")
}
