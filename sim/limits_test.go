package sim

import (
	"errors"
	"testing"
	"time"
)

// Opening a connection takes 2 ms here, and so does a call on an open one.
func TestCallWithin(t *testing.T) {
	w := caller(t, Config{}, func(p *Proc) {
		p.Listen("slow").Serve(p, func(p *Proc, _ Message) (any, error) { p.Sleep(time.Second); return nil, nil })
		echo(p)
	}, func(p *Proc) {
		expect := func(when, to string, limits CallLimits, want error, took time.Duration) {
			t.Helper()
			began := p.Elapsed()
			if _, err := CallWithin[any](p, to, 1, limits); !errors.Is(err, want) || p.Elapsed()-began != took {
				t.Errorf("%s: %v after %v, expected %v after %v", when, err, p.Elapsed()-began, want, took)
			}
		}
		kept := CallLimits{Connect: 10 * ms, Answer: 100 * ms, Total: time.Minute}
		fresh, short := kept, kept
		fresh.NewConnection, short.Total = true, 50*ms
		expect("first", "server", kept, nil, 4*ms)
		expect("idle connection", "server", kept, nil, 2*ms)
		expect("new connection", "server", fresh, nil, 4*ms)
		expect("slow answer", "server:slow", kept, ErrTimeout, 102*ms)
		expect("total", "server:slow", short, ErrTimeout, 50*ms)
		expect("closed port", "server:closed", kept, ErrRefused, 2*ms)
		p.World().Lookup("server").Crash()
		expect("idle connection to a lost machine", "server", kept, ErrTimeout, 100*ms)
		expect("new connection to a lost machine", "server", fresh, ErrUnreachable, 10*ms)
	})
	mustRun(t, w, time.Hour)
}
