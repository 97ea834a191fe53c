package deploy

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/nodes/program/internal/installed"
	"github.com/orrery-sim/orrery/nodes/program/internal/wasm"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// Running is a deployment in one run.
type Running struct {
	*Deployment
	// IsReady reports whether the servers have been ready for the clients. The caller of [Deployment.Place] sets it.
	IsReady func() bool

	cluster *scenarios.Cluster
	knobs   scenarios.Values // with the values of private variables
	hosts   []wasm.Host
	servers map[string]*server

	instances  map[string]*installed.Instance
	audits     []*audit
	hasClients bool
	coverage   coverage
	exports    exports
}

// server is what a run knows of one machine.
type server struct {
	process  wasm.Process // the last one that it has started
	starts   []start
	upgraded bool
	awaits   string          // the service that its first start has last waited for
	roles    map[string]bool // of that process

	listenedBefore bool // in an earlier start
}

// Holder is the state of a cluster with a deployment, see [scenarios.Cluster.SetState]. A struct that embeds *Running is one.
type Holder interface{ running() *Running }

func (r *Running) running() *Running { return r }

func runningIn(c *scenarios.Cluster) *Running { return c.State().(Holder).running() }

// Place adds the servers of the cluster that are of one of the kinds. The function adjust can change the options of each.
// The caller must store a [Holder] of the result as the state of the cluster.
func (d *Deployment) Place(c *scenarios.Cluster, adjust func(server string, o *wasm.Options)) *Running {
	r := &Running{Deployment: d, cluster: c, servers: map[string]*server{}, hosts: d.installedHosts()}
	r.knobs = d.revealed(c.Values)
	c.World().MaskEvents(d.maskEvent)
	r.coverage = coverage{firstBlock: map[*Source]int{}, running: map[string]func(){}}
	for _, name := range r.names() {
		k := d.kindOf(name)
		if k.Name != "" && k.Name != name {
			r.hosts = append(r.hosts, wasm.Host{Name: k.Name, Node: name})
		}
		for _, host := range k.Hosts {
			r.hosts = append(r.hosts, wasm.Host{Name: r.scope(name, r.names()).expand(host), Node: name})
		}
	}
	for _, name := range r.names() {
		r.place(name, adjust)
	}
	r.placeInstalled()
	return r
}

func (r *Running) names() []string {
	return slices.DeleteFunc(slices.Clone(r.cluster.Servers()), func(name string) bool { return r.kindOf(name) == nil })
}

func (r *Running) place(name string, adjust func(server string, o *wasm.Options)) {
	k, s := r.kindOf(name), &server{}
	r.servers[name] = s
	o := r.Options(k, name, r.names())
	o.Started = func(p wasm.Process) {
		s.listenedBefore = s.listenedBefore || len(s.starts) > 0 && s.process.HasListened()
		s.process, s.roles = p, map[string]bool{}
		s.starts = append(s.starts, start{began: r.cluster.World().Now()})
	}
	o.Exited = func(status uint32) {
		last := &s.starts[len(s.starts)-1]
		last.exited, last.ended, last.status, last.lines = true, r.cluster.World().Now(), status, s.process.LastLines()
		last.listened = s.process.HasListened()
	}
	if len(r.Roles) > 0 {
		o.Printed = r.noticeRoles
	}
	adjust(name, &o)
	boot := map[bool]func(*sim.Proc){false: r.boot(name, k, false, o)} // by upgraded
	if k.Upgrade != nil {
		boot[true] = r.boot(name, k, true, o)
	}
	n := r.cluster.World().Node(name, func(p *sim.Proc) {
		r.awaitOthers(p, k, s)
		boot[s.upgraded](p)
	})
	// A crash leaves what it leaves on ext4, which most servers have.
	n.SetDisk(sim.DiskConfig{Capacity: cmp.Or(k.Disk, defaultDisk), Ext4: true, Root: "/"})
	if k.Name != "" {
		n.SetLabel("app", k.Name)
	}
	if k.Program.hasSpans() {
		n.SetLabel(spansLabel, "otlp")
	}
}

// boot returns the function that runs one of the programs of a server.
func (r *Running) boot(server string, k *Kind, upgraded bool, o wasm.Options) func(*sim.Proc) {
	source, code := k.Program, r.Code(k, upgraded)
	if upgraded {
		source = k.Upgrade
	}
	r.cover(server, k, source, &o)
	if source.hasSpans() {
		return r.withCollector(server, code, o)
	}
	return code.Boot(o)
}

// Code returns the program of a kind in this run. The first call must come before the run begins, because it loads it.
func (r *Running) Code(k *Kind, upgraded bool) *wasm.Program {
	code, err := k.Code(r.cluster.Values, upgraded)
	if err == nil {
		err = code.Translate()
	}
	if err != nil {
		panic(fmt.Sprintf("deploy: a program that was built cannot be loaded: %v", err))
	}
	return code
}

func (r *Running) scope(name string, servers []string) scope {
	return scope{name: name, servers: servers, kindOf: r.kindOf, knobs: r.knobs}
}

// Options returns the settings of a kind on one node. Placeholders such as {all} list the given servers.
func (r *Running) Options(k *Kind, node string, servers []string) wasm.Options {
	expand := r.scope(node, servers).expand
	o := wasm.Options{
		RestartOnSuccess: k.RestartOnSuccess, RestartOnFailure: k.RestartOnFailure, RestartAfter: k.RestartAfter,
		Hosts: r.hosts, Date: r.Date, Memory: k.Memory, Folder: k.Folder, Secrets: r.Secrets,
	}
	for _, arg := range k.Args {
		if !k.VerbatimArgs {
			arg = expand(arg)
		}
		o.Args = append(o.Args, arg)
	}
	for _, v := range k.Env {
		value := r.knobs[k.knob(v.Name)]
		if !v.Verbatim {
			value = expand(value)
		}
		o.Env = append(o.Env, v.Name+"="+value)
	}
	if len(k.Files) > 0 || k.Folder != "" {
		o.Files = &wasm.Installation{Folder: k.Folder}
	}
	for _, f := range k.Files {
		if !f.Verbatim {
			f.Content = expand(f.Content)
		}
		if f.InImage {
			o.Files.AddToImage(f.Path, f.Content)
		} else {
			o.Files.Add(f.Path, f.Content)
		}
	}
	return o
}

// FrontServers returns the servers to which clients send their operations.
func (r *Running) FrontServers() []string {
	return slices.DeleteFunc(r.names(), func(name string) bool { return !r.IsFront(r.kindOf(name)) })
}

// ServersOf returns the servers of the kind with a name.
func (r *Running) ServersOf(kind string) []string {
	return slices.DeleteFunc(r.names(), func(name string) bool { return r.kindOf(name).Name != kind })
}

// Situation says why clients may not reach a server.
func (r *Running) Situation(name string) string {
	s := r.servers[name]
	if n := len(s.starts); n > 1 && s.starts[n-2].exited && (s.starts[n-1].exited || !s.process.Listens()) {
		return "Its program " + s.describeExits()
	}
	if p := s.process; p != (wasm.Process{}) {
		return p.Situation()
	}
	if other := r.servers[name].awaits; other != "" && r.kind(other) != nil {
		return "It waits for " + other + ". " + r.Situation(r.kind(other).servers()[0])
	}
	return "Its program has not started"
}

var upgradeCommands = []scenarios.Command{
	{Name: "upgrade", Help: "stops the program, and starts the one in the field upgrade", Run: switchTo(true)},
	{Name: "downgrade", Help: "stops the program, and starts the one in the field program", Run: switchTo(false)},
}

// switchTo returns a command that installs another program and restarts the server, as docker restart does.
func switchTo(upgraded bool) func(c *scenarios.Cluster, p *sim.Proc) {
	const grace, every = 10 * time.Second, 50 * time.Millisecond
	return func(c *scenarios.Cluster, p *sim.Proc) {
		r, w, n := runningIn(c), c.World(), p.Node()
		s := r.servers[n.Name()]
		if s == nil || r.kindOf(n.Name()).Upgrade == nil || s.upgraded == upgraded {
			c.Milestone(p, "has no other program to start")
			return
		}
		s.upgraded = upgraded
		c.Milestone(p, "stops, to start "+r.describe(r.kindOf(n.Name()), upgraded))
		boots, losses := n.Incarnation(), n.Usage(sim.PowerLoss).Count
		var startAgain func()
		startAgain = func() {
			switch {
			case n.Incarnation() != boots || n.Usage(sim.PowerLoss).Count != losses: // a fault has taken over
			case n.Up():
				w.At(w.Now()+every, "wait for the end of the program on "+n.Name(), startAgain)
			default:
				n.Restart()
			}
		}
		w.At(w.Now()+every, "wait for the end of the program on "+n.Name(), startAgain)
		n.Terminate(grace)
	}
}

// describe names a program without a path, which depends on the current folder and would change the hash of the run.
func (r *Running) describe(k *Kind, upgraded bool) string {
	if upgraded {
		return cmp.Or(r.cluster.Values[k.knob(upgradeKnob)], "the new program")
	}
	return cmp.Or(r.cluster.Values[k.knob(versionKnob)], "the old program")
}
