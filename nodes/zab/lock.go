package zab

import (
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

func writing(key string, value checker.Value) kit.Command {
	return kit.Command{Op: workload.Op{Name: "write", Key: key, Input: value}}
}

// left returns the time until a deadline, which can have passed while the client was paused.
func left(p *sim.Proc, deadline time.Duration) time.Duration {
	return max(deadline-p.Elapsed(), time.Millisecond)
}

// acquire is ZooKeeper's recipe for locks: create an ephemeral sequential key, and hold the lock while it is the
// first. Each client watches only its predecessor, so a release wakes one client.
func (s *session) acquire(p *sim.Proc, queue string, deadline time.Duration) checker.Outcome {
	a, outcome := s.send(p, Request{Command: writing(queue, checker.String(s.name)), Sequential: true}, deadline)
	if outcome == checker.OutcomeUnknown || a.Status == kit.Rejected {
		s.renew(p)
	}
	if outcome != checker.OutcomeOK {
		return checker.OutcomeFailed
	}
	s.locks[queue] = a.At.Index
	for p.Elapsed() < deadline {
		waiting, err := sim.Call[[]string](p, s.Target, List{queue, s.seen}, min(s.Silence, left(p, deadline)))
		switch i := slices.Index(waiting, sequential(queue, a.At.Index)); {
		case err != nil:
			s.Target = s.after(s.Target)
			p.Sleep(s.Tick)
		case i == 0:
			s.holds(p, Use{queue, a.At.Index})
			return checker.OutcomeOK
		case i < 0: // the session has expired meanwhile
			s.renew(p)
			return checker.OutcomeFailed
		case s.Herd:
			s.watch(p, waiting[0], deadline)
		default:
			s.watch(p, waiting[i-1], deadline)
		}
	}
	s.leave(p, queue, p.Elapsed()+s.Silence)
	return checker.OutcomeFailed
}

// watch waits until a key is gone, but not for a whole session: the server may have crashed.
func (s *session) watch(p *sim.Proc, key string, deadline time.Duration) {
	if gone, err := sim.Call[bool](p, s.Target, Watch{key}, min(s.Session*2/3, left(p, deadline))); err == nil && gone {
		s.counts.WakeUps++
	}
}

// leave deletes the client's key from the queue of a lock. If no server confirms that, it gives the session up and
// returns false.
func (s *session) leave(p *sim.Proc, queue string, deadline time.Duration) bool {
	_, outcome := s.send(p, Request{Command: writing(sequential(queue, s.locks[queue]), checker.Nil)}, deadline)
	delete(s.locks, queue)
	if outcome != checker.OutcomeOK {
		s.renew(p)
	}
	return outcome == checker.OutcomeOK
}

// release writes the result of the client's work to the resource that the lock protects, and deletes the key. The
// answer is false if the client has given the lock up before.
func (s *session) release(p *sim.Proc, queue string, deadline time.Duration) (checker.Value, checker.Outcome) {
	token, holds := s.locks[queue]
	if !holds {
		return checker.Bool(false), checker.OutcomeOK
	}
	if _, err := sim.Call[bool](p, s.resource, Use{queue, token}, left(p, deadline)); err != nil || !s.leave(p, queue, deadline) {
		return checker.Nil, checker.OutcomeUnknown
	}
	s.counts.Releases++
	return checker.Nil, checker.OutcomeOK
}

// guard is the resource that the locks protect. With fencing, it refuses a holder that is older than the last one.
// The tokens are on its disk, with the changes.
func (c *cluster) guard(p *sim.Proc) {
	var journal *kit.Journal[Use]
	var turn sim.Mutex
	last := map[string]uint64{}
	note := func(m Use) { last[m.Lock] = max(last[m.Lock], m.Token) }
	p.Serve(func(p *sim.Proc, request sim.Message) (any, error) {
		m, ok := request.Body.(Use)
		if !ok {
			return nil, sim.ErrRefused
		}
		turn.Lock(p)
		defer turn.Unlock()
		if journal == nil { // most workloads take no lock
			journal = kit.OpenJournal(p, "changes", note)
			if c.ForgetsTokens && len(last) > 0 {
				c.Breach(p, "%s has the tokens of earlier changes on its disk, but forgets them after its restart", c.resource)
				clear(last)
			}
		}
		if c.Fencing && m.Token < last[m.Lock] {
			if !c.IgnoresTokens {
				c.counts.Fenced++
				return false, nil
			}
			c.Breach(p, "%s accepts token %d of %s, although it has seen the newer token %d", c.resource, m.Token, request.From, last[m.Lock])
		}
		note(m)
		journal.Append(m)
		journal.Sync(p)
		c.changes(p, request.From, m)
		return true, nil
	})
}
