// Package nodes lists all simulated systems. Each folder holds one system, except kit, their shared parts, and systest, their tests.
package nodes

import (
	"github.com/orrery-sim/orrery/nodes/app"
	"github.com/orrery-sim/orrery/nodes/bank"
	"github.com/orrery-sim/orrery/nodes/cache"
	"github.com/orrery-sim/orrery/nodes/chain"
	"github.com/orrery-sim/orrery/nodes/commit"
	"github.com/orrery-sim/orrery/nodes/devices"
	"github.com/orrery-sim/orrery/nodes/dns"
	"github.com/orrery-sim/orrery/nodes/echo"
	"github.com/orrery-sim/orrery/nodes/edge"
	"github.com/orrery-sim/orrery/nodes/files"
	"github.com/orrery-sim/orrery/nodes/jobs"
	"github.com/orrery-sim/orrery/nodes/lease"
	"github.com/orrery-sim/orrery/nodes/outbox"
	"github.com/orrery-sim/orrery/nodes/paxos"
	"github.com/orrery-sim/orrery/nodes/queue"
	"github.com/orrery-sim/orrery/nodes/quorum"
	"github.com/orrery-sim/orrery/nodes/raft"
	"github.com/orrery-sim/orrery/nodes/region"
	"github.com/orrery-sim/orrery/nodes/replica"
	"github.com/orrery-sim/orrery/nodes/saga"
	"github.com/orrery-sim/orrery/nodes/schema"
	"github.com/orrery-sim/orrery/nodes/search"
	"github.com/orrery-sim/orrery/nodes/shard"
	"github.com/orrery-sim/orrery/nodes/training"
	"github.com/orrery-sim/orrery/nodes/txn"
	"github.com/orrery-sim/orrery/nodes/zab"
	"github.com/orrery-sim/orrery/scenarios"
)

// All are the systems of this project.
var All = scenarios.Catalog{app.System, bank.System, cache.System, chain.System, commit.System, devices.System, dns.System, echo.System, edge.System, files.System, jobs.System, lease.System, outbox.System, paxos.System, queue.System, quorum.System, raft.System, region.System, replica.System, saga.System, schema.System, search.System, shard.System, training.System, txn.System, zab.System}
