package sim

import (
	"errors"
	"testing"
	"time"
)

func TestHandlersUseAFileWithTheProcThatOpenedIt(t *testing.T) {
	hash := func(pick func(boot, own *Proc) *Proc) uint64 {
		w := newWorld(t, Config{})
		w.Node("store", func(boot *Proc) {
			f, _ := boot.Open("log")
			boot.Serve(func(own *Proc, _ Message) (any, error) {
				p := pick(boot, own)
				return nil, errors.Join(f.Append(p, []byte("x")), f.Sync(p))
			})
		})
		for _, name := range []string{"alice", "bob"} {
			w.Client(name, func(p *Proc) {
				if _, err := Call[any](p, "store", 1, time.Second); err != nil {
					t.Error(err)
				}
			})
		}
		mustRun(t, w, time.Second)
		return w.Hash()
	}
	if hash(func(boot, _ *Proc) *Proc { return boot }) != hash(func(_, own *Proc) *Proc { return own }) {
		t.Error("the run differs from the run in which each handler uses its own Proc")
	}
}

func TestAnotherNodeCannotUseTheProcThatOpenedAFile(t *testing.T) {
	w := newWorld(t, Config{})
	w.Node("store", func(boot *Proc) {
		f, _ := boot.Open("log")
		w.Node("other", func(*Proc) { _ = f.Sync(boot) })
	})
	mustEnd(t, w.Run(time.Second), Crashed, "uses the *Proc of a function that has returned")
}

func TestStreamTimeout(t *testing.T) {
	const timeout = 2500 * ms
	call := func(p *Proc) error { _, err := Call[any](p, "server", 1, time.Hour); return err }
	for name, use := range map[string]func(p *Proc, cut func()) error{
		"first call":  func(p *Proc, cut func()) error { cut(); return call(p) },
		"second call": func(p *Proc, cut func()) error { _ = call(p); cut(); return call(p) },
		"dial":        func(p *Proc, cut func()) error { cut(); _, err := p.Dial("server:s", time.Hour); return err },
		"stream": func(p *Proc, cut func()) error {
			c, _ := p.Dial("server:s", time.Hour)
			cut()
			_ = c.Send(p, 1)
			_, err := c.Recv(p)
			return err
		},
	} {
		w := newWorld(t, Config{StreamTimeout: timeout})
		server := w.Node("server", func(p *Proc) {
			p.Serve(func(*Proc, Message) (any, error) { return nil, nil })
			p.Listen("s").Accept(p)
		})
		var err error
		var began, took time.Duration
		w.Client("alice", func(p *Proc) {
			err = use(p, func() { server.Crash(); began = w.Now() })
			took = w.Now() - began
		})
		mustRun(t, w, time.Minute)
		if !errors.Is(err, ErrBroken) || took < timeout || took > timeout+10*ms {
			t.Errorf("%s: %v after %v", name, err, took)
		}
	}
}

func TestFirstDifference(t *testing.T) {
	world := func(odd int) func() *World {
		return func() *World {
			w := New(Config{})
			w.Node("n", func(p *Proc) {
				for i := range 3000 {
					if p.Sleep(ms); i == odd {
						p.Log("odd")
					}
				}
			})
			return w
		}
	}
	advance := func(w *World, upTo uint64) { w.RunTo(upTo) }
	a, b, differ := FirstDifference(world(-1), world(2500), advance, 5000)
	if !differ || a.Kind != KindWake || b.Text != "odd" || a.Number != b.Number {
		t.Fatalf("%v and %v", a, b)
	}
	if _, _, differ := FirstDifference(world(-1), world(2500), advance, a.Number-1); differ {
		t.Error("the runs differ before their first difference")
	}
}
