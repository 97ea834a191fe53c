package workload

import (
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// Stage is a part of an open loop with a constant rate, or with a ramp from Rate to To. In k6's
// ramping-arrival-rate, all stages are ramps that begin at the rate of the stage before.
type Stage struct {
	For  time.Duration
	Rate float64 // operations per second of all clients, at the beginning
	To   float64 // and at the end; equal to Rate if constant
}

// Arrivals of an open loop.
const (
	Poisson  = "poisson"  // at random, with exponential intervals
	Constant = "constant" // evenly
)

// Open reports whether the loop is open.
func (s *Spec) Open() bool { return s.Rate > 0 || len(s.Stages) > 0 }

// arrivals draws the times of operations of one client in an open loop.
type arrivals struct {
	run      *Run
	rand     *sim.Rand
	at       time.Duration // the last arrival
	first    float64       // operations of all clients until the next of this one, with constant arrivals
	interval sim.Dist      // if the rate is constant
}

func newArrivals(r *Run, g *Client) *arrivals {
	a := &arrivals{run: r, rand: g.Rand, first: float64(g.number + 1)}
	if len(r.spec.Stages) == 0 {
		a.interval = sim.Exponential(time.Duration(float64(time.Second) * float64(r.spec.Clients) / r.spec.Rate))
	}
	return a
}

// next returns the time of the next operation, or never.
func (a *arrivals) next(now time.Duration) time.Duration {
	s, load := &a.run.spec, a.run.load
	clients := float64(s.Clients)
	switch {
	case s.Arrivals == Constant:
		a.at = s.after(a.at, a.first/load)
		a.first = clients
	case len(s.Stages) == 0:
		a.at = now + a.run.pause(a.interval.Sample(a.rand))
	default:
		a.at = s.after(max(a.at, now), float64(a.rand.ExpFloat64()*clients)/load)
	}
	return a.at
}

// never is later than the end of any run.
const never = time.Duration(math.MaxInt64 / 4)

// after returns the time at which n more operations of all clients are expected. If n has an
// exponential distribution, this is the next arrival of a Poisson process with a changing rate
// (E. Cinlar, "Introduction to Stochastic Processes", 1975, section 4.7).
func (s *Spec) after(from time.Duration, n float64) time.Duration {
	begin := time.Duration(0)
	rate := s.Rate
	for _, st := range s.Stages {
		end := begin + st.For
		rate = st.To
		if from >= end {
			begin = end
			continue
		}
		slope := (st.To - st.Rate) / st.For.Seconds()
		r := st.Rate + float64(slope*(from-begin).Seconds()) // now
		left := float64((r + st.To) / 2 * (end - from).Seconds())
		if n < left {
			// r x + slope x^2/2 = n, solved for x in a form that also works for a slope of 0.
			x := 2 * n / (r + math.Sqrt(max(0, float64(r*r)+float64(2*slope*n))))
			return from + time.Duration(x*float64(time.Second))
		}
		n -= left
		begin, from = end, end
	}
	if wait := n / rate; rate > 0 && wait < never.Seconds() {
		return from + time.Duration(wait*float64(time.Second))
	}
	return never
}

// checkLoop checks the fields of open and closed loops.
func (s *Spec) checkLoop(check func(ok bool, field, format string, args ...any)) {
	const most, expected = 1e6, "expected 0 to 1e6 per second"
	check(s.Rate == 0 || s.Rate >= 0.001 && s.Rate <= most, "rate", "rate is %v per second, expected 0 for a closed loop, or 0.001 to 1e6", s.Rate)
	check(s.Rate == 0 || len(s.Stages) == 0, "rate", "rate and stages exclude each other")
	check(s.Arrivals == "" || s.Arrivals == Poisson || s.Arrivals == Constant, "arrivals", "arrivals is %q, expected %s or %s", s.Arrivals, Poisson, Constant)
	check(s.Arrivals == "" || s.Open(), "arrivals", "arrivals is %s, but the loop is closed: set a rate or stages", s.Arrivals)
	total := time.Duration(0)
	for i, st := range s.Stages {
		field := fmt.Sprintf("stages.%d", i)
		check(st.For > 0 && st.For <= longest, field+".for", "for is %v, expected a positive duration of at most %s", st.For, longestText)
		check(st.Rate >= 0 && st.Rate <= most, field+".rate", "rate is %v, %s", st.Rate, expected)
		check(st.To == st.Rate || st.To >= 0 && st.To <= most, field+".to", "to is %v, %s", st.To, expected)
		total += min(max(st.For, 0), longest)
		check(total <= longest, field, "the stages last longer than %s", longestText)
	}
}

// Summary describes the workload in one line.
func (s *Spec) Summary() string {
	if s.Clients == 0 {
		return "no clients"
	}
	loop := fmt.Sprintf("closed loop with %v think time", s.Every)
	switch {
	case len(s.Stages) > 0:
		var parts []string
		for _, st := range s.Stages {
			rate := fmt.Sprint(st.Rate)
			if st.To != st.Rate {
				rate = fmt.Sprintf("%v to %v", st.Rate, st.To)
			}
			parts = append(parts, fmt.Sprintf("%s for %v", rate, st.For))
		}
		loop = "open loop, operations per second: " + strings.Join(parts, ", then ")
	case s.Rate > 0:
		loop = fmt.Sprintf("open loop at %v operations per second", s.Rate)
	}
	if s.Writers > 0 && s.Writers < s.Clients {
		loop += ", " + record.Count(s.Writers, "writer")
	}
	if s.Arrivals == Constant {
		loop += ", evenly spaced"
	}
	return fmt.Sprintf("%s, %s, %s, %s", s.Kind, record.Count(s.Clients, "client"), record.Count(s.Keys, "key"), loop)
}
