package faults

import (
	"slices"

	"github.com/orrery-sim/orrery/sim"
)

// partialFailures leave a node at work while it lacks something: a direction, some peers, some messages or its disk.
var partialFailures = []interruption{
	{"pause", timeout, mayIsolate, holdIncoming, muteNode},
	{"pause", timeout, mayIsolate, holdIncoming, muteNode},
	{"partition", timeout, mayIsolate, cutGroup, nil},
	{"partition", timeout, mayIsolate, blockPeer("cut", "<->"), nil},
	{"partition", timeout, mayIsolate, abortKinds, nil},
	{"link", blink, mayDelay, delayKind, nil},
	{"slow", awhile, maySlow, stallDisk, crashAfter},
}

func cutGroup(d *denseStorm, o occurrence) (Step, usage) {
	if d.peerOf(o) == "" {
		return nil, usage{}
	}
	return act("cut", between(word(o.node), "<->", named(d.groupBeside(o.node)))), outOf(o.node)
}

// noteRequest remembers the name of a call between servers, if a fault can name it.
func (d *denseStorm) noteRequest(o occurrence) {
	const most = 32
	isNew := len(d.requests) < most && !slices.Contains(d.requests, o.name)
	if !isNew || !slices.Contains(d.servers, o.peer) || !slices.Contains(d.servers, o.node) {
		return
	}
	if IsName(o.name) && onRequests("request abort", o.name, o.node).checkRequests(d.cluster) == nil {
		d.requests = append(d.requests, o.name)
	}
}

func onRequests(action, name string, nodes ...string) Action {
	a := act(action, on(named(nodes)))
	a.Word = name
	return a
}

// abortKinds loses about half of the kinds of requests to some servers, or their answers.
func abortKinds(d *denseStorm, o occurrence) (Step, usage) {
	hit := d.running(d.groupBeside(o.node))
	action := sim.Pick(d.rand, []string{"request abort", "request abort", "reply abort"})
	var steps Parallel
	for _, name := range d.requests {
		if len(hit) > 0 && d.rand.Bool(0.5) {
			steps = append(steps, onRequests(action, name, hit...))
		}
	}
	switch len(steps) {
	case 0:
		return nil, usage{}
	case 1:
		return steps[0], outOf(hit...)
	}
	return steps, outOf(hit...)
}

// delayKind makes stragglers, which later messages overtake: the request of the moment, or else all on its link.
func delayKind(d *denseStorm, o occurrence) (Step, usage) {
	peer, by := d.peerOf(o), Amount{Time, int64(d.Budget.Delay)}
	if peer == "" {
		return nil, usage{}
	}
	step := act("delay", between(word(o.node), "->", word(peer)), by)
	if slices.Contains(d.requests, o.name) {
		if o.verb == receives {
			peer = o.node
		}
		step = onRequests("request delay", o.name, peer)
		step.Amounts = []Amount{by}
	}
	return step, usage{delay: d.Budget.Delay}
}
