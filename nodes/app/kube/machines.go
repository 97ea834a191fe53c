package kube

import (
	"slices"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// watchMachines finds machines that are silent, and deletes their pods if they stay so.
func (k *Cluster) watchMachines(p *sim.Proc) {
	lost := 0
	for _, m := range k.machines {
		if p.Elapsed()-m.heard > k.Grace && !m.lost {
			m.lost, m.tainted, m.spared = true, false, 0
			k.tell(p, "takes "+m.name+" for lost")
		}
		if m.lost {
			lost++
		}
	}
	// If most machines are lost, the control plane suspects its own network (ComputeZoneState and handleDisruption in
	// pkg/controller/nodelifecycle/node_lifecycle_controller.go). Only a cluster of more than 50 goes on evicting.
	all := lost == len(k.machines)
	most := lost > 2 && 100*lost >= 55*len(k.machines) && len(k.machines) <= 50
	for _, m := range k.machines {
		switch {
		case !m.lost:
		case all || most && !m.tainted:
			m.tainted, m.spared = false, k.world.Now()
		default:
			m.tainted = true
			if p.Elapsed()-m.heard > k.Grace+k.Evict && k.world.Now()-m.spared > k.Evict {
				k.abandon(p, m)
			}
		}
	}
}

// abandon deletes the pods of a lost machine.
func (k *Cluster) abandon(p *sim.Proc, m *machine) {
	for _, d := range k.deployments {
		k.delete(d, func(pod *Pod) bool {
			if pod.machine == m.name && !pod.leaving && d.Policy != "" && !k.ForgetsPod {
				k.tell(p, "waits for "+m.name+" before it replaces "+pod.Name)
			}
			return pod.machine == m.name
		})
	}
}

// isCutOff reports whether the control plane has long heard of no machine. Then no proxy learns of other endpoints, and
// users reach the same pods as before.
func (k *Cluster) isCutOff(p *sim.Proc) bool {
	long := max(k.Grace/2, 3*k.Sync)
	return !slices.ContainsFunc(k.machines, func(m *machine) bool { return p.Elapsed()-m.heard <= long })
}

// announcement is a list of endpoints on its way to the proxies.
type announcement struct {
	View
	at time.Duration
}

// publish announces the endpoints, and delivers the announcements whose lag is over.
func (k *Cluster) publish() {
	now := k.world.Now()
	k.announced = append(k.announced, announcement{k.endpoints(), now})
	for len(k.announced) > 0 && now-k.announced[0].at >= k.Lag {
		k.View, k.announced = k.announced[0].View, k.announced[1:]
	}
}

// endpoints returns the pods that should get requests now.
func (k *Cluster) endpoints() View {
	names := map[string][]string{}
	for _, d := range k.deployments {
		for _, pod := range d.pods {
			if k.available(pod) {
				names[d.Name] = append(names[d.Name], pod.Name)
			}
		}
	}
	return View{names}
}
