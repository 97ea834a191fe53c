package sim

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"
)

// timeSlice is how long a process keeps a core while others wait for one. It is about the base
// slice of Linux's EEVDF scheduler (base_slice_ns, 3 ms).
const timeSlice = 3 * time.Millisecond

// A cpu is the processor of a node: its cores and a queue of processes that wait for one. Work
// that fits into a time slice is done in order of arrival. Longer work is interrupted after each
// slice, if others wait.
type cpu struct {
	cores       int
	speed       float64
	busy        int
	queue       waitlist
	waiting     int           // length of queue
	jobs        []job         // running now, in the order in which they started
	interrupted map[*Proc]job // waiting in queue for their next slice
	sliceEnd    uint64        // key of the event that ends time slices; 0 if none
	last        turn
	time        coreTime
	quota       *quota // nil without a limit
}

// coreTime is summed over the cores, and survives crashes.
type coreTime struct {
	used, available time.Duration
	up              time.Duration // of the node, not summed
	at              int64         // until when
}

// A job is the work of one process.
type job struct {
	p     *Proc
	left  time.Duration // work left when it started or was last paused, at the present speed
	due   int64         // virtual time at which it ends
	slice int64         // virtual time at which its time slice began
}

// A turn is the last use of a core. A process that continues to work at once keeps the core
// until its slice ends, because a real thread does not yield between two function calls.
type turn struct {
	p          *Proc
	generation uint32
	ended      int64
	slice      int64 // when its time slice began
	next       *Proc // the process that got the core and has not run yet
}

// Work keeps one core of the node busy for d, or longer if SetSpeed has slowed the cores. It
// blocks until the work is done. If all cores are busy, it first waits for its turn, and longer
// work shares them in time slices of 3 ms. A pause of the node interrupts the work.
func (p *Proc) Work(d time.Duration) {
	p.node.use(CPUWork)
	p.work(d)
}

func (p *Proc) work(d time.Duration) {
	p.willWork(d)
	c, asked := &p.node.cpu, p.w.now
	slice, granted := c.request(p)
	if !granted {
		p.park()
		slice = c.leaveQueue(p)
	}
	started := p.w.now
	c.begin(p, d, asked, slice)
	p.park()
	for c.startNextSlice(p) {
		p.park()
	}
	c.end(p, d, started)
}

func (p *Proc) willWork(d time.Duration) {
	if d < 0 {
		panic(fmt.Sprintf("sim: Work(%v): the duration must not be negative", d))
	}
	p.willBlock("Work")
}

// request gives p a core and returns when its time slice began, or else adds p to the queue.
func (c *cpu) request(p *Proc) (slice int64, granted bool) {
	switch {
	case c.last.p == p && c.continues(p):
		return c.last.slice, true
	case c.busy < c.cores:
		c.busy++
		return p.w.now, true
	}
	c.waiting++
	c.endSlices(p.w)
	p.onKill, p.blocked = (*cpuQueue)(c), "Work, for a core"
	c.queue.push(p)
	return 0, false
}

// leaveQueue ends the wait of a process that has got a core. It returns the beginning of its time slice.
func (c *cpu) leaveQueue(p *Proc) (slice int64) {
	c.waiting--
	p.wokenFrom = nil
	return p.w.now
}

// begin starts the work of a process that has a core.
func (c *cpu) begin(p *Proc, d time.Duration, asked, slice int64) {
	p.w.emit(&fact{kind: KindWork, node: p.node, cause: p.w.cause, arg: uint64(d), since: asked})
	c.startJob(job{p: p, left: c.atSpeed(d), slice: slice})
}

// end releases the core after the work is done.
func (c *cpu) end(p *Proc, d time.Duration, started int64) {
	slice := c.endJob(p)
	p.onKill = nil
	p.w.emit(&fact{kind: KindWorkEnd, node: p.node, cause: p.w.cause, arg: uint64(d), since: started})
	c.last = turn{p: p, generation: p.generation, ended: p.w.now, slice: slice, next: c.releaseCore()}
}

func (c *cpu) atSpeed(d time.Duration) time.Duration {
	return time.Duration(min(float64(d)/c.speed, math.MaxInt64/2))
}

// continues reports whether p takes back the core that it has just released.
func (c *cpu) continues(p *Proc) bool {
	next := c.last.next
	if c.last.generation != p.generation || c.last.ended != p.w.now || p.w.now-c.last.slice >= int64(timeSlice) || next == nil || next.wokenFrom != &c.queue || next.wake == 0 {
		return false
	}
	next.cancelWake()
	next.wokenFrom = nil
	c.queue.pushFirst(next)
	c.last.next = nil
	c.endSlices(p.w)
	return true
}

// startJob lets p work until its job is done or interrupted. On a paused node the job starts
// when the node resumes.
func (c *cpu) startJob(j job) {
	p := j.p
	p.onKill = c
	p.blocked, p.since = "Work", p.w.now
	if !p.node.paused && !c.quota.isThrottled() {
		j.schedule()
	}
	p.node.countCPU()
	c.jobs = append(c.jobs, j)
	if c.quota != nil {
		c.quota.enforce()
	}
	if c.queue.head != nil {
		c.endSlices(p.w)
	}
}

func (j *job) schedule() {
	w := j.p.w
	j.due = w.in(j.left)
	w.wakeAfter(j.left, j.p)
}

// endJob removes the job of p and returns when its time slice began.
func (c *cpu) endJob(p *Proc) (slice int64) {
	p.node.countCPU()
	for i := range c.jobs {
		if c.jobs[i].p == p {
			slice = c.jobs[i].slice
			c.jobs = slices.Delete(c.jobs, i, i+1)
			break
		}
	}
	return slice
}

// endSlices schedules the end of the first time slice that ends, if none is scheduled.
func (c *cpu) endSlices(w *World) {
	if c.sliceEnd != 0 {
		return
	}
	first := int64(math.MaxInt64)
	for i := range c.jobs {
		if end := c.jobs[i].endOfSlice(w.now); end < c.jobs[i].due {
			first = min(first, end)
		}
	}
	if first != math.MaxInt64 {
		c.sliceEnd = w.fireAfter(time.Duration(first-w.now), c, 0)
	}
}

// endOfSlice returns the next multiple of the time slice. A process that nobody competes with
// begins a new slice whenever one ends.
func (j *job) endOfSlice(now int64) int64 {
	return now + int64(timeSlice) - (now-j.slice)%int64(timeSlice)
}

// fire interrupts a job at the end of its time slice and passes its core on.
func (c *cpu) fire(w *World, _ uint64) {
	c.sliceEnd = 0
	for i := range c.jobs {
		j := c.jobs[i]
		if c.queue.head == nil {
			return
		}
		if w.now == j.slice || (w.now-j.slice)%int64(timeSlice) != 0 || j.due <= w.now || j.p.wake == 0 {
			continue
		}
		j.left = time.Duration(j.due - w.now)
		j.p.cancelWake()
		j.p.node.countCPU()
		c.jobs = slices.Delete(c.jobs, i, i+1)
		if c.interrupted == nil {
			c.interrupted = map[*Proc]job{}
		}
		c.interrupted[j.p] = j
		c.waiting++
		j.p.onKill = (*cpuQueue)(c)
		c.queue.push(j.p)
		c.releaseCore()
		break
	}
	if c.queue.head != nil {
		c.endSlices(w)
	}
}

// startNextSlice continues the job of a process that has woken up, and returns true, if the job was interrupted.
func (c *cpu) startNextSlice(p *Proc) bool {
	j, interrupted := c.interrupted[p]
	if interrupted {
		delete(c.interrupted, p)
		j.slice = c.leaveQueue(p)
		c.startJob(j)
	}
	return interrupted
}

// pause interrupts all jobs.
func (c *cpu) pause() {
	for i := range c.jobs {
		j := &c.jobs[i]
		j.left = time.Duration(j.due - j.p.w.now)
		j.p.cancelWake()
	}
}

func (c *cpu) resume() {
	for i := range c.jobs {
		j := &c.jobs[i]
		j.schedule()
		j.slice = j.p.w.now
	}
	if len(c.jobs) != 0 && c.queue.head != nil {
		w := c.jobs[0].p.w
		w.cancel(c.sliceEnd)
		c.sliceEnd = 0
		c.endSlices(w)
	}
}

// releaseCore passes a core to the next waiting process, which it returns, or marks it as free.
func (c *cpu) releaseCore() (next *Proc) {
	if c.busy <= c.cores {
		next = c.queue.wakeFirst()
	}
	if next == nil {
		c.busy--
	}
	return next
}

// killed releases the core of a process that is killed while it works.
func (c *cpu) killed(p *Proc) {
	c.endJob(p)
	c.releaseCore()
}

// cpuQueue is the killer of processes that wait for a core.
type cpuQueue cpu

func (q *cpuQueue) killed(p *Proc) {
	q.waiting--
	delete(q.interrupted, p)
	if p.wokenFrom != nil { // it had just received a core
		(*cpu)(q).releaseCore()
	}
}

// reset removes all jobs and waiting processes after a crash.
func (c *cpu) reset(w *World) {
	w.cancel(c.sliceEnd)
	*c = cpu{cores: c.cores, speed: c.speed, time: c.time, quota: c.quota}
	if c.quota != nil {
		c.quota.reset()
	}
}

// SetCores changes the number of cores, which must be at least 1. Running work continues, so a
// lower number takes effect as work ends.
func (n *Node) SetCores(cores int) {
	if cores < 1 {
		panic(fmt.Sprintf("sim: SetCores(%d) on node %s: a node has at least 1 core", cores, n.name))
	}
	n.countCPU()
	n.cpu.cores = cores
	before := n.w.cause
	n.w.cause = n.cpuEvent(KindCores, strconv.Itoa(cores))
	for n.cpu.busy < cores && n.cpu.queue.wakeFirst() != nil {
		n.cpu.busy++
	}
	n.w.cause = before
}

// SetSpeed changes the speed of the cores to a multiple of full speed. With 0.1, work takes ten
// times as long, and so does the rest of work that has started.
func (n *Node) SetSpeed(factor float64) {
	if !(factor > 0 && factor <= 1e6) {
		panic(fmt.Sprintf("sim: SetSpeed(%v) on node %s: the factor must be above 0 and at most 1e6", factor, n.name))
	}
	n.cpu.setSpeed(n, factor)
	n.cpuEvent(KindSpeed, strconv.FormatFloat(factor, 'g', -1, 64))
}

func (c *cpu) setSpeed(n *Node, factor float64) {
	change := c.speed / factor
	c.speed = factor
	if change == 1 {
		return
	}
	scale := func(j *job) { j.left = time.Duration(min(float64(float64(j.left)*change), math.MaxInt64/2)) }
	for p, j := range c.interrupted { // order-free: each on its own
		scale(&j)
		c.interrupted[p] = j
	}
	for i := range c.jobs {
		j := &c.jobs[i]
		if n.paused || c.quota.isThrottled() {
			scale(j)
		} else if j.p.wake != 0 {
			j.left = time.Duration(j.due - n.w.now)
			j.p.cancelWake()
			scale(j)
			j.schedule()
		}
	}
	if c.queue.head != nil {
		c.endSlices(n.w)
	}
}

// Speed returns the speed of the cores as a multiple of full speed.
func (n *Node) Speed() float64 { return n.cpu.speed }

func (n *Node) cpuEvent(kind Kind, text string) uint64 {
	return n.w.emit(&fact{kind: kind, node: n, cause: n.w.cause, sum: hashString(text), text: text})
}

// Cores returns the number of cores and how many of them are busy.
func (n *Node) Cores() (all, busy int) { return n.cpu.cores, n.cpu.busy }

// WorkQueue returns the number of processes that wait for a core.
func (n *Node) WorkQueue() int { return n.cpu.waiting }

// CPUTime returns how long the cores have worked so far, and how long they could have worked while the node was up.
// Both are summed over the cores. Unfinished work counts, and so does that of [Node.Stress]. No more time is available than
// [Node.LimitCPU] allows.
func (n *Node) CPUTime() (used, available time.Duration) {
	n.countCPU()
	if t, q := &n.cpu.time, n.cpu.quota; q != nil {
		return t.used, max(t.used, time.Duration(min(float64(t.available), float64(q.cores*float64(t.up)))))
	}
	return n.cpu.time.used, n.cpu.time.available
}

// countCPU brings the CPU time up to date. Call it before the jobs, the cores or the state of the node change.
func (n *Node) countCPU() {
	c := &n.cpu
	passed := time.Duration(n.w.now - c.time.at)
	c.time.at = n.w.now
	if !n.up {
		return
	}
	c.time.available += passed * time.Duration(max(c.cores, len(c.jobs)))
	c.time.up += passed
	if !n.paused && !c.quota.isThrottled() {
		c.time.used += passed * time.Duration(len(c.jobs))
	}
}
