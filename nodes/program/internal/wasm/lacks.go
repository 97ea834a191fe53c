package wasm

import (
	"slices"
	"strings"
	"time"
)

// lacked is the last thing that the program has asked for and that the machine does not simulate.
type lacked struct {
	what string
	sign string        // a text by which the program's output would show the failure
	at   time.Duration // by the monotonic clock
	last bool          // since then, the program has only printed and closed files
}

// lack names something in the report that the machine does not simulate, and returns the error for the system call.
func (g *guest) lack(what string, e errno) errno {
	g.p.World().Unsimulated(what)
	g.lacked = lacked{what: what, at: g.monotonic(), last: true}
	if e == eNoSys {
		g.lacked.sign = "not implemented"
	}
	return e
}

// stoppedBy returns what the machine lacks, if the program has failed for that reason. Many programs try a call, print a
// warning and go on. So the failure must follow at once, or soon and with the error among the last lines or in the panic.
func (g *guest) stoppedBy() string {
	const atOnce, soon = 100 * time.Millisecond, 5 * time.Second
	l, lines := g.lacked, g.last
	if g.crashes {
		lines = slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return !strings.HasPrefix(line, "panic: ") })
	}
	printed := l.sign != "" && strings.Contains(strings.Join(lines, "\n"), l.sign)
	if since := g.monotonic() - l.at; l.last && since < atOnce || printed && since < soon {
		return l.what
	}
	return ""
}

// giveUp ends the run as unknown, because the program would go on with wrong memory.
func (g *guest) giveUp(what string) {
	g.p.World().Unsimulated(what)
	g.p.World().GiveUp("%s needs %s, which is not simulated", g.p.Node().Name(), what)
	g.procExit([]uint64{2})
}
