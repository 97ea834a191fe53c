package story

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// stop is the place at which an operation got stuck or lost most of its time.
type stop struct {
	node  string // "" if the client sent no request
	why   string // one of the reasons below, an error in quotes, or the name of a [record.Wait]
	event uint64 // at which the caller got the error or gave up, or the wait ended
}

// The reasons why a node did not answer in time.
const (
	down   = "is down"
	paused = "is paused"
	cut    = "is cut off"
	busy   = "has no free core"
	late   = "does not answer in time"
)

// The waits of a slow operation that a [record.WaitTimer] stands for.
const (
	timer   = "for a timer"
	backoff = "before they try again"
	behind  = "behind other requests"
)

// retried is the reason of an operation whose client has spent its time on earlier tries.
const retried = "are tried again until their time is up"

// briefShare is the number of times that a call fits into its operation, if it is too brief to explain a timeout.
const briefShare = 5

// crashes is the reason of an operation whose server crashed while it waited for another.
const crashes = "crashes"

// unsent is the reason of an operation for which the client sent no request.
const unsent = "send no request"

// stops tells where most of the operations got stuck.
func (o *outage) stops() {
	if len(o.ops) == 1 { // "most" would read as a claim about the whole run
		return
	}
	groups := map[string][]stop{}
	for i := range o.ops {
		s := o.stopOf(&o.ops[i])
		groups[s.why] = append(groups[s.why], s)
	}
	for _, group := range groups { // order-free: only one has more than half
		if names, group := busiest(group); 2*len(group) > len(o.ops) {
			o.sayStops(group, names)
		}
	}
}

// stopOf finds the stop of an operation. If it failed, stopOf follows failed calls from the client through
// all servers that waited for others.
func (o *outage) stopOf(op *checker.Operation) (s stop) {
	spans, _ := o.run.Trace(op.CallEvent)
	under := map[uint64][]*record.Span{}
	for _, span := range spans {
		under[span.Parent] = append(under[span.Parent], span)
	}
	if len(under[0]) == 0 {
		return s
	}
	root := under[0][0]
	if op.Outcome == checker.OutcomeOK {
		return o.slowest(root)
	}
	s = stop{why: unsent, event: op.ReturnEvent}
	if slices.ContainsFunc(spans, func(c *record.Span) bool { return c.Kind == record.SpanCall }) {
		s.why = "" // all servers answered, as with redirects to each other
	}
	for at, next := root.End, root; next != nil; {
		at = min(at, next.End)
		parent := next
		next = nil
		for _, c := range under[parent.ID] {
			failed := c.End > at || c.Error != "" || c.Kind == record.SpanServe
			if (c.Kind == record.SpanCall || c.Kind == record.SpanServe) && c.Start <= at && failed && (next == nil || c.End > next.End) {
				next = c
			}
		}
		if next != nil && next.Kind == record.SpanCall {
			s = stop{next.Peer, strconv.Quote(next.Error), next.EndEvent}
			if end, _ := o.run.Event(next.EndEvent); end.Kind == sim.KindCrash { // of the caller
				s = stop{next.Node, crashes, next.EndEvent}
			} else if next.Error == record.Unfinished { // the call outlasts the trace
				s = o.silent(next.Node, next.Peer, next.StartEvent, cmp.Or(op.ReturnEvent, next.StartEvent))
			} else if next.Error == "" || next.Error == sim.ErrTimeout.Error() {
				s = o.silent(next.Node, next.Peer, next.StartEvent, next.EndEvent)
			}
			if s.why == late && briefShare*(at-next.Start) < root.Took() { // its time was spent before this call
				s = stop{event: op.ReturnEvent}
				if calls(under[root.ID]) > 1 {
					s.why = retried
				}
			}
			if s.why == cut && next.Node != root.Node && o.cutLinks(next.Node, s.event) >= o.cutLinks(next.Peer, s.event) {
				s.node = next.Node // a server that cannot reach others
			}
		}
	}
	return s
}

// calls counts the calls among some spans.
func calls(spans []*record.Span) (n int) {
	for _, s := range spans {
		if s.Kind == record.SpanCall {
			n++
		}
	}
	return n
}

// cutLinks counts the links of a node that are cut at an event. Of two nodes, the one with more is the one that is cut off.
func (o *outage) cutLinks(node string, event uint64) (n int) {
	view := o.run.At(event)
	i := view.Index(node)
	for pair, link := range view.Links { // order-free: a count
		if link.Cuts > 0 && (pair.From == i || pair.To == i) {
			n++
		}
	}
	return n
}

// slowest finds the longest wait of an operation that succeeded.
func (o *outage) slowest(root *record.Span) (s stop) {
	steps, _ := o.run.Path(root)
	shares := record.Shares(steps)
	if len(shares) == 0 {
		return s
	}
	top := shares[0]
	i := slices.IndexFunc(steps, func(s record.Step) bool { return s.What == top.What && s.Where == top.Where })
	s = stop{top.Where, top.What.String(), steps[i].Event}
	if e, ok := o.run.Event(s.event); ok && top.What == record.WaitTimeout && e.Peer != "" {
		return o.silent(e.Node, e.Peer, e.Call, e.Number)
	} else if ok && top.What == record.WaitTimer {
		s.why = o.waitOf(&e, root)
	}
	return s
}

// waitOf says what an operation has waited for until an event that is no answer, no computation and no disk operation.
func (o *outage) waitOf(e *sim.Event, root *record.Span) string {
	switch other := o.run.Context(e.Cause).Root; {
	case e.Kind == sim.KindTimer:
		return timer
	case e.EndsSleep() && e.Node == root.Node:
		return backoff
	case e.EndsSleep():
		return record.WaitTimer.String()
	case other != 0 && other != root.Trace:
		return behind
	}
	return record.WaitProcess.String()
}

// silent says why a node did not answer the request that another sent at an event, and waited for until the
// event end.
func (o *outage) silent(from, node string, sent, end uint64) stop {
	for _, event := range []uint64{end, sent} {
		view := o.run.At(event)
		a, b := view.Index(from), view.Index(node)
		switch state := view.States[b]; {
		case !state.Up:
			return stop{node, down, event}
		case state.Paused:
			return stop{node, paused, event}
		case view.Links[record.Pair{From: a, To: b}].Cuts > 0 || view.Links[record.Pair{From: b, To: a}].Cuts > 0:
			return stop{node, cut, event}
		case event == end && state.WorkQueue > state.Cores:
			return stop{node, busy, event}
		}
	}
	return stop{node, late, end}
}

// busiest returns the nodes with most of the stops, and the stops there.
func busiest(group []stop) (names []string, rest []stop) {
	count := map[string]int{}
	for _, s := range group {
		count[s.node]++
	}
	for _, name := range slices.Sorted(maps.Keys(count)) {
		if 4*count[name] >= len(group)/len(count) {
			names = append(names, name)
		}
	}
	return names, slices.DeleteFunc(group, func(s stop) bool { return !slices.Contains(names, s.node) })
}

// sayStops tells where and why most of the operations got stuck. The reason is the same for all of them.
func (o *outage) sayStops(group []stop, names []string) {
	first, what := group[0], "failed"
	if o.ops[0].Outcome == checker.OutcomeOK {
		what = "slow"
	}
	if len(names) == 1 {
		o.follows.Name = names[0]
	}
	most := func(nodes []string, format string, args ...any) {
		o.say(90, first.event, nodes, "%s %s", o.most(len(group)), fmt.Sprintf(format, args...))
	}
	switch why := first.why; why {
	case "":
	case unsent:
		most(nil, "failed operations %s.", why)
		o.lastError(first.event)
	case late:
		most(names, "%s operations get no answer from %s in time.", what, list(names))
	case down, paused, cut, busy:
		o.worse = o.worse || why == busy
		if len(names) > 1 {
			why = strings.NewReplacer("is ", "are ", "has ", "have ").Replace(why)
		}
		most(names, "%s operations time out at %s, which %s.", what, list(names), why)
	case retried:
		most(nil, "failed operations %s.", why)
	case crashes:
		most(names, "failed operations are in progress at %s, and end with a crash there.", list(names))
	case timer:
		e, _ := o.run.Event(first.event)
		most(nil, "slow operations wait longest %s of %s.", why, e.Node)
	case backoff:
		most(names, "slow operations wait longest %s.", why)
	case behind:
		most(names, "slow operations wait longest at %s, %s.", list(names), why)
	default:
		if why[0] == '"' {
			most(names, "%s operations get the error %s from %s.", what, why, list(names))
			o.passedOn(first.event, first.node)
			return
		}
		most(names, "slow operations wait longest at %s (%s).", list(names), why)
	}
}

// passedOn tells of the last other error that a server had got before it answered with an error. Some errors follow
// from earlier ones, as with a circuit breaker.
func (o *outage) passedOn(event uint64, node string) {
	answer, _ := o.run.Event(event)
	text := fmt.Sprint(answer.Body)
	last := o.find(event, o.first, func(e *sim.Event) bool {
		err, failed := e.Body.(error)
		return failed && arrives(e, node) && e.Answer && !strings.Contains(text, err.Error())
	})
	if last != nil && answer.Body != nil {
		o.say(87, last.Number, []string{last.Peer, node}, "%s answers %s with the error %q.", last.Peer, node, fmt.Sprint(last.Body))
	}
}

// lastError tells of the last error that the client had got before an operation.
func (o *outage) lastError(event uint64) {
	op, _ := o.run.Event(event)
	var last sim.Event
	o.run.Scan(event, false, func(e *sim.Event) bool {
		if _, failed := e.Body.(error); failed && e.Kind == sim.KindDeliver && e.Node == op.Node && e.Answer {
			last = *e
		}
		return last.Number == 0 && e.Number > o.first
	})
	if last.Number != 0 {
		o.say(87, last.Number, []string{last.Peer, last.Node}, "%s answers %s with the error %q.", last.Peer, last.Node, fmt.Sprint(last.Body))
	}
}
