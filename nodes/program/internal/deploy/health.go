package deploy

import (
	"fmt"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/base/words"
	"github.com/orrery-sim/orrery/scenarios"
)

// A restart hides an exit, and other replicas answer in place of a broken one. So this file judges each server by itself.

// start is one start of the program of a server.
type start struct {
	began time.Duration

	exited   bool // by itself, and not by a fault
	ended    time.Duration
	status   uint32
	lines    string // the last ones, as the end of a sentence
	listened bool
}

// hasFailed reports whether a start has ended badly. A server that others need also fails if it ends before it listens.
func (x start) hasFailed(serves bool) bool {
	return x.exited && (x.status != 0 || serves && !x.listened)
}

// isRestarting reports whether a server is on its way to listen again.
func (s *server) isRestarting() bool { return s.listenedBefore && !s.process.HasListened() }

func (r *Running) isRestarting() bool {
	return slices.ContainsFunc(r.names(), func(name string) bool { return r.servers[name].isRestarting() })
}

// exits returns the starts that have exited by themselves.
func (s *server) exits() []start {
	return slices.DeleteFunc(slices.Clone(s.starts), func(x start) bool { return !x.exited })
}

// describeExits returns the end of a sentence about a server that has exited at least once.
func (s *server) describeExits() string {
	exits := s.exits()
	last := exits[len(exits)-1]
	return fmt.Sprintf("has exited %s, last with status %d%s", words.Times(len(exits)), last.status, last.lines)
}

// failsAtEachStart reports whether a server is in a crash loop that has outlasted the faults.
func (s *server) failsAtEachStart(run *scenarios.Run, serves bool) bool {
	const fewest = 2
	healed, settle := run.Scenario.Run, run.Scenario.Settle
	starts := s.starts
	var age time.Duration // of a program that still runs
	if last := len(starts) - 1; last >= 0 && !starts[last].exited {
		age, starts = run.World.Now()-starts[last].began, starts[:last]
	}
	failures := 0
	var longest time.Duration
	for _, x := range slices.Backward(starts) {
		if !x.hasFailed(serves || s.listenedBefore) {
			break
		}
		failures++
		longest = max(longest, x.ended-x.began)
	}
	if failures < fewest {
		return false
	}
	// Until the middle of the settle time, it may only have waited for a server that recovers.
	// A program that has outlived all failed ones by far has got past their cause.
	last := starts[len(starts)-1]
	return last.began >= healed && last.ended >= healed+settle/2 && age <= 2*longest
}

// hasGivenUp reports whether a worker that never ended by itself now does so at each start, with the status 0.
// A job that its restart policy repeats has ended before the faults too, or takes about as long each time.
func (s *server) hasGivenUp(healed, now time.Duration) bool {
	const fewest, muchShorter = 3, 10
	first := slices.IndexFunc(s.starts, func(x start) bool { return x.exited })
	if first < 1 {
		return false
	}
	lived, late := s.starts[1].began-s.starts[0].began, 0
	for i, x := range s.starts[first:] {
		switch isLast := first+i == len(s.starts)-1; {
		case !x.exited && isLast && now-x.began < lived/muchShorter:
		case !x.exited && x.began < healed && !isLast: // a fault has ended it
		case !x.exited || x.status != 0 || x.listened || x.ended-x.began >= lived/muchShorter:
			return false
		case x.began >= healed:
			late++
		}
	}
	return late >= fewest
}

// JudgeServers returns the verdict on crash loops at the end of a run. Clients need the servers in serving.
func (r *Running) JudgeServers(run *scenarios.Run, serving []string) scenarios.Result {
	if !isComplete(run) {
		return scenarios.Result{Verdict: checker.OK}
	}
	for _, name := range r.names() {
		if s := r.servers[name]; s.failsAtEachStart(run, slices.Contains(serving, name)) {
			return scenarios.Violated("%s still fails at each start after the faults. It %s", name, s.describeExits())
		}
	}
	return scenarios.Result{Verdict: checker.OK}
}

// isComplete reports whether a run has gone through its settle time.
func isComplete(run *scenarios.Run) bool {
	return run.World.Now() >= run.Scenario.Run+run.Scenario.Settle
}

// addHealth adds the servers that do not work at the end of a run.
func (r *Running) addHealth(e *scenarios.Evidence, run *scenarios.Run, serving []string) {
	if !isComplete(run) {
		return
	}
	e.Unknown = r.JudgeServers(run, serving).Reason // the scenario may leave out the check
	if e.Unknown != "" {
		return
	}
	for _, name := range r.names() {
		isLate := func(x start) bool { return x.status != 0 && x.ended >= run.Scenario.Run+run.Scenario.Settle/2 }
		if slices.ContainsFunc(r.servers[name].exits(), isLate) {
			e.BlindSpots = append(e.BlindSpots, name+" exited with an error long after the faults, and its restart hides that")
		}
		why, isToBlame := r.whyDown(run, name, slices.Contains(serving, name))
		switch {
		case why != "" && !isToBlame:
			e.BlindSpots = append(e.BlindSpots, why)
		case why != "" && e.Unknown == "":
			e.Unknown = why
		}
	}
}

// whyDown says why a server does not work at the end of a run, or returns "". It is not to blame if it had no time to recover.
func (r *Running) whyDown(run *scenarios.Run, name string, serves bool) (why string, isToBlame bool) {
	const (
		advice    = "; a longer settle gives it time to recover"
		slowestUp = 2 * time.Second // that a program may need to listen, whatever the settle time
	)
	s, healed, settle := r.servers[name], run.Scenario.Run, run.Scenario.Settle
	if len(s.starts) == 0 {
		if s.awaits == "" {
			return "", false
		}
		return name + " has never started: it waits for " + s.awaits, true
	}
	last := s.starts[len(s.starts)-1]
	switch age := run.World.Now() - last.began; {
	case s.hasGivenUp(healed, run.World.Now()):
		return name + " ran until a fault, and now ends at once after each start. It " + s.describeExits(), true
	case last.exited && last.status == 0 && !serves: // a job
	case last.exited && last.status == 0 && last.listened && r.kindOf(name).RestartOnSuccess: // it renews itself
	case last.exited && last.status == 0 && !r.kindOf(name).RestartOnSuccess:
		return name + " is down at the end, and nothing starts it again. It " + s.describeExits(), true
	case last.exited && last.began >= healed && len(s.starts) > 1 && s.starts[len(s.starts)-2].began < healed:
		return name + " is down at the end, and its only start after the faults has failed. It " + s.describeExits() + advice, true
	case last.exited:
		return name + " is down at the end, so its recovery was not seen", false
	case (serves && !s.process.Listens() || s.isRestarting()) && age >= max(settle/2, slowestUp):
		return fmt.Sprintf("%s does not listen again, %v after its last start%s%s",
			name, age.Round(time.Second), s.process.LastLines(), advice), true
	}
	return "", false
}
