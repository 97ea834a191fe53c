package alerts

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"

	"github.com/orrery-sim/orrery/telemetry"
	"github.com/orrery-sim/orrery/telemetry/internal/scrape"
)

// past is the samples of a series before the run, as a line without a beginning. Gauges were constant, and counters grew
// at their calm rate. Without it, a window of an hour would hold only the run, and a short incident would fill it.
type past struct {
	end   int64 // the time of its last sample, in milliseconds
	step  int64 // between two samples
	value float64
	slope float64 // per step
}

// at returns the sample that lies some steps before the last one.
func (p *past) at(back int64) sample {
	return sample{p.end - back*p.step, p.value - float64(p.slope*float64(back))}
}

// firstScrape returns the time of the first scrape of a series at or after a time.
func firstScrape(s *scrape.Series, from time.Duration) time.Duration {
	return max(s.First, (from + s.Every - 1).Truncate(s.Every))
}

// load fills the store with the series of a run from begin to end. With a calm time, they get a past of at least this length.
func (s *store) load(seen []*scrape.Series, begin, end time.Duration, c *calm, length time.Duration) {
	levels := map[string]level{}
	all := slices.Clone(seen)
	if c != nil {
		inRun := map[string]bool{}
		for _, from := range seen {
			inRun[identity(from).String()] = true
		}
		for _, from := range c.series {
			l, ok := c.level(from)
			if key := identity(from).String(); ok {
				if levels[key] = l; !inRun[key] { // such as that of a server that a fault stops at once
					ended := *from
					ended.Points = nil
					all = append(all, &ended)
				}
			}
		}
	}
	for _, from := range all {
		to, first := &series{labels: identity(from)}, firstScrape(from, begin)
		points := slices.DeleteFunc(slices.Clone(from.Points), func(p scrape.Point) bool { return p.At < first || p.At > end })
		l, calm := levels[to.labels.String()]
		if !calm && c != nil && from.Counter && len(points) > 0 && points[0].At == first {
			l, calm = level{boot: points[0].Boot}, true // it counts something that only faults cause
		}
		if calm {
			to.past = l.precede(from, points, first, length)
		}
		if to.fill(points, first, min(end, cmp.Or(from.Last, end)), from.Every); len(to.samples) > 0 || to.past != nil {
			s.names[from.Name] = append(s.names[from.Name], to)
		}
	}
}

// precede returns the past of a series. It raises the points of a counter by what its process had counted, until that restarts.
func (l level) precede(s *scrape.Series, points []scrape.Point, first, length time.Duration) *past {
	p := &past{end: millis(first - s.Every), step: s.Every.Milliseconds(), value: l.value}
	if !s.Counter {
		return p
	}
	const margin = 24 * time.Hour // so that no window comes near the counter's zero
	counted := math.Ceil(l.value / float64(s.Every) * (float64(length) + float64(margin)))
	p.value, p.slope = counted-l.value, l.value
	if len(points) > 0 && points[0].At == first && points[0].Boot == l.boot {
		p.value += points[0].Value
	}
	for i, before := 0, 0.0; i < len(points) && points[i].Boot == l.boot && points[i].Value >= before; i++ {
		before = points[i].Value
		points[i].Value += counted
	}
	return p
}

// fill adds the points, and marks the end of the series at each scrape that has none.
func (s *series) fill(points []scrape.Point, first, end, every time.Duration) {
	due, exists := first, s.past != nil
	for _, p := range points {
		if exists && p.At > due {
			s.add(millis(due), gone)
		}
		s.add(millis(p.At), p.Value)
		due, exists = p.At+every, true
	}
	if exists && due <= end {
		s.add(millis(due), gone)
	}
}

func millis(at time.Duration) int64 { return telemetry.Wall(at).UnixMilli() }

// recordPast gives a past to the series of recording rules and long subqueries. These build on one another in any order.
func (e *evaluation) recordPast() {
	const deepest = 10
	for range deepest {
		changed := false
		for _, g := range e.groups {
			step, end := e.interval(g), e.begin-g.offset()
			for _, r := range g.rules {
				for _, q := range e.plans[r].subqueries {
					inner := func(at time.Time) (promql.Vector, error) { return e.query(e.ctx, q.text, at) }
					changed = e.fit(q.table, q.next-q.step, q.step, inner) != nil || changed
				}
				if r.Record == "" {
					continue
				}
				made := e.fit(r.Record, millis(end-step), step.Milliseconds(), func(at time.Time) (promql.Vector, error) { return e.record(r, at) })
				for _, l := range made {
					if !slices.ContainsFunc(e.made[r], func(other labels.Labels) bool { return labels.Equal(l, other) }) {
						e.made[r] = append(e.made[r], l)
					}
				}
				changed = changed || made != nil
			}
		}
		if !changed {
			return
		}
	}
}

// fit evaluates a query at three times of the past, and stores a line for each series. The line is level unless the three
// values agree on a slope, as sums of counters do. It returns the series whose line has changed.
func (e *evaluation) fit(table string, end, step int64, query func(time.Time) (promql.Vector, error)) (changed []labels.Labels) {
	const apart, rounding, agreement = 61, 1e-10, 1e-4
	var earlier [2]map[uint64]float64
	for i := range earlier {
		earlier[i] = map[uint64]float64{}
		found, _ := query(time.UnixMilli(end - int64(i+1)*apart*step)) // the run reports errors
		for _, s := range found {
			earlier[i][s.Metric.Hash()] = s.F
		}
	}
	found, _ := query(time.UnixMilli(end))
	for _, s := range found {
		p := past{end: end, step: step, value: s.F}
		near, far := s.F-earlier[0][s.Metric.Hash()], earlier[0][s.Metric.Hash()]-earlier[1][s.Metric.Hash()]
		if math.Abs(near) > float64(rounding*math.Abs(s.F)) && math.Abs(near-far) < float64(agreement*math.Abs(near)) {
			p.slope = near / apart
		}
		to := e.store.find(table, s.Metric)
		if to.past == nil || to.past.slope != p.slope || math.Float64bits(to.past.value) != math.Float64bits(p.value) {
			to.past, changed = &p, append(changed, s.Metric)
		}
	}
	return changed
}
