package wasm

import (
	"testing"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// TestPrinted shows the last line of a program without its date, so that it fits into the boxes of the player.
func TestPrinted(t *testing.T) {
	w := sim.New(sim.Config{})
	defer w.Close()
	n := w.Node("a", func(p *sim.Proc) {
		newGuest(p, &Options{}).last = []string{"2000/01/01 00:00:05 listening on :80"}
		p.Sleep(time.Minute)
	})
	w.Run(time.Second)
	if got := n.Field("printed"); got != "listening on :80" {
		t.Errorf("it shows %q", got)
	}
}
