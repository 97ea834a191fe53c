package sim

import (
	"fmt"
	"math"
	"math/bits"
	"time"
)

// A clock is the clock of a node. Its monotonic time runs at its own rate. Its wall time is the
// monotonic time plus an offset, which can jump.
type clock struct {
	anchor int64 // virtual time at which the rate last changed
	local  int64 // monotonic time at anchor
	offset int64 // wall time minus monotonic time
	ppb    int64 // error of the rate in parts per billion; positive is fast
}

const billion = 1_000_000_000

// monotonic returns the monotonic time at virtual time now.
func (c *clock) monotonic(now int64) int64 {
	d := now - c.anchor
	if c.ppb != 0 {
		d = muldiv(d, uint64(billion+c.ppb), billion, 0)
	}
	if d > math.MaxInt64-c.local {
		return math.MaxInt64
	}
	return c.local + d
}

// muldiv returns (d*by+extra)/over, or math.MaxInt64 if the result is larger. It uses integers,
// because floats differ between architectures. No argument may be negative.
func muldiv(d int64, by, over, extra uint64) int64 {
	hi, lo := bits.Mul64(uint64(d), by)
	lo, carry := bits.Add64(lo, extra, 0)
	if hi += carry; hi >= over {
		return math.MaxInt64
	}
	q, _ := bits.Div64(hi, lo, over)
	return int64(min(q, math.MaxInt64))
}

// virtual returns how much virtual time passes while this clock advances by d. It rounds up, so
// that a process that sleeps for d sees at least d pass.
func (c *clock) virtual(d time.Duration) time.Duration {
	if c.ppb == 0 {
		return d
	}
	rate := uint64(billion + c.ppb)
	return time.Duration(muldiv(int64(d), billion, rate, rate-1))
}

// virtual returns the virtual time until a timer of the node ends that runs for d.
func (n *Node) virtual(d time.Duration) time.Duration {
	if n.clock.ppb != 0 {
		n.use(DriftedTimer)
	}
	return n.clock.virtual(d)
}

// Now returns the wall time of the node. It starts at [Epoch], and it can be wrong and jump. Use
// Elapsed to measure intervals.
func (p *Proc) Now() time.Time {
	p.node.use(ClockRead)
	c := &p.node.clock
	return Epoch.Add(time.Duration(c.monotonic(p.w.now) + c.offset))
}

// Elapsed returns the monotonic time of the node. It never jumps, but can run fast or slow.
// Sleep, After and all timeouts use this clock.
func (p *Proc) Elapsed() time.Duration {
	return time.Duration(p.node.clock.monotonic(p.w.now))
}

// Skew moves the wall clock of the node by d, forward or back.
func (n *Node) Skew(d time.Duration) {
	n.clock.offset += int64(d)
	n.clockEvent(fmt.Sprintf("skew %v", d), int64(d))
}

// Drift makes the clock of the node run fast by ppm parts per million, or slow if ppm is
// negative. This also changes when pending sleeps, timers and timeouts end.
func (n *Node) Drift(ppm float64) {
	if !(ppm > -1e6 && ppm <= 1e9) {
		panic(fmt.Sprintf("sim: Drift(%v) on node %s: the drift must be above -1,000,000 and at most 1,000,000,000 ppm", ppm, n.name))
	}
	n.setRate(int64(math.Round(float64(ppm * 1000))))
	n.clockEvent(fmt.Sprintf("drift %v ppm", ppm), n.clock.ppb)
}

// Sync corrects the clock of the node: it removes offset and drift. The wall clock jumps to the
// true time. The monotonic clock continues without a jump.
func (n *Node) Sync() {
	n.setRate(0)
	n.clock.offset = n.w.now - n.clock.monotonic(n.w.now)
	n.clockEvent("sync", 0)
}

// ClockError returns the error of the node's wall clock. Positive means ahead of true time.
func (n *Node) ClockError() time.Duration {
	return time.Duration(n.clock.monotonic(n.w.now) + n.clock.offset - n.w.now)
}

// ClockDrift returns the drift of the node's clock in parts per million. Negative means slow.
func (n *Node) ClockDrift() float64 { return float64(n.clock.ppb) / 1000 }

func (n *Node) clockEvent(text string, arg int64) {
	n.w.emit(&fact{kind: KindClock, node: n, cause: n.w.cause, arg: uint64(arg), text: text})
}

// setRate changes the rate of the clock and reschedules all events that depend on it.
func (n *Node) setRate(ppb int64) {
	w, c := n.w, &n.clock
	old := *c
	c.local, c.anchor, c.ppb = c.monotonic(w.now), w.now, ppb
	if old.ppb == ppb {
		return
	}
	keys := w.queue.keys()
	for i := range keys {
		k := &keys[i]
		if e := &w.slab[k.lo&slotMask]; e.key == k.lo && n.usesClock(e) {
			left := old.monotonic(k.at) - c.local
			k.at = w.in(c.virtual(time.Duration(max(left, 0))))
		}
	}
	w.queue.heapify()
}

// usesClock reports whether a scheduled event depends on the clock of the node.
func (n *Node) usesClock(e *pending) bool {
	switch e.kind {
	case doTimer:
		return e.to == n.id
	case doWake:
		// Work and disk operations take true time. They have onKill set, but are in no list.
		return e.proc.node == n && (e.proc.onKill == nil || e.proc.list != nil)
	}
	return false
}
