package tui_test

import (
	"testing"

	"github.com/orrery-sim/orrery/nodes"
	"github.com/orrery-sim/orrery/tui"
)

// TestLesson takes a lesson from the start page. The run is seen only after the answer.
func TestLesson(t *testing.T) {
	sizes := [][2]int{{60, 16}, {80, 24}, {100, 32}}
	if testing.Short() { // the goroutines are the same
		sizes = sizes[:1]
	}
	for _, size := range sizes {
		m, err := tui.New(tui.Config{Catalog: nodes.All})
		if err != nil {
			t.Fatal(err)
		}
		p := seat(t, m, size[0], size[1]).keys("lessons", "enter").sees("▸ Election").keys("stale read", "enter")
		p.sees("Stale read, 1 of 2", "cut off?", "No, never").lacks("seed 1", "✓ ok")
		p.keys(p.reads(`Yes, until\D* (\d)`)).wait().sees("Not quite", "The right answer is: No, never.", "watch")
		p.keys("enter").sees("raft/minority-leader seed 1").keys("n")
		p.keys(p.reads(`They get answers sooner, and some\D* (\d)`)).wait()
		p.sees("Right: ", "1 of 2 right.").keys("n").sees("Split brain, 1 of 2").keys("esc", "esc").sees("lessons")
		p.keys("enter", "stale read").sees("▸ Stale read ✓")
	}
}
