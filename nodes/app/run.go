package app

import (
	"math/bits"
	"strconv"
	"time"

	"github.com/orrery-sim/orrery/internal/base/inventory"
	"github.com/orrery-sim/orrery/nodes/app/kube"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// run is an application in a world.
type run struct {
	*app
	mutants
	watch
	cluster  *scenarios.Cluster
	named    map[string]*request
	services []*deployed
	users    map[string]callers // of the clients' machines
	kube     *kube.Cluster      // or nil

	approaches   approaches
	callWatchers []func(inventory.Call)
	certificates map[string]Certificate // in the memory of each node
}

// deployed is a service in a run.
type deployed struct {
	*service
	settings
	names []string // of the replicas
	part  *part    // of a store
	stats stats
	died  []time.Duration // when each replica went down, or 0
	used  []time.Duration // CPU time of the finished work of each replica, for the autoscaler

	removed map[string]bool // pods that are deleted for good

	pieces int            // of each key in a store, at the start
	sold   map[string]int // of these

	calledBy proxy // in the results of asCalled
}

// stats are seen from outside. Calls, failed calls, retries and broken calls are counted at the callers.
type stats struct {
	counts
	waited  time.Duration
	latency histogram

	ejections    int // by the balancer of a former system
	longestQueue int // at the gate of a replica
}

type counts struct {
	Calls     int
	Failed    int
	Retries   int
	Hedges    int
	Broken    int
	Throttled int
	Shed      int
	Limited   int
	Expired   int
	Fallbacks int
	Kept      int
	Cold      int
}

// names returns the names of a service's replicas.
func (s *service) names(is *settings) []string {
	if s.former.nodes != nil {
		return s.former.nodes
	}
	var names []string
	for i := range is.Replicas {
		names = append(names, s.name+"-"+strconv.Itoa(is.first()+i))
	}
	return names
}

// first returns the number of the first replica. As in Kubernetes, pods with stable names begin with 0.
func (s *settings) first() int {
	if s.Stateful == "ordered" || s.Stateful == "parallel" {
		return 0
	}
	return 1
}

// resolve returns the settings of a service in a run with these knobs. Of a store, these are only the
// replicas and the timeout. The knobs of its system are returned too.
func (a *app) resolve(s *service, knobs scenarios.Values) (settings, scenarios.Values) {
	if s.store == nil {
		return a.calledWith(s, noProxy, nil, knobs), nil
	}
	own := scenarios.Values{}
	for _, k := range s.knobs {
		own[k.Name] = knobs["services."+s.name+"."+k.Name]
	}
	of := kit.Settings[storeSettings](own)
	return settings{Replicas: of.Replicas, Timeout: of.Timeout}, own
}

// servers returns the names of all replicas and of the counters they share.
func (a *app) servers(knobs scenarios.Values) (names []string) {
	tls := false
	for _, s := range a.services {
		is, _ := a.resolve(s, knobs)
		tls = tls || is.TLS
		names = append(names, s.names(&is)...)
		if counter := is.counter(s.name); counter != "" {
			names = append(names, counter)
		}
	}
	if tls {
		names = append(names, authority)
	}
	if a.kube != nil {
		names = append(names, kube.Nodes(a.kubeConfig(knobs))...)
	}
	return names
}

func (a *app) place(c *scenarios.Cluster) { a.deploy(c, c.Values, kit.Injected[mutants](c)) }

// deploy adds all services to the world.
func (a *app) deploy(c *scenarios.Cluster, values scenarios.Values, injected mutants) {
	r := &run{app: a, mutants: injected, watch: newWatch(), cluster: c, named: map[string]*request{}, users: map[string]callers{}, certificates: map[string]Certificate{}}
	c.SetState(r)
	knobs := make([]scenarios.Values, len(a.services))
	for i, s := range a.services {
		d := &deployed{service: s, sold: map[string]int{}, removed: map[string]bool{}}
		d.settings, knobs[i] = a.resolve(s, values)
		if s.store != nil {
			d.pieces = kit.Settings[storeSettings](knobs[i]).Pieces
		}
		if s.store != nil || a.kube == nil {
			for _, name := range s.names(&d.settings) {
				d.add(name)
			}
		}
		r.services = append(r.services, d)
		for _, q := range s.requests {
			r.named[q.name] = q
		}
	}
	r.resolveRoutes(values)
	for i, s := range r.services {
		if s.store != nil {
			r.placeStore(s, knobs[i])
		}
	}
	if r.usesTLS() {
		c.World().Node(authority, r.sign)
	}
	if a.kube != nil {
		r.placeKube()
	}
	for _, s := range r.services {
		if s.of != nil { // the checks of a cache need the writes that pass it by
			s.part.history = r.services[s.of.index].part.history
			s.part.history.kept = true
		}
		for _, name := range s.names {
			if s.store == nil && a.kube == nil {
				n := c.World().Node(name, r.boot(s))
				if n.SetCores(s.Cores); s.CPULimit > 0 {
					n.LimitCPU(float64(s.CPULimit) / 1000)
				}
			}
			c.World().Lookup(name).SetLabel("service", s.name)
			c.World().Lookup(name).SetLabel("app", s.name) // as in most Kubernetes clusters
			if s.store != nil {
				c.World().Lookup(name).SetLabel("component", "database")
			}
			for _, l := range s.labels {
				c.World().Lookup(name).SetLabel(l.Name, l.Value)
			}
		}
		if counter := s.counter(s.name); counter != "" {
			c.World().Node(counter, r.bootCounter(s))
		}
	}
}

// add adds a replica to the lists of the service.
func (s *deployed) add(name string) {
	s.names, s.died, s.used = append(s.names, name), append(s.died, 0), append(s.used, 0)
}

// cpuTime returns the sums of [sim.Node.CPUTime] for all replicas.
func (s *deployed) cpuTime(w *sim.World) (used, available time.Duration) {
	for _, name := range s.names {
		if n := w.Lookup(name); n != nil {
			u, a := n.CPUTime()
			used, available = used+u, available+a
		}
	}
	return used, available
}

// callersOf returns the clients on the machine of a user. Users without a certificate have their own.
func (r *run) callersOf(p *sim.Proc, kind string) callers {
	machine := p.Node().Name() + " " + strconv.Itoa(p.Node().Incarnation()) + kind
	if r.users[machine] == nil {
		r.users[machine] = make(callers, len(r.services))
	}
	return r.users[machine]
}

// histogram counts durations in buckets that are 3 % wide.
type histogram struct {
	buckets [64 << fine]int32
	n       int
}

const fine = 5 // bits of a duration that count, besides the highest

func (h *histogram) add(d time.Duration) {
	x, shift := uint64(max(d, 0)), 0
	if n := bits.Len64(x); n > fine+1 {
		shift = n - fine - 1
	}
	h.buckets[shift<<fine+int(x>>shift)]++
	h.n++
}

// quantile returns the upper end of the bucket that has the quantile, which is in percent.
func (h *histogram) quantile(percent int) time.Duration {
	left := (h.n*percent + 99) / 100
	for i, n := range h.buckets {
		if left -= int(n); left <= 0 && h.n > 0 {
			shift := max(0, i>>fine-1)
			return time.Duration((i-shift<<fine)+1)<<shift - 1
		}
	}
	return 0
}
