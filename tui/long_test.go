package tui_test

import (
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/dev/toy"
	"github.com/orrery-sim/orrery/tui"
	"github.com/orrery-sim/orrery/tui/draw"
	"github.com/orrery-sim/orrery/tui/play"
)

// sitKeeping is sit with a limit for the number of events in the record.
func sitKeeping(t testing.TB, scenario string, seed uint64, events int) *person {
	t.Helper()
	s, err := toy.Systems.Load(scenario)
	if err != nil {
		t.Fatal(err)
	}
	long := *s
	long.Run += 60 * time.Second
	m, err := tui.New(tui.Config{
		Catalog: toy.Systems, Theme: draw.Themes[0], Dir: t.TempDir(),
		Script: &play.Script{Scenario: &long, Seed: seed, Keep: events},
	})
	if err != nil {
		t.Fatal(err)
	}
	return seat(t, m, 160, 48)
}

// TestLongRun: the screens are the same if the record has dropped most of the events, because the player
// records them again.
func TestLongRun(t *testing.T) {
	if testing.Short() {
		t.Skip("it runs the same run dozens of times")
	}
	few, all := sitKeeping(t, "registers/isolated-leader", 42, 20*4096), sitKeeping(t, "registers/isolated-leader", 42, 0)
	for _, session := range [][]string{
		{"down"}, {"right"}, {"left"}, {"tab", "down"}, {"w"}, {"down"}, {"end"}, {"tab"},
		{"home", "down", "down", "a", "crash leader", "enter"}, {"right"}, {"b"}, {"a", "isolate n1", "enter"}, {"o"}, {"u"},
	} {
		few.keys(session...)
		for range 4 { // what is drawn asks for what has to be run again
			few.wait().screen()
		}
		all.keys(session...).wait()
		if got, want := few.screen(), all.screen(); got != want {
			t.Fatalf("after %q:\n%s\nexpected\n%s", session, got, want)
		}
	}
}
