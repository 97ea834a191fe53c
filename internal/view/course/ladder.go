package course

import (
	"fmt"
	"slices"
	"strings"
)

// firstHistory is linearizable. Changes of its reads and times reach every rung.
var firstHistory = []Bar{
	{Client: "Ann", Writes: true, Key: "x", Value: 1, From: 0, To: 1},
	{Client: "Ann", Key: "y", From: 3, To: 4},
	{Client: "Ann", Key: "x", Value: 1, From: 7, To: 8},
	{Client: "Bob", Key: "x", Value: 1, From: 2, To: 3},
	{Client: "Bob", Writes: true, Key: "y", Value: 2, From: 5, To: 6},
	{Client: "Bob", Key: "x", Value: 1, From: 8, To: 9},
	{Client: "Cyd", Key: "y", Value: 2, From: 7, To: 8},
	{Client: "Cyd", Key: "x", Value: 1, From: 10, To: 11},
	{Client: "Cyd", Key: "x", Value: 1, From: lateSlot, To: lateSlot + 1},
}

func (b Bar) text() string {
	switch {
	case b.Writes:
		return fmt.Sprintf("writes %s=%d", b.Key, b.Value)
	case b.Value == 0:
		return "reads no " + b.Key
	}
	return fmt.Sprintf("reads %s=%d", b.Key, b.Value)
}

// short is the notation of textbooks: W(x)1 writes 1, and R(x)- reads no value.
func (b Bar) short() string {
	kind, value := "R", "-"
	if b.Writes {
		kind = "W"
	}
	if b.Value != 0 {
		value = fmt.Sprint(b.Value)
	}
	return kind + "(" + b.Key + ")" + value
}

// writtenValue returns the value that a history writes to a key.
func writtenValue(key string) int {
	return firstHistory[slices.IndexFunc(firstHistory, func(b Bar) bool { return b.Writes && b.Key == key })].Value
}

// isVariant reports whether a history is the first one with other times and other results of its reads.
func isVariant(h []Bar) bool {
	if len(h) != len(firstHistory) {
		return false
	}
	for i, b := range h {
		first := firstHistory[i]
		if !b.Writes && (b.Value == 0 || b.Value == writtenValue(first.Key)) {
			first.Value = b.Value
		}
		if first.From < lateSlot && b.From >= 0 && b.From < lateSlot-2 {
			first.From, first.To = b.From, b.From+1
		}
		overlaps := func(other Bar) bool { return other.Client == b.Client && other.From <= b.To && b.From <= other.To }
		if b != first || slices.ContainsFunc(h[:i], overlaps) {
			return false
		}
	}
	return true
}

// moved returns a copy of the history in which operation i has moved to the nearest free slot: earlier if by is -1, and later
// if it is 1. It returns nil if no slot is free.
func moved(h []Bar, i, by int) []Bar {
	h = slices.Clone(h)
	for range lateSlot {
		if h[i].From, h[i].To = h[i].From+by, h[i].To+by; isVariant(h) {
			return h
		}
	}
	return nil
}

func showLadder(v *View, ch *chapter, s State, done Progress) {
	v.Title = "The ladder of consistency models"
	v.Text = []string{"Three clients use the keys x and y. Time runs to the right, and the last read comes much later. " +
		"Move an operation, or change what a read returns. Find a history for each rung: one that it allows, and the next does not."}
	h := s.History
	if !isVariant(h) {
		h = firstHistory
	}
	name := func(b Bar) string { return fmt.Sprintf("%c", 'A'+slices.Index(h, b)) }
	var broken []Bar // the witness of the lowest rung that fails
	rung := ""
	for _, m := range models {
		witness := m.witness(h)
		if witness == nil {
			rung = m.name
			v.say(Good, "%s: %s", m.name, m.rule)
			continue
		}
		var names []string
		for _, b := range witness {
			names = append(names, name(b))
		}
		if v.say(Bad, "%s: %s. Broken by %s.", m.name, m.rule, strings.Join(names, ", ")); broken == nil {
			broken = witness
		}
	}
	countRungs(v, ch, rung, done)
	for i, b := range h {
		shown := b
		if shown.Label = name(b) + " " + b.short(); slices.Contains(broken, b) {
			shown.Mark = Bad
		}
		v.History = append(v.History, shown)
		v.Rows = append(v.Rows, Row{Line: Line{name(b) + "  " + b.Client + " " + b.text(), shown.Mark}, Actions: changes(ch, h, i)})
	}
}

// countRungs notes the rung of this history, and says which are still to find.
func countRungs(v *View, ch *chapter, rung string, done Progress) {
	var open []string
	for _, m := range models {
		if key := ch.key(ladderStep + "/" + m.name); m.name == rung {
			v.Earns = append(v.Earns, key)
		} else if !slices.Contains(done, key) {
			open = append(open, m.name)
		}
	}
	if open == nil {
		v.say(Good, "You have found a history for each rung.")
		v.Earns = append(v.Earns, ch.key(ladderStep))
		return
	}
	v.say("", "Still to find: %s.", strings.Join(open, ", "))
}

func changes(ch *chapter, h []Bar, i int) (actions []Action) {
	add := func(label string, changed []Bar) {
		if changed != nil {
			actions = append(actions, goTo(label, State{Chapter: ch.Name, Step: ladderStep, History: changed}))
		}
	}
	if !h[i].Writes {
		other := slices.Clone(h)
		other[i].Value = writtenValue(h[i].Key) - h[i].Value
		add("Other result", other)
	}
	add("Earlier", moved(h, i, -1))
	add("Later", moved(h, i, 1))
	return actions
}
