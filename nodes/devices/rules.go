package devices

import (
	"fmt"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// acknowledged is called when a gateway has acknowledged a command.
func (s *session) acknowledged(p *sim.Proc, device int, command checker.Value) {
	if !s.done[command] {
		s.around.Breach(p, "%s acknowledges command %v, although device %d has not carried it out", s.server, command, device)
	}
}

// queues is called when a gateway has added a request to its queue.
func (g *gateway) queues(p *sim.Proc) {
	work := time.Duration(len(g.waiting)) * g.Handshake
	if g.Queue == 0 && !g.WaitsForever && work > g.Timeout && work-g.Handshake <= g.Timeout {
		const text = "queues more requests than it can serve in %v, and refuses none. After that time, a device gives up and asks again"
		g.around.Remark(scenarios.Subject{}, scenarios.Now(p, fmt.Sprintf(text, g.Timeout)))
	}
}

// waits is called now and then. A device must not wait for an answer that never comes.
func (f *fleet) waits(p *sim.Proc) {
	const pause = time.Second // longer than between two calls, while any gateway answers
	now, most := p.World().Now(), f.Timeout+time.Second
	if now-f.looked > pause { // the devices were paused
		f.awake = now
	}
	f.looked = now
	for i := 0; i < len(f.devices) && f.offline > 0 && !f.stuck; i++ {
		if d := &f.devices[i]; d.gateway == "" && d.open && now-max(d.at.At, f.awake) > most {
			f.stuck = true
			f.around.Breach(p, "device %d still waits for the answer of %s to its request at %v, instead of asking again", i, d.asked, d.at)
		}
	}
}

func carriedOut(r *scenarios.Run) scenarios.Result {
	commands := 0
	for _, op := range r.Workload.Ops() {
		if op.Outcome != checker.OutcomeOK {
			continue
		}
		commands++
		if !of(r.Cluster).done[op.Input] {
			return scenarios.Violated("a device has not carried out an acknowledged command: %v", op)
		}
	}
	return scenarios.Result{Verdict: checker.OK}.Counted(commands, "acknowledged command")
}
