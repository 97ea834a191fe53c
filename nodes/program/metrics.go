package program

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/inventory"
	"github.com/orrery-sim/orrery/internal/base/suggest"
	"github.com/orrery-sim/orrery/nodes/program/internal/deploy"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// scrapes says where the servers have their metrics. A scrape is work for a server and traffic for the network. So it happens
// in every run of such a file, and looking at the metrics changes nothing.
type scrapes struct {
	requests map[string]*request // by kind of server; "" stands for all
	every    time.Duration
}

// readMetrics reads a request, or a mapping with the fields request and every.
func (r *parser) readMetrics(n *yaml.Node) {
	const expected = "a request such as GET :8080/metrics"
	r.scrapes = &scrapes{requests: map[string]*request{}, every: time.Second}
	var kinds []string
	for _, k := range r.servers.Kinds {
		kinds = append(kinds, k.Name)
	}
	if slices.ContainsFunc(r.servers.Kinds, func(k *deploy.Kind) bool { return k.Name == inventory.Monitor }) {
		r.fail(n, "metrics: the node that scrapes is called %s, so give the program another name", inventory.Monitor)
	}
	where := n
	if n.Kind == yaml.MappingNode {
		fields := r.Fields(n, "metrics", "request", "every")
		if every := fields["every"]; every != nil {
			d, err := time.ParseDuration(every.Value)
			if r.scrapes.every = d; err != nil || d < 10*time.Millisecond || d%time.Millisecond != 0 {
				r.fail(every, "every: expected a time such as 15s, in whole milliseconds and at least 10ms")
			}
		}
		if where = fields["request"]; where == nil {
			r.fail(n, "metrics: expected the field request, with %s", expected)
			return
		}
	}
	if where.Kind != yaml.MappingNode {
		r.scrapes.requests[""] = r.request(where, where.Value)
		return
	}
	if len(where.Content) == 0 {
		r.fail(where, "request: expected %s, or one for each of the programs", expected)
	}
	for pair := range slices.Chunk(where.Content, 2) {
		switch kind := pair[0].Value; {
		case kind == "" || !slices.Contains(kinds, kind):
			r.fail(pair[0], "request: the field programs has no %q%s", kind, suggest.Hint(kind, kinds))
		case r.scrapes.requests[kind] != nil:
			r.fail(pair[0], "request: %s is given twice", kind)
		default:
			r.scrapes.requests[kind] = r.request(pair[1], pair[1].Value)
		}
	}
}

// monitor is the scraping of one run.
type monitor struct {
	*scrapes // nil if the file names no metrics
	watchers []func(inventory.Page)
}

var _ inventory.Instrumented = (*state)(nil)

// WatchPages implements inventory.Instrumented.
func (m *monitor) WatchPages(see func(inventory.Page)) time.Duration {
	if m.scrapes == nil {
		return 0
	}
	m.watchers = append(m.watchers, see)
	return m.every
}

// placeMonitor adds the node that scrapes, after the servers.
func (m *monitor) placeMonitor(c *scenarios.Cluster, s *scrapes) {
	if m.scrapes = s; s == nil {
		return
	}
	type target struct {
		node    *sim.Node
		request *request
	}
	var targets []target
	for _, name := range c.Servers() {
		n := c.World().Lookup(name)
		if r := cmp.Or(s.requests[""], s.requests[n.Label("app")]); r != nil {
			targets = append(targets, target{n, r})
		}
	}
	c.World().Node(inventory.Monitor, func(p *sim.Proc) {
		for _, t := range targets {
			p.Go("scrape", func(p *sim.Proc) { m.scrape(p, t.node, t.request) })
		}
		new(sim.Cond).Wait(p)
	})
}

// scrape asks one server at each multiple of the interval. Failures during its first start do not count, because the rules are
// about servers that have run for long.
func (m *monitor) scrape(p *sim.Proc, server *sim.Node, r *request) {
	const longestStart, longestScrape = 30 * time.Second, 10 * time.Second // the second is the default of Prometheus
	var client HTTP
	for starting, at := true, time.Duration(0); ; {
		at = max(at+m.every, (p.World().Now() + m.every - 1).Truncate(m.every))
		p.Sleep(max(0, at-p.World().Now()))
		status, body, err := client.Do(p, r.method, "http://"+server.Name()+r.target, r.body, min(m.every, longestScrape))
		starting = starting && errors.Is(err, sim.ErrRefused) && server.Up() && server.Incarnation() == 1 && at < longestStart
		if starting {
			continue
		}
		if err == nil && status != 200 {
			err = fmt.Errorf("%s %s has the status %d", r.method, r.target, status)
		}
		for _, see := range m.watchers {
			see(inventory.Page{Node: server.Name(), At: at, Boot: server.Incarnation(), Text: body, Err: err})
		}
	}
}
