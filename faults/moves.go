package faults

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/internal/base/words"
	"github.com/orrery-sim/orrery/sim"
)

// This file finds the messages that moves mean. Only a plan with moves watches the messages of its run.

// Sent is a message that a move has acted on.
type Sent struct {
	Message Message       // with the Nth that it had in this run
	Event   uint64        // that sent it
	At      time.Duration // the time of that event
}

// mail counts the messages of a run by kind, sender and receiver. It adds no events.
type mail struct {
	plan     *Plan
	complete bool             // it has seen every message of the run
	counts   map[Message]int  // without Nth
	named    map[Message]Sent // those that moves name with Nth; zero until they are sent
	numbered map[uint64]Sent  // the same for moves with the number of an event
	waiting  []*waitingMove
	moved    map[string]Sent // by the text of the move
}

// waitingMove is a move whose time has come before its message.
type waitingMove struct {
	run    *faultRun
	action Action
	scope  *scope
	since  time.Duration
	then   func(done bool)
	giveUp *timer // at the end of its scope, if that has one
}

// Foresee prepares for a fault that [Plan.Add] gets only after the run has begun. A move needs that, because its
// message is counted from the beginning.
func (p *Plan) Foresee(f Fault) {
	for _, a := range f.Moves() {
		if p.mail == nil {
			p.mail = &mail{
				plan: p, complete: p.world.Messages() == 0,
				counts: map[Message]int{}, named: map[Message]Sent{}, numbered: map[uint64]Sent{}, moved: map[string]Sent{},
			}
			p.world.Observe(p.mail)
		}
		if a.hasMessage() {
			expect(p.mail.named, a.Message)
		} else if len(a.Amounts) > 0 {
			expect(p.mail.numbered, a.event())
		}
	}
}

// expect adds an empty entry for a message, unless it has one already.
func expect[K comparable](messages map[K]Sent, key K) {
	if _, known := messages[key]; !known {
		messages[key] = Sent{}
	}
}

// checkForeseen refuses a move whose message may have passed unseen.
func (p *Plan) checkForeseen(f Fault) error {
	for _, a := range f.Moves() {
		if a.Message.Nth == 0 || p.world.Messages() == 0 {
			continue
		}
		if p.mail != nil && p.mail.complete {
			if _, isForeseen := p.mail.named[a.Message]; isForeseen {
				continue
			}
		}
		nth := ordinal(a.Message.Nth)
		return Errors{{
			Word: nth, Text: fmt.Sprintf("%s counts from the beginning of the run, and the run has begun", nth),
			Hint: "add the fault before the first message, or leave out the count to mean the next such message",
		}}
	}
	return nil
}

// Moved returns the last message that a move has dropped, delivered or held. It reports false if the move has hit no message.
func (p *Plan) Moved(move Action) (Sent, bool) {
	if p.mail == nil {
		return Sent{}, false
	}
	sent, ok := p.mail.moved[move.String()]
	return sent, ok
}

// event returns the number of the event that a move without a [Message] names.
func (a Action) event() uint64 { return uint64(a.Amounts[0].N) }

// Event implements [sim.Observer].
func (m *mail) Event(e *sim.Event) {
	if e.Kind != sim.KindSend {
		return
	}
	next := Message{Kind: messageName(e.Body), From: e.Node, To: e.Peer}
	m.counts[next]++
	sent := Sent{next, e.Number, e.At}
	if m.complete {
		sent.Message.Nth = m.counts[next]
	}
	if _, ok := m.named[sent.Message]; ok {
		m.named[sent.Message] = sent
	}
	if _, ok := m.numbered[e.Number]; ok {
		m.numbered[e.Number] = sent
	}
	m.waiting = slices.DeleteFunc(m.waiting, func(w *waitingMove) bool {
		if w.action.Message != sent.Message && w.action.Message != next {
			return false
		}
		watcher := m.plan.watcher // an observer must not change the world
		watcher.due = append(watcher.due, func() { w.resume(sent) })
		return true
	})
}

// runMove makes a move, or lets it wait until its message is sent.
func (a Action) runMove(r *faultRun, s *scope, then func(done bool)) {
	m := r.plan.mail
	if !a.hasMessage() {
		sent := m.numbered[a.event()]
		sent.Event = a.event()
		a.runOn(sent, r, s, then)
		return
	}
	if sent := m.named[a.Message]; a.Message.Nth > 0 && sent.Event != 0 {
		a.runOn(sent, r, s, then)
		return
	}
	w := &waitingMove{run: r, action: a, scope: s, since: r.now(), then: then}
	m.waiting = append(m.waiting, w)
	r.plan.watch()
	if end := s.end(); end > 0 && !r.plan.stopped { // so the timer is the last one
		r.plan.at(end, "end of waiting for "+a.Message.String(), nil, func() {
			m.waiting = without(m.waiting, w)
			r.plan.record(w.skipped())
			then(false)
		})
		w.giveUp = r.plan.timers[len(r.plan.timers)-1]
	}
}

// runOn drops, delivers or holds a message that has already been sent.
func (a Action) runOn(sent Sent, r *faultRun, s *scope, then func(done bool)) {
	found := &resolved{entry: lookup(a.Name), action: a, message: sent}
	if _, single := r.fault.Step.(Action); single {
		r.apply(found, s, then)
		return
	}
	r.inNewEvent(a.String(), s, func() {
		if !s.endedBy(r.now()) {
			r.apply(found, s, then)
		}
	})
}

func (w *waitingMove) resume(sent Sent) {
	r := w.run
	r.plan.cancelTimers(func(t *timer) bool { return t == w.giveUp })
	r.inNewEvent(w.action.String(), nil, func() {
		if w.scope.endedBy(r.now()) {
			r.skip(w.action.String(), "it was sent after the end of the fault", w.then)
			return
		}
		r.apply(&resolved{entry: lookup(w.action.Name), action: w.action, message: sent}, w.scope, w.then)
	})
}

// skipped returns the entry of the log for a move whose message has not come.
func (w *waitingMove) skipped() LogEntry {
	such := w.action.Message
	such.Nth = 0
	why := fmt.Sprintf("%s sent no such message to %s", such.From, such.To)
	world := w.run.plan.world
	switch count := w.run.plan.mail.counts[such]; {
	case world.Lookup(such.From) == nil:
		why = "there is no node " + such.From
	case world.Lookup(such.To) == nil:
		why = "there is no node " + such.To
	case w.action.Message.Nth == 0:
		why += " after " + roundedText(w.since)
	case count >= w.action.Message.Nth:
		why = "it was sent before the fault was added"
	case count > 0:
		why = fmt.Sprintf("%s sent only %s to %s", such.From, words.Count(count, "such message"), such.To)
	}
	return LogEntry{At: world.Now(), Fault: w.run.line, Text: w.action.String(), Skipped: why}
}

// unmet returns an entry for each move that still waits. The mail can be nil.
func (m *mail) unmet() (entries []LogEntry) {
	for _, w := range cmp.Or(m, &mail{}).waiting {
		entries = append(entries, w.skipped())
	}
	return entries
}

// stop records the moves that have waited in vain. The mail can be nil.
func (m *mail) stop() {
	for _, e := range m.unmet() {
		m.plan.record(e)
	}
	if m != nil {
		m.waiting = nil
	}
}

// noteMove returns the error of a move. Without one, it keeps the message for [Plan.Moved].
func (a *actionRun) noteMove(err error) error {
	if err == nil {
		a.plan.mail.moved[a.text] = a.message
	}
	return err
}

func dropMessage(a *actionRun) (func(), error) {
	return nil, a.noteMove(a.plan.world.DropMessage(a.message.Event))
}

func deliverMessage(a *actionRun) (func(), error) {
	return nil, a.noteMove(a.plan.world.DeliverMessage(a.message.Event))
}

func holdMessage(a *actionRun) (func(), error) {
	h, err := a.plan.world.HoldMessage(a.message.Event)
	if err := a.noteMove(err); err != nil {
		return nil, err
	}
	return h.Release, nil
}
