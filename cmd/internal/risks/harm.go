package risks

import (
	"math"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
)

// usual is how requests fare without faults.
type usual struct {
	late   map[string]time.Duration // a success of this request that takes longer is slow
	failed float64                  // share of the requests
	harmed float64                  // mean of [tally.harm]
}

// leastLate is by how much a success must exceed the usual p99 to be slow. It must also take twice as long.
const leastLate = 100 * time.Millisecond

func usualOf(ops []checker.Operation) *usual {
	times := map[string][]time.Duration{}
	for _, op := range ops {
		if op.Outcome == checker.OutcomeOK {
			times[op.Op] = append(times[op.Op], time.Duration(op.Return-op.Call))
		}
	}
	u := &usual{late: map[string]time.Duration{}}
	for name, list := range times {
		slices.Sort(list)
		p99 := list[(len(list)*99+99)/100-1]
		u.late[name] = max(2*p99, p99+leastLate)
	}
	all := sum(u.seconds(ops)[Begin/time.Second:])
	u.failed, u.harmed = all.share(all.failed), all.harm()
	return u
}

// tally counts the requests that users made in some time.
type tally struct{ all, failed, slow int }

func (t tally) share(n int) float64 { return float64(n) / float64(max(t.all, 1)) }

// harm is the share of the requests that failed, and half of the share that was slow.
func (t tally) harm() float64 { return t.share(2*t.failed+t.slow) / 2 }

func sum(list []tally) (all tally) {
	for _, t := range list {
		all = tally{all.all + t.all, all.failed + t.failed, all.slow + t.slow}
	}
	return all
}

// seconds returns a tally for each second of an experiment. A request counts where it was made.
func (u *usual) seconds(ops []checker.Operation) []tally {
	list := make([]tally, (Begin+Length+After)/time.Second)
	for _, op := range ops {
		i := int(time.Duration(op.Call) / time.Second)
		if i >= len(list) {
			continue
		}
		late, known := u.late[op.Op]
		switch list[i].all++; {
		case op.Outcome != checker.OutcomeOK:
			list[i].failed++
		case known && time.Duration(op.Return-op.Call) > late:
			list[i].slow++
		}
	}
	return list
}

// standsOut reports whether requests fared worse than usual by more than chance: three standard deviations.
func (u *usual) standsOut(t tally) bool {
	const least = 0.02
	chance := 3 * math.Sqrt(u.harmed*(1-u.harmed)/float64(max(t.all, 1)))
	return t.harm()-u.harmed > max(least, chance)
}

// judge fills in the harm of an experiment.
func (u *usual) judge(r *Risk, ops []checker.Operation) {
	const first, end = int(Begin / time.Second), int((Begin + Length) / time.Second)
	seconds := u.seconds(ops)
	during := sum(seconds[first:end])
	r.Failed, r.Slow = during.share(during.failed), during.share(during.slow)
	for i := first; i < len(seconds); i++ {
		if seconds[i].all == 0 { // all users still wait, or the run has ended at the limit of its queues
			seconds[i] = seconds[i-1]
		}
	}
	last := end // the first second from which on nothing stands out
	for i := end; i < len(seconds); i++ {
		if u.standsOut(seconds[i]) {
			last = i + 1
		}
	}
	if last > end+1 {
		r.Outlasts, r.Stays = time.Duration(last-end)*time.Second, last == len(seconds)
	}
	if last == end && !u.standsOut(during) {
		return
	}
	harm := 0.
	for _, t := range seconds[first:last] {
		harm += t.harm() - u.harmed
	}
	r.Harm = time.Duration(max(harm, 0) * float64(time.Second)).Round(time.Millisecond)
}
