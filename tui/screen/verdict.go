package screen

import (
	"fmt"
	"strings"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/tui/draw"
	"github.com/orrery-sim/orrery/tui/tape"
)

// Verdict returns in a few words how a run ended, or how far it is.
func Verdict(p tape.Progress) (string, draw.Ink) {
	switch r := p.Report; {
	case p.Err != nil:
		return "✗ " + strings.Join(strings.Fields(p.Err.Error()), " "), draw.Bad
	case !p.Ended:
		return fmt.Sprintf("running %.0f%%", 100*float64(p.At)/float64(max(p.End, 1))), draw.Dim
	case r == nil:
		return "stopped", draw.Dim
	case r.NotTested:
		return "? not tested", draw.Unknown
	case r.Status == "ok" && len(r.Checks) == 0:
		return "no checks", draw.Unknown
	case r.Status == "ok" && len(r.ChecksWith(checker.NotTested)) > 0:
		return fmt.Sprintf("✓ ok, %d not tested", len(r.ChecksWith(checker.NotTested))), draw.Good
	case r.Status == "ok":
		return "✓ ok", draw.Good
	case r.Status == "unknown":
		return "? unknown", draw.Unknown
	default:
		for i := range r.Checks {
			if r.Checks[i].Verdict == checker.Violated {
				return "✗ " + r.Checks[i].Check + " violated", draw.Bad
			}
		}
		return "✗ " + r.Status, draw.Bad
	}
}
