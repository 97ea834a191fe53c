package sim

import (
	"fmt"
	"time"
)

// quotaPeriod is the default of cpu.cfs_period_us in Linux (Documentation/scheduler/sched-bwc.rst).
const quotaPeriod = 100 * time.Millisecond

// A quota is the CPU time that a node may use in each period. When it is spent, all work stops until the next period.
type quota struct {
	node  *Node
	cores float64 // the limit

	period     int64         // number of the latest period with work, from 1
	usedBefore time.Duration // CPU time at its beginning
	throttled  bool
	timer      uint64 // key of the event that looks at the quota again; 0 if none
	due        int64  // of the timer

	periods, throttledPeriods int
}

// LimitCPU limits the CPU time of the node to a number of cores, such as 0.25, as a cgroup of Linux does. Work runs at
// full speed until it has used its share of a period of 100 ms, and is throttled for the rest. The limit survives crashes.
// LimitCPU panics if the limit is below 0.001, or if the node has one already.
func (n *Node) LimitCPU(cores float64) {
	if !(cores >= 0.001 && cores <= 1e6) || n.cpu.quota != nil {
		panic(fmt.Sprintf("sim: LimitCPU(%v) on node %s: expected one limit from 0.001 to 1e6", cores, n.name))
	}
	n.cpu.quota = &quota{node: n, cores: cores}
	n.cpu.quota.enforce()
}

// Throttling returns the number of periods in which the node has worked since it booted, and in how many of them it
// reached the limit of [Node.LimitCPU]. Without a limit, both are 0.
func (n *Node) Throttling() (periods, throttled int) {
	if q := n.cpu.quota; q != nil {
		return q.periods, q.throttledPeriods
	}
	return 0, 0
}

// isThrottled reports whether work waits for the next period. The quota can be nil.
func (q *quota) isThrottled() bool { return q != nil && q.throttled }

// enforce stops or continues the work, and sets the timer. Call it whenever the node begins to use more cores.
func (q *quota) enforce() {
	n, c, w := q.node, &q.node.cpu, q.node.w
	if len(c.jobs) == 0 && !q.throttled {
		return
	}
	n.countCPU()
	if period := w.now/int64(quotaPeriod) + 1; period != q.period {
		q.period, q.usedBefore = period, c.time.used
		q.periods++
		if q.throttled && !n.paused {
			c.resume()
		}
		q.throttled = false
	}
	left := time.Duration(q.cores*float64(quotaPeriod)) - (c.time.used - q.usedBefore)
	if left < 0 && !q.throttled {
		if !n.paused {
			c.pause()
		}
		q.throttled = true
		q.throttledPeriods++
	}
	due := q.period * int64(quotaPeriod)
	if !q.throttled && !n.paused && len(c.jobs) > 0 {
		due = min(due, w.now+int64(left)/int64(len(c.jobs))+1) // work that just fits ends first
	}
	if q.timer == 0 || due < q.due {
		w.cancel(q.timer)
		q.timer, q.due = w.fireAfter(time.Duration(due-w.now), q, 0), due
	}
}

func (q *quota) fire(*World, uint64) {
	q.timer = 0
	q.enforce()
}

// reset begins anew after a crash, as the cgroup of a new container does.
func (q *quota) reset() {
	q.node.w.cancel(q.timer)
	*q = quota{node: q.node, cores: q.cores}
}
