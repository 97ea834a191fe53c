package record

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// Dropped events are recorded again by replaying the run. A replay then waits where it stopped, because
// the next request is often for the events that follow.
const (
	mostWaiting = 3               // replays
	expiry      = 2 * time.Second // in real time: a reader that still needs an event repeats its request sooner
)

// replays are the replays of a run, and the requests for them.
type replays struct {
	requests map[int]time.Time // by chunk, with the time of the latest request
	running  bool              // a goroutine works on the requests
	waiting  []*replay         // the one that ran last is the last
	broken   bool              // a replay differed from the run
	latest   int               // the chunk for which the latest replay was started
	lead     int               // the number of chunks to watch before the first one to record
}

// next returns the first requested chunk.
func (a *replays) next() int {
	least := math.MaxInt
	for k := range a.requests { // order-free: a minimum
		least = min(least, k)
	}
	return least
}

// replay records dropped events again.
type replay struct {
	watcher
	end         func()
	at          uint64   // the last event so far
	from, until int      // the chunks to record again, if they were dropped
	unobserve   func()   // nil if it does not observe the world
	filling     []*chunk // chunks that are being recorded
}

// Replaying returns the event that a replay has reached, and the event that it runs to. It returns false
// if no replay runs.
func (r *Run) Replaying() (at, to uint64, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	a := &r.replay
	if !a.running || len(a.requests) == 0 {
		return 0, 0, false
	}
	if len(a.waiting) > 0 {
		at = a.waiting[len(a.waiting)-1].at
	}
	return at, first(a.next()), true
}

// Stop ends the recording and all replays. The events so far can still be read.
func (r *Run) Stop() {
	r.stopped.Store(true)
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.replay.waiting) > 0 {
		r.startReplays()
	}
}

// Stopped reports whether [Run.Stop] was called.
func (r *Run) Stopped() bool { return r.stopped.Load() }

// request asks for the events of a chunk.
func (r *Run) request(k int) {
	a := &r.replay
	if r.options.Replay == nil || r.stopped.Load() || a.broken {
		return
	}
	if a.requests == nil {
		a.requests, a.lead = map[int]time.Time{}, 1
	}
	a.requests[k] = time.Now()
	r.startReplays()
}

func (r *Run) startReplays() {
	if !r.replay.running {
		r.replay.running = true
		go r.runReplays()
	}
}

// runReplays answers requests until none are left.
func (r *Run) runReplays() {
	for {
		r.mu.Lock()
		if r.stopped.Load() || r.replay.broken {
			waiting := r.replay.waiting
			r.replay.waiting, r.replay.running = nil, false
			r.mu.Unlock()
			for _, p := range waiting {
				p.close()
			}
			return
		}
		p, old := r.plan()
		r.replay.running = p != nil
		r.mu.Unlock()
		if old != nil {
			old.close()
		}
		if p == nil {
			return
		}
		if err := p.advance(); err != nil {
			r.mu.Lock()
			r.replay.broken = true
			if r.err == nil {
				r.err = fmt.Errorf("the run is not repeatable: %w", err)
			}
			r.mu.Unlock()
		}
	}
}

// plan returns the replay that continues, or nil. It also returns the replay to close for that, or nil.
func (r *Run) plan() (next, old *replay) {
	a, now := &r.replay, time.Now()
	maps.DeleteFunc(a.requests, func(k int, at time.Time) bool {
		return now.Sub(at) > expiry || r.chunks[k].entries != nil
	})
	if len(a.requests) == 0 { // continue a little: the next request may be for the next events
		if n := len(a.waiting); n > 0 && a.waiting[n-1].chunk() < a.waiting[n-1].until {
			return a.waiting[n-1], nil
		}
		return nil, nil
	}
	k := a.next()
	best := -1
	for i, p := range a.waiting {
		if p.canRecord(k) && (best < 0 || p.at > a.waiting[best].at) {
			best = i
		}
	}
	if best >= 0 {
		next = a.waiting[best]
		a.waiting = slices.Delete(a.waiting, best, best+1)
	} else {
		if len(a.waiting) == mostWaiting {
			old = a.waiting[0]
			a.waiting = slices.Delete(a.waiting, 0, 1)
		}
		if a.latest == k { // the latest replay did not observe the chunk's first event
			a.lead = min(a.lead*8, len(r.chunks))
		}
		a.latest = k
		next = &replay{watcher: watcher{run: r}}
	}
	if k < next.from || k >= next.until {
		around := max(r.options.Events/chunkSize/8, 1)
		next.from, next.until = max(k-around, pinned), k+around+1
	}
	next.until = min(next.until, len(r.chunks)-1)
	a.waiting = append(a.waiting, next)
	return next, old
}

// chunk returns the chunk of the next event.
func (p *replay) chunk() int { return chunkOf(p.at + 1) }

// canRecord reports whether the replay will observe all events of a chunk.
func (p *replay) canRecord(k int) bool {
	return p.chunk() < k || p.filled(k) != nil || p.at+1 == first(k) && p.unobserve != nil
}

// filled returns a chunk that is being recorded, or nil.
func (p *replay) filled(k int) *chunk {
	for _, c := range p.filling {
		if chunkOf(c.begin) == k {
			return c
		}
	}
	return nil
}

// close ends the replay. A replay that did not start has no world.
func (p *replay) close() {
	if p.end != nil {
		p.end()
	}
}

// advance runs some thousand events.
func (p *replay) advance() (err error) {
	defer func() {
		if wrong := recover(); wrong != nil {
			err = fmt.Errorf("the replay fails: %v", wrong)
		}
	}()
	r := p.run
	if p.world == nil {
		w, end, err := r.options.Replay()
		if err != nil {
			return err
		}
		p.end = end
		r.mu.Lock()
		p.enter(w)
		r.mu.Unlock()
	}
	to := uint64(p.chunk()+1) * chunkSize
	r.mu.Lock()
	begin := p.from - r.replay.lead
	r.mu.Unlock()
	if p.chunk() < begin {
		to = uint64(min(begin, p.chunk()+16)) * chunkSize
		p.observe(false)
	} else {
		p.observe(true)
	}
	p.world.RunTo(to)
	r.mu.Lock()
	defer r.mu.Unlock()
	if p.at = p.world.Events(); p.at < to && !r.replay.broken {
		return fmt.Errorf("the replay ends after event %d", p.at)
	}
	return nil
}

// observe starts or ends the observation of the world.
func (p *replay) observe(on bool) {
	switch {
	case on && p.unobserve == nil:
		p.step, p.dirty = p.at+1, nil
		p.unobserve = p.world.Observe(p)
	case !on && p.unobserve != nil:
		p.unobserve()
		p.unobserve, p.filling = nil, nil
	}
}

// Event records an event of the replay, if it was dropped.
func (p *replay) Event(e *sim.Event) {
	r := p.run
	r.mu.Lock()
	defer r.mu.Unlock()
	p.count(e)
	if p.begins(e) {
		p.instant(e.Number - 1)
	}
	k := chunkOf(e.Number)
	if e.Number == first(k) {
		p.reach(k, e)
	}
	if c := p.filled(k); c != nil {
		p.add(c, e)
	} else {
		p.touch(p.id(e.Node))
	}
}

// reach compares the replay with the run at the first event of a chunk, and starts to record it.
func (p *replay) reach(k int, e *sim.Event) {
	r := p.run
	if k >= len(r.chunks) {
		return
	}
	c := r.chunks[k]
	if p.world.Hash() != c.hash && !r.replay.broken {
		r.replay.broken = true
		r.err = fmt.Errorf("the run is not repeatable: the replay differs at event %d", first(k))
	}
	p.countFrom(c, e)
	p.states = slices.Clone(c.states)
	for len(p.states) < len(p.nodes) {
		p.states = append(p.states, nil)
	}
	if k >= p.from && k < len(r.chunks)-1 && c.entries == nil {
		p.filling = append(p.filling, &chunk{begin: first(k), entries: make([]entry, 0, chunkSize)})
	}
}

// instant records the states of the nodes, and gives complete chunks to the run.
func (p *replay) instant(number uint64) {
	if number == 0 {
		return
	}
	if c := p.filled(chunkOf(number)); c != nil {
		p.sample(c, number)
	}
	p.dirty = p.dirty[:0]
	r := p.run
	for len(p.filling) > 0 && p.filling[0].begin+chunkSize-1 <= number {
		k := chunkOf(p.filling[0].begin)
		if c := r.chunks[k]; c.entries == nil && !r.replay.broken {
			c.entries, c.changes = p.filling[0].entries, p.filling[0].changes
			r.retain(k)
		}
		p.filling = p.filling[1:]
	}
}
