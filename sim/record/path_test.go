package record_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/dev/toy"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
	"github.com/orrery-sim/orrery/telemetry"
)

func printPath(steps []record.Step) {
	for _, s := range steps {
		others := ""
		if s.Others {
			others = ", waiting for others"
		}
		fmt.Printf("%8v + %-8v %s, %s%s\n", s.From, s.Took(), s.What, s.Where, others)
	}
}

// Two requests need the same core: the second one queues.
func ExampleRun_Path() {
	w := sim.New(sim.Config{Seed: 1})
	w.Node("a", func(p *sim.Proc) {
		p.Serve(func(p *sim.Proc, m sim.Message) (any, error) {
			p.Work(3 * ms)
			f, _ := p.Open("log")
			f.Append(p, []byte("x"))
			return nil, f.Sync(p)
		})
	})
	w.Client("c", func(p *sim.Proc) {
		for i := range 2 {
			p.Go("ask", func(p *sim.Proc) {
				s := p.Span(fmt.Sprintf("write %d", i))
				if i == 1 {
					p.Sleep(2 * ms)
				}
				sim.Call[any](p, "a", i, time.Second)
				s.End(sim.Field{Name: "outcome", Value: "ok"})
			})
		}
	})
	t := record.NewTracer(w)
	t.Done = func(s *record.Span) {
		if s.Kind == record.SpanOperation {
			fmt.Println(s.Name)
			steps, _ := t.Run().Path(s)
			printPath(steps)
		}
	}
	w.Run(time.Second)
	w.Close()
	// Output:
	// write 0
	//       0s + 3ms      network, c -> a
	//      3ms + 3ms      work, a
	//      6ms + 1ms      disk, a
	//      7ms + 1ms      network, a -> c
	// write 1
	//       0s + 2ms      sleep, c
	//      2ms + 3ms      network, c -> a
	//      5ms + 1ms      queue for a core, a
	//      6ms + 3ms      work, a
	//      9ms + 1ms      disk, a
	//     10ms + 1ms      network, a -> c
}

// TestPathsAddUp checks that the critical path of an operation has no gaps, and that a slow
// disk shows up as the largest share.
func TestPathsAddUp(t *testing.T) {
	s, err := toy.Systems.Load("registers/leader-crash")
	if err != nil {
		t.Fatal(err)
	}
	s.Faults = faults.Schedule{faults.MustParse("at 1s for 9s: disk slow 200x leader")}
	var all []record.Step
	var tracer *record.Tracer
	r, err := scenarios.NewRun(s, scenarios.Options{Seed: 2, Observe: func(r *scenarios.Run) {
		tracer = telemetry.Watch(r, func(s *record.Span) {
			if s.Kind != record.SpanOperation {
				return
			}
			steps, complete := tracer.Run().Path(s)
			at := s.Start
			for _, step := range steps {
				if step.From != at {
					t.Errorf("%s at %v: a step begins at %v, and the one before ended at %v", s.Name, s.Start, step.From, at)
				}
				at = step.To
			}
			if at != s.End || !complete {
				t.Errorf("%s at %v ends at %v, its path at %v; complete: %v", s.Name, s.Start, s.End, at, complete)
			}
			all = append(all, steps...)
		})
	}})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	r.Execute(nil)
	tracer.Finish()
	total := time.Duration(0)
	for _, s := range all {
		total += s.Took()
	}
	if top := record.Shares(all)[0]; top.What != record.WaitDisk || top.Took < total/2 {
		t.Errorf("most time went to %s on %s, %v of %v; expected the slow disk", top.What, top.Where, top.Took, total)
	}
}
