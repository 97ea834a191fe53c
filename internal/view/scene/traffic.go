package scene

import (
	"maps"
	"regexp"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// traffic finds the calls between services. Most are requests of the kernel. Programs exchange bytes instead: there, a
// call lasts from the first bytes of a caller to the next bytes that come back for the same request of a client.
type traffic struct {
	arrows    map[arrow]int
	calls     map[uint64]call           // in flight, by their events
	exchanges map[uint64][]call         // in flight, by the request of the client
	failures  map[attempt]time.Duration // when a call has failed that may be repeated
	votes     map[kind]int              // calls for clients, less the others
	expired   time.Duration             // when old failures were last forgotten
}

func newTraffic() traffic {
	return traffic{
		arrows: map[arrow]int{}, calls: map[uint64]call{}, exchanges: map[uint64][]call{},
		failures: map[attempt]time.Duration{}, votes: map[kind]int{},
	}
}

// call is a call in flight.
type call struct {
	Request
	from, to *watched
	attempt  attempt
	purpose  purpose
}

// kind is the name of a request to a service.
type kind struct{ service, name string }

// attempt is the same for a call and its retries.
type attempt struct {
	kind
	within uint64 // the span of the caller
}

// dial is the name of the request that opens a connection.
const dial = "connection"

// retryWithin is how long a failed call is remembered at least, to recognise its retry.
const retryWithin = 30 * time.Second

var (
	httpRequest = regexp.MustCompile(`^([A-Z]+ [^ ?]+)\S* HTTP/1\.[01]\r\n`)
	httpError   = regexp.MustCompile(`^HTTP/1\.[01] ((?:5[0-9]{2}|429)[^\r\n]*)`)
)

// send begins a call, or counts a message.
func (w *Watcher) send(e *sim.Event) {
	if e.Answer {
		return
	}
	from, to := w.node(e.Node), w.node(e.Peer)
	if w.measured.grouped < len(w.order) {
		w.group()
	}
	if to == nil || to.helper || to.Client() || from.service == to.service {
		return
	}
	between := arrow{from.service, to.service}
	if _, isReply := w.arrows[arrow{between.to, between.from}]; isReply && e.Call == 0 {
		return
	}
	c := call{Request: Request{Event: e.Number, From: e.Node, To: e.Peer, Start: e.At}, from: from, to: to}
	context := w.record.Context(e.Number)
	bytes, isBytes := e.Body.([]byte)
	switch {
	case e.Call != 0:
		w.arrow(between)
		w.calls[e.Call] = w.begin(c, record.Name(e.Body), context)
	case isBytes && context.Root != 0:
		open := w.exchanges[context.Root]
		if _, waits := w.operations[context.Root]; !waits || slices.ContainsFunc(open, c.hasSameEnds) {
			return
		}
		name := "bytes"
		if found := httpRequest.FindSubmatch(bytes); found != nil {
			name = string(found[1])
		}
		w.arrow(between)
		context.Parent = context.Root // each message has another parent
		c = w.begin(c, "bytes", context)
		c.Text = name
		w.exchanges[context.Root] = append(open, c)
	default:
		at(&w.now.arrows, w.arrow(between)).of(oneWay).calls++
	}
}

func (c call) hasSameEnds(other call) bool { return c.from == other.from && c.to == other.to }

// begin finds out why a call is made. Most calls of its kind decide that: a health check can begin during a request
// of a client, and a retry can come after it.
func (w *Watcher) begin(c call, name string, context record.Context) call {
	c.Text, c.attempt = name, attempt{kind{c.to.service, name}, context.Parent}
	votes := w.votes[c.attempt.kind] + 1
	if context.Root == 0 {
		votes -= 2
	}
	if w.votes[c.attempt.kind] = votes; votes <= 0 {
		c.purpose = background
	}
	if _, c.Retry = w.failures[c.attempt]; c.Retry {
		delete(w.failures, c.attempt)
	}
	return c
}

// arrow returns the index of an arrow, which may be new.
func (w *Watcher) arrow(a arrow) int {
	index, known := w.arrows[a]
	if !known {
		index = len(w.arrows)
		w.arrows[a] = index
		w.mu.Lock()
		defer w.mu.Unlock()
		w.measured.arrows = append(w.measured.arrows, a)
	}
	return index
}

// deliver ends a call if the message answers one.
func (w *Watcher) deliver(e *sim.Event) {
	failure := ""
	if err, failed := e.Body.(error); failed {
		failure = err.Error()
	}
	if e.Answer {
		w.endCall(e.Call, e.At, failure)
		return
	}
	bytes, isBytes := e.Body.([]byte)
	if len(w.exchanges) == 0 || !isBytes && failure == "" {
		return
	}
	root := w.record.Context(e.Number).Root
	open := w.exchanges[root]
	i := slices.IndexFunc(open, call{from: w.node(e.Node), to: w.node(e.Peer)}.hasSameEnds)
	if i < 0 {
		return
	}
	if found := httpError.FindSubmatch(bytes); found != nil {
		failure = string(found[1])
	}
	w.end(open[i], e.At, failure)
	w.exchanges[root] = slices.Delete(open, i, i+1)
}

func (w *Watcher) endCall(event uint64, now time.Duration, failure string) {
	c, found := w.calls[event]
	if !found {
		return
	}
	delete(w.calls, event)
	if c.Text != dial || failure != "" { // else the bytes that follow are the call
		w.end(c, now, failure)
	}
}

// endExchanges ends the exchanges for the request of a client. If that has succeeded, they needed no answer.
func (w *Watcher) endExchanges(root uint64, now time.Duration, failed bool) {
	for _, c := range w.exchanges[root] {
		if failed {
			w.end(c, now, "no answer")
		}
	}
	delete(w.exchanges, root)
}

// end counts a call.
func (w *Watcher) end(c call, now time.Duration, failure string) {
	c.Took, c.Error = now-c.Start, failure
	if failure != "" && c.attempt.within != 0 {
		w.failures[c.attempt] = now
	}
	at(&w.now.nodes, c.to.index).calls.of(c.purpose).add(&c.Request)
	at(&w.now.arrows, w.arrow(arrow{c.from.service, c.to.service})).of(c.purpose).count(&c.Request)
}

// forget forgets the calls of a node that has crashed: nobody sees how they end.
func (w *Watcher) forget(n *watched) {
	isOwn := func(c call) bool { return c.from == n }
	maps.DeleteFunc(w.calls, func(_ uint64, c call) bool { return isOwn(c) })
	for root, open := range w.exchanges { // order-free: only deletes
		if w.exchanges[root] = slices.DeleteFunc(open, isOwn); len(w.exchanges[root]) == 0 {
			delete(w.exchanges, root)
		}
	}
}

// expire forgets the failures that nobody has retried.
func (t *traffic) expire(now time.Duration) {
	if now < t.expired+retryWithin {
		return
	}
	t.expired = now
	maps.DeleteFunc(t.failures, func(_ attempt, failed time.Duration) bool { return now-failed > retryWithin })
}
