package shape

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
	"github.com/orrery-sim/orrery/sim"
)

// Camera takes the shapes of a run at any event. A run is a pure function of its scenario and options, so the camera runs
// it again in a world of its own. The run that is recorded and judged never calls the system's Picture.
//
// A camera is not safe for concurrent use.
type Camera struct {
	Follows  scenarios.Subject // what the shapes mark; it can change between two takes
	scenario *scenarios.Scenario
	options  scenarios.Options
	first    []picture.Shape // before the first event
	run      *scenarios.Run  // or nil
	asked    uint64          // the event that run has been advanced to
}

// NewCamera returns a camera for a run, or nil if its system publishes nothing. The caller must close it.
func NewCamera(s *scenarios.Scenario, o scenarios.Options) (c *Camera, err error) {
	if s.System == nil || s.System.Picture == nil {
		return nil, nil
	}
	defer survive(&err)
	o.Observe = nil
	// Without these, making a run does not start any server, which takes seconds for real ones.
	scenario, system := *s, *s.System
	scenario.System, scenario.Storm, system.Ready = &system, nil, nil
	placed := o
	placed.Faults, placed.NoFaults = nil, true
	run, err := scenarios.NewRun(&scenario, placed)
	if err != nil {
		return nil, err
	}
	defer run.Close()
	return &Camera{scenario: s, options: o, first: system.Picture(run.Cluster, scenarios.Subject{})}, nil
}

// survive turns a panic in the code of a system into an error.
func survive(err *error) {
	if wrong := recover(); wrong != nil {
		*err = fmt.Errorf("the picture of the system panicked: %v", wrong)
	}
}

// Views returns the names of the pictures, with [Network], in the order in which players offer them. Lanes come first if the
// story follows one of the transactions.
func (c *Camera) Views(transactions []*Transaction) (names []string) {
	if len(transactions) > 0 && transactions[0].followed {
		names = append(names, Name(picture.Lanes{}))
	}
	for _, s := range append(slices.Clone(c.first), picture.Network{}) {
		if !slices.Contains(names, Name(s)) {
			names = append(names, Name(s))
		}
	}
	return names
}

// Find returns the shape with a name, or nil.
func Find(shapes []picture.Shape, name string) picture.Shape {
	if i := slices.IndexFunc(shapes, func(s picture.Shape) bool { return Name(s) == name }); i >= 0 {
		return shapes[i]
	}
	return nil
}

// Still reports whether a picture needs no takes, because it is the same shape at any moment.
func Still(view string) bool { return view == Network || view == Name(picture.Lanes{}) }

// Take returns the shapes after an event, once the process that caused it has blocked. Going on to a later event is cheap;
// going back begins the run anew.
func (c *Camera) Take(ctx context.Context, event uint64) (shapes []picture.Shape, err error) {
	defer survive(&err)
	if err := c.advance(ctx, event); err != nil {
		return nil, err
	}
	return c.scenario.System.Picture(c.run.Cluster, c.Follows), nil
}

// Event returns the event of the last take, or 0 if the next one begins the run.
func (c *Camera) Event() uint64 { return c.asked }

func (c *Camera) advance(ctx context.Context, event uint64) error {
	if c.run == nil || event < c.asked {
		c.Close()
		run, err := scenarios.NewRun(c.scenario, c.options)
		if err != nil {
			return err
		}
		run.Start()
		c.run = run
	}
	const stretch = 1 << 14 // events
	for w := c.run.World; w.Events() < event; {
		if err := ctx.Err(); err != nil {
			c.asked = w.Events()
			return err
		}
		before := w.Events()
		if out := w.RunTo(min(event, before+stretch)); out.Status == sim.Stuck && out.Stack != "" {
			c.run = nil // the process that hangs still owns the world
			return errors.New("a process of the system hangs")
		}
		if w.Events() == before {
			break
		}
	}
	c.asked = event
	return nil
}

// Close releases the world of the camera. A later take makes a new one.
func (c *Camera) Close() {
	if c.run != nil {
		c.run.Close()
	}
	c.run, c.asked = nil, 0
}
