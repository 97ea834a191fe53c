package checker

import (
	"fmt"
	"slices"
	"strings"
)

// decodeAccesses decodes a list of reads and writes, but not the lists that were read. Elle shortens the read
// [:r x nil] to [:r x].
func decodeAccesses(v Value) (all []access, ok bool) {
	if v.kind != KindList || v.text != "[]" && !strings.HasPrefix(v.text, "[[") {
		return nil, false
	}
	list, _ := v.Elems()
	all = make([]access, len(list))
	for i, step := range list {
		parts, _ := step.Elems()
		if len(parts) == 2 && keyText(parts[0]) == "r" {
			parts = append(parts, Nil)
		}
		if len(parts) != 3 || !slices.Contains(stepNames, keyText(parts[0])) {
			return nil, false
		}
		all[i] = access{kind: keyText(parts[0]), key: keyText(parts[1]), value: parts[2]}
	}
	return all, true
}

func isRead(s access) bool { return s.kind == "r" }

// isAnswerTo reports whether a step of an answer repeats one of the call, except for the value that it read.
func (s access) isAnswerTo(asked access) bool {
	return s.kind == asked.kind && s.key == asked.key && (isRead(s) || s.value == asked.value)
}

// decode returns the steps of an operation, with the values read if they are known. It reports false if the operation
// is no transaction.
func (t *txnHistory) decode(i int) (steps []access, ok bool) {
	op := &t.h.Ops[i]
	asked, hasCall := decodeAccesses(op.Input)
	answered, hasAnswer := decodeAccesses(op.Output)
	switch {
	case !hasCall:
		return answered, len(answered) > 0
	case hasAnswer && slices.EqualFunc(answered, asked, access.isAnswerTo):
		return answered, true
	case op.Output.IsNil(): // the answer repeats the call
		return asked, true
	case op.Output.Kind() == KindList || slices.ContainsFunc(asked, isRead): // writes need only an acknowledgement
		text := fmt.Sprintf("T%d asked for %s, but the answer is %s",
			i, shorten(op.Input.String(), 80), shorten(op.Output.String(), 80))
		t.wrong = append(t.wrong, txnFault{foreignAnswer, text, []int{i}, ""})
	}
	return slices.DeleteFunc(asked, isRead), true
}

// elements returns the elements of a list that was read, and those that earlier calls may not have returned. Most
// reads repeat or extend the previous one. They share its memory, and only their end is parsed.
func (k *txnKey) elements(read Value) (all, added []Value) {
	if read.kind != KindList {
		return nil, nil
	}
	if read.text == k.lastText {
		return slices.Clip(k.lastList), nil
	}
	if len(k.lastList) > 0 {
		rest, extends := strings.CutPrefix(read.text, k.lastText[:len(k.lastText)-1])
		if extends && rest[0] == ' ' {
			if added, ok := plainElems(rest[1 : len(rest)-1]); ok {
				k.lastText, k.lastList = read.text, append(k.lastList, added...)
				return slices.Clip(k.lastList), added
			}
		}
	}
	all, _ = read.Elems()
	known := 0
	for known < min(len(all), len(k.lastList)) && all[known] == k.lastList[known] {
		known++
	}
	if known < len(all) {
		k.lastText, k.lastList = read.text, slices.Clip(all)
	}
	return all, all[known:]
}

// addOverwrites adds the order of a register's writes that single transactions show. A transaction overwrites the
// version that it has read. If it then reads the version of another one, that one has overwritten it.
func (t *txnHistory) addOverwrites(g txnGraph) {
	for i := range t.initial {
		last := map[string]int{} // by key: the writer of the version that the transaction saw last
		for _, s := range t.txns[i].steps {
			source, written := t.source[keyValue{s.key, s.value}]
			k := t.byKey[s.key]
			if !written || k.isList || isRead(s) && source.txn == i {
				continue
			}
			if before, ok := last[s.key]; ok && (before == i || source.txn == i) {
				g.add(before, txnEdge{to: int32(source.txn), kind: edgeWW, key: k})
			}
			last[s.key] = source.txn
		}
	}
}
