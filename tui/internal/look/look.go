// Package look says how the numbers and states of a scene look in the terminal, so that all screens agree.
package look

import (
	"fmt"
	"strconv"
	"time"

	"github.com/orrery-sim/orrery/internal/base/words"
	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim/record"
	"github.com/orrery-sim/orrery/tui/draw"
)

// None stands for a number that is zero, or does not exist.
const None = "-"

// HasServices reports whether a scenario describes services that call each other.
func HasServices(s *scenarios.Scenario) bool { return s.System.Services != nil }

// Count renders a count with commas.
func Count(n int) string {
	if n == 0 {
		return None
	}
	return words.Grouped(n)
}

// Rate renders a number per second, without its unit.
func Rate(perSecond float64) string {
	if perSecond > 0 && perSecond < 9.95 {
		return strconv.FormatFloat(perSecond, 'g', 2, 64)
	}
	return Count(int(perSecond + 0.5))
}

// Share renders a share from 0 to 1. Only all is 100%, and only nothing is [None].
func Share(share float64) string {
	switch {
	case share <= 0:
		return None
	case share < 0.001:
		return "<0.1%"
	case share < 0.0995:
		return fmt.Sprintf("%.1f%%", 100*share)
	case share < 1:
		return fmt.Sprintf("%.0f%%", min(100*share, 99))
	}
	return "100%"
}

// CPU renders the share of the time in which cores work.
func CPU(share float64) string {
	if share > 0 && share < 0.01 {
		return "<1%"
	} else if share == 0 {
		return None
	}
	return fmt.Sprintf("%.0f%%", 100*share)
}

// Failed renders the share of the calls that have failed.
func Failed(n scene.Numbers) string { return Share(float64(n.Errors) / float64(max(n.Calls, 1))) }

// Latency renders a duration with three digits.
func Latency(d time.Duration) string {
	if d == 0 {
		return None
	}
	return record.Duration(d)
}

// Health returns the sign and the ink of a grade.
func Health(h scene.Health) (rune, draw.Ink) {
	switch h {
	case scene.Failing:
		return '✗', draw.Bad
	case scene.Strained:
		return '!', draw.Warn
	}
	return ' ', draw.Plain
}

// Word returns the sign and the ink of a state.
func Word(w scene.Word) (rune, draw.Ink) {
	switch w {
	case scene.Running:
		return '■', draw.Plain
	case scene.Paused:
		return '‖', draw.Warn
	case scene.Stopping:
		return '▪', draw.Warn
	case scene.Stopped, scene.NotStarted:
		return '◌', draw.Dim
	}
	return '✕', draw.Bad
}

// Replicas says how many replicas of a service run at a moment: "3", or "2 of 3" if some are broken.
func Replicas(s *scene.Service, at time.Duration) (text string, broken bool) {
	running, all := 0, 0
	for i := range s.Replicas {
		switch word := s.Replicas[i].WordAt(at); {
		case word.Broken():
			all++
		case word == scene.Running || word == scene.Stopping:
			all, running = all+1, running+1
		}
	}
	if running < all {
		return fmt.Sprintf("%d of %d", running, all), true
	}
	return strconv.Itoa(running), false
}
