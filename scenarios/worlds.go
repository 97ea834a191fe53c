package scenarios

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// Worlds declares the settings that a dense storm draws for a system, besides those in [Knob.Draw], and for which
// settings its promises hold. A value that is listed twice is twice as likely.
type Worlds struct {
	Nodes     []int    // numbers of servers; nil keeps the default
	Workloads []string // kinds of workload; nil keeps the default
	// Latencies are upper bounds for the latency of links. With nil, they are 2, 10 and 30 ms, as far as
	// the budget of the storm allows delays.
	Latencies []time.Duration
	// Commands returns the commands of operators that the system survives in a world, in any order. A storm without a
	// list of families gives them. A command that is listed twice is twice as likely. With nil, it gives none.
	Commands func(s *Scenario, v Values) []string
	// Promises limit the draw to worlds in which all checks of the scenario must pass. A check without a
	// promise must pass in every world that [System.Validate] accepts.
	Promises []Promise
}

// Promise says for which settings a check must pass. If a check has several, all conditions are needed.
type Promise struct {
	Check string
	If    string // the condition for people, such as "r + w > n"
	// Holds is the condition in code. The scenario has the drawn servers, link and workload, and v has all knobs.
	Holds func(s *Scenario, v Values) bool
}

// aspects are the parts of a world that a seed can draw, as the field "vary" of a storm names them.
var aspects = []string{"nodes", "knobs", "latency", "kind", "keys", "every", "reads"}

func (s *Scenario) isDense() bool { return s.Storm != nil && s.Storm.Dense }

func (s *Scenario) varies(aspect string) bool { return !slices.Contains(s.fixed, aspect) }

// worldTries is the number of worlds after which a search for one that keeps the promises gives up.
const worldTries = 2000

// worldRand returns the stream from which a seed draws worlds.
func worldRand(seed uint64) *sim.Rand {
	w := sim.New(sim.Config{Seed: seed})
	defer w.Close()
	return w.Rand("world", "")
}

// inWorld returns the scenario in the world that the seed draws. Without a dense storm, that is s.
//
// The options overwrite knobs after the draw, so fixing one value keeps the others if the promises allow it. If the
// given knobs rule out a promise, its check still judges the run: the user wants to see it fail.
func (s *Scenario) inWorld(o Options) (*Scenario, error) {
	if !s.isDense() || s.drawn != nil {
		return s, nil
	}
	if wrong := s.System.checkWorlds(); wrong != nil {
		return nil, joined(wrong)
	}
	given, r := o.settings(s), worldRand(o.Seed)
	if _, wrong := fill(s.System.Knobs, given); wrong != nil {
		return s, nil // the caller reports them
	}
	own := s.bestWorld(s.drawWorld(r), s.Knobs, r)
	w := s.bestWorld(own, given, r)
	w.drawn = slices.DeleteFunc(w.drawn, func(d drawnValue) bool {
		_, isGiven := given[d.name]
		return d.isKnob && isGiven
	})
	w.Knobs = given
	for _, d := range w.drawn {
		if d.isKnob {
			w.Knobs[d.name] = d.value
		}
	}
	return w, nil
}

// bestWorld returns the first valid world that keeps all promises with the given knobs, or else most of them.
func (s *Scenario) bestWorld(first *Scenario, given Values, r *sim.Rand) *Scenario {
	best, fewest := first, len(s.System.Worlds.Promises)+1
	for w, try := first, 0; try < worldTries; w, try = s.drawWorld(r), try+1 {
		candidate := w.withKnobs(given)
		if n := len(candidate.brokenPromises()); n < fewest && candidate.check() == nil {
			if best, fewest = w, n; n == 0 {
				break
			}
		}
	}
	return best
}

func (s *Scenario) withKnobs(given Values) *Scenario {
	c := *s
	c.Knobs = maps.Clone(s.Knobs)
	maps.Copy(c.Knobs, given)
	return &c
}

// brokenPromises returns the promises for the scenario's checks whose conditions it does not meet.
func (s *Scenario) brokenPromises() []Promise {
	values := Values{}
	for i := range s.System.Knobs {
		values[s.System.Knobs[i].Name] = s.System.Knobs[i].Default
	}
	maps.Copy(values, s.Knobs)
	var broken []Promise
	for _, p := range s.System.Worlds.Promises {
		if slices.Contains(s.Checks, p.Check) && !p.Holds(s, values) {
			broken = append(broken, p)
		}
	}
	return broken
}

// drawnValue is a setting that the seed has drawn.
type drawnValue struct {
	name, value string
	isKnob      bool
}

func (d drawnValue) String() string { return d.name + "=" + d.value }

func (s *Scenario) noteDrawn(name string, value any) {
	s.drawn = append(s.drawn, drawnValue{name: name, value: fmt.Sprint(value)})
}

// drawWorld returns a copy of the scenario with random settings, which may contradict each other. Its knobs are only
// the drawn ones.
func (s *Scenario) drawWorld(r *sim.Rand) *Scenario {
	w := *s
	w.Knobs, w.drawn, w.fixed = Values{}, []drawnValue{}, aspects
	if sizes := s.sizes(); s.varies("nodes") && len(sizes) > 0 && s.Nodes == s.System.Nodes {
		w.Nodes = sim.Pick(r, sizes)
		w.noteDrawn("nodes", w.Nodes)
	}
	if bounds := s.latencies(); s.varies("latency") && len(bounds) > 0 && s.Link.Latency == DefaultLink.Latency {
		most := sim.Pick(r, bounds)
		w.Link.Latency = sim.Uniform(most/10, most)
		w.noteDrawn("latency", fmt.Sprintf("%v-%v", most/10, most))
	}
	s.drawWorkload(&w, r)
	for i := range s.System.Knobs {
		if k := &s.System.Knobs[i]; s.varies("knobs") && len(k.Draw) > 0 {
			w.Knobs[k.Name] = sim.Pick(r, k.Draw)
			w.drawn = append(w.drawn, drawnValue{k.Name, w.Knobs[k.Name], true})
		}
	}
	return &w
}

// sizes returns the declared numbers of servers, without those that are smaller than a number in the budget.
func (s *Scenario) sizes() []int {
	b := &s.Storm.Budget
	return slices.DeleteFunc(slices.Clone(s.System.Worlds.Nodes), func(n int) bool {
		return max(b.Down.Of(n), b.PowerLoss.Of(n), b.Disk.Of(n), b.Damage.Of(n)) > n
	})
}

func (s *Scenario) latencies() []time.Duration {
	if declared := s.System.Worlds.Latencies; declared != nil {
		return declared
	}
	usual := []time.Duration{2 * time.Millisecond, 2 * time.Millisecond, 10 * time.Millisecond, 30 * time.Millisecond}
	return slices.DeleteFunc(usual, func(d time.Duration) bool { return d > s.Storm.Budget.Delay })
}

// drawWorkload draws the workload of a world. Clients never call more often than in the scenario, because an
// overloaded system fails checks without any bug.
func (s *Scenario) drawWorkload(w *Scenario, r *sim.Rand) {
	load := &w.Workload
	if kinds := s.System.Worlds.Workloads; s.varies("kind") && len(kinds) > 0 {
		load.Kind = sim.Pick(r, kinds)
		w.noteDrawn("kind", load.Kind)
	}
	if s.varies("keys") && load.Keys > 1 {
		load.Keys = max(1, load.Keys>>r.IntN(3))
		w.noteDrawn("keys", load.Keys)
	}
	if s.varies("every") && !load.Open() {
		load.Every <<= r.IntN(3)
		w.noteDrawn("every", load.Every)
	}
	if s.varies("reads") {
		load.Reads = sim.Pick(r, []float64{0.2, 0.5, 0.9})
		if load.Writers == 0 && load.Clients > 2 && r.Bool(1./3) {
			load.Writers, load.Reads = 1, 0.2
			w.noteDrawn("writers", load.Writers)
		}
		w.noteDrawn("read-share", load.Reads)
	}
}

// describeWorld adds the drawn settings to a report, and the promises that the given knobs rule out.
func (s *Scenario) describeWorld(rep *Report) {
	if !s.isDense() {
		return
	}
	rep.dense = true
	for _, d := range s.drawn {
		rep.Drawn = append(rep.Drawn, d.String())
	}
	if broken := s.brokenPromises(); broken != nil {
		rep.Notes = append(rep.Notes, "these settings are outside the promises: "+promiseTexts(broken))
	}
}

func promiseTexts(promises []Promise) string {
	var texts []string
	for _, p := range promises {
		texts = append(texts, p.Check+" holds only if "+p.If)
	}
	return strings.Join(texts, "; ")
}
