package simtest

import (
	"errors"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/sim"
)

// Tools work on a seed of a test. A tool may run the case many times, in parallel and with other
// faults. It returns an error if it cannot do its work.
type Tools struct {
	Play   func(c *Case) error           // for -sim.play
	Shrink func(c *Case) error           // for -sim.shrink
	Tell   func(c *Case) (string, error) // says in some lines why the lowest failing seed failed
}

var tools Tools

// Use installs the tools, for the TestMain that orrery new writes. This package must not
// import the player, or every test would.
func Use(t Tools) { tools = t }

// Case is one seed of a test.
type Case struct {
	Name    string          // of the test
	Seed    uint64          //
	Command string          // repeats the test from a shell, without its seed and its faults
	Faults  faults.Schedule // of the storms
	End     time.Duration   // of the run
	Failed  bool            // it failed
	At      time.Duration   // when a client saw a wrong answer, or the end
	test    *test

	// Wrong are the operation with a wrong answer, if there is one, and those that contradict it.
	Wrong []checker.Operation
}

func (test *test) caseOf(t *T) *Case {
	c := &Case{
		Name: test.t.Name(), Seed: t.seed, Command: test.command,
		Faults: t.storms, End: t.World().Now(), Failed: t.failed, test: test, Wrong: t.wrong,
	}
	if c.At = c.End; len(c.Wrong) > 0 {
		c.At = time.Duration(c.Wrong[0].Return)
	}
	return c
}

// story says why a seed failed, if there is a tool for that.
func (test *test) story(t *T) string {
	if tools.Tell == nil || len(t.worlds) == 0 || t.differs {
		return ""
	}
	text, err := tools.Tell(test.caseOf(t))
	if err != nil {
		return "no story: " + err.Error() + "\n"
	}
	return text
}

// use runs the seeds until one fails, and passes that one to a tool, or else the last one.
func (test *test) use(tool func(*Case) error, name string) {
	t := test.t
	t.Helper()
	if tool == nil {
		t.Fatalf("%s needs a TestMain that provides the tool\nhint: func TestMain(m *testing.M) { testmain.Run(m) }, with package github.com/orrery-sim/orrery/cmd/testmain", name)
	}
	var found *T
	for i := range test.seeds.count() { // counted, since the seed after the greatest is 0
		if found = test.tryCrashPoints(test.run(test.seeds.first+i*test.seeds.step, nil, nil)); found.failed {
			break
		}
	}
	if found == nil || len(found.worlds) == 0 {
		t.Fatal("the test created no world")
	}
	c := test.caseOf(found)
	if err := tool(c); err != nil {
		t.Fatal(err)
	}
	if c.Failed {
		t.Errorf("seed %d fails", c.Seed)
	}
}

// Attempt is one run of a case, controlled by a tool. During Start the body creates its world.
// During Finish it runs to its end.
type Attempt struct {
	World *sim.World
	Plan  *faults.Plan // all faults of the run, except those that the body injects without Storm

	t       *T
	stop    func() bool
	out     sim.Outcome
	started bool
	ready   chan bool // the body waits for Finish, or has ended
	proceed chan bool
}

// Start runs the body until it first lets virtual time pass. The given faults replace those of the
// body's storms.
func (c *Case) Start(seed uint64, storms faults.Schedule) (*Attempt, error) {
	test := *c.test
	test.faults = append(faults.Schedule{}, storms...)
	a := &Attempt{ready: make(chan bool), proceed: make(chan bool)}
	a.t = test.one(seed)
	a.t.drive = a
	go func() {
		defer close(a.ready)
		a.t.execute()
	}()
	if <-a.ready; !a.started {
		return nil, errors.New("the test ended before any time passed:\n" + strings.Join(a.t.lines, "\n"))
	}
	return a, nil
}

// Finish runs the rest of the body. It calls stop after each second of virtual time, and ends early
// if that returns true. Stop can be nil.
func (a *Attempt) Finish(stop func() bool) sim.Outcome {
	a.stop = stop
	a.proceed <- true
	<-a.ready
	if a.out.OK() && a.t.failed {
		a.out = sim.Outcome{Status: sim.Violated, Reason: strings.Join(a.t.lines, "\n"), Event: a.World.Events(), At: a.World.Now()}
	}
	return a.out
}

// Close ends the attempt and frees its worlds.
func (a *Attempt) Close() {
	select {
	case <-a.ready:
	default:
		a.Finish(func() bool { return true })
	}
	a.t.closeWorlds()
}

// Ops returns the operations of clients that the body has recorded, in the order of
// their calls. The caller must not change them.
func (a *Attempt) Ops() []checker.Operation { return a.t.ops }

// begin waits for the tool when the body first lets time pass.
func (a *Attempt) begin(t *T) {
	if a == nil || a.started {
		return
	}
	w := t.world()
	w.plan = faults.NewPlan(cluster{w})
	a.started, a.World, a.Plan = true, w.World, w.plan
	a.ready <- true
	<-a.proceed
	a.check(t)
}

// check ends the body if the tool wants to stop.
func (a *Attempt) check(t *T) {
	if a != nil && a.stop != nil && a.stop() {
		t.SkipNow()
	}
}
