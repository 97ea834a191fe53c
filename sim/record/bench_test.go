package record_test

import (
	"testing"

	"github.com/orrery-sim/orrery/internal/dev/toy"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// BenchmarkRun compares the time per event of a run with different observers.
func BenchmarkRun(b *testing.B) {
	s, err := toy.Systems.Load("shop/every-tier")
	if err != nil {
		b.Fatal(err)
	}
	for _, c := range []struct {
		name    string
		observe func(w *sim.World)
	}{
		{"plain", func(*sim.World) {}},
		{"observed", func(w *sim.World) { w.Observe(sim.ObserverFunc(func(*sim.Event) {})) }},
		{"recorded", func(w *sim.World) { record.New(record.Options{}).Watch(w) }},
		{"traced", func(w *sim.World) { record.NewTracer(w) }},
	} {
		b.Run(c.name, func(b *testing.B) {
			b.ReportAllocs()
			events := uint64(0)
			for b.Loop() {
				r, err := scenarios.NewRun(s, scenarios.Options{Seed: 7, Observe: func(r *scenarios.Run) { c.observe(r.World) }})
				if err != nil {
					b.Fatal(err)
				}
				r.Execute(nil)
				events += r.World.Events()
				r.Close()
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(events), "ns/event")
		})
	}
}
