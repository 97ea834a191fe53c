package faults

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// Plan runs the faults of one run. It knows which are active and what has happened.
type Plan struct {
	cluster  Cluster
	world    *sim.World
	active   []*activeEffect
	timers   []*timer
	machines map[string]*machine
	log      []LogEntry
	loads    []*float64     // the active factors of the request rate
	equal    map[string]int // the number of scheduled faults with the same text
	stopped  bool
	watcher  *watcher // nil until a fault or a storm needs moments
	mail     *mail    // nil without moves
	drawn    Schedule // by dense storms

	tallies     []*tally // of all actions that began
	conditional Schedule // the faults that wait for a role
	spellings   []*spelling
}

// Effect is an action that is active.
type Effect struct {
	Fault string        // the fault that it is part of
	Text  string        // the action, with the nodes that it affects
	Nodes []string      // those nodes
	Links []Link        // the links that it affects, if any
	Since time.Duration // when it began
	Until time.Duration // when it will end; 0 if that is not known
}

type activeEffect struct {
	Effect
	action Action
	scope  *scope
	undo   func()
	met    func() (Met, string) // see subject.watch
}

// timer is something that the plan will do.
type timer struct {
	sim.Timer
	due   time.Duration
	scope *scope // it is cancelled when this ends; nil if only Stop cancels it
}

// LogEntry is something that the plan did: an action that began, ended or was skipped.
type LogEntry struct {
	At      time.Duration
	Event   uint64        // the number of the run's event
	Fault   string        // the fault that the action is part of
	Text    string        // the action, with the nodes that it affects
	Action  Action        // the same as a value; zero if it was skipped
	Nodes   []string      // those nodes, by their names; empty if it was skipped
	Undo    bool          // the action ended
	Since   time.Duration // if it ended: when it began
	Skipped string        // why the action was skipped; empty if it was not
	Met     Met           // if it ended: how much it affected
	Idle    string        // why an action that ended had no effect; empty if it had one
}

// String renders "5s isolate n3", "10s end of isolate n3" or "15s skipped isolate leader: no
// leader".
func (e LogEntry) String() string { return durationText(e.At) + " " + e.eventText() }

// Began reports whether the entry is the beginning of an action.
func (e LogEntry) Began() bool { return !e.Undo && e.Skipped == "" }

// StopText is the text for the event in which [Plan.Stop] is called.
const StopText = "the faults end"

// endOf begins the text of each event that ends a step.
const endOf = "end of "

// IsEnd reports whether an event ends one fault or all of them.
func IsEnd(e *sim.Event) bool {
	return e.Kind == sim.KindAct && (strings.HasPrefix(e.Text, endOf) || e.Text == StopText)
}

// eventText is the text of the run's event.
func (e LogEntry) eventText() string {
	switch {
	case e.Undo:
		return endOf + e.Text
	case e.Skipped != "":
		return fmt.Sprintf("skipped %s: %s", e.Text, e.Skipped)
	}
	return e.Text
}

// NewPlan returns a plan without faults.
func NewPlan(c Cluster) *Plan {
	return &Plan{cluster: c, world: c.World(), machines: map[string]*machine{}, equal: map[string]int{}}
}

// Install schedules the faults in the cluster's world. It returns the errors of
// [Schedule.Check], and schedules nothing if there are any.
//
// The run gets an event with the fault's line when it begins. If that does not name the
// nodes, another event follows for each action, such as "isolate n3", or "skipped isolate
// leader: no leader". The end of a fault is an event too.
func (s Schedule) Install(c Cluster) (*Plan, error) {
	if err := s.Check(c); err != nil {
		return nil, err
	}
	p := NewPlan(c)
	for _, f := range s {
		if err := p.checkForeseen(f); err != nil {
			return nil, fmt.Errorf("%s: %w", f, err)
		}
	}
	for _, f := range s {
		p.schedule(f)
	}
	return p, nil
}

// Add schedules another fault during the run. It returns the errors of [Fault.Check], or an error
// after [Plan.Stop].
func (p *Plan) Add(f Fault) error {
	if p.stopped {
		return Errors{{Text: "the faults of this run have ended"}}
	}
	if err := f.Check(p.cluster); err != nil {
		return err
	}
	if err := p.checkForeseen(f); err != nil {
		return err
	}
	p.schedule(f)
	return nil
}

// schedule schedules a fault. Its random draws depend on its beginning and its step, but not
// on other faults, nor on its duration.
func (p *Plan) schedule(f Fault) {
	f = f.current()
	p.watchSpelling(f)
	p.Foresee(f)
	line := f.String()
	if !hasSupervisor(p.world) {
		f.Step = withoutKubernetes(f.Step)
	}
	key := (Fault{When: When{At: f.At, After: f.After}, Step: f.Step}).String()
	p.equal[key]++
	if n := p.equal[key]; n > 1 {
		key = fmt.Sprintf("%s #%d", key, n)
	}
	r := &faultRun{plan: p, fault: f, line: line, event: f.String(), rand: p.world.Rand("fault", key), scope: &scope{until: f.Until.Time}}
	if f.After.isZero() {
		p.at(f.At, r.event, r.scope, r.begin)
		return
	}
	if m := f.After.moment; !m.isZero() {
		r.await(m, f.At, r.scope, func() { r.inNewEvent(r.event, r.scope, r.begin) })
		return
	}
	p.conditional = append(p.conditional, f)
	p.at(f.At, "waiting for "+f.After.String(), r.scope, func() {
		r.when(f.After, r.scope, func() { r.inNewEvent(r.event, r.scope, r.begin) })
	})
}

// at calls a function at a time of the run, in an event with the text. It does not if the
// scope has ended by then, or the plan was stopped.
func (p *Plan) at(t time.Duration, text string, s *scope, f func()) {
	if p.stopped || s.ended() {
		return
	}
	timer := &timer{due: t, scope: s}
	timer.Timer = p.world.At(t, text, func() {
		p.timers = without(p.timers, timer)
		f()
	})
	p.timers = append(p.timers, timer)
}

func (p *Plan) cancelTimers(which func(t *timer) bool) {
	p.timers = slices.DeleteFunc(p.timers, func(t *timer) bool { return which(t) && t.Stop() })
}

// Stop ends all active faults in reverse order and cancels those that have not begun. To
// have an event for it in the run, write w.At(t, faults.StopText, plan.Stop).
func (p *Plan) Stop() {
	p.stopped = true
	p.mail.stop()
	if p.watcher != nil {
		p.watcher.stop()
	}
	p.cancelTimers(func(*timer) bool { return true })
	for len(p.active) > 0 {
		p.end(p.active[len(p.active)-1])
	}
}

// Active returns the effects that are active now, in the order in which they began.
func (p *Plan) Active() []Effect {
	list := make([]Effect, len(p.active))
	for i, e := range p.active {
		list[i] = e.Effect
	}
	return list
}

// Log returns everything that the plan did so far. The caller must not change it.
func (p *Plan) Log() []LogEntry { return p.log }

func (p *Plan) record(e LogEntry) {
	e.At, e.Event = p.world.Now(), p.world.Current()
	p.log = append(p.log, e)
}

func (p *Plan) end(e *activeEffect) {
	p.active = without(p.active, e)
	met, idle := e.met()
	p.record(LogEntry{Fault: e.Fault, Text: e.Text, Action: e.action, Nodes: e.Nodes, Undo: true, Since: e.Since, Met: met, Idle: idle})
	e.undo()
}

// endScope ends the effects that began within a scope, in reverse order.
func (p *Plan) endScope(s *scope) {
	s.over = true
	p.cancelTimers(func(t *timer) bool { return t.scope.within(s) })
	for _, e := range slices.Backward(slices.Clone(p.active)) {
		if e.scope.within(s) {
			p.end(e)
		}
	}
}
