package story

import (
	"fmt"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// sum is what the history says about a counter at one of its answers.
type sum struct {
	least, most int64                // that the answer can be
	seen        *checker.Operation   // the last answer before it, or nil
	additions   []*checker.Operation // all that began before it ended, in the order of their calls
}

// addend returns what an operation adds to a counter. It reports whether it is an addition.
func addend(op *checker.Operation) (int64, bool) {
	n, isInt := op.Input.Int()
	if !isInt {
		n = 1
	}
	if op.Op == "dec" {
		n = -n
	}
	return n, op.Op == "inc" || op.Op == "dec" || isInt && (op.Op == "add" || op.Op == "add-and-get")
}

// sumIn returns the sum that an operation has returned. It reports whether there is one.
func sumIn(op *checker.Operation) (int64, bool) {
	n, isInt := op.Output.Int()
	return n, isInt && op.Outcome == checker.OutcomeOK && (op.Op == "read" || op.Op == "add-and-get")
}

// sumAt returns the bounds of an answer. They start from the last earlier answer, or from 0, and count the additions that the
// earlier answer may have lacked.
func sumAt(history []checker.Operation, answer *checker.Operation) (s sum) {
	for i := range history {
		op := &history[i]
		if op.Key != answer.Key || op.Call > answer.Return {
			continue
		}
		if _, adds := addend(op); adds {
			s.additions = append(s.additions, op)
		}
		if _, tells := sumIn(op); tells && op.Return < answer.Call && (s.seen == nil || op.Call > s.seen.Call) {
			s.seen = op
		}
	}
	s.least, s.most = s.from(nil, answer)
	if s.seen != nil {
		least, most := s.from(s.seen, answer)
		s.least, s.most = max(s.least, least), min(s.most, most)
	}
	return s
}

// from returns the bounds of an answer that follow from an earlier one. With nil, they follow from the empty counter.
func (s *sum) from(seen, answer *checker.Operation) (least, most int64) {
	if seen != nil {
		least, _ = sumIn(seen)
		most = least
	}
	for _, op := range s.additions {
		n, _ := addend(op)
		ok := op.Outcome == checker.OutcomeOK
		switch {
		case op == seen || op.Outcome == checker.OutcomeFailed || seen != nil && ok && op.Return < seen.Call:
		case op.CallEvent == answer.CallEvent || ok && op.Return < answer.Call && (seen == nil || op.Call > seen.Return):
			least, most = least+n, most+n
		default: // it may count
			least, most = least+min(n, 0), most+max(n, 0)
		}
	}
	return least, most
}

// counter tells why a counter has returned a sum that it cannot have had. It reports whether the operation has done so.
func (t *telling) counter(answer *checker.Operation) bool {
	got, tells := sumIn(answer)
	s := sumAt(t.report.History().Ops, answer)
	reply, _ := t.answers(answer)
	if !tells || len(s.additions) == 0 || reply == nil || s.least > s.most || s.least <= got && got <= s.most {
		return false
	}
	could := fmt.Sprintf("can only be %d", s.least)
	if s.least < s.most {
		could = fmt.Sprintf("must be between %d and %d", s.least, s.most)
	}
	t.say(100, answer.ReturnEvent, nil, "%s %s, and %s answers %d, but the sum %s.", answer.Client, does(answer), reply.Peer, got, could)
	if got > s.most {
		t.tooMuch(&s, answer, reply)
	} else {
		t.tooLittle(&s, answer, reply)
	}
	return true
}

// tooLittle tells of the last confirmed addition, which a sum lacks or which came after a lost one, and what happened since.
func (t *telling) tooLittle(s *sum, answer *checker.Operation, reply *sim.Event) {
	var last *checker.Operation
	for _, op := range s.additions {
		if op.Outcome == checker.OutcomeOK && op.Return < answer.Call && (last == nil || op.Return > last.Return) {
			last = op
		}
	}
	from, keeper := answer.CallEvent, ""
	if last != nil {
		last = &t.named([]checker.Operation{*last})[0]
		from, keeper = last.CallEvent, t.confirms(95, last, "")
	}
	if s.seen != nil && s.seen.Op == "read" {
		t.result(&t.named([]checker.Operation{*s.seen})[0], nil, 80)
		from = min(from, s.seen.CallEvent)
	}
	if t.crashed(reply.Peer, from, reply.Message, 94) == nil && keeper != "" && keeper != reply.Peer {
		t.undelivered(keeper, reply.Peer, from, reply.Message)
	}
	t.causes(from, reply.Peer, keeper)
}

// tooMuch tells of the addition that a sum may have twice, or that it has in spite of an error.
func (t *telling) tooMuch(s *sum, answer *checker.Operation, reply *sim.Event) {
	from := uint64(1)
	if s.seen != nil {
		from = s.seen.CallEvent
	}
	r := t.repetition(s.additions, reply.Peer, from, reply.Message)
	if r == nil { // a gateway only passes on the answer of the server behind it
		behind := t.find(reply.Message, answer.CallEvent, func(e *sim.Event) bool { return arrives(e, reply.Peer) })
		if behind != nil && behind.Peer != answer.Client {
			r = t.repetition(s.additions, behind.Peer, from, behind.Message)
		}
	}
	if r == nil {
		for _, op := range slices.Backward(s.additions) {
			if op.Outcome == checker.OutcomeFailed && op.ReturnEvent > from {
				op = &t.named([]checker.Operation{*op})[0]
				t.say(95, op.ReturnEvent, nil, "%s %s and gets an error, as if nothing had happened.", op.Client, does(op))
				break
			}
		}
		t.causes(from, reply.Peer)
		return
	}
	first, again, op := &r.first, &r.again, &t.named([]checker.Operation{*r.op})[0]
	n, _ := addend(op)
	t.say(96, first.Number, nil, "%s receives %s's addition of %d to %s from %s.", first.Node, op.Client, n, op.Key, first.Peer)
	how := "from " + again.Peer + " again"
	if first.Message == again.Message {
		how = "again, as a duplicate from the network"
	} else {
		t.undelivered(first.Node, first.Peer, first.Number, again.Message)
	}
	t.say(97, again.Number, nil, "%s receives the same addition %s, and may count it twice.", again.Node, how)
	t.crashed(first.Node, first.Number, again.Number, 95)
	if first.Peer != op.Client {
		t.crashed(first.Peer, first.Message, again.Message, 93)
	}
	t.causes(first.Message, first.Node, first.Peer)
}

// repetition is a request of an operation that a server has received more than once.
type repetition struct {
	op           *checker.Operation
	first, again sim.Event // deliveries
}

// repetition returns a request of one of the operations that a server has received again between two events, or nil.
// It prefers one with a restart in between, which makes a server forget its requests, and then the latest.
func (t *telling) repetition(ops []*checker.Operation, server string, from, to uint64) (found *repetition) {
	type request struct {
		root uint64
		name string
	}
	byCall, rootOf, received := map[uint64]*checker.Operation{}, map[string]uint64{}, map[request]sim.Event{}
	for _, op := range ops {
		byCall[op.CallEvent] = op
	}
	boot, forgot := uint64(0), false
	t.find(1, to, func(e *sim.Event) bool {
		if e.Kind == sim.KindBoot && e.Node == server {
			boot = e.Number
		}
		if e.Kind != sim.KindSend && !arrives(e, server) || e.Answer {
			return false
		}
		text := record.Describe(e.Body)
		root, known := rootOf[text]
		if !known { // a timer sends it again, so only the first copy is known to belong to the operation
			root = t.run.Context(e.Number).Root
		}
		op := byCall[root]
		if op == nil || !strings.Contains(text, op.Op) && !strings.Contains(text, op.Key) && !strings.Contains(text, `"delta"`) {
			return false
		}
		if e.Kind == sim.KindSend {
			if slices.Contains(words(strings.ReplaceAll(text, `"`, " ")), op.Client) { // else others can send the same text
				rootOf[text] = root
			}
			return false
		}
		r := request{root, record.Name(e.Body)}
		if first, again := received[r]; !again {
			received[r] = *e
		} else if e.Number > from && (!forgot || first.Number < boot) && (found == nil || found.op != op || !forgot && first.Number < boot) {
			found, forgot = &repetition{op, first, *e}, first.Number < boot
		}
		return false
	})
	return found
}

// undelivered tells of the first message from one node to another that is lost between two events.
func (t *telling) undelivered(sender, receiver string, from, to uint64) {
	drop := t.find(from, to, func(e *sim.Event) bool {
		return e.Kind == sim.KindDrop && e.Peer == sender && e.Node == receiver && e.Message > from
	})
	if drop == nil {
		return
	}
	if sent, ok := t.run.Event(drop.Message); ok {
		fate := "the message is lost"
		if t.wasHeld(sent.Number, drop.Number) {
			fate = "it does not arrive in time"
		}
		t.say(94, sent.Number, nil, "%s sends %s to %s, but %s.", sender, messageName(&sent), receiver, fate)
	}
}
