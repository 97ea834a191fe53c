package simtest

import (
	"fmt"
	"os"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/base/escape"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// lastEvents is the number of events shown of a run that failed.
const lastEvents = 12

// world is a world of a test, with data about its events.
type world struct {
	*sim.World
	t       *T
	last    []sim.Event   // the latest
	trail   *record.Trail // for seeds that run twice
	differs bool          // from the same world in the first run
	plan    *faults.Plan  // nil before the first fault

	healed        time.Duration // when the faults were last undone; 0 if never
	asked, served int           // calls by clients since then, and those answered without an error
}

// Event implements [sim.Observer].
func (w *world) Event(e *sim.Event) {
	if *trace {
		fmt.Fprintln(os.Stdout, escape.Text(record.Line(e)))
	}
	if len(w.last) == lastEvents {
		copy(w.last, w.last[1:])
		w.last = w.last[:lastEvents-1]
	}
	w.last = append(w.last, *e)
	if e.Call != 0 {
		w.count(e)
	}
	if w.trail != nil {
		w.compare(w.trail.Add(e))
	}
}

// count counts the calls of clients and their replies.
func (w *world) count(e *sim.Event) {
	switch {
	case e.Kind == sim.KindSend && !e.Answer && w.Lookup(e.Node).Client():
		w.asked++
	case e.Kind == sim.KindDeliver && e.Answer && w.Lookup(e.Node).Client():
		if _, isError := e.Body.(error); !isError {
			w.served++
		}
	}
}

// outage returns an error text if no call of a client succeeded. Such a test would pass even with
// broken servers.
func (w *world) outage() string {
	const hint = "\nhint: the test proves little; if the outage is intended, call AllowOutage"
	switch {
	case w.asked == 0 || w.served > 0:
		return ""
	case w.healed > 0:
		return fmt.Sprintf("after all faults were undone at %v, clients made %d calls, and none succeeded%s", w.healed, w.asked, hint)
	}
	return fmt.Sprintf("clients made %d calls, and none succeeded%s", w.asked, hint)
}

// compare fails the test if there is a difference from the first run of the seed.
func (w *world) compare(d *record.Difference) {
	if d != nil {
		w.differs = true
		w.t.impure(d.String())
	}
}

// compare fails the test if a second run of the seed ended sooner than the first, or if clients saw
// something else.
func (t *T) compare() {
	if t.earlier == nil {
		return
	}
	if len(t.worlds) != len(t.earlier) {
		t.impure(fmt.Sprintf("first run:  %d worlds\nsecond run: %d worlds\nhint: %s", len(t.earlier), len(t.worlds), record.AnyReason))
		return
	}
	for _, w := range t.worlds {
		w.compare(w.trail.End())
	}
	if t.failed || len(t.earlier) == 0 {
		return
	}
	if text := record.DifferentOperation(t.earlier[0].t.ops, t.ops); text != "" {
		t.impure(text)
	}
}

// impure reports that a second run of the seed was different.
func (t *T) impure(text string) {
	t.failed, t.differs = true, true
	t.lines = append(t.lines, "a second run of the same seed differs, first here:\n"+text)
}
