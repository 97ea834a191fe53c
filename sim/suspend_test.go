package sim

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"
)

// errand is a request that works several times. Instead of work of length 0, it waits for a signal.
type errand struct {
	work   []time.Duration
	signal *Cond
}

func (e *errand) block(p *Proc) (any, error) {
	defer e.signal.Signal()
	for _, d := range e.work {
		if d == 0 {
			e.signal.Wait(p)
		} else {
			p.Work(d)
		}
	}
	return "done", nil
}

func (e *errand) Continue(p *Proc) (any, error) {
	switch {
	case len(e.work) == 0:
		e.signal.Signal()
		return "done", nil
	case e.work[0] == 0:
		e.signal.WaitThen(p, e)
	default:
		p.WorkThen(e.work[0], e)
	}
	e.work = e.work[1:]
	return nil, nil
}

func (e *errand) Killed() { e.signal.Signal() }

func TestSuspendedEqualsBlocked(t *testing.T) {
	acts := []func(n *Node){
		(*Node).Pause, (*Node).Resume, (*Node).Restart, (*Node).Kill,
		func(n *Node) { n.SetCores(2) }, func(n *Node) { n.SetSpeed(0.5) },
	}
	length := rapid.SampledFrom([]time.Duration{0, time.Millisecond, 4 * time.Millisecond, 10 * time.Millisecond})
	rapid.Check(t, func(t *rapid.T) {
		requests := rapid.SliceOfN(rapid.SliceOfN(length, 1, 3), 2, 10).Draw(t, "requests")
		script := rapid.SliceOfN(rapid.IntRange(0, len(acts)-1), 0, 5).Draw(t, "script")
		run := func(serve func(*errand, *Proc) (any, error)) (events []string) {
			w := New(Config{})
			defer w.Close()
			w.Observe(ObserverFunc(func(e *Event) { events = append(events, fmt.Sprintf("%#v", *e)) }))
			n := w.Node("a", func(p *Proc) {
				var signal Cond
				p.Serve(func(p *Proc, m Message) (any, error) { return serve(&errand{requests[m.Body.(int)], &signal}, p) })
			})
			for i := range requests {
				w.Client(fmt.Sprint("c", i), func(p *Proc) {
					for range 2 {
						_, err := Call[string](p, "a", i, 30*time.Millisecond)
						p.Log("%v", err)
					}
				})
			}
			for i, act := range script {
				w.At(time.Duration(i+1)*7*time.Millisecond, "fault", func() { acts[act](n) })
			}
			return append(events, w.Run(time.Second).String(), fmt.Sprint(w.Hash()))
		}
		if blocked, suspended := run((*errand).block), run((*errand).Continue); !slices.Equal(blocked, suspended) {
			t.Fatalf("blocked:\n%v\nsuspended:\n%v", blocked, suspended)
		}
	})
}

func TestCPUTime(t *testing.T) {
	w := New(Config{Cores: 2})
	defer w.Close()
	n := w.Node("a", func(p *Proc) { p.Work(time.Hour) })
	w.At(1*time.Second, "pause", n.Pause)
	w.At(2*time.Second, "resume", n.Resume)
	w.At(3*time.Second, "crash", n.Crash)
	w.At(5*time.Second, "restart", n.Restart)
	w.At(6*time.Second, "cores", func() { n.SetCores(1) })
	w.Run(7 * time.Second)
	if used, available := n.CPUTime(); used != 4*time.Second || available != 9*time.Second {
		t.Errorf("used %v of %v, expected 4s of 9s", used, available)
	}
}
