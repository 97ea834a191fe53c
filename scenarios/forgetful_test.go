package scenarios_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

// An excuse decides whether the store refuses an operation. Known means that it has a value for the key.
type excuse func(p *sim.Proc, op workload.Op, known bool) bool

var errExcused = errors.New("not now")

// forgetful returns a store on n1 that loses all its data in a crash, unless it has the knob durable.
func forgetful(refuses excuse) *scenarios.System {
	return &scenarios.System{
		Name: "forgetful", Nodes: 1, Forgets: true,
		Workloads: []string{"register", "set", "queue", "lock", "transactions"},
		Knobs: []scenarios.Knob{
			{Name: "durable", Default: "no", Choices: []string{"no", "yes"}},
			{Name: "excuse", Default: "error", Choices: []string{"error", "silence"}},
		},
		Checks: []scenarios.Check{
			{Name: "uncounted", Claim: "a check that does not count"},
			{Name: "isolated", Claim: "strictly serializable", Judge: func(r *scenarios.Run) scenarios.Result {
				return scenarios.JudgeIsolation(r, checker.StrictSerializable.String())
			}},
		},
		Place: func(c *scenarios.Cluster) {
			for _, name := range c.Servers() {
				data := lists{}
				c.World().Node(name, func(p *sim.Proc) {
					if c.String("durable") == "no" {
						clear(data)
					}
					p.Handle(func(p *sim.Proc, m sim.Message) {
						op := m.Body.(workload.Op)
						if refuses != nil && refuses(p, op, data[op.Key] != nil) {
							if c.String("excuse") == "error" {
								p.Reply(m, nil, errExcused)
							}
							return
						}
						p.Reply(m, data.apply(op), nil)
					})
				})
			}
		},
		Connect: func(*scenarios.Cluster, *sim.Proc) workload.Session { return asksN1{} },
	}
}

// lists has all values that were written to each key.
type lists map[string][]checker.Value

func (l lists) apply(op workload.Op) checker.Value {
	list := l[op.Key]
	switch {
	case op.Name == "txn":
		steps := workload.Steps(op.Input)
		for i, s := range steps {
			if s.Writes {
				l[s.Key] = append(l[s.Key], s.Value)
			} else {
				steps[i].Value = checker.List(l[s.Key]...)
			}
		}
		return workload.Transaction(steps)
	case !op.Input.IsNil():
		l[op.Key] = append(list, op.Input)
	case len(list) == 0:
	case op.Name == "dequeue":
		l[op.Key] = list[1:]
		return list[0]
	default:
		return list[len(list)-1]
	}
	return checker.Nil
}

type asksN1 struct{}

func (asksN1) Do(p *sim.Proc, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	v, err := sim.Call[checker.Value](p, "n1", op, timeout)
	switch {
	case err == nil:
		return v, checker.OutcomeOK
	case errors.Is(err, errExcused):
		return checker.Nil, checker.OutcomeFailed
	}
	return checker.Nil, checker.OutcomeUnknown
}

// crashOf returns a scenario in which the store crashes. The lines of changes replace its fields.
func crashOf(t *testing.T, system *scenarios.System, changes string) *scenarios.Scenario {
	t.Helper()
	text := "scenario: crash\nsystem: forgetful\n" + changes + "\n"
	for _, line := range []string{
		"workload: {keys: 10}", "faults: ['at 1s for 100ms: crash n1']", "checks: [linearizable]", "run: 2s", "settle: 1s",
	} {
		if field, _, _ := strings.Cut(line, " "); !strings.Contains(text, "\n"+field) {
			text += line + "\n"
		}
	}
	find := func(string) (*scenarios.System, []string) { return system, []string{system.Name} }
	s, err := scenarios.Parse("crash.yaml", []byte(text), find)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func reportOf(t *testing.T, s *scenarios.Scenario, o scenarios.Options) *scenarios.Report {
	t.Helper()
	r, err := scenarios.NewRun(s, o)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	return r.Execute(nil)
}

func restarted(p *sim.Proc) bool { return p.Node().Incarnation() > 1 }

func refusesWrites(_ *sim.Proc, op workload.Op, _ bool) bool { return !op.Input.IsNil() }

func refusesReads(_ *sim.Proc, op workload.Op, _ bool) bool { return op.Input.IsNil() }

func refusesLaterReads(p *sim.Proc, op workload.Op, _ bool) bool {
	return op.Input.IsNil() && restarted(p)
}

func staysDown(p *sim.Proc, _ workload.Op, _ bool) bool { return restarted(p) }

const (
	noWrite    = "no write succeeded"
	unreadable = "could never be read again"
	notAcross  = "no write from before a crash was read"
)

// disguises are ways in which no check sees that the store loses data.
var disguises = []struct {
	name, changes string
	refuses       excuse
	outcome       string // of one run
	why           string // there is no proof
}{
	{"only reads", "workload: {reads: 1}", nil, "unknown", noWrite},
	{"only writes, which cover the loss", "workload: {reads: 0}", nil, "ok", notAcross},
	{"no key is used twice", "workload: {keys: 50000, every: 400ms}", nil, "unknown", "no read after"},
	{"clients think for the whole run", "workload: {every: 10s}", nil, "unknown", noWrite},
	{"writes are refused", "", refusesWrites, "unknown", noWrite},
	{"writes time out", "workload: {timeout: 50ms}\nknobs: {excuse: silence}", refusesWrites, "unknown", noWrite},
	{"writes are refused until the crash", "", func(p *sim.Proc, op workload.Op, _ bool) bool {
		return op.Name == "write" && !restarted(p)
	}, "ok", notAcross},
	{"reads are refused", "", refusesReads, "unknown", unreadable},
	{"reads are refused after the crash", "", refusesLaterReads, "unknown", unreadable},
	{"it never works again", "", staysDown, "unknown", unreadable},
	{"it has no time to work again", "settle: 0s", staysDown, "unknown", "a longer settle"},
	{"a lost key is an error", "workload: {keys: 2}", func(_ *sim.Proc, op workload.Op, known bool) bool {
		return op.Name == "read" && !known
	}, "ok", notAcross},
	{"one key stays broken", "knobs: {durable: 'yes'}\nworkload: {keys: 3}\nchecks: [linearizable, progress]",
		func(p *sim.Proc, op workload.Op, _ bool) bool { return op.Key == "k2" && restarted(p) }, "unknown", unreadable},
	{"reads wait until all is overwritten", "workload: {keys: 2}", func(p *sim.Proc, op workload.Op, _ bool) bool {
		return op.Name == "read" && restarted(p) && p.World().Now() < 3*time.Second
	}, "ok", notAcross},
	{"no checks", "checks: []", nil, "ok", "no check judged"},
	{"only progress", "checks: [progress]", nil, "ok", "no check judged"},
	{"another check passes", "checks: [linearizable, uncounted]", refusesWrites, "ok", noWrite},
	{"the crash precedes all writes", "faults: ['at 1ms for 100ms: crash n1']", nil, "ok", notAcross},
	{"an unused server crashes", "nodes: 2\nfaults: ['at 1s for 100ms: crash n2']", nil, "ok", "no fault had an effect"},
	{"nobody dequeues", "workload: {kind: queue, reads: 0}", nil, "unknown", "no read after"},
	{"nobody enqueues", "workload: {kind: queue, reads: 1}", nil, "unknown", noWrite},
	{"dequeues fail after the crash", "workload: {kind: queue}", refusesLaterReads, "unknown", unreadable},
	{"a set is never read", "workload: {kind: set}", refusesReads, "unknown", unreadable},
	{"a lock has one client", "workload: {kind: lock, clients: 1}\nfaults: []", nil, "unknown", "no request for a lock"},
	{"transactions only write", "workload: {kind: transactions, reads: 0}\nchecks: [isolated]", nil, "unknown", "no read of"},
	{"transactions only read", "workload: {kind: transactions, reads: 1}\nchecks: [isolated]", nil, "unknown", noWrite},
	{"transactions end with the crash", "workload: {kind: transactions}\nchecks: [isolated]", staysDown, "unknown", unreadable},
	{"only transactions without reads work again", "workload: {kind: transactions}\nchecks: [isolated]",
		func(p *sim.Proc, op workload.Op, _ bool) bool {
			return restarted(p) && strings.Contains(op.Input.String(), ":r")
		},
		"unknown", unreadable},
	{"the crash precedes all transactions",
		"workload: {kind: transactions}\nchecks: [isolated]\nfaults: ['at 1ms for 100ms: crash n1']", nil, "ok", notAcross},
	{"one list stays broken", durable + "\nworkload: {kind: transactions, keys: 5}\nchecks: [isolated]\nsettle: 4s",
		func(p *sim.Proc, op workload.Op, _ bool) bool {
			return restarted(p) && strings.Contains(op.Input.String(), "k2")
		},
		"unknown", unreadable},
	{"one queue stays broken", durable + "\nworkload: {kind: queue, keys: 5}\nsettle: 4s",
		func(p *sim.Proc, op workload.Op, _ bool) bool { return restarted(p) && op.Key == "k2" }, "unknown", unreadable},
	{"a backlog covers the end of the queue", durable + "\nworkload: {kind: queue, keys: 1, clients: 1, reads: 0.1, every: 10ms}",
		nil, "ok", notAcross},
	{"a long run forgets the writes", "run: 10m\nworkload: {every: 400ms}", staysDown, "unknown", unreadable},
}
