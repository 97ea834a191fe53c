package sim

import (
	"strconv"
	"testing"
	"time"
)

// A large world uses prefetch, and without an observer directReceiver. The hash is from a kernel that has neither.
func TestShortcutsKeepTheHash(t *testing.T) {
	const nodes, want = 700, 0xd8a76249449284e1
	for _, observed := range []bool{false, true} {
		w := newWorld(t, Config{Seed: 1, Link: Link{Latency: Uniform(ms, 5*ms)}})
		if observed {
			w.Observe(ObserverFunc(func(*Event) {}))
		}
		for i := range nodes {
			w.Node(strconv.Itoa(i), func(p *Proc) {
				p.Go("ask", func(p *Proc) {
					for ; ; p.Sleep(10 * ms) {
						p.Send(strconv.Itoa(p.Rand("to").IntN(nodes)), i)
					}
				})
				for {
					p.Send(p.Recv().From, nil)
					p.RecvTimeout(time.Second)
				}
			})
		}
		for i, n := range w.Nodes()[:90] {
			fault := []func(){n.Restart, n.Kill, n.Pause, func() { n.Drift(100_000) }}[i%4]
			w.At(time.Duration(i)*ms, "fault", fault)
		}
		if mustRun(t, w, 100*ms); w.Hash() != want {
			t.Errorf("observed %v: hash %#x", observed, w.Hash())
		}
	}
}
