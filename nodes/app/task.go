package app

import (
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/sim"
)

// task is a request in progress. It passes through the stages receive, queue, begin, proceed and finish.
//
// An overloaded replica has very many tasks that wait for a core or at its gate. There a task waits without a
// stack, as a [sim.Continuation].
type task struct {
	*server
	Call
	request  *request
	deadline deadline
	value    checker.Value // the answer: what the last read of a store returned
	arrived  time.Duration

	next      stage    // after the wait; nil while the task runs
	turn      sim.Cond // signalled when the gate has decided
	admission admission
	entered   bool      // it must leave the gate
	instance  *instance // of a function
	fetch     *fetch

	done    int     // number of steps that have begun
	working *branch // of the current step
	repeats int     // number of times that this work is still to be done
	shift   shift
}

// stage is a part of a task. It returns the result of the task, or sets next and suspends the process.
type stage func(t *task, p *sim.Proc) error

type admission uint8

const (
	undecided admission = iota
	admitted
	turnedAway
)

// shift is one use of a core.
type shift struct{ asked, length time.Duration }

// Continue implements [sim.Continuation].
func (t *task) Continue(p *sim.Proc) (any, error) {
	defer func() { // also if it is killed in a blocking call
		if t.next == nil {
			t.release()
		}
	}()
	current := t.next
	t.next = nil
	err := current(t, p)
	if t.next != nil {
		return nil, nil
	}
	t.finish(p, err)
	if t.answersStale(err) {
		err = nil
	}
	return Answer{t.value, t.draining}, err
}

// Killed implements [sim.Continuation].
func (t *task) Killed() { t.release() }

func (t *task) release() {
	if t.entered {
		t.gate.Leave()
	}
}

// receive spends the CPU time that even a rejected request costs.
func (t *task) receive(p *sim.Proc) error {
	t.arrived = p.Elapsed()
	if t.Left > 0 {
		t.deadline = deadline{t.arrived + t.Left, true}
	}
	if t.Receive == 0 {
		return t.queue(p)
	}
	return t.workThen(p, t.Receive, func(t *task, p *sim.Proc) error {
		t.countWork(p, t.shift)
		return t.queue(p)
	})
}

// queue rejects the request, or lets it wait at the gate.
func (t *task) queue(p *sim.Proc) error {
	if !t.isWithinLimit(p, t) {
		t.stats.Limited++
		return ErrLimited
	}
	t.queues(p, t.server)
	t.inLine[t] = true
	if t.isFull(p, t.Priority) {
		t.decide(false)
	} else {
		t.gate.Enter(t.Priority, t.decide)
		t.stats.longestQueue = max(t.stats.longestQueue, t.gate.Waiting())
	}
	if t.admission != undecided {
		return t.begin(p)
	}
	t.next = (*task).begin
	t.turn.WaitThen(p, t)
	return nil
}

func (t *task) decide(admit bool) {
	t.admission = turnedAway
	if admit {
		t.admission = admitted
	}
	t.turn.Signal()
}

// begin carries out a request that has left the queue, if it is still wanted.
func (t *task) begin(p *sim.Proc) error {
	delete(t.inLine, t)
	if t.admission == turnedAway {
		t.rejects(p, t)
		t.stats.Shed++
		return ErrOverloaded
	}
	t.entered = true
	t.stats.waited += p.Elapsed() - t.arrived
	if len(t.cancelled) > 0 && t.cancelled[Cancel{t.ID, t.Try}] {
		return ErrCancelled
	}
	if t.late(p) {
		t.stats.Expired++
		return ErrTooLate
	}
	t.begins(p, t)
	t.takeInstance(p)
	if found, err := t.lookUp(p, keepStep{Keep: t.Keep, Collapse: t.Collapse}); found || err != nil {
		return err
	}
	return t.proceed(p)
}

// proceed takes the remaining steps.
func (t *task) proceed(p *sim.Proc) error {
	for t.repeats == 0 {
		if t.done == len(t.request.steps) {
			return nil
		}
		if t.late(p) {
			return &Failure{t.request.name, "deadline exceeded"}
		}
		t.done++
		if err := t.beginStep(p, t.request.steps[t.done-1]); err != nil {
			return err
		}
	}
	t.repeats--
	return t.workThen(p, t.working.time.Sample(t.rand), func(t *task, p *sim.Proc) error {
		t.countWork(p, t.shift)
		return t.proceed(p)
	})
}

// beginStep takes a step, but leaves plain work to proceed.
func (t *task) beginStep(p *sim.Proc, s step) error {
	if len(s) != 1 {
		return t.step(p, s)
	}
	do := t.draw(s[0])
	if do != nil && do.action == actWork {
		t.working, t.repeats = do, do.times
		return nil
	}
	if do != nil && do.action == actKeep {
		found, err := t.lookUp(p, t.approaches.keeps[do.route])
		if found {
			t.done = len(t.request.steps)
		}
		return err
	}
	return t.repeat(p, do, s[0].orElse)
}

func (t *task) finish(p *sim.Proc, err error) {
	if t.fetch != nil {
		t.endFetch(p, err)
	}
	if t.instance != nil {
		t.returnInstance(p)
	}
	t.stats.latency.add(p.Elapsed() - t.arrived)
}

// work waits for a core and uses it.
func (t *task) work(p *sim.Proc, d time.Duration) {
	s := t.newShift(p, d)
	p.Work(s.length)
	t.countWork(p, s)
}

// workThen is work without a stack.
func (t *task) workThen(p *sim.Proc, d time.Duration, next stage) error {
	t.shift, t.next = t.newShift(p, d), next
	p.WorkThen(t.shift.length, t)
	return nil
}

func (t *task) newShift(p *sim.Proc, d time.Duration) shift {
	return shift{p.Elapsed(), time.Duration(float64(d) / t.Speed)}
}

func (t *task) countWork(p *sim.Proc, s shift) {
	took := time.Duration(float64(s.length) / p.Node().Speed())
	t.used[t.number] += took
	t.stats.waited += max(0, p.Elapsed()-s.asked-took)
}
