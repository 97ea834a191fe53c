package wasm

import (
	"cmp"
	"math"
	"slices"
	"time"
)

// This file has the system calls of Linux about the process and the machine.

// pid differs after each restart, so a stale PID file names no process.
func (g *guest) pid() uint64 { return 100 + uint64(g.p.Node().Incarnation()) }

func (g *guest) kill(pid, signal uint64) errno {
	const sigkill = 9
	harmless := []uint64{0, 17, 18, 23, 28} // none, SIGCHLD, SIGCONT, SIGURG and SIGWINCH
	switch {
	case signal >= uint64(len(g.signals.actions)):
		return eInval
	case pid != 0 && pid != g.pid():
		return eSearch
	case signal != sigkill && g.signals.send(g, byte(signal)), slices.Contains(harmless, signal):
		return 0
	}
	return g.procExit([]uint64{128 + signal})
}

// sysSigaction only notes whether a signal is handled, ignored or fatal. Package os/signal reads the handled ones from a file.
func (g *guest) sysSigaction(a arguments) errno {
	if a[0] == 0 || a[0] >= uint64(len(g.signals.actions)) {
		return eInval
	}
	action := &g.signals.actions[a[0]]
	if a[2] != 0 {
		g.putAll(a[2], *action, 0, 0, 0)
	}
	if a[1] != 0 {
		*action = g.get64(a[1])
	}
	return 0
}

func (g *guest) sysUname(a arguments) errno {
	const field = 65
	b := g.at(a[0], 6*field)
	clear(b)
	for i, text := range []string{"Linux", g.p.Node().Name(), "6.12.0", "#1 Orrery", "x86_64", "(none)"} {
		copy(b[i*field:][:field-1], text)
	}
	return 0
}

func (g *guest) sysClock(a arguments) errno {
	t := g.monotonic()
	switch a[0] {
	case 0, 5: // CLOCK_REALTIME and its coarse variant
		t = time.Duration(g.now().UnixNano())
	case 2, 3: // the CPU time of the process and of its thread
		t = g.used
	}
	g.putAll(a[1], uint64(t/time.Second), uint64(t%time.Second))
	return 0
}

func (g *guest) sysNanosleep(a arguments) (uint64, errno) {
	return g.block(g.after(g.durationAt(a[0])), func() (uint64, errno) { return 0, 0 })
}

// limit reads and sets a resource limit. The machine enforces none of them.
func (g *guest) limit(resource, newAt, oldAt uint64) errno {
	const openFiles = 7
	now, ok := g.limits[resource]
	switch {
	case ok:
	case resource == openFiles:
		now = [2]uint64{1 << 19, 1 << 19}
	default:
		now = [2]uint64{math.MaxUint64, math.MaxUint64}
	}
	if newAt != 0 {
		wanted := [2]uint64{g.get64(newAt), g.get64(newAt + 8)}
		if wanted[0] > wanted[1] {
			return eInval
		}
		g.limits[resource] = wanted
	}
	if oldAt != 0 {
		g.putAll(oldAt, now[:]...)
	}
	return 0
}

func (g *guest) sysRusage(a arguments) errno {
	clear(g.at(a[1], 144))
	g.putAll(a[1], uint64(g.used/time.Second), uint64(g.used%time.Second/time.Microsecond), 0, 0, uint64(g.memory.Size())>>10)
	return 0
}

func (g *guest) sysSysinfo(a arguments) errno {
	total := max(uint64(cmp.Or(g.options.Memory, DefaultMemory)), uint64(g.memory.Size()))
	clear(g.at(a[0], 112))
	g.putAll(a[0], uint64(g.monotonic()/time.Second), 0, 0, 0, total, total-uint64(g.memory.Size()))
	g.put32(a[0]+104, 1) // the unit of the sizes
	return 0
}
