package story

import (
	"fmt"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/search/stalls"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// The messages of programs are bytes, so their stories cannot follow a value from server to server. They tell what clients
// saw: what is missing, who confirmed it, and which fault followed.

// loss is what an answer lacks of the operations that were confirmed before it was asked for.
type loss struct {
	missing []checker.Operation // in the order of their calls
	of      int                 // number of confirmed operations
	noun    string              // for one of them
}

// lossIn returns what an answer of a set, a counter or a queue lacks.
func lossIn(history []checker.Operation, answer *checker.Operation) (l loss) {
	lacks := map[string]func(op *checker.Operation) bool{}
	if elements, isList := answer.Output.Elems(); answer.Op == "read" && (isList || answer.Output.IsNil()) {
		has := map[checker.Value]bool{}
		for _, v := range elements {
			has[v] = true
		}
		lacks["add"] = func(op *checker.Operation) bool { return !has[op.Input] }
	}
	if count, isCount := answer.Output.Int(); answer.Op != "dequeue" && (isCount || answer.Output.IsNil()) {
		own, _ := answer.Input.Int()
		lacks["add-and-get"] = func(op *checker.Operation) bool { n, _ := op.Output.Int(); return n > count-own }
	}
	if answer.Op == "dequeue" {
		lacks["enqueue"] = skippedBy(history, answer)
	}
	for i := range history {
		op := &history[i]
		if lacks[op.Op] == nil || op.Key != answer.Key || op.Outcome != checker.OutcomeOK || op.Return > answer.Call {
			continue
		}
		if l.of++; lacks[op.Op](op) {
			l.missing = append(l.missing, *op)
		}
	}
	if l.noun = "addition"; answer.Op == "dequeue" {
		l.noun = "value"
	}
	return l
}

// skippedBy returns whether a value should have left the queue before the answer of a dequeue, and no client has got it.
func skippedBy(history []checker.Operation, answer *checker.Operation) func(enqueue *checker.Operation) bool {
	taken, before := map[checker.Value]bool{}, answer.Call
	for _, op := range history {
		switch {
		case op.Key != answer.Key:
		case op.Op == "dequeue" && op.Outcome == checker.OutcomeOK:
			taken[op.Output] = true
		case op.Op == "enqueue" && op.Input == answer.Output:
			before = op.Call
		}
	}
	return func(op *checker.Operation) bool { return !taken[op.Input] && op.Return < before }
}

// missing tells of the confirmed operations that the answer of a program lacks. It reports whether there are any.
func (t *telling) missing(offending *checker.Operation) bool {
	history := t.report.History().Ops
	i := slices.IndexFunc(history, func(op checker.Operation) bool { return op.CallEvent == offending.CallEvent })
	if i < 0 {
		return false
	}
	answer := &t.named(history[i : i+1])[0]
	_, got := t.exchange(answer)
	l := lossIn(history, answer)
	if got == nil || len(l.missing) == 0 {
		return false
	}
	l.missing = t.named(l.missing)
	first, last := &l.missing[0], &l.missing[len(l.missing)-1]
	keeper := t.confirms(95, first, "")
	if last != first {
		t.confirms(85, last, fmt.Sprintf(": the last of %s that go missing", record.Count(len(l.missing), l.noun)))
	}
	t.say(100, answer.ReturnEvent, nil, "%s.", l.sentence(answer, got.Peer))
	since := first.ReturnEvent
	if first.Op == "add" {
		since = max(since, t.sightings(history, first, answer))
	}
	t.stopped(since)
	t.causes(first.CallEvent, got.Peer, keeper)
	return true
}

// withdrawn tells of an addition without a confirmation, which one read of a program has and a later one lacks. It reports whether
// the operations are such reads.
func (t *telling) withdrawn(ops []checker.Operation) bool {
	all := t.named(stalls.WithAddition(t.report.History().Ops, ops))
	if len(all) == len(ops) {
		return false
	}
	lacks, has, add := &all[0], &all[1], &all[2]
	_, wrong := t.exchange(lacks)
	_, right := t.exchange(has)
	if wrong == nil || right == nil {
		return false
	}
	t.say(90, add.CallEvent, nil, "%s begins to add %v to %s.", add.Client, add.Input, add.Key)
	t.say(95, has.ReturnEvent, nil, "%s reads %s from %s and finds %v.", has.Client, has.Key, right.Peer, add.Input)
	t.say(100, lacks.ReturnEvent, nil, "%s reads %s from %s, and the set lacks %v.", lacks.Client, lacks.Key, wrong.Peer, add.Input)
	t.stopped(add.CallEvent)
	return true
}

// sentence says what an answer lacks.
func (l *loss) sentence(answer *checker.Operation, server string) string {
	first, got := l.missing[0], "nothing"
	if !answer.Output.IsNil() {
		got = brief(answer.Output)
	}
	lacks := fmt.Sprintf("%d of %s", len(l.missing), record.Count(l.of, "confirmed "+l.noun))
	if first.Op != "add-and-get" && len(l.missing) == 1 {
		lacks += ": " + first.Input.String()
	} else if first.Op != "add-and-get" {
		lacks += ", such as " + first.Input.String()
	}
	switch first.Op {
	case "add":
		return fmt.Sprintf("%s reads %s from %s, and the set lacks %s", answer.Client, answer.Key, server, lacks)
	case "enqueue":
		return fmt.Sprintf("%s %s, and %s answers %s. No client ever gets %s", answer.Client, does(answer), server, got, lacks)
	}
	return fmt.Sprintf("%s %s, and %s answers %s, which lacks %s", answer.Client, does(answer), server, got, lacks)
}

// confirms tells that an operation has succeeded, and returns the server that said so, if the record has it.
func (t *telling) confirms(weight int, op *checker.Operation, more string) (server string) {
	text := op.Client + " " + does(op)
	switch op.Op {
	case "add", "enqueue":
		text = fmt.Sprintf("%s adds %v to %s", op.Client, op.Input, op.Key)
	case "add-and-get":
		text = fmt.Sprintf("%s raises %s to %v", op.Client, op.Key, op.Output)
	}
	_, reply := t.confirmed(op)
	if reply == nil {
		t.say(weight, op.ReturnEvent, nil, "%s and gets a confirmation%s.", text, more)
		return ""
	}
	isRemark := more != ""
	if more == "" && t.shutsDown(reply.Peer, reply.Message) {
		more = " before a SIGTERM"
	} else if more == "" {
		more = t.early(op, reply, reply.Peer)
	}
	at := reply.Number
	if t.findCrash(reply.Peer, reply.Message, at) != nil {
		at = reply.Message // the confirmation was in flight, and must not seem to follow the crash
	}
	if isRemark {
		t.say(weight, at, nil, "%s, and %s confirms it%s.", text, reply.Peer, more)
	} else {
		t.confirmation(weight, at, text, reply.Peer, more)
	}
	return reply.Peer
}

// sightings tells of the last read before an answer that had a missing element, and of the first one after it. It returns
// the event at which the earlier one began, or 0.
func (t *telling) sightings(history []checker.Operation, add, answer *checker.Operation) (seen uint64) {
	var before, after *checker.Operation
	for i := range history {
		op := &history[i]
		if elements, _ := op.Output.Elems(); op.Op != "read" || op.Key != add.Key || !slices.Contains(elements, add.Input) {
			continue
		}
		if op.Return < answer.Call {
			before = op
		} else if after == nil && op.Call > answer.Return {
			after = op
		}
	}
	tell := func(weight int, read *checker.Operation, finds string) {
		read, from := &t.named([]checker.Operation{*read})[0], ""
		if _, reply := t.exchange(read); reply != nil {
			from = " from " + reply.Peer
		}
		t.say(weight, read.ReturnEvent, nil, "%s reads %s%s and %s.", read.Client, read.Key, from, fmt.Sprintf(finds, add.Input))
	}
	if after != nil {
		tell(88, after, "finds %v, so it is not gone everywhere")
	} else if before != nil {
		tell(80, before, "is the last to see %v")
	}
	if before == nil || after != nil { // the other servers can have it all the time
		return 0
	}
	return before.CallEvent
}

// stopped tells the first faults from an event on that have ended programs, and what their disks lost.
func (t *telling) stopped(from uint64) {
	const most = 3
	told := 0
	for _, f := range t.faults {
		if !f.stopsNode() || f.Event < from || f.Event > t.end || told == most {
			continue
		}
		var lost undone
		t.find(f.Event, t.end, func(e *sim.Event) bool {
			if e.At == f.At && f.touches(e.Node) {
				lost.add(e)
			}
			return e.At > f.At
		})
		text := t.effect(f)
		if !lost.isEmpty() {
			text = fmt.Sprintf("%s, which undoes %v.", strings.TrimSuffix(text, "."), lost)
		}
		t.say(92-5*told, f.Event, nil, "%s", text)
		told++
	}
	t.cutShort(from)
}

// between adds the stops of servers between the operations of a contradiction, if their story has none so far.
func (t *telling) between(ops []checker.Operation) {
	isStop := func(s weighted) bool { e, _ := t.run.Event(s.Event); return e.Kind == sim.KindCrash }
	if _, got := t.exchange(&ops[0]); got == nil || slices.ContainsFunc(t.told, isStop) {
		return
	}
	from := ops[0].CallEvent
	for _, op := range ops {
		from = min(from, op.CallEvent)
	}
	t.stopped(from)
}
