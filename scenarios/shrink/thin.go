package shrink

import (
	"slices"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

const (
	fewFaults  = 6  // a person can follow a run with these
	manyFaults = 12 // with more, delta debugging wastes its runs

	// Without Config.Runs, thinning gets this work besides DefaultRuns.
	thinningRuns   = 10 * DefaultRuns
	thinningEvents = 40_000_000
)

// thinner removes most faults of a long schedule by a random search.
//
// Delta debugging assumes that a run still fails without an irrelevant fault. But each fault changes the timing of
// all that follows, so the smaller run fails only with some probability. The thinner therefore tries many cheap
// candidates with fresh seeds. It also keeps changes that remove nothing: they lead to schedules that fail more often.
type thinner struct {
	*search
	rand      *sim.Rand
	lastRun   int
	lastEvent uint64
}

// thin descends from the best run, and from other beginnings while many faults are left.
func (s *search) thin() {
	w := sim.New(sim.Config{Seed: s.best.scenario.DefaultSeed()})
	defer w.Close()
	t := &thinner{search: s, rand: w.Rand("shrink", ""), lastEvent: ^uint64(0)}
	left := s.c.Runs - s.runs
	t.lastRun = s.runs + left*3/4
	if s.extends {
		t.lastRun, t.lastEvent = s.runs+thinningRuns, s.events+thinningEvents
		if s.c.Scenario.System.Code != "" { // the events of a program do not measure its work
			t.lastRun = s.runs + DefaultRuns
		}
		s.c.Runs = t.lastRun + DefaultRuns
		defer func() { s.c.Runs = s.runs + DefaultRuns }()
	}
	t.replaceEvents()
	t.trim()
	t.dropBackwards()
	t.dropBeginning()
	first := s.best
	for round := 0; !t.spent(); round++ {
		before := s.runs
		if round%2 == 1 && s.storm != nil {
			s.best = first
			t.searchStorms()
		}
		t.descend()
		if s.aside != nil && s.aside.smaller(&s.best) {
			s.best = *s.aside
		}
		if s.aside = new(s.best); s.best.isReadable() || s.runs == before {
			break
		}
	}
	s.aside = nil
}

func (t *thinner) spent() bool {
	return t.exhausted() || t.runs >= t.lastRun || t.events >= t.lastEvent
}

// isReadable reports whether a run needs no more thinning.
func (f *found) isReadable() bool { return f.size.Faults <= fewFaults && !f.namesEvents() }

func (f *found) smaller(other *found) bool {
	if f.namesEvents() != other.namesEvents() {
		return other.namesEvents()
	}
	return f.size.Faults < other.size.Faults
}

// descend tries random changes until many in a row have removed nothing.
func (t *thinner) descend() {
	const triesPerFault, mostTries = 40, 400
	for tries := 0; tries < min(triesPerFault*t.best.size.Faults, mostTries) && !t.spent(); tries++ {
		before, events := t.best, t.events
		if t.try(t.candidate()) || !t.best.isReadable() && t.tryLeaps(t.events-events) {
			t.trim()
		}
		if t.best.smaller(&before) || t.best.size.Events < before.size.Events/2 {
			tries = 0
		}
	}
}

// tryLeaps spends about a number of events on much smaller runs. One that fails saves many small steps on long runs.
func (t *thinner) tryLeaps(events uint64) bool {
	const most = 20
	for try, end := 0, t.events+events; try < most && t.events < end && !t.spent(); try++ {
		c := t.withoutCalm()
		if t.best.size.Faults > manyFaults && (c == nil || t.rand.Bool(0.1)) {
			if c = t.excerpt(1 + t.rand.IntN(t.best.size.Faults/2)); len(c.Faults) > 0 {
				t.beginAt(c, c.Faults[0].At)
			}
		}
		if c != nil && t.try(c) {
			return true
		}
	}
	return false
}

// dropBackwards removes faults from the last to the first, while that often works. The run stays the same up to
// the removed fault, and with a simpler end it survives more changes of its beginning.
func (t *thinner) dropBackwards() {
	const patience = 8
	for i, kept := t.best.size.Faults-1, 0; i >= 0 && kept < patience && !t.spent(); i-- {
		kept++
		if t.edit(func(c *scenarios.Scenario) { c.Faults = slices.Delete(c.Faults, i, i+1) }) {
			kept = 0
		}
	}
}

// dropBeginning keeps as few of the last faults as possible. They keep their times and the seed, which together
// decide the latencies of messages.
func (t *thinner) dropBeginning() {
	for n := 1; n <= min(t.best.size.Faults/2, 2*manyFaults) && !t.spent(); n++ {
		if t.try(t.excerpt(n)) {
			return
		}
	}
}

// trim removes the faults that came after the failure, and those without an effect.
func (t *thinner) trim() {
	const grid = 100 * time.Millisecond
	at := t.best.failedAt.Truncate(grid) + grid
	if c := t.best.scenario; at < c.Run && c.Driven() == nil {
		t.edit(func(c *scenarios.Scenario) { cutAt(c, at, c.Settle) })
	}
	acted := map[string]int{}
	for _, e := range t.best.log {
		switch {
		case e.Idle != "" && e.At < t.best.failedAt:
			acted[e.Fault]--
		case !e.Undo && e.Skipped == "" && e.At <= t.best.failedAt:
			acted[e.Fault]++
		}
	}
	t.edit(func(c *scenarios.Scenario) {
		c.Faults = slices.DeleteFunc(c.Faults, func(f faults.Fault) bool { return acted[f.String()] <= 0 })
	})
}

// searchStorms looks for the same failure in shorter storms, in the world of the first run.
func (t *thinner) searchStorms() {
	const tries = 150
	if t.storm == nil || t.c.Seeds < 0 {
		return
	}
	for try := 0; try < tries && !t.spent() && t.best.size.Faults > manyFaults; try++ {
		c, o := t.only(t.storm), t.c.Options
		c.Run = twoDigits(t.rand.Duration(c.Run/6, c.Run/2))
		c.Settle = t.shortSettle(c.Settle)
		run, err := scenarios.NewRun(c, scenarios.Options{Seed: t.freshSeed(), Mutant: o.Mutant, Knobs: o.Knobs, Faults: o.Faults})
		if err != nil {
			continue // a written fault begins after this end
		}
		if report := t.execute(run); t.ctx.Err() == nil && fails(report, t.target) {
			before := t.best
			if t.try(run.Saved()) {
				t.trim()
			}
			if before.smaller(&t.best) {
				t.best = before
			}
		}
		run.Close()
		t.showProgress()
	}
}

// shortSettle returns enough time after the faults to see their damage.
func (t *thinner) shortSettle(settle time.Duration) time.Duration {
	if t.needsSettle() {
		return settle
	}
	late := max(t.best.failedAt-t.best.scenario.Run, 0).Truncate(time.Second)
	return min(settle, late+time.Second)
}

func (t *thinner) freshSeed() uint64 {
	const most = 9999 // short enough to type
	return 1 + uint64(t.rand.IntN(most))
}
