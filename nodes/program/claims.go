package program

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/internal/base/words"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// evidence lists everything that the file claims, whether the run has reached it or not.
// TestEveryFieldIsClaimOrSetting keeps a new field from being forgotten here.
func (d *deployment) evidence(r *scenarios.Run) scenarios.Evidence {
	all := r.Cluster.State().(*state)
	e := all.Evidence(r, d.destinationNames(all))
	e.Claims = slices.Concat(d.stepClaims(r, all), d.operationClaims(r, all), d.serverClaims(r, all), d.replicaClaims(r, all),
		d.stubClaims(r, all), d.printClaims(r), e.Claims)
	e.BlindSpots = slices.Concat(e.BlindSpots, d.declinedSteps(r, all), d.reusedKeys(all))
	e.Unknown = cmp.Or(e.Unknown, d.stoppedWorking(r, all))
	return e
}

// judgeServers is the Judge of the check program.
func judgeServers(r *scenarios.Run) scenarios.Result {
	all := r.Cluster.State().(*state)
	return all.JudgeServers(r, all.deployment.destinationNames(all))
}

// tally records the requests for one claim.
type tally struct {
	tries []try
	last  string // what became of the last try that did not pass
}

type try struct {
	at     time.Duration // when it ended
	result result
}

// result says what one request shows.
type result int

const (
	passed   result = iota // it has tested the claim
	declined               // the server has deliberately answered something else
	failed                 // there was an error, or no answer
)

// tallies are the tallies of a run, by *step, by *request, by the name of a server, and by requestAt.
type tallies map[any]*tally

func (all tallies) of(subject any) *tally {
	if all[subject] == nil {
		all[subject] = &tally{}
	}
	return all[subject]
}

func (t *tally) add(p *sim.Proc, r result, what string) {
	t.tries = append(t.tries, try{p.World().Now(), r})
	if r != passed {
		t.last = what
	}
}

// since returns the tries that ended at a time or later.
func (t *tally) since(at time.Duration) *tally {
	i, _ := slices.BinarySearchFunc(t.tries, at, func(x try, at time.Duration) int { return cmp.Compare(x.at, at) })
	return &tally{t.tries[i:], t.last}
}

func (t *tally) count(r result) (n int) {
	for _, x := range t.tries {
		if x.result == r {
			n++
		}
	}
	return n
}

// recoveredBy returns the time by which a system should have recovered from the faults, as for the check progress.
func recoveredBy(s *scenarios.Scenario) time.Duration { return s.Run + s.Settle/2 }

// isEnough reports whether the tries should have tested a claim. One or two can have met a fault.
func (t *tally) isEnough(s *scenarios.Scenario) bool {
	const few = 2
	return len(t.tries) > few || len(t.since(recoveredBy(s)).tries) > 0
}

// whyNone says why some tries gave no chance.
func (t *tally) whyNone() string {
	return fmt.Sprintf("it was sent %s, never with success, and last with %s", words.Times(len(t.tries)), t.last)
}

// stepClaims returns a claim for each step. Only its first expected status tests it, since the others skip has and save.
func (d *deployment) stepClaims(r *scenarios.Run, all *state) (list []scenarios.Claim) {
	for _, j := range d.users {
		isDue := all.tallies.of(j.steps[0]).isEnough(r.Scenario)
		unsent := "no user began " + j.name
		for i, s := range j.steps {
			t := all.tallies.of(s)
			c := scenarios.Claim{Name: j.stepName(i), Chances: t.count(passed), Reason: unsent, Tried: isDue}
			if s.isJudged() {
				c.Check = expected
			}
			if len(t.tries) > 0 {
				c.Reason, unsent = t.whyNone(), fmt.Sprintf("it was never sent, since step %d ended with %s", i+1, t.last)
			}
			if t.count(declined) > 0 && s.has == nil && s.save == nil { // all that the step says was judged
				c.Tried = false
			}
			list = append(list, c)
		}
	}
	return list
}

// declinedSteps names the steps that got only their other statuses after the faults. A sold-out shop does that, but so
// does a broken one.
func (d *deployment) declinedSteps(r *scenarios.Run, all *state) (list []string) {
	const few = 2
	for _, j := range d.users {
		for i, s := range j.steps {
			t := all.tallies.of(s)
			if late := t.since(r.Scenario.Run); t.count(passed) > 0 && late.count(passed) == 0 && late.count(declined) > few {
				list = append(list, fmt.Sprintf("%s never got the status %d after the faults", j.stepName(i), s.expect[0]))
			}
		}
	}
	return list
}

func (j *journey) stepName(i int) string {
	return fmt.Sprintf("step %d of %s (%s)", i+1, j.name, j.steps[i].name())
}

// operationClaims returns a claim for each request of the field http that the workload can send.
func (d *deployment) operationClaims(r *scenarios.Run, all *state) (list []scenarios.Claim) {
	spec := r.Scenario.Workload
	for _, w := range operations {
		for _, name := range w.names {
			isOff := w.workload == "request" && (name == "get" && spec.Reads == 0 && spec.Writers == 0 || name == "post" && spec.Reads == 1)
			if w.workload != spec.Kind || d.http[name] == nil || isOff {
				continue
			}
			t := all.tallies.of(d.http[name])
			c := scenarios.Claim{Name: fmt.Sprintf("%s (%s)", name, d.http[name].name()), Chances: t.count(passed), Reason: "no client sent it"}
			if len(t.tries) > 0 {
				c.Reason, c.Tried = t.whyNone(), t.isEnough(r.Scenario)
			}
			list = append(list, c)
		}
	}
	return list
}

// replicas returns the servers that share a request with others.
func (d *deployment) replicas(all *state) (names []string) {
	requests := d.requests()
	switch {
	case d.driver != nil: // only its last reads go to a known server
		return slices.DeleteFunc(all.FrontServers(), func(name string) bool { return all.tallies[name] == nil })
	case d.http["read"] != nil && all.hasLastReads():
		requests = []*request{d.http["read"]}
	}
	for _, r := range requests {
		if servers := r.servers(all.Running); len(servers) > 1 {
			names = append(names, servers...)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// serverClaims returns a claim for each replica. Otherwise the others would answer in its place, and hide that it is broken.
func (d *deployment) serverClaims(r *scenarios.Run, all *state) (list []scenarios.Claim) {
	from := r.Scenario.Run
	if r.Scenario.Settle == 0 {
		from = 0
	}
	for _, name := range d.replicas(all) {
		t := all.tallies.of(name).since(from)
		c := scenarios.Claim{Name: "answers of " + name + " after the faults", Chances: t.count(passed), Reason: "no client asked it then"}
		if len(t.tries) > 0 {
			c.Reason = fmt.Sprintf("it was asked %s, never with success, and last with %s", words.Times(len(t.tries)), t.last)
			c.Tried = d.users != nil && len(t.since(recoveredBy(r.Scenario)).tries) > 2 && t.count(declined) == 0
		}
		if t.count(declined) > 0 {
			c.Reason += "; a standby needs a fault that makes it take over"
		}
		list = append(list, c)
	}
	return list
}

// stoppedWorking names a step or a replica that has worked, and then only failed. The check progress sees only whole
// journeys, and only frequent ones. It returns "" if there is none.
func (d *deployment) stoppedWorking(r *scenarios.Run, all *state) string {
	describe := func(name string, t *tally) string {
		n := t.finalFailures(r.Scenario)
		if n == 0 {
			return ""
		}
		return fmt.Sprintf("%s stopped working: its last %d requests after the faults failed, the last with %s", name, n, t.last)
	}
	why := ""
	for _, j := range d.users {
		for i, s := range j.steps {
			why = cmp.Or(why, describe(j.stepName(i), all.tallies.of(s)))
		}
	}
	if d.users != nil { // with the field http, a server may refuse operations for as long as it does not lead
		for _, name := range d.replicas(all) {
			why = cmp.Or(why, describe(name, all.tallies.of(name)))
		}
		for _, x := range d.sharedRequests(all) {
			why = cmp.Or(why, describe(x.name, all.tallies.of(x.requestAt)))
		}
	}
	return why
}

// finalFailures returns the number of tries after the faults that failed in a row until the end. It returns 0 if bad luck
// or a slow recovery explains them.
func (t *tally) finalFailures(s *scenarios.Scenario) int {
	const (
		fewestLate = 3    // failures after the time to recover
		badLuck    = 1e-6 // that all fail, at the rate of the tries before them
	)
	first := len(t.tries)
	for first > 0 && t.tries[first-1].result == failed {
		first--
	}
	before, streak := &tally{tries: t.tries[:first]}, (&tally{tries: t.tries[first:]}).since(s.Run)
	if before.count(passed) == 0 || len(streak.since(recoveredBy(s)).tries) < fewestLate {
		return 0
	}
	luck := 1.0
	for range streak.tries {
		luck = float64(luck*float64(before.count(failed)+1)) / float64(len(before.tries)+2) // Laplace's rule of succession
		if luck <= badLuck {
			return len(streak.tries)
		}
	}
	return 0
}

// stubClaims returns a claim for each stub. With at-most, only a call that it has carried out tests it.
func (d *deployment) stubClaims(r *scenarios.Run, all *state) (list []scenarios.Claim) {
	for _, x := range d.routes {
		c := scenarios.Claim{Name: x.claim(), Chances: r.Chances(x.claim()), Reason: "no program called it"}
		switch calls, other := all.stubs.calls[x], all.stubs.hiddenBy[x]; {
		case calls == 0 && other != nil:
			c.Reason, c.Tried = "the earlier stub "+other.name+" takes its calls", x.atMost > 0
		case r.World.Chances()[x.claim()] > 0:
			c.Reason = "it was called only before the clients started"
		case calls > 0:
			c.Reason, c.Tried = "it carried out none of "+words.Count(calls, "call"), calls > 2
		}
		if x.atMost > 0 {
			c.Check = stubCalls
		}
		list = append(list, c)
	}
	return list
}

// reusedKeys names the stubs that have taken a new call for a repeat.
func (d *deployment) reusedKeys(all *state) (list []string) {
	for _, x := range d.routes {
		if all.stubs.hasReusedKey[x] {
			list = append(list, x.claim()+" did not carry out some calls, because different calls had the same "+x.idempotencyKey)
		}
	}
	return list
}

// printClaims returns the assertions of prints.never. Many programs print only at their start and after an error. So lines
// from the start count too: they show that the output of the servers is seen.
func (d *deployment) printClaims(r *scenarios.Run) (list []scenarios.Claim) {
	names := sim.New(sim.Config{}) // a world names its assertions
	defer names.Close()
	for _, p := range d.prints {
		if p.never {
			names.Always(p.claim())
		}
	}
	chances := r.World.Chances()
	for _, name := range slices.Sorted(maps.Keys(names.Chances())) {
		list = append(list, scenarios.Claim{Name: name, Chances: chances[name], Reason: "no server printed a line"})
	}
	return list
}
