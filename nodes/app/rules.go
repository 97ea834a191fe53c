package app

import (
	"fmt"
	"time"

	"github.com/orrery-sim/orrery/nodes/app/policy"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// gives is called when a caller has no replica to ask.
func (w *watch) gives(p *sim.Proc, c *caller) {
	live := 0
	for _, to := range c.pool.endpoints {
		live += boolInt(!to.draining && !to.absent)
	}
	if live > 0 && c.Panic > 0 {
		c.cluster.Breach(p, "%s asks no replica of %s, since all %d look unhealthy. With less than %.0f%% healthy, it should ask any of them",
			p.Node().Name(), c.name, live, float64(100*c.Panic))
	} else if live > 0 {
		c.remark(p, "asks no replica of "+c.name+", since all look unhealthy to it")
	}
}

// remark notes what a machine does about the state of a service, for the story of an outage.
func (r *run) remark(p *sim.Proc, text string) {
	r.cluster.Remark(scenarios.Subject{}, scenarios.Now(p, text))
}

// lacksBudget is called when a caller would try again, but its retry budget is spent. That matters if another replica could answer.
func (w *watch) lacksBudget(p *sim.Proc, c *caller) {
	if c.pool.present() > 1 {
		c.remark(p, "does not try a failed call of "+c.name+" again, because its retry budget is spent")
	}
}

// renews is called when a replica has got a new certificate.
func (w *watch) renews(p *sim.Proc, s *server, renewed Certificate) {
	if shows := s.certificates[p.Node().Name()]; shows != renewed {
		s.cluster.Breach(p, "%s has renewed its certificate, but goes on showing the old one, which expires in %v",
			p.Node().Name(), shows.NotAfter.Sub(p.Now()).Round(time.Millisecond))
	}
}

// opens is called when a circuit breaker has counted the result of a call.
func (w *watch) opens(p *sim.Proc, c *caller, was, is policy.State, err error) {
	if was == policy.Closed && is == policy.Open {
		c.remark(p, "opens its circuit breaker for "+c.name)
	}
	if was != is && is == policy.Open && err == ErrLimited && c.blames(err) {
		c.cluster.Breach(p, "%s opens its circuit breaker for %s because of a rejected request, although a rate limit is no failure of %s", p.Node().Name(), c.name, c.name)
	}
}

// fallsBack is called when a step has failed, and another one replaces it.
func (t *task) fallsBack(p *sim.Proc, failed, instead *branch) {
	if failed.target != "" && instead.target != "" {
		t.remark(p, "falls back to "+instead.target+", because "+failed.target+" fails")
	}
}

// rejects is called when a replica rejects a request because its queue is full.
func (w *watch) rejects(p *sim.Proc, t *task) {
	sheddable, allCritical := "", len(t.inLine) > 0
	for other := range t.inLine { // order-free: a minimum
		allCritical = allCritical && other.request.priority > 0
		if name := other.request.name; other.request.priority < 0 && (sheddable == "" || name < sheddable) {
			sheddable = name
		}
	}
	if t.request.priority > 0 && sheddable != "" {
		t.run.cluster.Breach(p, "%s rejects %s, which is critical, and lets %s wait, which is sheddable", p.Node().Name(), t.request.name, sheddable)
	} else if t.request.priority > 0 && allCritical {
		t.remark(p, "rejects "+t.request.name+" although that is critical, because all requests in its full queue are critical too")
	}
}

// takes is called when an order has taken a certain piece of a key.
func (w *watch) takes(p *sim.Proc, s *deployed, key string, piece int64) {
	what := fmt.Sprintf("takes piece %d of %s", piece, key)
	if first, taken := w.taken[s.name+what]; taken {
		s.part.run.cluster.Breach(p, "%s %s, although %s has taken the same one at %v", p.Node().Name(), what, first.Who, first)
		return
	}
	w.taken[s.name+what] = scenarios.Now(p, what)
}

// budgets returns the number of separate budgets that a machine has for the retries to a service.
func (w *watch) budgets(c *caller) (n int) {
	for _, other := range w.callers {
		n += boolInt(other.home == c.home && other.deployed == c.deployed)
	}
	return n
}
