package tui_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	tea "charm.land/bubbletea/v2"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/nodes"
	"github.com/orrery-sim/orrery/tui"
)

func learn(t *testing.T, chapter, progress string) *person {
	t.Helper()
	m, err := tui.New(tui.Config{Catalog: nodes.All, Progress: progress})
	if err != nil {
		t.Fatal(err)
	}
	if err := m.OpenCourse(chapter); err != nil {
		t.Fatal(err)
	}
	return seat(t, m, 80, 24)
}

// clicks clicks on a text in the first line that also has another one.
func (p *person) clicks(line, text string) *person {
	p.t.Helper()
	for y, shown := range strings.Split(p.screen(), "\n") {
		if before, _, found := strings.Cut(shown, " "+text); found && strings.Contains(shown, line) {
			p.send(tea.MouseClickMsg{X: len([]rune(before)) + 1, Y: y, Button: tea.MouseLeft})
			return p.wait()
		}
	}
	p.t.Fatalf("no line has %q and %q:\n%s", line, text, p.screen())
	return p
}

// TestChapter takes a chapter as a new user would, and finds the progress again.
func TestChapter(t *testing.T) {
	progress := filepath.Join(t.TempDir(), "course.json")
	p := learn(t, "retries", progress).sees("Timeouts and retries", "▸ Watch")
	p.keys("enter", "enter").sees("The shop calls the payment service").keys("enter", "enter", "enter").sees("▸ Next: Predict")
	p.keys("enter").sees("metastable failure").clicks("", "Next: Break it").sees("You have 1 move left")
	p.keys("enter", "enter").clicks("payment.charge reply", "Hold").sees("0 moves left", "reply, held")
	p.clicks("", "Run to the end").sees("✓ Solved in 1 move").clicks("", "Open in the player").sees("retries-break")
	p.keys("n").sees("Solved in 1 move").keys("down", "enter").sees("[2 s (0)]")
	p.keys("right", "right", "enter", "down", "right", "enter", "down", "down", "enter").sees("All 20 seeds pass", "▸ Next: The price")
	p.keys("enter").sees("three tries", "100%").keys("esc").sees("▸ Predict")
	learn(t, "", progress).sees("Timeouts and retries        4 of 5 steps")
}

func TestLessonInCourse(t *testing.T) {
	p := learn(t, "consistency", "").keys("down", "enter").clicks("", "Stale read").sees("Stale read, 1 of 2")
	p.keys(p.reads(`No, never\D* (\d)`)).wait().sees("Right: ").keys("n")
	p.keys(p.reads(`Nothing\D* (\d)`)).wait().sees("For your teacher: stale read,2,2").keys("n").wait()
	p.sees("✓▸ Stale read").clicks("", "Next: The ladder").clicks("Bob reads x=1", "Other result").sees("Broken by A, D.")
}

// TestCourseLayout opens each step of each chapter. Nothing may be drawn over a text, and no number may be cut.
func TestCourseLayout(t *testing.T) {
	chapters := []string{"3", "1", "2", "4", "5", "6", "7", "8"}
	for _, chapter := range chapters[:effort.Of(1, len(chapters))] {
		p := learn(t, chapter, "")
		for step := range effort.Of(5, 6) {
			p.keys(slices.Concat([]string{"home"}, slices.Repeat([]string{"down"}, step), []string{"enter"})...)
			if strings.Contains(p.screen(), "Next message") {
				p.keys("enter", "enter")
			}
			for _, size := range []tea.WindowSizeMsg{{Width: 200, Height: 50}, {Width: 80, Height: 24}} {
				p.send(size)
				c := p.m.Canvas()
				if flaws := append(c.Flaws(), cutNumber.FindAllString(c.String(), -1)...); len(flaws) > 0 || !strings.Contains(c.String(), "▸") {
					t.Fatalf("chapter %s, step %d: %q\n%s", chapter, step, flaws, c)
				}
			}
			p.keys("esc")
		}
	}
}
