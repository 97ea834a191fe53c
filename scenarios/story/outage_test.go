package story_test

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/nodes"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/story"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// recorded runs a scenario once and records it.
func recorded(t *testing.T, name string, o scenarios.Options) (*record.Run, *scenarios.Report) {
	t.Helper()
	return recordedTo(t, name, o, record.New(record.Options{}))
}

func recordedTo(t *testing.T, name string, o scenarios.Options, tape *record.Run) (*record.Run, *scenarios.Report) {
	t.Helper()
	s, err := nodes.All.Load(name)
	if err != nil {
		t.Fatal(err)
	}
	o.Observe = func(r *scenarios.Run) { tape.Watch(r.World) }
	run, err := scenarios.NewRun(s, o)
	if err != nil {
		t.Fatal(err)
	}
	defer run.Close()
	report := run.Execute(nil)
	tape.Finish()
	return tape, report
}

// A claim is a kind of sentence, with the condition that must hold in the run. The condition gets the
// groups of the pattern.
type claim struct {
	pattern string
	holds   func(r *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool
}

var outageClaims = []claim{
	{`^No operation succeeds (from now on, although clients try )?for (\S+)\.$`, func(_ *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
		return (part[1] != "") == (succeeded(report, s.At, report.At) == 0) && slices.ContainsFunc(report.Outages, func(p scenarios.Period) bool {
			return (p.From-s.At).Abs() <= scenarios.Gap && near(part[2], p.Length()) && succeeded(report, p.From, p.To) == 0
		})
	}},
	{`^(\d+) of the (\d+) operations from (\S+) to (\S+) fail or time out\.$`, func(_ *record.Run, report *scenarios.Report, _ scenarios.Sentence, part []string) bool {
		return slices.ContainsFunc(report.Phases, func(p scenarios.Phase) bool {
			return p.Operations-p.OK == number(part[1]) && p.Operations == number(part[2]) && near(part[3], p.From) && near(part[4], p.To)
		})
	}},
	{`^Operations take up to (\S+) to succeed(?:, and p99 rises from \S+ to (\S+))?\.$`,
		func(_ *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
			return slices.ContainsFunc(report.Phases, func(p scenarios.Phase) bool {
				return p.From <= s.At && s.At < p.To && near(part[1], p.Max) && (part[2] == "" || near(part[2], p.P99))
			})
		}},
	{`^(\d+) operations? succeeds?, then none for the next (\S+)\.$`, func(_ *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
		return slices.ContainsFunc(report.Outages, func(p scenarios.Period) bool {
			return p.From >= s.At && near(part[2], p.Length()) && succeeded(report, s.At-1, p.From+1) == number(part[1]) && succeeded(report, p.From, p.To) == 0
		})
	}},
	{`^Operations succeed again, beginning with the (\S+) of (\S+)\.$`, func(_ *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
		again := func(p scenarios.Period) bool { // without a new fault
			return p.From >= s.At && p.From < s.At+time.Second && !slices.ContainsFunc(report.Timeline, func(m scenarios.Moment) bool {
				return m.Who == "fault" && !strings.HasPrefix(m.Text, "end of ") && m.At >= s.At && m.At <= p.From+scenarios.Gap
			})
		}
		return !slices.ContainsFunc(report.Outages, again) && slices.ContainsFunc(report.History().Ops, func(op checker.Operation) bool {
			return op.ReturnEvent == s.Event && op.Outcome == checker.OutcomeOK && op.Op == part[1] && op.Client == part[2]
		})
	}},
	{`^(?:Most of the|At first, most|After the start, most) (?:failed|slow) operations time out at (.*), which (?:is|are|has|have) (.*)\.$`, func(r *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
		e, _ := r.Event(s.Event)
		if strings.Contains(s.Text, "failed") && !mostFailed(r, report, s.At, func(e *sim.Event) bool {
			caller := part[2] == "cut off" && slices.Contains(s.Nodes, e.Node) // a server that cannot reach others
			return e.Kind == sim.KindWake && e.Call != 0 && (caller || slices.Contains(s.Nodes, e.Peer))
		}) {
			return false
		}
		named := slices.Contains(s.Nodes, e.Peer) || part[2] == "cut off" && slices.Contains(s.Nodes, e.Node)
		if !named || part[1] != strings.Join(s.Nodes, ", ") && !strings.HasSuffix(part[1], " and "+s.Nodes[len(s.Nodes)-1]) {
			return false
		}
		view := r.At(s.Event)
		state := view.States[view.Index(e.Peer)]
		switch part[2] {
		case "cut off":
			a, b := view.Index(e.Node), view.Index(e.Peer)
			return state.Up && view.Links[record.Pair{From: a, To: b}].Cuts+view.Links[record.Pair{From: b, To: a}].Cuts > 0
		case "down":
			return !state.Up
		case "paused":
			return state.Paused
		case "no free core":
			return state.Busy == state.Cores && state.WorkQueue > 0
		}
		return state.Up
	}},
	{`^(?:Most of the|At first, most|After the start, most) (?:failed|slow) operations get the error (".*") from (.*)\.$`, func(r *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
		e, _ := r.Event(s.Event)
		err, _ := e.Body.(error)
		return err != nil && strconv.Quote(err.Error()) == part[1] && strings.Contains(part[2], e.Peer) && mostGet(r, report, s.At, err.Error())
	}},
	{`^(?:Most of the|At first, most|After the start, most) slow operations wait longest at (.*) \((.*)\)\.$`, func(r *record.Run, _ *scenarios.Report, s scenarios.Sentence, part []string) bool {
		e, _ := r.Event(s.Event)
		return strings.Contains(part[1], e.Node)
	}},
	{`^(?:Most of the|At first, most|After the start, most) (?:failed|slow) operations get no answer from (.*) in time\.$`, func(r *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
		e, _ := r.Event(s.Event)
		answers := map[uint64]time.Duration{}
		r.Scan(1, true, func(e *sim.Event) bool {
			if e.Kind == sim.KindDeliver && e.Answer {
				answers[e.Call] = e.At
			}
			return true
		})
		ends := e.Call != 0 && (e.Kind == sim.KindWake || e.Kind == sim.KindDeliver && e.Answer) // the caller gives up, or it is too late
		const soon = 100 * time.Millisecond                                                      // less than any timeout
		late := func(e *sim.Event) bool {
			at, answered := answers[e.Number]
			return e.Kind == sim.KindSend && e.Call != 0 && !e.Answer && slices.Contains(s.Nodes, e.Peer) && (!answered || at-e.At > soon)
		}
		return (strings.Contains(s.Text, "slow") || mostFailed(r, report, s.At, late)) && ends && strings.Contains(part[1], e.Peer)
	}},
	{`^(?:Most of the|At first, most|After the start, most) slow operations wait longest before they try again\.$`, func(r *record.Run, _ *scenarios.Report, s scenarios.Sentence, _ []string) bool {
		e, _ := r.Event(s.Event)
		return e.Kind == sim.KindWake && strings.HasPrefix(e.Text, "Sleep")
	}},
	{`^(?:Most of the|At first, most|After the start, most) slow operations wait longest at (.*), behind other requests\.$`, waitsBehind},
	{`^(?:Most of the|At first, most|After the start, most) slow operations wait longest for a timer of (\S+)\.$`, func(r *record.Run, _ *scenarios.Report, s scenarios.Sentence, part []string) bool {
		e, _ := r.Event(s.Event)
		return e.Kind == sim.KindTimer && e.Node == part[1]
	}},
	{`^(?:Most of the|At first, most|After the start, most) failed operations send no request\.$`, func(r *record.Run, report *scenarios.Report, s scenarios.Sentence, _ []string) bool {
		i := slices.IndexFunc(report.History().Ops, func(op checker.Operation) bool { return op.ReturnEvent == s.Event })
		spans, _ := r.Trace(report.History().Ops[i].CallEvent)
		return !slices.ContainsFunc(spans, func(s *record.Span) bool { return s.Kind == record.SpanCall })
	}},
	{`^(\S+) answers (\S+) with the error (".*")\.$`, func(r *record.Run, _ *scenarios.Report, s scenarios.Sentence, part []string) bool {
		e, _ := r.Event(s.Event)
		err, _ := e.Body.(error)
		return err != nil && strconv.Quote(err.Error()) == part[3] && e.Peer == part[1] && e.Node == part[2]
	}},
	{`^On (\S+), the number of (.*) reaches (\d+)\. (?:Until|Just before) (\S+), it was at most (\d+)\.$`,
		func(r *record.Run, _ *scenarios.Report, s scenarios.Sentence, part []string) bool {
			until, err := time.ParseDuration(part[4])
			most, now, holds := number(part[5]), number(part[3]), err == nil
			node := slices.IndexFunc(r.Nodes(), func(n record.Node) bool { return n.Name == part[1] })
			r.States(node, func(state *record.State) bool {
				value := map[string]int{
					"processes waiting for a core": state.WorkQueue, "messages in the inbox": state.Inbox,
					"disk operations in the queue": state.DiskQueue,
				}
				v, ok := value[part[2]]
				if !ok {
					v = number(state.Field(strings.TrimSuffix(part[2], " requests")))
				}
				counts := strings.Contains(s.Text, "Until") || state.At > until-scenarios.Gap
				if counts && state.At < until-10*time.Millisecond && v > most || state.Event == s.Event && v != now {
					holds = false
				}
				return holds
			})
			return holds
		}},
	{`^(?:From now on|For now), each operation causes (\S+) requests instead of (\S+)\.$`, func(_ *record.Run, _ *scenarios.Report, _ scenarios.Sentence, part []string) bool {
		now, _ := strconv.ParseFloat(part[1], 64)
		old, _ := strconv.ParseFloat(part[2], 64)
		return now > old
	}},
	{`^The fault ends, but operations (?:still fail|are still (slow))\.$`, func(_ *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
		ends := slices.ContainsFunc(report.Timeline, func(m scenarios.Moment) bool { return m.Event == s.Event && strings.HasPrefix(m.Text, "end of ") })
		return ends && slices.ContainsFunc(report.History().Ops, func(op checker.Operation) bool {
			failed := op.Outcome != checker.OutcomeOK
			return time.Duration(op.Call) > s.At && (part[1] == "") == failed && (failed || op.Return-op.Call > 2*usual(report))
		})
	}},
	{`^(\S+) removes (\S+)=(.*): the write is lost\.$`, func(r *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
		return acknowledged(report, part[2], part[3], s.At) && slices.ContainsFunc(report.Checks, func(c scenarios.Result) bool {
			return c.Event == s.Event && len(c.Nodes) > 0 && c.Nodes[0] == part[1] && len(c.Operations) > 0
		})
	}},
	{`^(\S+) leads, but no longer has (\S+)=(.*): the write is lost\.$`, func(r *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
		role := having(r, "role", "leader", r.ByTime(s.At))
		return slices.Contains(append(role, having(r, "role", "primary", r.ByTime(s.At))...), part[1]) && acknowledged(report, part[2], part[3], s.At)
	}},
	{`^(\S+) leads, but has never received (\S+)=(.*): the write is lost\.$`, func(r *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
		view := r.At(r.ByTime(s.At)) // when everything that happened at once is over
		role := view.States[view.Index(part[1])].Field("role")
		return (role == "leader" || role == "primary") && acknowledged(report, part[2], part[3], s.At) && !got(r, part[1], part[2]+" "+part[3], s.Event)
	}},
	{`^(\S+) has never received (\S+)=(.*)\.$`, func(_ *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
		return acknowledged(report, part[2], part[3], s.At)
	}},
	{`^(\S+) does not have (\S+)=(.*) when the run ends\.$`, func(r *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
		return s.Event == r.Events() && acknowledged(report, part[2], part[3], s.At+1)
	}},
	{`^(\S+) calls (\S+) for this write, and gets no answer in time\.$`, func(r *record.Run, _ *scenarios.Report, s scenarios.Sentence, part []string) bool {
		e, _ := r.Event(s.Event)
		return e.Kind == sim.KindWake && e.Call != 0 && e.Node == part[1] && e.Peer == part[2]
	}},
	{`^(\S+) restarts without (\S+)=(.*)\.$`, func(r *record.Run, report *scenarios.Report, s scenarios.Sentence, part []string) bool {
		e, _ := r.Event(s.Event)
		return e.Kind == sim.KindBoot && e.Node == part[1] && acknowledged(report, part[2], part[3], s.At)
	}},
	{`^(\S+) has (\d+) requests at once, and (\d+) of them are (the same: (.*)|different)\.$`, func(r *record.Run, _ *scenarios.Report, s scenarios.Sentence, part []string) bool {
		open := map[uint64]string{}
		r.Scan(1, true, func(e *sim.Event) bool {
			if e.Kind == sim.KindDeliver && e.Node == part[1] && e.Call != 0 && !e.Answer {
				open[e.Call] = record.Describe(e.Body)
			} else if e.Kind == sim.KindSend && e.Answer {
				delete(open, e.Call)
			}
			return e.Number < s.Event
		})
		kinds, same := map[string]bool{}, 0
		for _, text := range open {
			kinds[text] = true
			same += map[bool]int{true: 1}[text == part[5]]
		}
		return len(open) == number(part[2]) && (same == number(part[3]) || part[5] == "" && len(kinds) == number(part[3]))
	}},
	{`^(\S+) gets (\S+) from (\S+), like (\d+) other requests until (\S+)\.$`, func(r *record.Run, _ *scenarios.Report, s scenarios.Sentence, part []string) bool {
		until, err := time.ParseDuration(part[5])
		n := 0
		r.Scan(s.Event, true, func(e *sim.Event) bool {
			if e.Kind == sim.KindDeliver && e.Answer && record.Name(e.Body) == part[2] {
				n++
			}
			return e.At <= until+10*time.Millisecond
		})
		return err == nil && n > number(part[4])
	}},
	{`^From now on, (\d+)% of the answers to clients are (\S+); before, it was (\d+)%\.$`, func(r *record.Run, _ *scenarios.Report, s scenarios.Sentence, part []string) bool {
		var some, all [2]float64
		r.Scan(1, true, func(e *sim.Event) bool {
			if e.Kind == sim.KindDeliver && e.Answer && strings.HasPrefix(e.Node, "c") {
				since := map[bool]int{true: 1}[e.Number >= s.Event]
				all[since]++
				if record.Name(e.Body) == part[2] {
					some[since]++
				}
			}
			return true
		})
		return int(100*some[1]/all[1]) == number(part[1]) && int(100*some[0]/all[0]) == number(part[3])
	}},
	{`^(\S+), the (\S+), reaches (\S+)=(\d+) and stays there\.$`, func(r *record.Run, _ *scenarios.Report, s scenarios.Sentence, part []string) bool {
		return slices.Contains(having(r, "role", part[2], r.Events()), part[1]) &&
			slices.Contains(having(r, part[3], part[4], s.Event), part[1]) && slices.Contains(having(r, part[3], part[4], r.Events()), part[1])
	}},
	{`^Until now, (\d+)% of the answers of (\S+) were (\S+)\.$`, func(r *record.Run, _ *scenarios.Report, s scenarios.Sentence, part []string) bool {
		all, these := 0, 0
		some(r, 1, s.Event, func(e *sim.Event) bool {
			if e.Kind == sim.KindDeliver && e.Answer && e.Peer == part[2] {
				all++
				these += map[bool]int{true: 1}[record.Name(e.Body) == part[3]]
			}
			return false
		})
		return all > 0 && 100*these/all == number(part[1])
	}},
	{`^(\S+) reaches (\S+)=(\d+) and stays there, while (\S+) reaches (\d+)\.$`, func(r *record.Run, _ *scenarios.Report, _ scenarios.Sentence, part []string) bool {
		end := r.At(r.Events())
		at := func(node string) int { return number(end.States[end.Index(node)].Field(part[2])) }
		return at(part[1]) == number(part[3]) && at(part[4]) == number(part[5])
	}},
	{`^Without a fault and at normal load, the overload sustains itself: a metastable failure\.$`, func(_ *record.Run, report *scenarios.Report, s scenarios.Sentence, _ []string) bool {
		last := report.Timeline[len(report.Timeline)-1].At
		return len(report.Phases[len(report.Phases)-1].Faults) == 0 && succeeded(report, last, report.At) == 0 && report.At-last > 5*time.Second
	}},
}

// mostGet reports whether an error reached most of the operations that failed in the outage at a time.
func mostGet(r *record.Run, report *scenarios.Report, at time.Duration, text string) bool {
	return mostFailed(r, report, at, func(e *sim.Event) bool {
		err, failed := e.Body.(error)
		return failed && e.Kind == sim.KindDeliver && e.Answer && err.Error() == text
	})
}

// mostFailed reports whether an event of a kind is part of most of the operations that failed in the
// outage at a time, or else in the longest one. The operations that have missed an objective also count as such a group.
func mostFailed(r *record.Run, report *scenarios.Report, at time.Duration, match func(e *sim.Event) bool) bool {
	var longest scenarios.Period
	for _, p := range report.Outages {
		if p.Length() > longest.Length() {
			longest = p
		}
	}
	if i := slices.IndexFunc(report.Outages, func(p scenarios.Period) bool { return p.From <= at && at <= p.To }); i >= 0 {
		longest = report.Outages[i]
	}
	var events []uint64
	r.Scan(1, true, func(e *sim.Event) bool {
		if match(e) {
			events = append(events, e.Number)
		}
		return true
	})
	hit := map[uint64]bool{}
	for _, n := range events {
		hit[r.Context(n).Root] = true
	}
	for _, c := range report.Checks {
		missed := 0
		for _, op := range c.Operations {
			missed += map[bool]int{true: 1}[hit[op.CallEvent]]
		}
		if c.Check == "objectives" && 2*missed > len(c.Operations) {
			return true
		}
	}
	all, got := 0, 0
	for _, op := range report.History().Ops {
		if op.Outcome != checker.OutcomeOK && time.Duration(op.Call) < longest.To && time.Duration(op.Return) > longest.From {
			all++
			got += map[bool]int{true: 1}[hit[op.CallEvent]]
		}
	}
	return 2*got > all || all == 0
}

// usual returns the median latency before the first fault, in nanoseconds.
func usual(report *scenarios.Report) int64 {
	var all []int64
	for _, op := range report.History().Ops {
		if op.Outcome == checker.OutcomeOK && time.Duration(op.Return) < report.Phases[0].To {
			all = append(all, op.Return-op.Call)
		}
	}
	slices.Sort(all)
	if len(all) == 0 {
		return 0
	}
	return all[len(all)/2]
}

// acknowledged reports whether a write of a value had succeeded before a time.
func acknowledged(report *scenarios.Report, key, value string, until time.Duration) bool {
	return slices.ContainsFunc(report.History().Ops, func(op checker.Operation) bool {
		return op.Key == key && op.Op != "read" && strings.Contains(op.Input.String(), value) && op.Outcome == checker.OutcomeOK && time.Duration(op.Return) < until
	})
}

// got reports whether a node had received a message with a text before an event.
func got(r *record.Run, node, text string, until uint64) (found bool) {
	r.Scan(1, true, func(e *sim.Event) bool {
		found = found || e.Kind == sim.KindDeliver && e.Node == node && strings.Contains(record.Describe(e.Body), text)
		return e.Number < until && !found
	})
	return found
}

func number(text string) int {
	n, _ := strconv.Atoi(text)
	return n
}

// near reports whether a text is a rounded duration.
func near(text string, d time.Duration) bool {
	rounded, err := time.ParseDuration(text)
	return err == nil && (rounded-d).Abs() <= max(20*time.Millisecond, d/200)
}

// succeeded counts the operations that succeeded after a time and before another.
func succeeded(report *scenarios.Report, from, to time.Duration) (n int) {
	for _, op := range report.History().Ops {
		if at := time.Duration(op.Return); op.Outcome == checker.OutcomeOK && at > from && at < to {
			n++
		}
	}
	return n
}

// inTimeline reports whether a sentence tells of a fault or a milestone at its event.
func inTimeline(report *scenarios.Report, s scenarios.Sentence) bool {
	return slices.ContainsFunc(report.Timeline, func(m scenarios.Moment) bool {
		return m.Event == s.Event && (m.Who == "fault" || s.Text == m.Who+" "+m.Text+".")
	})
}

// TestOutageClaims checks every sentence about outages, overload and lost writes against the run that it tells of.
func TestOutageClaims(t *testing.T) {
	for _, name := range []string{
		"cache/avalanche", "cache/database-crash unsynced", "cache/node-dies-modulo", "cache/stampede-unprotected", "cache/write-behind-crash",
		"raft/lagging-follower snapshot-loss-unreported", "raft/leader-crash", "raft/minority-leader answers-before-commit",
		"replica/failover", "replica/failover-semisync promotes-least", "replica/fallback", "replica/split-brain-fenced",
		"app/breaker-one-shard", "app/ejection-overload", "app/fast-errors", "app/hedging-overload", "app/ill-checks-all-out",
		"app/fallback-overload", "app/limit-local", "app/retry-budget-spent", "app/rollout-undrained", "app/shed-all-critical", "app/slow-round-robin", "app/throttle-recovery",
	} {
		seeds := uint64(effort.Of(1, 2))
		if testing.Short() { // the race detector needs minutes for the applications
			if seeds = 1; strings.HasPrefix(name, "app/") {
				continue
			}
		}
		for seed := uint64(1); seed <= seeds; seed++ {
			name, mutant, _ := strings.Cut(name, " ")
			r, report := recorded(t, name, scenarios.Options{Seed: seed, Mutant: mutant})
			told := story.Of(r, report)
			if told == nil || len(told.Sentences) == 0 {
				t.Errorf("%s, seed %d: no story for %s", name, seed, report.Reason)
				continue
			}
			for _, s := range told.Sentences {
				if !holds(r, report, s) {
					t.Errorf("%s, seed %d: not true at %v: %s", name, seed, s.At, s.Text)
				}
				if len(strings.Fields(s.Text)) > 20 {
					t.Errorf("%s, seed %d: more than 20 words: %s", name, seed, s.Text)
				}
			}
		}
	}
}

// TestTrueClaims checks stories that were once wrong: one took a refused compare-and-set for a write, and the other did not
// see a value that a message has as bytes.
func TestTrueClaims(t *testing.T) {
	for _, c := range []struct {
		name, mutant string
		seed         uint64
	}{{"testdata/raft-sparse.yaml", "applies-retries", 904}, {"files/cut-off", "ignores-intervals", 501}} {
		r, report := recorded(t, c.name, scenarios.Options{Seed: c.seed, Mutant: c.mutant})
		for _, s := range story.Of(r, report).Sentences {
			if !holds(r, report, s) {
				t.Errorf("%s: not true at %v: %s", c.name, s.At, s.Text)
			}
		}
	}
}

// TestReadAnswer does not take an answer to another read for a write to the store of the server.
func TestReadAnswer(t *testing.T) {
	r, report := recorded(t, "quorum/storm", scenarios.Options{Seed: 4, Mutant: "counts-hints"})
	for _, s := range story.Of(r, report).Sentences {
		if !holds(r, report, s) {
			t.Errorf("not true at %v: %s", s.At, s.Text)
		}
	}
}

// TestDroppedEvents tells nothing wrong about a run if the record has only its last events.
func TestDroppedEvents(t *testing.T) {
	for _, name := range []string{"raft/leader-crash", "replica/failover", "app/ejection-overload"} {
		few, report := recordedTo(t, name, scenarios.Options{Seed: 1}, record.New(record.Options{Events: 10_000}))
		all, _ := recorded(t, name, scenarios.Options{Seed: 1})
		for _, s := range story.Of(few, report).Sentences {
			if !holds(all, report, s) {
				t.Errorf("%s: not true at %v: %s", name, s.At, s.Text)
			}
		}
	}
}

// compiled has the patterns of the claims so far.
var compiled = map[string]*regexp.Regexp{}

// holds reports whether a sentence is true.
func holds(r *record.Run, report *scenarios.Report, s scenarios.Sentence) bool {
	if isBreach(report, s) || isRemark(report, s) {
		return true
	}
	s.Text = withoutCheck(report, s)
	for _, c := range slices.Concat(subjectClaims, outageClaims, failureClaims) {
		if compiled[c.pattern] == nil {
			compiled[c.pattern] = regexp.MustCompile(c.pattern)
		}
		if part := compiled[c.pattern].FindStringSubmatch(s.Text); part != nil {
			return c.holds(r, report, s, part)
		}
	}
	return inTimeline(report, s) || isHeadline(r, s) || isVerdict(report, s) || isEvidence(report, s)
}

// Of two servers that cannot reach each other, the story blames the one that is alone.
func TestCutOffIsTheLoneSide(t *testing.T) {
	told := story.Of(recorded(t, "raft/late-heartbeats", scenarios.Options{Seed: 1})).String()
	if want := "time out at n3, which is cut off"; !strings.Contains(told, want) {
		t.Errorf("no sentence says %q:\n%s", want, told)
	}
}
