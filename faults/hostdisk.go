package faults

import (
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/sim"
)

// hasHostDisk reports whether a node keeps its files outside of the simulation, as an installed PostgreSQL does.
func hasHostDisk(n *sim.Node) bool { return n != nil && n.Label("disk") == "host" }

const notOnDisk = " is an installed server, whose files are not on the simulated disk"

// checkDisks refuses a fault of disks that would pass by a node. Before the run, that is certain only for nodes that are not drawn.
func (r *resolver) checkDisks(a *resolved) error {
	if name := a.entry.Name; name != "wipe" && !strings.HasPrefix(name, "disk ") || r.beforeRun && r.drawn {
		return nil
	}
	for _, name := range slices.Concat(a.groups...) {
		if hasHostDisk(r.cluster.World().Lookup(name)) {
			return &Error{Word: name, Text: name + notOnDisk, Hint: "crashes, pauses and the faults of links and clocks reach it"}
		}
	}
	return nil
}

// checkDisks refuses a budget that claims more than the storm could test.
func (s *Storm) checkDisks(c Cluster, fail func(field, format string, args ...any)) {
	servers := c.Servers()
	i := slices.IndexFunc(servers, func(name string) bool { return hasHostDisk(c.World().Lookup(name)) })
	if i >= 0 && s.Budget.Disk.Of(len(servers))+s.Budget.Damage.Of(len(servers)) > 0 {
		fail("budget", "the budget has disk or damage, but %s%s", servers[i], notOnDisk)
	}
}
