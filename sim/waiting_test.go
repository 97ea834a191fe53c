package sim

import (
	"strings"
	"testing"
	"time"
)

func TestWaitingLimit(t *testing.T) {
	for queue, boot := range map[string]func(p *Proc){
		"requests wait for a core at a": func(p *Proc) {
			p.Serve((&errand{work: []time.Duration{time.Hour}, signal: new(Cond)}).serveBlocked)
		},
		"requests wait for their turn at a": func(p *Proc) {
			p.Serve(func(p *Proc, _ Message) (any, error) { return (&errand{[]time.Duration{0}, new(Cond)}).Continue(p) })
		},
		"messages wait in the inbox at a":         func(*Proc) {},
		"events wait for the end of a pause at a": func(p *Proc) { p.Node().Pause() },
		"held messages wait to arrive at a":       func(p *Proc) { p.World().Hold("b", "a") },
		"timers are pending at a": func(p *Proc) {
			p.Handle(func(p *Proc, _ Message) { p.After(time.Hour, func(*Proc) {}) })
		},
		"": func(p *Proc) { p.Serve(func(*Proc, Message) (any, error) { return nil, nil }) },
	} {
		w := New(Config{WaitingLimit: 100})
		w.Node("a", boot)
		w.Node("b", func(p *Proc) {
			for {
				p.Send("a", 1)
				p.Sleep(time.Millisecond)
			}
		})
		out := w.Run(10 * time.Second)
		if (out.Status == Unknown) != (queue != "") || !strings.HasSuffix(out.Reason, queue) {
			t.Errorf("%v, expected the queue %q", out, queue)
		}
		w.Close()
	}
}

func (e *errand) serveBlocked(p *Proc, _ Message) (any, error) { return e.block(p) }
