package tui_test

import (
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/orrery-sim/orrery/internal/dev/toy"
	"github.com/orrery-sim/orrery/nodes"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
	"github.com/orrery-sim/orrery/tui"
	"github.com/orrery-sim/orrery/tui/draw"
	"github.com/orrery-sim/orrery/tui/play"
)

// sitAtShapes opens the player with the first seconds of a scenario. The function can replace the picture of its system.
func sitAtShapes(t *testing.T, name string, shapes func(*scenarios.Cluster, scenarios.Subject) []picture.Shape) *person {
	t.Helper()
	s, err := nodes.All.Load(name)
	if err != nil {
		t.Fatal(err)
	}
	if s.Run, s.Settle = 3*time.Second, time.Second; shapes != nil {
		system := *s.System
		system.Picture, s.System = shapes, &system
	}
	m, err := tui.New(tui.Config{Catalog: toy.Systems, Theme: draw.Themes[0], Dir: t.TempDir(), Script: &play.Script{Scenario: s, Seed: 1}})
	if err != nil {
		t.Fatal(err)
	}
	return seat(t, m, 80, 24)
}

func TestShapesAtAnyMoment(t *testing.T) {
	p := sitAtShapes(t, "outbox/calm", nil)
	early := p.keys("pgdown").wait().reads(`up to entry (\d+)`)
	later := p.keys("pgdown").wait().reads(`up to entry (\d+)`)
	if back := p.keys("pgup").wait().reads(`up to entry (\d+)`); later == early || back != early {
		t.Errorf("the log ends at %s, a second later at %s, and back again at %s", early, later, back)
	}
	p.sees("v network").keys("v").wait().lacks("up to entry").sees("v logs")
}

func TestClickOnAServerOfAShape(t *testing.T) {
	p := sitAtShapes(t, "outbox/calm", nil).keys("pgdown").wait()
	for y, line := range strings.Split(p.screen(), "\n") {
		if strings.HasPrefix(line, " ● index") {
			p.send(tea.MouseClickMsg{X: 4, Y: y, Button: tea.MouseLeft})
		}
	}
	p.sees("crash index", "pause index", "isolate index").keys("enter").wait()
	p.keys("pgdown").wait().sees("✕ index", "▒ lag")
}

func TestPictureThatPanics(t *testing.T) {
	p := sitAtShapes(t, "echo/calm", func(*scenarios.Cluster, scenarios.Subject) []picture.Shape { panic("no such key") })
	p.sees("the picture of the system panicked: no such key", "n1")
}
