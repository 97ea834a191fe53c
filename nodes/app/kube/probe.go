package kube

import (
	"fmt"
	"time"

	"github.com/orrery-sim/orrery/internal/importer/podspec"
	"github.com/orrery-sim/orrery/sim"
)

// prober is a [Program] that can be probed with a timeout. Other programs are asked whether they are ready.
type prober interface {
	Answers(p *sim.Proc, pod string, timeout time.Duration) bool
}

// purpose is what the result of a probe decides.
type purpose string

const (
	readiness purpose = "readiness"
	liveness  purpose = "liveness"
	startup   purpose = "startup"
)

// worker runs one probe of a container, as pkg/kubelet/prober/worker.go does.
type worker struct {
	podspec.Probe
	purpose purpose
	trigger *sim.Chan[struct{}] // for a probe before the period is over

	boot   int // the incarnation to which the results belong
	passed bool
	streak int // of equal results
}

// startWorkers starts the probes of a container. A kubelet that finds it running spreads them over their periods.
func (k *Cluster) startWorkers(p *sim.Proc, c *container) {
	c.hasWorkers = true
	for _, w := range []*worker{
		{Probe: c.Spec.Startup, purpose: startup}, {Probe: c.Spec.Readiness, purpose: readiness}, {Probe: c.Spec.Liveness, purpose: liveness},
	} {
		if !w.Runs() {
			continue
		}
		w.trigger = sim.NewChan[struct{}](1)
		first := time.Duration(0)
		if c.ready {
			first = p.Rand("probes").Duration(0, w.Every)
		}
		if w.purpose == readiness {
			c.readiness = w
		}
		p.Go(string(w.purpose), func(p *sim.Proc) { k.work(p, c, w, first) })
	}
}

// work probes a container until its pod is deleted.
func (k *Cluster) work(p *sim.Proc, c *container, w *worker, first time.Duration) {
	for next := p.Elapsed() + first; !c.deleted; next += w.Every {
		if wait := next - p.Elapsed(); wait <= 0 {
			next = p.Elapsed()
		} else if _, err := w.trigger.RecvTimeout(p, wait); err == nil {
			next = p.Elapsed()
		}
		if c.notice(); w.isDue(c) {
			k.probe(p, c, w)
		}
	}
}

// isDue reports whether the probe applies to the container now. Until the startup probe has passed, no other runs.
func (w *worker) isDue(c *container) bool {
	if c.deleted || !c.node.Up() || c.node.World().Now()-c.pod.started < w.After {
		return false
	}
	if w.purpose != readiness && c.stopping == c.boot {
		return false
	}
	return c.hasStarted != (w.purpose == startup)
}

// probe probes a container once, and acts if enough results in a row are equal.
func (k *Cluster) probe(p *sim.Proc, c *container, w *worker) {
	boot := c.boot
	passed := c.passes(p, w.Probe)
	if c.deleted || !c.node.Up() || c.node.Incarnation() != boot {
		return // the result is about a container that has ended
	}
	if w.boot != boot || w.passed != passed {
		w.boot, w.passed, w.streak = boot, passed, 0
	}
	if w.streak++; passed && w.streak < w.Successes || !passed && w.streak < w.Failures {
		return
	}
	why := fmt.Sprintf("%d %s probes have failed", w.streak, w.purpose)
	if w.streak == 1 {
		why = fmt.Sprintf("its %s probe has failed", w.purpose)
	}
	switch {
	case w.purpose == readiness:
		if c.ready && !passed {
			k.tell(p, "finds "+c.pod.Name+" not ready: "+why)
		}
		c.ready = passed
	case !passed:
		k.tell(p, "restarts "+c.pod.Name+": "+why)
		c.stop(p)
	case w.purpose == startup:
		c.hasStarted = true
		c.probeReadinessNow()
	}
}

func (c *container) passes(p *sim.Proc, probe podspec.Probe) bool {
	if probe.Kind == podspec.TCP {
		return !c.pod.warming
	}
	if program, ok := c.Program.(prober); ok {
		return program.Answers(p, c.pod.Name, probe.Timeout)
	}
	return c.Ready(p, c.pod.Name)
}

// notice forgets the results of probes if the container has started again.
func (c *container) notice() {
	if c.boot == c.node.Incarnation() {
		return
	}
	c.boot, c.hasStarted = c.node.Incarnation(), !c.Spec.Startup.Runs()
	if c.Spec.Readiness.Kind != podspec.OfCluster {
		c.ready = false
	}
	c.probeReadinessNow()
}

// probeReadinessNow triggers the readiness probe before its period is over, like UpdatePodStatus in prober_manager.go.
func (c *container) probeReadinessNow() {
	if c.readiness != nil {
		c.readiness.trigger.TrySend(struct{}{})
	}
}
