// Package toy holds two small systems that never change. Tests of the player use them, so changes
// to real systems do not change the expected screens.
package toy

import (
	"cmp"
	"embed"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

//go:embed scenarios shop
var files embed.FS

// Systems are all systems of this package.
var Systems = scenarios.Catalog{Registers, Shop}

// Registers is a replicated store with elections.
var Registers = &scenarios.System{
	Name: "registers", Doc: "Package registers is a replicated store for tests.",
	Nodes: 5, Workloads: []string{"register"}, Scenarios: files,
	Knobs: []scenarios.Knob{
		{Name: "beat", Default: "100ms", Min: "1ms", Help: "interval between heartbeats of the leader"},
		{Name: "patience", Default: "500ms", Min: "1ms", Help: "shortest time without a heartbeat before an election"},
		{Name: "quorum", Default: "majority", Choices: []string{"majority", "one"}, Help: "servers that must answer before an operation ends"},
	},
	Checks: []scenarios.Check{{Name: "one-leader", Claim: "at most one server leads", Watch: func(r *scenarios.Run) {
		r.World.Invariant("one-leader", func() error {
			if names := r.Cluster.Role("leader"); len(names) > 1 {
				return fmt.Errorf("%s both lead", strings.Join(names, " and "))
			}
			return nil
		})
	}}},
	Mutants: []scenarios.Mutant{{Name: "hasty", Breaks: "a majority answers each operation", Scenario: "isolated-leader",
		Check: "linearizable", Seeds: 9, Knobs: scenarios.Values{"quorum": "one"}}},
	Roles:   []scenarios.Role{{Name: "leader", Help: "servers that lead", Find: func(c *scenarios.Cluster) []string { return c.ByField("role", "leader") }}},
	Place:   func(c *scenarios.Cluster) { place(c, c.Servers()) },
	Connect: func(c *scenarios.Cluster, _ *sim.Proc) workload.Session { return &client{servers: c.Servers()} },
	Measure: func(r *scenarios.Run) []scenarios.Measure {
		return []scenarios.Measure{{Name: "elections", Help: "leaders elected", Value: float64(len(r.Cluster.Milestones()))}}
	},
}

// Shop is a load balancer, two application servers, and registers as their database.
var Shop = func() *scenarios.System {
	s := *Registers
	s.Name, s.Doc, s.Tiers = "shop", "Package shop is a web application for tests.", []string{"lb", "app", "db"}
	s.Scenarios, _ = fs.Sub(files, "shop")
	s.Nodes, s.MinNodes, s.Names = 6, 6, func(int, scenarios.Values) []string { return []string{"lb", "app1", "app2", "db1", "db2", "db3"} }
	s.Connect = func(*scenarios.Cluster, *sim.Proc) workload.Session { return &client{servers: []string{"lb"}} }
	s.Place = func(c *scenarios.Cluster) {
		c.World().Node("lb", front(time.Millisecond, client{servers: c.Servers()[1:3], rotates: true}))
		c.World().Node("app1", front(15*time.Millisecond, client{servers: c.Servers()[3:]}))
		c.World().Node("app2", front(15*time.Millisecond, client{servers: c.Servers()[3:]}))
		place(c, c.Servers()[3:])
		for _, n := range c.World().Nodes() {
			n.SetLabel("service", strings.TrimRight(n.Name(), "123"))
		}
	}
	return &s
}()

// front returns the code of a server that works on each request and passes it on.
func front(work time.Duration, next client) func(p *sim.Proc) {
	return func(p *sim.Proc) {
		p.Serve(func(p *sim.Proc, request sim.Message) (any, error) {
			p.Work(work)
			return next.call(p, request.Body, 500*time.Millisecond)
		})
	}
}

// Clients send Read and Write to the leader. The others are messages between servers.
type (
	Read  struct{ Key string }
	Write struct {
		Key   string
		Value checker.Value
	}
	Beat struct{ Term int64 }
	Vote struct{ Term int64 }
	Get  struct{ Key string }
	Put  struct {
		Term int64 // of the sender
		Key  string
		Row  Row
	}
)

// Row is the value of a key. Later writes have higher numbers.
type Row struct {
	Number int64
	Value  checker.Value
}

func compare(a, b Row) int { return cmp.Compare(a.Number, b.Number) }

// server has a copy of all rows. The leader asks a quorum for each operation, see Attiya, Bar-Noy
// and Dolev, "Sharing Memory Robustly in Message-Passing Systems" (JACM 1995).
type server struct {
	name, leader string // the leader is "" during an election
	peers        []string
	quorum       int   // number of peers that must answer an operation
	term, writes int64 // these and the rows survive crashes, as if read from disk
	rows         map[string]Row
	heard        time.Duration // when the leader or a candidate last sent a message
}

func place(c *scenarios.Cluster, names []string) {
	for _, name := range names {
		peers := slices.DeleteFunc(slices.Clone(names), func(peer string) bool { return peer == name })
		quorum := map[string]int{"majority": len(names) / 2, "one": 0}[c.String("quorum")]
		s := &server{name: name, peers: peers, quorum: quorum, rows: map[string]Row{}}
		c.World().Node(name, func(p *sim.Proc) { s.run(p, c) })
	}
}

func (s *server) run(p *sim.Proc, c *scenarios.Cluster) {
	s.follow(p, s.term, "")
	p.Serve(s.serve)
	p.Show(func() []sim.Field {
		role := map[bool]string{true: "leader", false: "follower"}[s.leader == s.name]
		return []sim.Field{{Name: "role", Value: role}, {Name: "term", Value: fmt.Sprint(s.term)}, {Name: "writes", Value: fmt.Sprint(s.writes)}}
	})
	for random, patience := p.Rand("patience"), c.Duration("patience"); ; {
		for ; s.leader == s.name; p.Sleep(c.Duration("beat")) {
			for _, to := range s.peers {
				p.Send(to, Beat{s.term})
			}
		}
		wait := random.Duration(patience, 2*patience)
		if p.Sleep(wait); p.Elapsed()-s.heard < wait {
			continue
		}
		term := s.term + 1
		if _, err := s.ask(p, Vote{term}, (len(s.peers)+1)/2); err == nil && s.term == term {
			s.leader = s.name
			c.Milestone(p, fmt.Sprintf("leader of term %d", term))
		}
	}
}

func (s *server) follow(p *sim.Proc, term int64, leader string) {
	s.term, s.leader, s.heard = term, leader, p.Elapsed()
}

func (s *server) serve(p *sim.Proc, request sim.Message) (any, error) {
	switch m := request.Body.(type) {
	case Read:
		if s.leader == s.name {
			return s.read(p, m.Key, s.term)
		}
	case Write:
		if s.leader == s.name {
			s.writes++
			_, err := s.ask(p, Put{s.term, m.Key, Row{1000*s.term + s.writes, m.Value}}, s.quorum)
			return Row{}, err
		}
	case Beat:
		if m.Term >= s.term {
			s.follow(p, m.Term, request.From)
		}
	case Vote:
		if m.Term > s.term {
			s.follow(p, m.Term, "")
			return Row{}, nil
		}
	case Get:
		return s.rows[m.Key], nil
	case Put:
		f, err := p.Open("rows")
		if m.Term < s.term || err != nil || f.Append(p, []byte(m.Key)) != nil || f.Sync(p) != nil {
			break
		}
		s.rows[m.Key] = slices.MaxFunc([]Row{s.rows[m.Key], m.Row}, compare)
		return Row{}, nil
	}
	return nil, sim.ErrRefused
}

// read returns the newest row of a quorum. If some have an older one, it writes the row first.
func (s *server) read(p *sim.Proc, key string, term int64) (Row, error) {
	rows, err := s.ask(p, Get{key}, s.quorum)
	newest := slices.MaxFunc(append(rows, Row{}), compare)
	if err == nil && slices.MinFunc(rows, compare) != newest {
		p.Log("repairs %s", key)
		_, err = s.ask(p, Put{term, key, newest}, s.quorum)
	}
	return newest, err
}

// ask answers a request itself and sends it to all others, and returns the first answers.
func (s *server) ask(p *sim.Proc, request any, others int) ([]Row, error) {
	own, err := s.serve(p, sim.Message{Body: request})
	if err != nil {
		return nil, err
	}
	g := sim.NewGroup[Row](p)
	for _, to := range s.peers {
		g.Go(to, func(p *sim.Proc) (Row, error) { return sim.Call[Row](p, to, request, 300*time.Millisecond) })
	}
	rows, err := g.First(others)
	return append(rows, own.(Row)), err
}

// client asks one server after the other until one answers. It stays with that one unless it rotates.
type client struct {
	servers []string
	rotates bool
	turn    int
}

func (cl *client) call(p *sim.Proc, request any, timeout time.Duration) (Row, error) {
	for end := p.Elapsed() + timeout; ; p.Sleep(10 * time.Millisecond) {
		row, err := sim.Call[Row](p, cl.servers[cl.turn%len(cl.servers)], request, end-p.Elapsed())
		if err != nil || cl.rotates {
			cl.turn++
		}
		if !sim.NothingDone(err) || p.Elapsed() >= end-10*time.Millisecond {
			return row, err
		}
	}
}

// Do carries out an operation. A read without an answer has failed, since it has no effect.
func (cl *client) Do(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	var request any = Read{op.Key}
	if op.Name == "write" {
		request = Write{op.Key, op.Input}
	}
	row, err := cl.call(p, request, timeout)
	switch {
	case err == nil:
		return row.Value, checker.OutcomeOK
	case op.Name == "read" || sim.NothingDone(err):
		return checker.Nil, checker.OutcomeFailed
	}
	return checker.Nil, checker.OutcomeUnknown
}
