package checker

import (
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/checker/internal/format"
)

// This file converts the forms of the parsers to values.

// formValue converts any form to a Value.
func formValue(n *format.Node) Value {
	switch n.Kind {
	case format.Nil:
		return Nil
	case format.Bool:
		return Bool(n.Num == 1)
	case format.Int:
		return Int(n.Num)
	case format.String:
		return String(n.Text)
	case format.List, format.Vector:
		return List(formValues(n)...)
	case format.Set:
		return sortedSet(formValues(n))
	default:
		return other(canonicalText(n))
	}
}

func formValues(n *format.Node) []Value {
	values := make([]Value, len(n.Kids))
	for i := range n.Kids {
		values[i] = formValue(&n.Kids[i])
	}
	return values
}

// canonicalText returns the text for a Value of KindOther. Forms with the same meaning get the same
// text, as far as the rules of EDN define that.
func canonicalText(n *format.Node) string {
	switch n.Kind {
	case format.Keyword:
		return ":" + n.Text
	case format.Tagged:
		return "#" + n.Text + " " + formValue(&n.Kids[0]).String()
	case format.Map:
		entries := make([]string, 0, len(n.Kids)/2)
		for i := 0; i+1 < len(n.Kids); i += 2 {
			entries = append(entries, formValue(&n.Kids[i]).String()+" "+formValue(&n.Kids[i+1]).String())
		}
		slices.Sort(entries)
		return "{" + strings.Join(entries, ", ") + "}"
	default:
		return n.Text
	}
}

// formText returns the form as text.
func formText(n *format.Node) string { return formValue(n).String() }

// pairValue returns the form as a value. Tuples of jepsen.independent become pairs, even if they
// are tagged.
func pairValue(n *format.Node) Value {
	if n.Kind == format.Tagged && strings.HasSuffix(strings.ToLower(n.Text), "tuple") {
		return formValue(&n.Kids[0])
	}
	return formValue(n)
}
