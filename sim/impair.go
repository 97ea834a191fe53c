package sim

import (
	"errors"
	"fmt"
	"time"
)

// Impairment is a fault of a node that concerns neither its links nor its disk. It lasts
// until [Impairment.Restore], across crashes. Impairments of one kind add up.
type Impairment struct {
	w           *World
	node        *Node
	text        string
	restored    bool
	errorRate   float64 // probability that a call is answered with an error
	failures    int     // number of calls that still fail; 0 if there is no limit
	unknownHost *Node   // the node whose name cannot be resolved
	expired     bool    // the certificate is expired
	connections int     // how many the node accepts at a time; 0 if there is no limit
	memory      int     // for how many calls at a time there is memory; 0 if there is no limit
	workers     int     // processes that keep cores busy
	load        float64 // share of a core that each worker uses
	proxy       *Interception
}

func (n *Node) impair(i *Impairment) *Impairment {
	i.w, i.node = n.w, n
	n.impairments = append(n.impairments, i)
	i.refresh()
	n.emitImpair(i.text)
	i.startWorkers()
	return i
}

func (n *Node) emitImpair(text string) {
	n.w.emit(&fact{kind: KindImpair, node: n, cause: n.w.cause, sum: hashString(text), text: text})
}

// Restore undoes this impairment and no other. Calling it again does nothing.
func (i *Impairment) Restore() {
	if i.restored {
		return
	}
	i.restored = true
	i.node.impairments = without(i.node.impairments, i)
	i.refresh()
	i.node.emitImpair("end of " + i.text)
}

// refresh recomputes the combined effect of the node's impairments.
func (i *Impairment) refresh() {
	n, w := i.node, i.w
	n.errorRate, n.mostConns, n.memory, n.proxies = 0, 0, 0, nil
	for _, each := range n.impairments {
		n.errorRate = either(n.errorRate, each.errorRate)
		if each.connections != 0 && (n.mostConns == 0 || each.connections < n.mostConns) {
			n.mostConns = each.connections
		}
		if each.memory != 0 && (n.memory == 0 || each.memory < n.memory) {
			n.memory = each.memory
		}
		if each.proxy != nil {
			n.proxies = append(n.proxies, each.proxy)
		}
	}
	if i.unknownHost == nil {
		return
	}
	if w.failedLookups == nil {
		w.failedLookups = map[uint64]int{}
	}
	key := linkKey(n, i.unknownHost)
	if !i.restored {
		w.failedLookups[key]++
	} else if w.failedLookups[key]--; w.failedLookups[key] == 0 {
		delete(w.failedLookups, key)
	}
}

// FailReplies makes the node answer calls with [ErrUnavailable], each with this
// probability, before its program sees them. An overloaded proxy in front of it would do
// the same. Datagrams and connections are not affected. A probability outside 0 to 1
// panics.
func (n *Node) FailReplies(probability float64) *Impairment {
	checkProbability("FailReplies on node "+n.name, "the probability", probability)
	return n.impair(&Impairment{errorRate: probability, text: fmt.Sprintf("error replies %v", probability)})
}

// FailFirst makes the node answer the next calls with [ErrUnavailable], exactly this many. It
// tests retries: a client that tries once more than that succeeds. It panics if calls is below 1.
func (n *Node) FailFirst(calls int) *Impairment {
	if calls < 1 {
		panic(fmt.Sprintf("sim: FailFirst(%d) on node %s: expected 1 call or more", calls, n.name))
	}
	return n.impair(&Impairment{errorRate: 1, failures: calls, text: fmt.Sprintf("error replies to %d calls", calls)})
}

// LimitConnections makes the node serve at most this many calls and connections at a time, like a
// database with a maximum number of connections. It refuses others with [ErrRefused]. Calls that it
// got before do not count. It panics if most is below 1.
func (n *Node) LimitConnections(most int) *Impairment {
	if most < 1 {
		panic(fmt.Sprintf("sim: LimitConnections(%d) on node %s: expected 1 or more", most, n.name))
	}
	return n.impair(&Impairment{connections: most, text: fmt.Sprintf("at most %d connections", most)})
}

// LimitMemory leaves the node's program memory for this many calls at a time. One more, and the kernel
// ends the program as [Node.Kill] does, like the OOM killer of Linux. Calls that it got before do not count. It
// panics if calls is below 1.
func (n *Node) LimitMemory(calls int) *Impairment {
	if calls < 1 {
		panic(fmt.Sprintf("sim: LimitMemory(%d) on node %s: expected 1 or more", calls, n.name))
	}
	return n.impair(&Impairment{memory: calls, text: fmt.Sprintf("memory for %d calls", calls)})
}

// serves notes a call that the node has not answered. It returns false if the program ran out of memory.
func (n *Node) serves(call uint64) bool {
	if n.serving == nil {
		n.serving = map[uint64]bool{}
	}
	n.serving[call] = true
	if n.memory == 0 || len(n.serving) <= n.memory {
		return true
	}
	n.use(OutOfMemory)
	n.exit(EndOutOfMemory)
	return false
}

// admits reports whether the node has a free connection for a call or dial.
func (n *Node) admits() bool {
	open := len(n.serving)
	for _, c := range n.conns {
		if c.err == nil {
			open++
		}
	}
	if open >= n.mostConns {
		n.use(RefusedConnection)
		return false
	}
	return true
}

// countFailure ends the first impairment that has failed all its calls.
func (n *Node) countFailure() {
	for _, i := range n.impairments {
		if i.failures == 0 {
			continue
		}
		if i.failures--; i.failures == 0 {
			i.errorRate = 0
			i.refresh()
		}
		return
	}
}

// injectErrorReply draws whether a fault answers the call, and if so sends the error. The
// draw depends on caller, callee, time, and how many calls have reached the node at this
// instant.
func (w *World) injectErrorReply(src, dst *Node, e *pending) bool {
	if dst.repliesAt != w.now {
		dst.repliesAt, dst.replies = w.now, 0
	}
	dst.replies++
	dst.use(FallibleCall)
	r := newRand(w.draws, hashString("error reply"), linkKey(src, dst), uint64(w.now), dst.replies)
	if !r.Bool(dst.errorRate) {
		return false
	}
	dst.countFailure()
	w.answerInstead(dst, e, "injected error reply", ErrUnavailable)
	return true
}

// answerInstead answers a call with an error that does not come from the program.
func (w *World) answerInstead(dst *Node, e *pending, why string, err error) {
	f := w.messageFact(KindRefuse, e)
	f.cause, f.arg, f.sum = w.cause, uint64(e.port), hashString(why)
	w.cause = w.emit(&f)
	delete(dst.serving, e.arg)
	w.post(dst, address{node: e.from}, flagStream|flagReply|flagError, e.arg, err)
}

// FailLookup makes the node unable to resolve another node's name. Datagrams to it are
// dropped at the sender, and calls and dials return [ErrNoSuchHost]. Replies and open
// connections still work. A node can always resolve its own name.
func (n *Node) FailLookup(name string) *Impairment {
	return n.impair(&Impairment{unknownHost: n.w.mustLookup(name), text: "cannot resolve " + name})
}

// lookupDelay is how long a nearby resolver takes to report an unknown name.
const lookupDelay = time.Millisecond

const unresolved = "the name cannot be resolved"

// lookupFails reports whether a fault hides the address from the process's node.
func (p *Proc) lookupFails(a address) bool {
	w, dst := p.w, p.w.nodes[a.node]
	if dst == p.node || w.failedLookups[linkKey(p.node, dst)] == 0 {
		return false
	}
	p.node.use(FailedLookup)
	w.emit(&fact{kind: KindDrop, node: dst, peer: p.node, cause: w.cause, sum: hashString(unresolved), text: unresolved})
	return true
}

// failLookup waits for the resolver and returns the error of a call to an unknown name.
func (p *Proc) failLookup(timeout time.Duration) error {
	p.Sleep(min(timeout, lookupDelay))
	if timeout < lookupDelay {
		return ErrTimeout
	}
	return ErrNoSuchHost
}

// ExpireCertificate marks the node's certificate as expired. The kernel itself ignores it.
// Systems that verify certificates check [Node.CertificateExpired] of their peer during the
// handshake.
func (n *Node) ExpireCertificate() *Impairment {
	return n.impair(&Impairment{expired: true, text: "certificate expired"})
}

// CertificateExpired reports whether the node's certificate is expired.
func (n *Node) CertificateExpired() bool {
	n.use(CertificateCheck)
	for _, i := range n.impairments {
		if i.expired {
			return true
		}
	}
	return false
}

// stressCycle is the period in which a stress worker is busy and idle.
const stressCycle = timeSlice

// Stress runs workers on the node that each keep a core busy for the share load of the
// time. They compete with the node's program for cores, see [Proc.Work], and start again
// when the node boots. It panics if workers is below 1, or load is not above 0 and at most
// 1.
func (n *Node) Stress(workers int, load float64) *Impairment {
	if workers < 1 || !(load > 0 && load <= 1) {
		panic(fmt.Sprintf("sim: Stress(%d, %v) on node %s: expected 1 worker or more, and a load above 0 and at most 1", workers, load, n.name))
	}
	return n.impair(&Impairment{workers: workers, load: load, text: fmt.Sprintf("stress, workers %d, load %v", workers, load)})
}

// startWorkers starts the stress workers, if there are any and the node is up.
func (i *Impairment) startWorkers() {
	if !i.node.up {
		return
	}
	busy := time.Duration(float64(stressCycle) * i.load)
	for range i.workers {
		i.w.spawn(i.node, "stress", func(p *Proc) {
			for !i.restored {
				p.work(busy) // which is not work of the program, so it does not count
				if idle := stressCycle - busy; idle > 0 {
					p.Sleep(idle)
				}
			}
		})
	}
}

// NothingDone reports whether a call that failed with this error was certainly not
// executed, so a retry cannot execute it twice.
func NothingDone(err error) bool {
	for _, e := range []error{ErrRefused, ErrUnavailable, ErrNoSuchHost, ErrUnreachable} {
		if errors.Is(err, e) {
			return true
		}
	}
	return false
}
