package deploy

import (
	"maps"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/internal/importer/compose"
	"github.com/orrery-sim/orrery/nodes/program/internal/wasm"
	"github.com/orrery-sim/orrery/sim"
)

// awaitOthers delays the first start of a program until the conditions of depends_on hold. As in Compose, later starts do not wait.
func (r *Running) awaitOthers(p *sim.Proc, k *Kind, own *server) {
	const every = 20 * time.Millisecond
	if own.process != (wasm.Process{}) {
		return
	}
	for _, name := range slices.Sorted(maps.Keys(k.After)) {
		for own.awaits = name; !r.meets(name, k.After[name]); {
			p.Sleep(every)
		}
	}
}

// meets reports whether all servers of a service meet a condition. A health check is a command in the container, which
// cannot run here. So a program is healthy when it listens on a port.
func (r *Running) meets(service, condition string) bool {
	if in := r.instances[service]; in != nil {
		return in.Node.Up()
	}
	k := r.kind(service)
	return k == nil || !slices.ContainsFunc(k.servers(), func(name string) bool {
		process := r.servers[name].process
		switch {
		case process == (wasm.Process{}):
			return true
		case condition == compose.Healthy:
			return !r.cluster.World().Lookup(name).Up() || !process.Listens()
		}
		return condition == compose.Completed && !process.Succeeded()
	})
}
