package checker

import (
	"fmt"
	"slices"
)

// The anomalies that single reads show. The map faultLevels contains the weakest level that forbids
// each of them.
const (
	abortedRead       = "G1a (aborted read)"
	intermediateRead  = "G1b (intermediate read)"
	futureRead        = "future read"
	internalRead      = "internal inconsistency"
	garbageRead       = "garbage read"
	foreignAnswer     = "answer to another call"
	duplicateElement  = "duplicate element"
	incompatibleOrder = "incompatible order"
)

// connect finds the transaction that each read saw, and the order of list elements.
func (t *txnHistory) connect() {
	t.initial = len(t.txns)
	t.txns = append(t.txns, txn{index: -1})
	for i := range t.initial {
		for at, s := range t.txns[i].steps {
			if k := t.byKey[s.key]; s.kind == "r" && k.isList {
				t.extend(k, i, at)
			}
		}
	}
	for _, k := range t.keys {
		t.orderList(k)
	}
	for i := range t.initial {
		t.connectReads(i)
	}
}

// orderList finds the writers of a list's elements. Anomalies are attributed to the transaction
// that read the longest list.
func (t *txnHistory) orderList(k *txnKey) {
	k.places = make(map[Value]int, len(k.list))
	for at, e := range k.list {
		v := keyValue{k.name, e}
		w := t.writerOf(v)
		k.order = append(k.order, w)
		if _, twice := k.places[e]; twice {
			t.fault(duplicateElement, k.name, k.longest.txn, fmt.Sprintf("%s read %s twice in %s",
				t.name(k.longest.txn), shorten(e.String(), 24), printable(k.name)), w)
			continue
		}
		k.places[e] = at
		t.checkAborted(k.longest.txn, v)
	}
	for _, w := range k.writers {
		if slices.ContainsFunc(t.txns[w].steps, func(s access) bool {
			_, shown := k.places[s.value]
			return s.kind != "r" && s.key == k.name && !shown
		}) {
			k.unread = append(k.unread, w)
		}
	}
}

// extend updates the longest list that was read for a key. Every other list must be a prefix of it.
func (t *txnHistory) extend(k *txnKey, i, at int) {
	list := t.txns[i].steps[at].list
	own := ownAppends(t.txns[i].steps[:at], k.name)
	if n := len(list) - len(own); n >= 0 && slices.Equal(list[n:], own) {
		list = list[:n] // other transactions may not see these elements yet, or see them elsewhere
	}
	short, long := list, k.list
	if len(short) > len(long) {
		short, long = long, short
	}
	if !isPrefix(short, long) {
		other := k.longest.txn
		t.fault(incompatibleOrder, k.name, i, fmt.Sprintf("%s read %s as %s, but %s read it as %s", t.name(i), printable(k.name),
			List(list...), t.name(other), List(k.list...)), other)
		return
	}
	if len(list) > len(k.list) || k.longest == (txnEvidence{}) {
		k.list, k.longest = list, txnEvidence{i, at}
	}
}

// isPrefix is fast for lists that share their memory.
func isPrefix(short, long []Value) bool {
	return len(short) == 0 || len(short) <= len(long) && (&short[0] == &long[0] || slices.Equal(short, long[:len(short)]))
}

func ownAppends(before []access, key string) []Value {
	var own []Value
	for _, s := range before {
		if s.kind == "append" && s.key == key {
			own = append(own, s.value)
		}
	}
	return own
}

// fault records an anomaly of transaction i. The others are transactions involved in it.
func (t *txnHistory) fault(name, key string, i int, text string, others ...int) {
	f := txnFault{name: name, key: key, text: text, ops: []int{t.txns[i].index}}
	for _, o := range others {
		if t.txns[o].op != nil && t.txns[o].index != t.txns[i].index {
			f.ops = append(f.ops, t.txns[o].index)
		}
	}
	t.wrong = append(t.wrong, f)
}

// connectReads finds the versions that a transaction read and checks them against its own earlier
// steps.
func (t *txnHistory) connectReads(i int) {
	x := &t.txns[i]
	known := map[string]Value{} // by key: the value that the transaction must still see
	for at, s := range x.steps {
		now, ok := known[s.key]
		switch {
		case s.kind == "w":
			known[s.key] = s.value
		case s.kind == "append":
			if ok {
				elems, _ := now.Elems()
				known[s.key] = List(append(elems, s.value)...)
			}
		default:
			if s.value.IsNil() && t.byKey[s.key].isList {
				s.value = List()
			}
			if t.byKey[s.key].isList && s.value.Kind() != KindList {
				t.fault(garbageRead, s.key, i, fmt.Sprintf("%s read the list %s as %s",
					t.name(i), printable(s.key), shorten(s.value.String(), 24)))
			}
			own := ownAppends(x.steps[:at], s.key)
			endsWithOwn := len(own) <= len(s.list) && slices.Equal(s.list[len(s.list)-len(own):], own)
			if ok && now != s.value || !endsWithOwn {
				t.fault(internalRead, s.key, i, fmt.Sprintf("%s read %s as %s, which contradicts its own earlier reads and writes",
					t.name(i), printable(s.key), shorten(s.value.String(), 40)))
			}
			if !endsWithOwn {
				own = nil
			}
			known[s.key] = s.value
			if t.byKey[s.key].isList {
				t.connectList(i, s, s.list[:len(s.list)-len(own)])
			} else {
				t.connectValue(i, at, s)
			}
		}
	}
}

func (t *txnHistory) connectList(i int, s access, list []Value) {
	k := t.byKey[s.key]
	if !isPrefix(list, k.list) {
		return // incompatible order, or its own elements are not at the end
	}
	x := &t.txns[i]
	for _, e := range ownAppends(x.steps, s.key) {
		if place, ok := k.places[e]; ok && place < len(list) {
			t.fault(futureRead, s.key, i, fmt.Sprintf("%s read %s in %s before it appended it",
				t.name(i), shorten(e.String(), 24), printable(s.key)))
			return
		}
	}
	if len(list) == 0 {
		x.reads = append(x.reads, txnRead{s.key, t.initial, 0})
		return
	}
	w := k.order[len(list)-1]
	if own := ownAppends(t.txns[w].steps, s.key); t.txns[w].op != nil && own[len(own)-1] != list[len(list)-1] {
		t.fault(intermediateRead, s.key, i, fmt.Sprintf("%s read %s as %s, a state in the middle of %s",
			t.name(i), printable(s.key), shorten(List(list...).String(), 40), t.name(w)), w)
	}
	x.reads = append(x.reads, txnRead{s.key, w, len(list)})
}

// checkAborted reports whether only a failed transaction wrote this value, and records that
// anomaly.
func (t *txnHistory) checkAborted(i int, v keyValue) bool {
	f, failed := t.failed[v]
	if _, ok := t.source[v]; ok || !failed {
		return false
	}
	t.wrong = append(t.wrong, txnFault{abortedRead, fmt.Sprintf("%s read %s in %s, which T%d had written before it failed",
		t.name(i), shorten(v.value.String(), 24), printable(v.key), f), []int{t.txns[i].index, f}, v.key})
	return true
}

func (t *txnHistory) connectValue(i, at int, s access) {
	x := &t.txns[i]
	v := keyValue{s.key, s.value}
	source, written := t.source[v]
	switch {
	case s.value.IsNil() && !written:
		x.reads = append(x.reads, txnRead{key: s.key, writer: t.initial})
		return
	case source.txn == i && written:
		if source.step > at {
			t.fault(futureRead, s.key, i, fmt.Sprintf("%s read %s in %s before it wrote it",
				t.name(i), shorten(s.value.String(), 24), printable(s.key)))
		}
		return
	case t.checkAborted(i, v):
		return
	case !written && len(t.byKey[s.key].writers) > 0:
		t.fault(garbageRead, s.key, i, fmt.Sprintf("%s read %s in %s, which nothing wrote",
			t.name(i), shorten(s.value.String(), 24), printable(s.key)))
		return
	}
	w := t.writerOf(v)
	for _, later := range t.txns[w].steps[min(source.step+1, len(t.txns[w].steps)):] {
		if later.kind == "w" && later.key == s.key {
			t.fault(intermediateRead, s.key, i, fmt.Sprintf("%s read %s in %s, which %s replaced before it ended",
				t.name(i), shorten(s.value.String(), 24), printable(s.key), t.name(w)), w)
			break
		}
	}
	x.reads = append(x.reads, txnRead{key: s.key, writer: w})
}
