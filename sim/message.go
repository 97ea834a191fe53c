package sim

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
)

// This file drops, delivers and holds single messages in flight. A message is found by
// searching all pending events, so there is no index to maintain for the others.

// ErrNotInFlight means that no message with this number is between its nodes.
var ErrNotInFlight = errors.New("it is not in flight")

var (
	errWaits    = errors.New("it was lost and waits to be sent again")
	errConnects = errors.New("it waits for a connection")
)

const droppedByHand = "dropped by hand"

// inFlightCopy is a copy of a message that was taken out of the event queue, a link or a
// hold.
type inFlightCopy struct {
	pending
	at int64 // its arrival time
}

// heldMessage is a message held by [World.HoldMessage], with all its copies.
type heldMessage struct {
	send    uint64 // number of its KindSend event
	holders int    // unreleased holds
	copies  []inFlightCopy
}

// MessageHold keeps one message back until [MessageHold.Release].
type MessageHold struct {
	w        *World
	message  *heldMessage
	released bool
}

// DropMessage drops a message in flight, with all copies that the network has made of it.
// The message is named by the number of its KindSend event. A datagram is lost. A call, a
// reply or a message on a [Conn] is sent again, like a lost TCP segment. On a Conn, later
// messages wait for it.
//
// An error means that nothing was done, for example because the message has arrived, is
// lost, or never existed. It is [ErrNotInFlight] or a more specific one. A message that has
// reached a paused node has arrived. One that was lost and will be sent again is not in
// flight until then.
func (w *World) DropMessage(send uint64) error {
	list := w.removeCopies(send)
	for i := range list {
		w.lose(&list[i].pending, droppedByHand)
	}
	return w.notFound(list, send)
}

// DeliverMessage delivers a message in flight now, before earlier messages and despite
// holds on the link. Other events at this instant can still come first. On a [Conn], the
// receiver still waits for the earlier messages. If the link is cut or the node is down, it
// returns an error and changes nothing. See [World.DropMessage] for send and the other
// errors.
func (w *World) DeliverMessage(send uint64) error {
	at := w.copiesOf(send)
	if len(at) == 0 {
		return w.notFound(nil, send)
	}
	if err := w.checkReachable(w.nodes[at[0].from], w.nodes[at[0].to]); err != nil {
		return err
	}
	list := w.removeCopies(send)
	for i := range list {
		e := &list[i].pending
		e.kind = doDeliverNow // ignores holds
		w.schedule(w.now, classNormal, e)
	}
	return nil
}

// HoldMessage keeps back a message in flight until it is released. It then arrives at its
// original time, or at once if that has passed. Later messages overtake it, but the receiver of a
// [Conn] waits for it. See [World.DropMessage] for send and the errors.
//
// A message can have several holds, and continues when the last is released. Dropping or
// delivering it ends all holds. A hold emits KindHold, which is the cause of later events
// of the message. A release emits nothing: KindHeld and KindRelease are about links.
func (w *World) HoldMessage(send uint64) (*MessageHold, error) {
	for _, k := range w.heldMessages {
		if k.send == send {
			k.holders++
			return &MessageHold{w: w, message: k}, nil
		}
	}
	k := &heldMessage{send: send, holders: 1, copies: w.removeCopies(send)}
	if err := w.notFound(k.copies, send); err != nil {
		return nil, err
	}
	for i := range k.copies {
		e := &k.copies[i].pending
		e.kind = doDeliver // even if DeliverMessage has just scheduled it
		w.emitHold(e)
	}
	w.heldMessages = append(w.heldMessages, k)
	return &MessageHold{w: w, message: k}, nil
}

// Release ends this hold. The message continues unless it has another hold or is gone.
// Calling Release again does nothing.
func (h *MessageHold) Release() {
	if h.released {
		return
	}
	h.released = true
	if h.message.holders--; h.message.holders == 0 {
		h.w.releaseMessage(h.message)
	}
}

// releaseMessage ends all holds of a message and lets it continue.
func (w *World) releaseMessage(k *heldMessage) {
	if !slices.Contains(w.heldMessages, k) {
		return // it was dropped or delivered
	}
	w.heldMessages = without(w.heldMessages, k)
	for i := range k.copies {
		c := &k.copies[i]
		w.schedule(max(w.now, c.at), classNormal, &c.pending)
	}
}

// emitHold emits the KindHold event of a message and makes it the message's cause.
func (w *World) emitHold(e *pending) {
	f := w.messageFact(KindHold, e)
	w.setCause(e, w.emit(&f))
}

// setCause changes the event that caused the message's next one, for example to a
// retransmission. The number of its KindSend event stays known.
func (w *World) setCause(e *pending, cause uint64) {
	if w.sends == nil {
		w.sends = map[uint64]uint64{}
	}
	sent := w.sendEvent(e)
	delete(w.sends, e.cause)
	w.sends[cause] = sent
	e.cause = cause
}

// sendEvent returns the number of the message's KindSend event.
func (w *World) sendEvent(e *pending) uint64 {
	if sent, ok := w.sends[e.cause]; ok {
		return sent
	}
	return e.cause
}

// isCopy reports whether a pending event is the arrival of a copy of the message.
func (w *World) isCopy(e *pending, send uint64) bool {
	return (e.kind == doDeliver || e.kind == doDeliverNow) && w.sendEvent(e) == send && !e.isSpare()
}

// copiesOf returns all copies of a message in flight: first the scheduled ones by arrival
// time, then the held ones.
func (w *World) copiesOf(send uint64) []inFlightCopy {
	var list []inFlightCopy
	for _, k := range w.queue.keys() {
		if e := &w.slab[k.lo&slotMask]; e.key == k.lo && w.isCopy(e, send) {
			list = append(list, inFlightCopy{*e, k.at})
		}
	}
	slices.SortFunc(list, func(a, b inFlightCopy) int { return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.key, b.key)) })
	for _, id := range slices.Sorted(maps.Keys(w.links)) {
		for _, e := range w.links[id].held {
			if w.isCopy(&e, send) {
				e.key = 0
				list = append(list, inFlightCopy{e, w.now})
			}
		}
	}
	for _, k := range w.heldMessages {
		if k.send == send {
			list = append(list, k.copies...)
		}
	}
	return list
}

// removeCopies returns all copies of a message, and removes them from the queue, links and
// holds.
func (w *World) removeCopies(send uint64) []inFlightCopy {
	list := w.copiesOf(send)
	for i := range list {
		c := &list[i]
		w.cancel(c.key)
		c.key = 0
		if l := w.links[uint64(c.from)<<32|uint64(c.to)]; l != nil {
			l.held = slices.DeleteFunc(l.held, func(e pending) bool { return w.isCopy(&e, send) })
		}
	}
	w.dropHolds(send)
	return list
}

// dropHolds ends all holds of a message.
func (w *World) dropHolds(send uint64) {
	w.heldMessages = slices.DeleteFunc(w.heldMessages, func(k *heldMessage) bool { return k.send == send })
}

// notFound returns the reason why there is no copy of a message, or nil if list is not
// empty.
func (w *World) notFound(list []inFlightCopy, send uint64) error {
	if len(list) > 0 {
		return nil
	}
	for _, n := range w.nodes {
		if slices.ContainsFunc(n.postponed, func(e pending) bool { return w.isCopy(&e, send) }) {
			return fmt.Errorf("it has reached %s, which is paused", n.name)
		}
	}
	if w.waitsToResend(send) {
		return errWaits
	}
	for _, n := range w.nodes {
		for _, c := range n.pools { // order-free: a message is in one pool
			if slices.ContainsFunc(c.waiting, func(e pending) bool { return e.cause == send }) {
				return errConnects
			}
		}
	}
	return ErrNotInFlight
}

// waitsToResend reports whether the message was lost and will be sent again.
func (w *World) waitsToResend(send uint64) bool {
	for i := range w.slab {
		if e := &w.slab[i]; e.key != 0 && e.kind == doResend && w.sendEvent(e) == send && !e.isSpare() {
			return true
		}
	}
	for _, n := range w.nodes {
		for _, c := range n.conns {
			for i := range c.lost {
				if e := &c.lost[i]; w.sendEvent(e) == send && !e.body.(*segment).arrived {
					return true
				}
			}
		}
	}
	return false
}

// checkReachable returns an error if no message can arrive at dst from src.
func (w *World) checkReachable(src, dst *Node) error {
	switch {
	case !dst.reachable():
		return fmt.Errorf("%s is down", dst.name)
	case w.isCut(src, dst):
		return fmt.Errorf("the link from %s to %s is cut", src.name, dst.name)
	}
	return nil
}
