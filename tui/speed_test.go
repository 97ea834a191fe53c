package tui_test

import (
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/dev/toy"
	"github.com/orrery-sim/orrery/tui"
	"github.com/orrery-sim/orrery/tui/play"
)

// BenchmarkKeys measures how long the player takes to answer a key and to draw the result, in the middle of a
// run with a million events, at 160x48.
func BenchmarkKeys(b *testing.B) {
	s, err := toy.Systems.Load("registers/calm")
	if err != nil {
		b.Fatal(err)
	}
	long := *s
	long.Run = 300 * time.Second
	m, err := tui.New(tui.Config{Catalog: toy.Systems, Script: &play.Script{Scenario: &long, Seed: 1}})
	if err != nil {
		b.Fatal(err)
	}
	p := seat(b, m, 160, 48).keys(":", "go to", "enter", "150s", "enter")
	for _, keys := range []struct{ screen, there, back string }{
		{"story", "right", "left"}, {"story", "down", "up"}, {"debug", "down", "up"}, {"debug", "pgdown", "pgup"},
	} {
		p.keys(":", keys.screen, "enter")
		b.Run(keys.screen+"="+keys.there, func(b *testing.B) {
			for i := 0; b.Loop(); i++ {
				p.keys([]string{keys.there, keys.back}[i%2])
				p.m.View()
			}
		})
	}
}
