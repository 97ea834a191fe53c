package app

import (
	"container/list"
	"errors"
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

	staleOn kinds
}

// lookUp answers a request if the replica has kept an answer. Otherwise it begins a fetch.
func (t *task) lookUp(p *sim.Proc, rule keepStep) (found bool, err error) {
	if rule.Keep == 0 || t.request.once || t.fetch != nil {
		return false, nil
	}
	all, key := t.answers, t.request.name+" "+t.Key
	for {
		if e := all.kept[key]; e != nil && p.Elapsed()-e.Value.(*answer).at < rule.Keep {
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
		if !rule.Collapse || other == nil {
			break
		}
		if other.Wait(p); t.late(p) {
			return false, &Failure{t.request.name, "deadline exceeded"}
		}
	}
	t.fetch = &fetch{key: key, began: p.Elapsed(), staleOn: rule.StaleOn}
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

// answersStale replaces a failure of a proxy by an expired answer, as nginx does with proxy_cache_use_stale.
func (t *task) answersStale(err error) bool {
	if t.fetch == nil || err == nil {
		return false
	}
	var failure *statusError
	e := t.answers.kept[t.fetch.key]
	if e == nil || !errors.As(err, &failure) || !t.fetch.staleOn.has(failure.cause) {
		return false
	}
	t.stats.Kept++
	t.value = e.Value.(*answer).value
	return true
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
