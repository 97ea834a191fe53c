package app

import (
	"container/list"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/sim"
)

// Purge makes a replica forget the answers that it keeps.
type Purge struct{}

// answers are what a replica keeps, as a CDN does, or nginx with proxy_cache.
type answers struct {
	kept     map[string]*list.Element
	order    *list.List           // the one that was used last comes first
	fetching map[string]*sim.Cond // requests in progress, for which others can wait
	purged   time.Duration
}

type answer struct {
	key       string
	value     checker.Value
	began, at time.Duration // when it was fetched
}

func newAnswers() *answers {
	return &answers{kept: map[string]*list.Element{}, order: list.New(), fetching: map[string]*sim.Cond{}}
}

// fetch is a request whose answer the replica will keep.
type fetch struct {
	key   string
	began time.Duration
	done  sim.Cond
}

// lookUp answers a request if the replica has kept an answer. Otherwise it begins a fetch.
func (t *task) lookUp(p *sim.Proc) (found bool, err error) {
	if t.Keep == 0 || t.request.once {
		return false, nil
	}
	all, key := t.answers, t.request.name+" "+t.Key
	for {
		if e := all.kept[key]; e != nil && p.Elapsed()-e.Value.(*answer).at < t.Keep {
			a := e.Value.(*answer)
			if all.purged > 0 {
				p.Chance(purged)
			}
			if a.began < all.purged {
				t.watch.fail(p, purged, "%s answers %s %s with what it fetched %v before it was purged", p.Node().Name(), t.request.name, t.Key, (all.purged - a.began).Round(10*time.Microsecond))
			}
			all.order.MoveToFront(e)
			t.stats.Kept++
			t.value = a.value
			return true, nil
		}
		other := all.fetching[key]
		if !t.Collapse || other == nil {
			break
		}
		if other.Wait(p); t.late(p) {
			return false, &Failure{t.request.name, "deadline exceeded"}
		}
	}
	t.fetch = &fetch{key: key, began: p.Elapsed()}
	all.fetching[key] = &t.fetch.done
	return false, nil
}

// endFetch keeps the answer, and wakes the requests that wait for it.
func (t *task) endFetch(p *sim.Proc, err error) {
	all, f := t.answers, t.fetch
	if delete(all.fetching, f.key); err == nil && (f.began >= all.purged || t.KeepsOldAnswer) {
		all.keep(&answer{f.key, t.value, f.began, p.Elapsed()}, int(t.Items))
	}
	f.done.Broadcast()
}

// keep adds an answer. If there are too many, the one that was not used for the longest time goes.
func (a *answers) keep(new *answer, most int) {
	if e := a.kept[new.key]; e != nil {
		a.order.Remove(e)
	}
	a.kept[new.key] = a.order.PushFront(new)
	if most != unlimited && a.order.Len() > most {
		delete(a.kept, a.order.Remove(a.order.Back()).(*answer).key)
	}
}

func (a *answers) purge(now time.Duration) {
	clear(a.kept)
	a.order.Init()
	a.purged = now
}

// takeInstance waits for an instance of a serverless function. It returns false for other services.
// The instance that was used last is used again, so the others can end.
func (s *server) takeInstance(p *sim.Proc) bool {
	if s.ColdStart.Mean() == 0 {
		return false
	}
	for len(s.idle) > 0 && p.Elapsed()-s.idle[0] > s.KeepWarm {
		s.idle = s.idle[1:]
	}
	if n := len(s.idle); n > 0 {
		s.idle = s.idle[:n-1]
	} else {
		s.stats.Cold++
		p.Sleep(s.ColdStart.Sample(s.rand))
	}
	return true
}
