package compare

import (
	"context"
	"slices"
	"sync"

	"github.com/orrery-sim/orrery/internal/base/crash"
	"github.com/orrery-sim/orrery/scenarios"
)

// queue hands out the runs and collects their numbers.
type queue struct {
	Comparison

	lock    sync.Mutex      // guards the fields below, and keeps calls of Progress from overlapping
	done    map[uint64]bool // seeds with earlier results
	next    uint64          // the next seed
	column  int             // the next variant to run with it
	over    bool
	runs    uint64
	waiting map[uint64][]*sample // by seed, until all variants have run it
	varies  []Difference
	columns []*column
}

// run runs all workers until ctx ends or nothing is left.
func (q *queue) run(ctx context.Context) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	all := crash.Group{Cancel: cancel}
	for range scenarios.Parallel(q.Variants[0].Scenario.Workers(q.Workers), q.Runs()-1) {
		all.Go(func() { q.work(ctx) })
	}
	all.Wait()
}

// skip goes on to the next seed without results.
func (q *queue) skip() {
	for !q.over && q.done[q.next] {
		q.over = q.next == q.To
		q.next++
	}
}

// take returns the next run.
func (q *queue) take(ctx context.Context) (seed uint64, column int, ok bool) {
	q.lock.Lock()
	defer q.lock.Unlock()
	if q.over || ctx.Err() != nil {
		return 0, 0, false
	}
	seed, column = q.next, q.column
	if q.column++; q.column == len(q.Variants) {
		q.column = 0
		q.over = seed == q.To
		q.next++
		q.skip()
	}
	return seed, column, true
}

func (q *queue) work(ctx context.Context) {
	stop := func() bool { return ctx.Err() != nil }
	for {
		seed, i, ok := q.take(ctx)
		if !ok {
			return
		}
		v := q.Variants[i]
		var s *sample
		result, ok := scenarios.Sweep{Scenario: v.Scenario, Options: v.Options}.One(seed, stop, func(r *scenarios.Report) { s = newSample(r) })
		if !ok {
			return
		}
		s.result = result
		q.add(s, i)
	}
}

// add adds a run, and the seed to the table when all variants have run it.
func (q *queue) add(s *sample, column int) {
	q.lock.Lock()
	defer q.lock.Unlock()
	seed := s.result.Seed
	list := q.waiting[seed]
	if list == nil {
		list = make([]*sample, len(q.Variants))
		q.waiting[seed] = list
	}
	list[column] = s
	if q.runs++; !slices.Contains(list, nil) {
		delete(q.waiting, seed)
		for i, s := range list {
			q.columns[i].add(s)
		}
	}
	if q.Progress != nil {
		q.Progress(q.runs, q.table)
	}
}
