package alerts

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/telemetry"
	"github.com/orrery-sim/orrery/telemetry/internal/scrape"
	"github.com/orrery-sim/orrery/telemetry/metrics"
)

// calm is how the series behave without faults.
type calm struct {
	from, to time.Duration
	series   []*scrape.Series
}

// calmFor is how much of a run without faults is measured for the past, if the scenario lasts that long.
const calmFor = 5 * time.Minute

// findCalm measures the run before its first fault. If that is too short, it repeats the beginning of the run without faults.
func (r *Rules) findCalm(ctx context.Context, m *metrics.Meter, seen *observed, begin time.Duration) (*calm, error) {
	const leastScrapes = 4
	run := m.Scraper().Run()
	c := &calm{from: begin, to: max(min(run.Scenario.Run, begin+calmFor), begin+leastScrapes*m.Scraper().Longest()), series: seen.series()}
	quiet := m.Times()[len(m.Times())-1] + 1
	for _, fault := range telemetry.FaultSpans(run) {
		quiet = min(quiet, fault.Start)
	}
	if quiet > c.to {
		c.endBeforeTrouble(m)
		return c, nil
	}
	if quiet <= begin { // nobody has seen the end of the cluster's start
		c.from = max(begin, c.to/4)
	}
	twin, o := *run.Scenario, run.Options
	twin.Faults, twin.Storm, twin.Run = nil, nil, max(twin.Run, c.to)
	twin.Objectives, twin.Checks, twin.Check = nil, nil, "" // they can refer to the faults
	var meter *metrics.Meter
	o.Faults, o.Places, o.For, o.Until = nil, nil, 0, c.to
	o.Observe = func(r *scenarios.Run) { meter = metrics.Watch(r, m.Every()) }
	again, err := scenarios.NewRun(&twin, o)
	if err != nil {
		return nil, fmt.Errorf("the rules have no past, because the scenario does not run without its faults: %w", err)
	}
	defer again.Close()
	again.Start()
	again.Pass(func() bool { return ctx.Err() != nil })
	meter.Finish(&scenarios.Report{})
	c.series = r.observe(meter).series()
	c.endBeforeTrouble(meter)
	return c, nil
}

// fare is how clients fared in some time.
type fare struct{ operations, failed, seconds float64 }

// endBeforeTrouble shortens the calm time to the tenths before clients fare much worse. A scenario can overload its
// servers without a fault.
func (c *calm) endBeforeTrouble(m *metrics.Meter) {
	const count, sum = "orrery_operation_duration_seconds_count", "orrery_operation_duration_seconds_sum"
	const parts, evidence, moreFailed, slower = 10, 5, 0.05, 3
	series := m.Series(func(name string) bool { return name == count || name == sum })
	between := func(from, to time.Duration) (f fare) {
		for _, s := range series {
			until := func(at time.Duration) float64 {
				if n, _ := slices.BinarySearch(s.Ticks, int(at/m.Every())+1); n > 0 {
					return s.Values[n-1]
				}
				return 0
			}
			more := until(to) - until(from)
			if s.Name == sum {
				f.seconds += more
				continue
			}
			if f.operations += more; s.Labels[slices.Index(s.Labels, "outcome")+1] != "ok" {
				f.failed += more
			}
		}
		return f
	}
	part := max((c.to-c.from)/parts, 2*m.Scraper().Longest())
	for at := c.from + part; at < c.to; at += part {
		was, now := between(c.from, at), between(at, min(at+part, c.to))
		fails := now.failed >= evidence && now.failed/now.operations > was.failed/was.operations+moreFailed
		if fails || now.operations >= evidence && now.seconds/now.operations > slower*was.seconds/was.operations {
			c.to = at
			return
		}
	}
}

// level is the calm behaviour of one series.
type level struct {
	value float64 // of a gauge, or the increase of a counter per scrape
	boot  int
}

// level returns false if a series did not exist when the calm time began.
func (c *calm) level(s *scrape.Series) (level, bool) {
	from := firstScrape(s, c.from)
	points := slices.DeleteFunc(slices.Clone(s.Points), func(p scrape.Point) bool { return p.At < from || p.At > c.to })
	if len(points) > 0 && points[0].At > from && s.Counter && s.Lazy {
		points = slices.Insert(points, 0, scrape.Point{At: from, Boot: points[0].Boot})
	}
	if len(points) == 0 || points[0].At > from {
		return level{}, false
	}
	values, increase, falls := []float64{points[0].Value}, 0.0, false
	for i, p := range points[1:] {
		if values = append(values, p.Value); p.Value >= points[i].Value {
			increase += p.Value - points[i].Value
		} else if falls = true; s.Counter {
			increase += p.Value
		}
	}
	switch lasted := points[len(points)-1].At - from; {
	case s.Counter && lasted > 0:
		return level{increase / float64(lasted) * float64(s.Every), points[0].Boot}, true
	case s.Counter:
		return level{0, points[0].Boot}, true
	case falls && increase > 0: // it varies, so one sample says little
		slices.Sort(values)
		return level{value: values[len(values)/2]}, true
	}
	return level{value: values[0]}, true
}
