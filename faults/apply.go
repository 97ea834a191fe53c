package faults

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// This file has the apply functions of the catalog's entries.

// actionRun is an action that is being applied.
type actionRun struct {
	*resolved
	plan  *Plan
	scope *scope
	text  string // the action with the nodes that it affects
	rand  *sim.Rand
	nodes []*machine

	filter *requestFilter // nil unless it selects requests
}

func (a *actionRun) amount(i int) Amount { return a.action.Amounts[i] }

// onNodes applies a function to each node. It returns a function that undoes all of it.
func (a *actionRun) onNodes(apply func(m *machine) (undo func())) func() {
	var undo []func()
	for _, m := range a.nodes {
		undo = append(undo, apply(m))
	}
	return undoAll(undo)
}

// onLinks is onNodes for links.
func (a *actionRun) onLinks(apply func(l Link) (undo func())) func() {
	var undo []func()
	for _, l := range a.links {
		undo = append(undo, apply(l))
	}
	return undoAll(undo)
}

// undoAll joins functions, to be called in reverse order.
func undoAll(undo []func()) func() {
	return func() {
		for _, f := range slices.Backward(undo) {
			f()
		}
	}
}

func cut(a *actionRun) (func(), error) {
	return a.onLinks(func(l Link) func() { return a.plan.world.Cut(l.From, l.To).Mend }), nil
}

func hold(a *actionRun) (func(), error) {
	return a.onLinks(func(l Link) func() { return a.plan.world.Hold(l.From, l.To).Release }), nil
}

// degradeLinks returns the apply function for what the first amount does to a link.
func degradeLinks(effect func(Amount) sim.Link) func(a *actionRun) (func(), error) {
	return func(a *actionRun) (func(), error) {
		worse := effect(a.amount(0))
		return a.onLinks(func(l Link) func() { return a.plan.world.Degrade(l.From, l.To, worse).Restore }), nil
	}
}

// degradeDisk returns the apply function for what the first amount, if there is one, does to
// a disk.
func degradeDisk(effect func(Amount) sim.DiskFault) func(a *actionRun) (func(), error) {
	return func(a *actionRun) (func(), error) {
		var first Amount
		if len(a.action.Amounts) > 0 {
			first = a.amount(0)
		}
		worse := effect(first)
		return a.onNodes(func(m *machine) func() { return m.node.Disk().Degrade(worse).Restore }), nil
	}
}

func delayDisk(a *actionRun) (func(), error) {
	worse := sim.DiskFault{Delay: a.amount(0).Duration(), DelayRate: a.amount(1).Float()}
	return a.onNodes(func(m *machine) func() { return m.node.Disk().Degrade(worse).Restore }), nil
}

// flipBits corrupts one file on each disk. It tries the files in random order, since not all
// have synced data.
func flipBits(a *actionRun) (func(), error) {
	corrupted := false
	for _, m := range a.nodes {
		disk := m.node.Disk()
		files := disk.Files()
		a.rand.Shuffle(len(files), func(i, j int) { files[i], files[j] = files[j], files[i] })
		bits := int(a.amount(0).N)
		corrupted = slices.ContainsFunc(files, func(name string) bool { return disk.Rot(name, bits) }) || corrupted
	}
	if !corrupted {
		return nil, errors.New("no file has synced data")
	}
	return nil, nil
}

func crash(a *actionRun) (func(), error) {
	return a.onNodes((*machine).crash), nil
}

func kill(a *actionRun) (func(), error) {
	return a.onNodes(func(m *machine) func() { return m.takeDown(m.node.Kill) }), nil
}

// gracePeriod is how long Kubernetes waits from SIGTERM to SIGKILL by default.
const gracePeriod = 30 * time.Second

func terminate(a *actionRun) (func(), error) {
	return a.onNodes(func(m *machine) func() {
		return m.takeDown(func() { m.node.Terminate(gracePeriod) })
	}), nil
}

func wipe(a *actionRun) (func(), error) {
	undo := a.onNodes((*machine).crash)
	for _, m := range a.nodes {
		m.node.Disk().Wipe()
	}
	return undo, nil
}

// restart skips nodes that another fault keeps down.
func restart(a *actionRun) (func(), error) {
	a.nodes = slices.DeleteFunc(a.nodes, func(m *machine) bool { return m.crashes > 0 || m.node.Disabled() })
	if len(a.nodes) == 0 {
		return nil, errors.New("another fault keeps it down")
	}
	for _, m := range a.nodes {
		m.node.Restart()
	}
	return nil, nil
}

func command(a *actionRun) (func(), error) {
	a.nodes = slices.DeleteFunc(a.nodes, func(m *machine) bool { return !m.node.Up() })
	if len(a.nodes) == 0 {
		return nil, errors.New("the node is down")
	}
	for _, m := range a.nodes {
		a.plan.cluster.(Operator).Command(a.action.Word, m.node.Name())
	}
	return nil, nil
}

func pause(a *actionRun) (func(), error) {
	return a.onNodes((*machine).pause), nil
}

func failReplies(a *actionRun) (func(), error) {
	rate := a.amount(0).Float()
	return a.onNodes(func(m *machine) func() { return m.node.FailReplies(rate).Restore }), nil
}

func failFirst(a *actionRun) (func(), error) {
	calls := int(a.amount(0).N)
	return a.onNodes(func(m *machine) func() { return m.node.FailFirst(calls).Restore }), nil
}

func limitConnections(a *actionRun) (func(), error) {
	most := int(a.amount(0).N)
	return a.onNodes(func(m *machine) func() { return m.node.LimitConnections(most).Restore }), nil
}

func limitMemory(a *actionRun) (func(), error) {
	calls := int(a.amount(0).N)
	return a.onNodes(func(m *machine) func() {
		before := m.node.Usage(sim.OutOfMemory).Count
		limit := m.node.LimitMemory(calls)
		return func() {
			limit.Restore()
			if m.node.Usage(sim.OutOfMemory).Count > before && m.crashes == 0 && !m.node.Up() && !m.node.Supervised() {
				m.node.Restart()
			}
		}
	}), nil
}

// intercept returns the apply function for what a proxy in front of each node does to requests.
func intercept(effect func(a *Action) sim.Interception) func(a *actionRun) (func(), error) {
	return func(a *actionRun) (func(), error) {
		i := effect(&a.action)
		i.Requests = a.action.Word
		a.filter = &requestFilter{pattern: i.Requests}
		i.Match = a.filter.match
		return a.onNodes(func(m *machine) func() { return m.node.Intercept(i).Restore }), nil
	}
}

// matchesRequest reports whether a pattern matches the name of a request, such as stock.count, or the
// part behind the dot.
func matchesRequest(pattern, name string) bool {
	_, short, _ := strings.Cut(name, ".")
	return matchesWildcard(pattern, name) || short != "" && matchesWildcard(pattern, short)
}

func failLookups(a *actionRun) (func(), error) {
	return a.onLinks(func(l Link) func() { return a.plan.world.Lookup(l.From).FailLookup(l.To).Restore }), nil
}

func expireCertificate(a *actionRun) (func(), error) {
	return a.onNodes(func(m *machine) func() { return m.node.ExpireCertificate().Restore }), nil
}

func stress(a *actionRun) (func(), error) {
	workers, load := int(a.amount(0).N), a.amount(1).Float()
	return a.onNodes(func(m *machine) func() { return m.node.Stress(workers, load).Restore }), nil
}

func slow(a *actionRun) (func(), error) {
	factor := a.amount(0).Float()
	return a.onNodes(func(m *machine) func() { return m.slow(factor) }), nil
}

func cores(a *actionRun) (func(), error) {
	want := int(a.amount(0).N)
	for _, m := range a.nodes {
		if has := m.normalCores(); has <= want {
			return nil, tooFewCores(m.node.Name(), has, want)
		}
	}
	return a.onNodes(func(m *machine) func() { return m.limitCores(want) }), nil
}

func jump(a *actionRun) (func(), error) {
	by := a.amount(0).Duration()
	return a.onNodes(func(m *machine) func() { return m.skew(&skew{jump: by}) }), nil
}

func drift(a *actionRun) (func(), error) {
	rate := a.amount(0).N
	return a.onNodes(func(m *machine) func() { return m.skew(&skew{rate: rate}) }), nil
}

// strobe makes the clocks jump back and forth until it is undone.
func strobe(a *actionRun) (func(), error) {
	by, every := a.amount(0).Duration(), a.amount(1).Duration()
	var jumpBack func() // nil while the clocks are right
	var toggle func()
	toggle = func() {
		if jumpBack == nil {
			jumpBack = a.onNodes(func(m *machine) func() { return m.skew(&skew{jump: by}) })
		} else {
			jumpBack()
			jumpBack = nil
		}
		a.plan.at(a.plan.world.Now()+every, a.text, a.scope, toggle)
	}
	toggle()
	return func() {
		if jumpBack != nil {
			jumpBack()
		}
	}, nil
}
