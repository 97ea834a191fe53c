package wasm

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/nodes/program/internal/toolchain"
	"github.com/orrery-sim/orrery/sim"
)

// Go runs the goroutines of a WebAssembly program on one thread, each until it blocks. On Linux, a thread can lose its core
// at any moment. This file decides when a goroutine stalls, and when its time slice ends.
//
// A point is an operation on a lock, a channel or an atomic variable, known by its return address. The program counts the
// passes of each point down, and asks at 0. So a point that runs once a second gets its stalls beside one in a hot loop.

// Offsets in the variable stalls of ../toolchain/std/stall.go.txt.
const (
	atPC = 8 * iota
	atAnswer
	atCurrent
	atGuard
	atPreempt
	atSliceIsOver
	atFrameCount
	atFrames

	frameSize = 32
	atSkips   = atFrames + 12*frameSize
	skipBits  = 14
)

const (
	timeSlice = 10 * time.Millisecond // forcePreemptNS in Go's runtime

	// Random stalls happen in every second period, in the same ones on all nodes. So they delay a request by little more than
	// one period, however many points it passes. That is shorter than an outage.
	stallPeriod = 200 * time.Millisecond

	// pointsPerCall is roughly the number of points that one call of the standard library passes.
	pointsPerCall = 8

	wantFrames = -1
	never      = math.MaxUint16 // passes until the next question
)

// staller has the stalls of one start of a program.
type staller struct {
	shared uint64 // address of the shared memory, or 0 if the program has none
	rand   *sim.Rand
	points map[uint64]*point
	direct map[string]bool // lines of faults that have a point of their own

	// The seed draws these for the whole world.
	offset  time.Duration // of the periods
	oneIn   int           // passes of a point for each stall
	shorter int           // halvings of the longest stall

	updated uint64 // the event at which the fields below were set
	active  []sim.Stall
	longest time.Duration // of the random stalls; 0 in a period without them
	round   int           // grows when active or longest changes
}

// point is what the simulation knows about a point.
type point struct {
	line    string // the file and line of a point outside the standard library
	library bool   // it is in the standard library, so its line is that of a caller
	ignored bool   // it is a part of another point, or of the runtime

	round int           // of the fields below
	gap   int           // mean number of passes between two questions
	rest  time.Duration // until when it gets no random stall
}

// stall answers the question of a point. The first call, without a point, only shows the shared memory.
func (g *guest) stall(a []uint64) errno {
	s := &g.stalls
	if s.shared == 0 {
		world := g.p.World().Rand("stalls", "")
		*s = staller{shared: a[0], rand: g.p.Rand("stalls"), points: map[uint64]*point{}, direct: map[string]bool{}, round: 1}
		s.offset, s.oneIn, s.shorter = world.Duration(0, 2*stallPeriod), sim.Pick(world, []int{4, 12, 30}), sim.Pick(world, []int{0, 0, 2})
		g.updateStalls()
	}
	answer := time.Duration(0)
	if pc := g.shared(atPC); pc != 0 {
		var skip int
		answer, skip = g.decide(pc)
		slot := uint64(uint32(pc) * 2654435761 >> (32 - skipBits))
		order.PutUint16(g.at(s.shared+atSkips+2*slot, 2), uint16(min(skip, never)))
	}
	g.put64(s.shared+atAnswer, uint64(answer))
	return 0
}

func (g *guest) shared(offset uint64) uint64 { return order.Uint64(g.at(g.stalls.shared+offset, 8)) }

// decide returns how long the goroutine sleeps, or wantFrames, and how often its point may then pass without asking.
func (g *guest) decide(pc uint64) (sleep time.Duration, skip int) {
	s := &g.stalls
	aimed := slices.ContainsFunc(s.active, func(x sim.Stall) bool { return x.Line != "" })
	if !aimed && s.longest == 0 {
		return 0, never
	}
	p, hasFrames := s.points[pc], g.shared(atFrameCount) > 0
	if p == nil {
		if !hasFrames {
			return wantFrames, 0
		}
		p = g.newPoint()
		s.points[pc] = p
	}
	if p.ignored {
		return 0, never
	}
	if aimed { // no point may skip, since it can share its count with the line of a fault
		return g.decideAimed(p, hasFrames), 0
	}
	if s.waits(p) {
		return 0, s.rand.IntN(p.gap)
	}
	line := p.line
	if p.library {
		if !hasFrames {
			return wantFrames, 0
		}
		line, _ = g.usersLine()
	}
	return g.record(line, s.draw(p, line, g.p.World().Now())), s.rand.IntN(2 * p.gap)
}

// decideAimed is decide while faults name lines. If such a line has a point of its own, the standard library is not searched
// for it: that takes a walk of the stack at each point.
func (g *guest) decideAimed(p *point, hasFrames bool) (sleep time.Duration) {
	s, line := &g.stalls, p.line
	if p.library && slices.ContainsFunc(s.active, func(x sim.Stall) bool { return x.Line != "" && !s.direct[x.Line] }) {
		if !hasFrames {
			return wantFrames
		}
		line, _ = g.usersLine()
	}
	for _, x := range s.active {
		switch {
		case x.Line == "":
		case endsWithPath(line, x.Line):
			sleep, s.direct[x.Line] = max(sleep, x.Duration), s.direct[x.Line] || !p.library
		case endsWithPath(line[:max(strings.LastIndex(line, ":"), 0)], x.Line): // a whole file
			if !p.library || s.rand.IntN(pointsPerCall) == 0 {
				sleep = max(sleep, x.Duration)
			}
		}
	}
	if sleep == 0 && s.longest > 0 && s.rand.IntN(s.gapOf(p)) == 0 {
		sleep = s.draw(p, line, g.p.World().Now())
	}
	return g.record(line, sleep)
}

// endsWithPath reports whether a path ends with these folders and this file.
func endsWithPath(path, end string) bool {
	before, ends := strings.CutSuffix(path, end)
	return ends && (before == "" || strings.HasSuffix(before, "/"))
}

// record tells the world about a stall, unless its duration is 0.
func (g *guest) record(line string, sleep time.Duration) time.Duration {
	if sleep > 0 {
		g.p.Stalled(shortLine(line), sleep)
	}
	return sleep
}

// gapOf returns the least gap of a point. One call of the standard library passes many points, so these stall less often.
func (s *staller) gapOf(p *point) int {
	if p.library {
		return 4 * s.oneIn
	}
	return s.oneIn
}

// waits reports whether a point asks for the first time in a round, and must wait for its turn.
func (s *staller) waits(p *point) bool {
	if p.round == s.round {
		return false
	}
	p.round, p.gap = s.round, s.gapOf(p)
	return s.rand.IntN(p.gap) != 0
}

// draw returns the duration of a random stall, or 0. A point rests after each, and asks less often if it comes too early.
func (s *staller) draw(p *point, line string, now time.Duration) time.Duration {
	const restFactor, halvings = 4, 4
	if now < p.rest || line == "" {
		p.gap = min(2*max(p.gap, 1), never)
		return 0
	}
	d := s.rand.Duration(1, max(s.longest>>(s.shorter+s.rand.IntN(halvings)), 1))
	p.gap, p.rest = max(p.gap/2, s.gapOf(p)), now+restFactor*d
	return d
}

// frame is a line on the stack of a goroutine.
type frame struct {
	file        string
	line, depth uint64
}

// frames returns the stack of the goroutine that asks, without the wrappers of package atomic.
func (g *guest) frames() []frame {
	var list []frame
	for i := range min(g.shared(atFrameCount), (atSkips-atFrames)/frameSize) {
		at := atFrames + i*frameSize
		f := frame{string(g.at(g.shared(at), g.shared(at+8))), g.shared(at + 16), g.shared(at + 24)}
		if !strings.HasPrefix(f.file, "sync/atomic/") && f.file != "<autogenerated>" {
			list = append(list, f)
		}
	}
	return list
}

// newPoint describes the point that asks.
func (g *guest) newPoint() *point {
	frames := g.frames()
	if len(frames) == 0 || hasPrefix(frames[0].file, "runtime/", "internal/sync/", "sync/mutex.go", "sync/rwmutex.go", "sync/pool") {
		return &point{ignored: true}
	}
	if line, depth := g.usersLine(); line != "" && depth == 0 {
		return &point{line: line}
	}
	return &point{library: true}
}

// usersLine returns the innermost line outside the standard library, or "". Stalls without one would only delay messages.
func (g *guest) usersLine() (line string, depth uint64) {
	for _, f := range g.frames() {
		if !toolchain.IsStandard(f.file) {
			return fmt.Sprintf("%s:%d", f.file, f.line), f.depth
		}
	}
	return "", 0
}

func hasPrefix(s string, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(s, prefix) })
}

// shortLine keeps the last folder of a line such as example.com/store/wal/log.go:17, unless that has a version.
func shortLine(line string) string {
	parts := strings.Split(line, "/")
	if n := len(parts); n > 1 && !strings.ContainsAny(parts[n-2], "@ ,()|") {
		return parts[n-2] + "/" + parts[n-1]
	}
	return parts[len(parts)-1]
}

// updateStalls lets all points ask again if the stalls of the node have changed. It runs after each system call.
func (g *guest) updateStalls() {
	s := &g.stalls
	if s.shared == 0 || s.updated == g.p.World().Events() {
		return
	}
	s.updated = g.p.World().Events()
	active, longest := g.p.Node().Stalls(), time.Duration(0)
	isOn := (g.p.World().Now()+s.offset)/stallPeriod%2 == 0
	for _, x := range active {
		if x.Line == "" && isOn {
			longest = max(longest, x.Duration)
		}
	}
	if longest != s.longest || !slices.Equal(active, s.active) {
		s.active, s.longest = active, longest
		s.round++
		clear(g.at(s.shared+atSkips, 2<<skipBits))
	}
}

// endSlice makes the running goroutine yield, if the program has computed for another time slice without waiting. It does
// what sysmon does on Linux, and repeats that until the scheduler has run: the runtime refuses while it holds a lock.
func (g *guest) endSlice(work time.Duration) {
	s := &g.stalls
	if s.shared == 0 || g.work/timeSlice == (g.work-work)/timeSlice && g.shared(atSliceIsOver) == 0 {
		return
	}
	g.put64(s.shared+atSliceIsOver, 1)
	if running := order.Uint64(g.at(g.shared(atCurrent), 8)); running != 0 {
		g.put64(running+g.shared(atGuard), g.shared(atPreempt))
	}
}
