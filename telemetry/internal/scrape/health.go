package scrape

import (
	"math"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/internal/base/inventory"
)

// Healed returns the time of the first scrape, at or after a time, in which nothing is amiss: all targets answer, all
// machines take pods, and all pods are ready and up to date. A broken rollout, for one, outlasts the command that began it.
func (s *Scraper) Healed(from time.Duration) time.Duration {
	for tick := int((from + s.every - 1) / s.every); tick < s.ticks; tick++ {
		silent := func(t *target) bool { l := t.at(tick); return l != nil && l.listed && !l.answers }
		next, _ := slices.BinarySearchFunc(s.clusters, tick+1, func(c snapshot, tick int) int { return c.from - tick })
		if !slices.ContainsFunc(s.order, silent) && (next == 0 || isSettled(s.clusters[next-1].Cluster)) {
			return time.Duration(tick) * s.every
		}
	}
	return math.MaxInt64
}

func isSettled(c *inventory.Cluster) bool {
	for _, w := range c.Workloads {
		pods := 0
		for _, p := range c.Pods {
			if p.Workload != w.Name {
				continue
			}
			if pods++; !p.Ready || p.Version != w.Wanted || p.Phase != inventory.Running {
				return false
			}
		}
		if pods != w.Replicas {
			return false
		}
	}
	return !slices.ContainsFunc(c.Machines, func(m inventory.Machine) bool { return m.Lost || m.Drained })
}
