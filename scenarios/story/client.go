package story

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/base/escape"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// answer returns the delivery of the answer from which the output of an operation came: from the node
// behind all those that passed it on. Messages do not name a transaction, so there it is the first node.
func (t *telling) answer(op *checker.Operation) (from *sim.Event) {
	_, from = t.answers(op)
	return from
}

// answers returns two deliveries of answers: the one to the client, and the one that first had the output of the operation.
func (t *telling) answers(op *checker.Operation) (first, from *sim.Event) {
	if _, reply := t.exchange(op); reply != nil {
		return reply, reply
	}
	next, node := op.ReturnEvent, op.Client
	for {
		gives := func(e *sim.Event) bool {
			request, ok := t.run.Event(e.Call)
			return ok && returns(e.Body, op.Output) && names(request.Body, op.Key)
		}
		answer := func(e *sim.Event) bool { return arrives(e, node) && e.Answer && t.part(e, op) }
		e := t.find(next, op.CallEvent, func(e *sim.Event) bool { return answer(e) && gives(e) })
		if e == nil && from == nil {
			e = t.find(next, op.CallEvent, answer)
		}
		if e == nil || op.Key == "" && from != nil {
			return first, from
		}
		if from == nil {
			first = e
		}
		from, next, node = e, e.Message, e.Peer
	}
}

// history tells why an operation returned what it did. The others contradict it.
func (t *telling) history(ops []checker.Operation) {
	op := &ops[0]
	if t.missing(op) || t.withdrawn(ops) || t.counter(op) {
		return
	}
	defer t.between(ops)
	if op.Key == "" {
		t.transactions(ops)
		return
	}
	got := t.answer(op)
	if got == nil {
		return
	}
	x := got.Peer // the node that gave the answer
	w := t.missed(ops)
	t.result(op, w, 100)
	from, keeper := op.CallEvent, ""
	if w != nil {
		from = w.CallEvent
		request, reply := t.confirmed(w)
		if request != nil {
			keeper = reply.Peer
		}
		before := t.unaware(w, op, x, request, got.Message)
		switch {
		case w.Outcome != checker.OutcomeOK || w.Return > op.Call:
			t.say(90, w.CallEvent, nil, "%s begins to %s.", w.Client, strings.Replace(does(w), "s ", " ", 1))
		case request != nil:
			t.confirmation(90, reply.Number, w.Client+" "+does(w), keeper, cmp.Or(t.early(w, reply, x), before))
		default:
			t.say(90, w.ReturnEvent, nil, "%s %s and considers this done, but no server has confirmed it.", w.Client, does(w))
		}
	}
	for i := range ops[1:] {
		switch f := &ops[1+i]; {
		case f.Outcome == checker.OutcomeFailed && written(f.Op, f.Input) == op.Output:
			t.say(95, f.ReturnEvent, nil, "%s %s and gets an error, as if nothing had happened.", f.Client, does(f))
		case keeper == "" && i == 0 && f.Outcome == checker.OutcomeOK && f.ReturnEvent != 0: // the verdict needs it
			t.result(f, nil, 93)
		}
	}
	if op.Op != "read" {
		t.repeated(got.Message, x)
	}
	role := t.role(x, got.Message)
	since, newer := t.since(x, got.Message), t.since(keeper, got.Message)
	if leads(role) && t.role(keeper, got.Message) == role && since < newer {
		t.say(80, op.ReturnEvent, nil, "%s still believes it is the %s.", x, role)
	} else if behind, ahead := t.entry(x, "applied", got.Message), t.entry(keeper, "applied", got.Message); behind > 0 && behind < ahead {
		t.say(80, got.Message, nil, "%s has applied the log up to entry %d, and %s up to %d.", x, behind, keeper, ahead)
	} else if all := t.entry(x, "log", got.Message); behind > 0 && behind < all && w != nil && (t.overwritten(op, w) || leads(role) && since > w.ReturnEvent) {
		t.say(80, got.Message, nil, "%s has applied its log up to entry %d of %d.", x, behind, all)
	}
	begin := t.causes(from, x, keeper, op.Client)
	t.milestones(begin, 70, keeper, x)
	for _, m := range t.report.Timeline {
		if m.Who == keeper && m.Event > begin && m.Event < got.Message {
			t.voters(m)
		}
	}
}

// transactions tells what the first transactions of a contradiction returned. Messages do not name them by a key.
func (t *telling) transactions(ops []checker.Operation) {
	const most = 3
	for i := range ops[:min(len(ops), most)] {
		op := &ops[i]
		reply := t.answer(op)
		if reply != nil && op.Outcome == checker.OutcomeOK && !op.Output.IsNil() {
			if said := steps(op, ops); said != "" {
				t.say(100-i, op.ReturnEvent, nil, "Through %s, %s %s.", reply.Peer, op.Client, said)
			} else {
				t.result(op, nil, 100-i)
			}
			t.causes(op.CallEvent, reply.Peer)
		}
	}
}

// causes tells the faults that were active from an event on, those first that affect the node x. It
// returns the beginning of the first.
func (t *telling) causes(from uint64, x string, others ...string) (begin uint64) {
	begin = from
	told := 0
	for i := len(t.faults) - 1; i >= 0; i-- {
		f := t.faults[i]
		if !f.overlaps(from, t.end) || told == 3 || f.stopsNode() || t.inside && t.betweenClients(f) {
			continue
		}
		switch {
		case f.touches(x) && !t.betweenClients(f):
			t.say(90-21*told, f.Event, nil, "%s", t.effect(f))
		case f.touches(others...):
			t.say(60-told, f.Event, nil, "%s", t.effect(f))
		default:
			continue
		}
		begin = min(begin, f.Event)
		told++
	}
	return begin
}

// voters tells who voted for a new leader shortly after a restart. It may have forgotten what it had promised.
func (t *telling) voters(m scenarios.Moment) {
	const soon, election = 5 * time.Second, time.Second
	t.find(m.Event, max(t.run.ByTime(m.At-election), 1), func(e *sim.Event) bool {
		name := record.Name(e.Body)
		vote := name == "Vote" || strings.HasSuffix(name, "VoteResp") && !strings.Contains(name, "Pre") && !refuses(e.Body)
		if !vote || !arrives(e, m.Who) {
			return false
		}
		boot := t.find(e.Message, max(t.run.ByTime(e.At-soon), 2), func(b *sim.Event) bool { return b.Kind == sim.KindBoot && b.Node == e.Peer && b.Arg > 1 })
		if boot != nil {
			t.say(76, e.Message, nil, "%s votes for %s, %s after its restart.", e.Peer, m.Who, record.Duration(t.run.Time(e.Message)-boot.At))
		}
		return boot != nil
	})
}

// betweenClients reports whether a fault affects only the links of servers with some clients.
func (t *telling) betweenClients(f *fault) bool {
	return slices.ContainsFunc(f.Target.Groups, func(group faults.Selection) bool {
		return f.Target.Sep != "" && !slices.ContainsFunc(group, func(term faults.Term) bool {
			return !slices.ContainsFunc(t.run.Nodes(), func(n record.Node) bool { return n.Client && n.Name == term.Name })
		})
	})
}

// missed returns the last write that the answer should have reflected, or nil.
func (t *telling) missed(ops []checker.Operation) (w *checker.Operation) {
	op := &ops[0]
	for i := range ops[1:] {
		c := &ops[1+i]
		left := written(c.Op, c.Input)
		if c.Op != "cas" && !c.Output.IsNil() { // the new value of a counter
			left = c.Output
		}
		refused := c.Op == "cas" && c.Output == checker.Bool(false)
		writes := !refused && (!c.Input.IsNil() || c.Op == "write") // a write of nil is a deletion
		if c.Return <= op.Call && c.Outcome == checker.OutcomeOK && writes && left != op.Output && (w == nil || c.Return > w.Return) {
			w = c
		}
	}
	if w != nil {
		return w
	}
	for i := range ops[1:] { // a read that saw the write
		c := &ops[1+i]
		if c.Return > op.Call || c.Output == op.Output || c.Output.IsNil() || !c.Input.IsNil() {
			continue
		}
		t.result(c, nil, 85)
		for _, o := range t.report.History().Ops {
			if o.Key == c.Key && !o.Input.IsNil() && written(o.Op, o.Input) == c.Output && o.CallEvent != 0 {
				return &t.named([]checker.Operation{o})[0]
			}
		}
	}
	return nil
}

// refuses reports whether an answer says that the server has not carried out the request.
func refuses(body any) bool {
	answer, ok := body.(interface{ Refused() bool })
	return ok && answer.Refused()
}

// confirmed returns the request of a write that a server confirmed, and the delivery of its answer, or nil.
func (t *telling) confirmed(w *checker.Operation) (request, answer *sim.Event) {
	if request, answer = t.exchange(w); request != nil {
		return request, answer
	}
	value := written(w.Op, w.Input)
	sends := func(e *sim.Event) bool {
		return e.Kind == sim.KindSend && e.Node == w.Client && e.Call != 0 && !e.Answer && t.part(e, w)
	}
	request = t.find(w.ReturnEvent, w.CallEvent, func(e *sim.Event) bool { return sends(e) && contains(e.Body, w.Key, value) })
	if request == nil { // the message has a form of its own
		request = t.find(w.ReturnEvent, w.CallEvent, sends)
	}
	if request == nil {
		return nil, nil
	}
	answer = t.find(request.Number, w.ReturnEvent, func(e *sim.Event) bool {
		return arrives(e, w.Client) && e.Answer && e.Call == request.Call
	})
	if answer == nil {
		return nil, nil
	}
	if _, failed := answer.Body.(error); failed || refuses(answer.Body) {
		return nil, nil
	}
	return request, answer
}

// exchange returns the first request of an operation to the server that answered, and the delivery of the reply,
// if they are bytes on a connection, as programs send them, or nil. Such messages do not name the request that they answer,
// so the reply gets its number here.
func (t *telling) exchange(op *checker.Operation) (request, reply *sim.Event) {
	last, ok := t.run.Event(op.ReturnEvent)
	for ok && last.Kind != sim.KindDeliver && last.Node == op.Client && last.Cause > op.CallEvent { // a client program computes first
		last, ok = t.run.Event(last.Cause)
	}
	if _, is := jsonOf(last.Body); ok && is && arrives(&last, op.Client) { // Maelstrom names the request
		if request, ok := t.run.Event(last.Call); ok {
			return &request, &last
		}
	}
	if _, raw := last.Body.([]byte); !ok || !raw || !arrives(&last, op.Client) {
		return nil, nil
	}
	request = t.find(op.CallEvent, last.Number, func(e *sim.Event) bool {
		_, raw := e.Body.([]byte)
		return raw && e.Kind == sim.KindSend && e.Node == op.Client && e.Peer == last.Peer
	})
	if request == nil {
		return nil, nil
	}
	last.Call, last.Answer = request.Number, true
	return request, &last
}

// early returns an addition to the confirmation of a write. If the server x confirmed it and crashed later: that
// it was not on disk yet. If the server that confirms it sends its writes to others: which servers had it by then, if they are no majority, or else that the node x did not have it.
func (t *telling) early(w *checker.Operation, reply *sim.Event, x string) string {
	crash := t.findCrash(x, reply.Message, t.end)
	if x == reply.Peer && crash != nil && t.find(reply.Message, reply.Call, func(e *sim.Event) bool { return synced(e, x) }) == nil {
		return " before it is on disk"
	}
	isSync := func(e *sim.Event) bool { return synced(e, e.Node) }
	if crash != nil && t.find(reply.Message, w.CallEvent, isSync) == nil && t.find(w.CallEvent, 1, isSync) != nil {
		return " before it is on disk" // of any server
	}
	value, clients := written(w.Op, w.Input), map[string]bool{}
	for _, n := range t.run.Nodes() {
		clients[n.Name] = n.Client
	}
	holds := func(e *sim.Event) bool { return !clients[e.Node] && !clients[e.Peer] && contains(e.Body, w.Key, value) }
	sends := func(e *sim.Event) bool { return e.Kind == sim.KindSend && e.Node == reply.Peer }
	sent := t.find(w.CallEvent, t.end, func(e *sim.Event) bool { return sends(e) && holds(e) })
	if sent == nil {
		return ""
	}
	const usual = 2 * time.Second // in which the server sends something to all others
	group, have := map[string]bool{reply.Peer: true}, []string{reply.Peer}
	t.find(max(t.run.ByTime(sent.At-usual), 1), reply.Message, func(e *sim.Event) bool {
		if sends(e) && !clients[e.Peer] && record.Name(e.Body) == record.Name(sent.Body) {
			group[e.Peer] = true
		}
		if e.Kind == sim.KindDeliver && e.Number > w.CallEvent && !slices.Contains(have, e.Node) && holds(e) {
			have = append(have, e.Node)
		}
		return false
	})
	getsKey := func(e *sim.Event) bool { // a server that never does is no replica of it
		return e.Kind == sim.KindSend && e.Peer == x && record.Name(e.Body) == record.Name(sent.Body) && names(e.Body, w.Key)
	}
	switch {
	case 2*len(have) > len(group) && (slices.Contains(have, x) || !group[x] || t.separated(x, reply.Number)):
		return ""
	case 2*len(have) > len(group) && t.find(t.end, 1, getsKey) == nil:
		return ""
	case 2*len(have) > len(group):
		return " before " + x + " has it"
	case len(have) == 1:
		return " before any other server has it"
	}
	slices.Sort(have)
	return " when only " + list(have) + " have it"
}

// unaware tells why the node x did not know the write w when it answered the read: the write had not
// reached x, or an old value came after it, or a crash took it. The request is the one that was confirmed. If
// that was before x had the write, unaware returns this as an addition to that sentence.
func (t *telling) unaware(w, read *checker.Operation, x string, request *sim.Event, until uint64) (before string) {
	news := written(w.Op, w.Input)
	attempt := func(e *sim.Event) bool { // a try that failed
		return e.Peer == w.Client && request != nil && x != request.Peer && record.Name(e.Body) == record.Name(request.Body)
	}
	told := t.find(w.CallEvent, until, func(e *sim.Event) bool {
		return arrives(e, x) && !attempt(e) && (contains(e.Body, w.Key, news) || !e.Answer && t.part(e, w) && names(e.Body, w.Key))
	})
	if told == nil && request != nil && x == request.Peer {
		told = t.find(request.Number, until, func(e *sim.Event) bool { return arrives(e, x) && e.Message == request.Number })
	}
	if told == nil {
		hides := t.find(w.CallEvent, until, func(e *sim.Event) bool { return arrives(e, x) && opaque(e.Body, news) })
		switch {
		case t.pending(w, x, until) || t.separated(x, until) || hides != nil:
			t.origin(read, x, until)
		case request != nil && t.replicates(request.Peer, x, read, until):
			return " before " + x + " has it"
		case news.IsNil():
			t.say(82, until, nil, "%s has never been told of the deletion.", x)
		default:
			t.say(82, until, nil, "%s has never been told of %s=%v.", x, w.Key, news)
		}
		return ""
	}
	if t.crashed(x, told.Number, until, 90) != nil {
		return ""
	}
	old := t.find(until, told.Number+1, func(e *sim.Event) bool { return arrives(e, x) && !t.part(e, read) && t.brings(e, read) })
	if old == nil {
		t.origin(read, x, told.Number)
	}
	if (old != nil || request == nil || x != request.Peer) && !t.ofRead(told) {
		t.receives(told, w, 75, false)
	}
	if old != nil {
		t.receives(old, read, 92, t.overwritten(read, w))
		root := t.run.Context(old.Number).Root // the sender may have got the value before the write
		if source := t.find(old.Message, max(root, 1), func(e *sim.Event) bool {
			return arrives(e, old.Peer) && root != 0 && t.run.Context(e.Number).Root == root && t.brings(e, read)
		}); source != nil {
			t.receives(source, read, 77, false)
		}
	}
	return ""
}

// origin tells when the node x got the value that it returned. Servers with a log get it with their log.
func (t *telling) origin(read *checker.Operation, x string, until uint64) {
	if t.entry(x, "applied", until) > 0 {
		return
	}
	brings := func(e *sim.Event) bool { return arrives(e, x) && !t.part(e, read) && t.brings(e, read) }
	had := t.find(until, 1, func(e *sim.Event) bool { return brings(e) && !t.ofRead(e) })
	if had == nil {
		had = t.find(until, 1, brings)
	}
	if had != nil {
		t.receives(had, read, 76, false)
	}
}

// brings reports whether a message brings the value that an operation returned.
func (t *telling) brings(e *sim.Event, read *checker.Operation) bool {
	if request, ok := t.run.Event(e.Call); ok && e.Answer {
		return names(request.Body, read.Key) && returns(e.Body, read.Output)
	}
	return contains(e.Body, read.Key, read.Output)
}

// ofRead reports whether a message is an answer on behalf of a client that reads. The node that gets it passes
// the value on, and may not store it.
func (t *telling) ofRead(e *sim.Event) bool {
	root := t.run.Context(e.Number).Root
	return e.Answer && slices.ContainsFunc(t.report.History().Ops, func(op checker.Operation) bool {
		return op.Op == "read" && op.CallEvent == root
	})
}

// separated reports whether a fault cuts links of a node.
func (t *telling) separated(node string, event uint64) bool {
	return slices.ContainsFunc(t.faults, func(f *fault) bool { return f.separates() && f.lasts(event) && f.touches(node) })
}

// replicates reports whether one node sent another the value that an operation returned later.
func (t *telling) replicates(from, to string, read *checker.Operation, until uint64) bool {
	return !read.Output.IsNil() && t.find(until, 1, func(e *sim.Event) bool {
		return arrives(e, to) && e.Peer == from && contains(e.Body, read.Key, read.Output)
	}) != nil
}

// receives tells what a message brought: the value of the operation, or a request about its key.
func (t *telling) receives(e *sim.Event, op *checker.Operation, weight int, old bool) {
	value := written(op.Op, op.Input)
	what := record.Name(e.Body) + " of " + op.Key
	if op.Op == "read" {
		if value = op.Output; value.IsNil() {
			t.say(weight, e.Number, nil, "%s tells %s that %s has no value.", e.Peer, e.Node, op.Key)
			return
		}
	}
	if contains(e.Body, op.Key, value) {
		what = change(op.Key, value)
	}
	if old {
		what = "the old value " + what
	}
	again := ""
	if contains(e.Body, op.Key, value) && !value.IsNil() && t.find(e.Number-1, 1, func(first *sim.Event) bool {
		return arrives(first, e.Node) && !first.Answer && contains(first.Body, op.Key, value)
	}) != nil {
		again = " again"
	}
	t.say(weight, e.Number, nil, "%s receives %s from %s%s.", e.Node, what, e.Peer, again)
}

// pending tells that a write had not reached the node x, and where it was.
func (t *telling) pending(w *checker.Operation, x string, until uint64) bool {
	news := written(w.Op, w.Input)
	sent := t.find(until, w.CallEvent, func(e *sim.Event) bool {
		return e.Kind == sim.KindSend && e.Peer == x && e.Node != w.Client && contains(e.Body, w.Key, news)
	})
	if sent != nil {
		fate := "but it does not arrive in time"
		switch m, _ := t.run.Message(sent.Number); {
		case m.End > until:
		case m.Fate == sim.KindRefuse:
			fate = "but the connection is refused"
		case m.Fate == sim.KindDrop && !t.wasHeld(sent.Number, m.End):
			fate = "but the message is lost"
		}
		t.say(88, sent.Number, nil, "%s sends %s to %s, %s.", sent.Node, change(w.Key, news), x, fate)
		return true
	}
	other := t.find(w.CallEvent, w.ReturnEvent, func(e *sim.Event) bool {
		return e.Kind == sim.KindDeliver && !e.Answer && t.part(e, w) && names(e.Body, w.Key) && !contains(e.Body, w.Key, news)
	})
	usual := other != nil && t.find(until, 1, func(e *sim.Event) bool { return arrives(e, x) && record.Name(e.Body) == record.Name(other.Body) }) != nil
	if usual {
		t.say(80, other.Number, nil, "%s receives %s of %s from %s, but %s does not.", other.Node, record.Name(other.Body), w.Key, other.Peer, x)
	}
	return usual
}

// crashed tells that a node crashed between two events, and what became of its disk.
func (t *telling) crashed(node string, from, to uint64, weight int) (crash *sim.Event) {
	crash = t.findCrash(node, to, from)
	if crash == nil {
		return nil
	}
	var lost undone
	t.find(crash.Number, min(crash.Number+200, t.run.Events()), func(e *sim.Event) bool {
		return e.Node == node && e.At == crash.At && lost.add(e)
	})
	if lost.isEmpty() {
		t.say(weight, crash.Number, nil, "%s.", record.Headline(crash))
	} else {
		t.say(weight, crash.Number, nil, "%s and loses %v.", record.Headline(crash), lost)
	}
	boot := t.find(crash.Number, to, func(e *sim.Event) bool { return e.Kind == sim.KindBoot && e.Node == node })
	if boot != nil && !t.breaksRuleAtStart(boot) {
		t.say(weight-20, boot.Number, nil, "%s.", record.Headline(boot))
	}
	return crash
}

// breaksRuleAtStart reports whether the story tells of a rule that a node broke after it had started, and
// before it had sent anything. That sentence is about the start already.
func (t *telling) breaksRuleAtStart(boot *sim.Event) bool {
	rule, ok := t.run.Event(t.explained)
	acts := func(e *sim.Event) bool {
		return e.Node == boot.Node && (e.Kind == sim.KindSend || e.Kind == sim.KindCrash)
	}
	return ok && rule.Node == boot.Node && rule.Number >= boot.Number && t.find(boot.Number, rule.Number, acts) == nil
}

// undone is what disks have lost in crashes.
type undone struct {
	writes, operations int
	files              []string
}

func (u undone) isEmpty() bool { return u.writes+u.operations+len(u.files) == 0 }

// add reports whether an event tells what a crash did to a disk, and adds that.
func (u *undone) add(e *sim.Event) bool {
	writes, operations, ok := e.CrashLoss()
	u.writes += writes
	u.operations += operations
	for _, name := range e.ChangedFiles() {
		u.files = append(u.files, escape.Line(name))
	}
	return ok
}

func (u undone) String() string {
	var parts []string
	if u.writes > 0 {
		parts = append(parts, record.Count(u.writes, "unsynced write"))
	}
	if u.operations > 0 {
		parts = append(parts, record.Count(u.operations, "unsynced file operation"))
	}
	if len(u.files) == 0 {
		return list(parts)
	}
	return cmp.Or(list(parts), "unsynced data") + ", in " + list(slices.Compact(slices.Sorted(slices.Values(u.files))))
}

// result tells what an operation returned, and from which node. If it should have reflected a write, its news, this can be
// a stale read.
func (t *telling) result(op, news *checker.Operation, weight int) {
	first, from := t.answers(op)
	if first == nil {
		return
	}
	label := ""
	if t.failed != nil && t.failed.Event == op.ReturnEvent {
		label = ": the check " + t.failed.Check + " fails"
	}
	if news != nil && op.Op == "read" && t.overwritten(op, news) {
		if label = ": a stale read"; news.Op == "write" && news.Input.IsNil() {
			label = ": the deleted value is back"
		}
	}
	got := brief(op.Output)
	elements, isSet := op.Output.Elems()
	switch {
	case op.Op == "read" && isSet && news != nil && news.Op == "add" && !slices.Contains(elements, news.Input):
		got, label = record.Count(len(elements), "element")+", without "+news.Input.String(), ": a stale read"
	case op.Op == "read" && isSet:
		got = record.Count(len(elements), "element")
	case op.Op == "read" && op.Output.IsNil():
		got = "nothing"
	case op.Op != "read" && op.Output.IsNil():
		if request, reply := t.confirmed(op); request != nil {
			t.confirmation(weight, reply.Number, op.Client+" "+does(op), reply.Peer, t.early(op, reply, ""))
		}
		return
	case op.Op != "read":
		t.say(weight, op.ReturnEvent, nil, "%s %s, and %s answers %s.", op.Client, does(op), first.Peer, brief(op.Output))
		return
	}
	if first.Peer != from.Peer {
		t.say(weight, op.ReturnEvent, nil, "%s %s through %s and gets %s, which comes from %s%s.", op.Client, does(op), first.Peer, got, from.Peer, label)
		return
	}
	t.say(weight, op.ReturnEvent, nil, "%s %s from %s and gets %s%s.", op.Client, does(op), from.Peer, got, label)
}

// overwritten reports whether the value that a read returned had been written, and then replaced,
// before the read began.
func (t *telling) overwritten(read, news *checker.Operation) bool {
	if news.Outcome != checker.OutcomeOK || news.Return > read.Call {
		return false
	}
	first := read.Output.IsNil()
	for _, o := range t.report.History().Ops {
		if o.Key != read.Key || o.Input.IsNil() || written(o.Op, o.Input) != read.Output {
			continue
		}
		if o.Outcome == checker.OutcomeFailed {
			continue
		}
		if o.Outcome != checker.OutcomeOK || o.Return > news.Call {
			return false
		}
		first = true
	}
	return first
}
