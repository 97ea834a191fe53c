package checker

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/orrery-sim/orrery/checker/internal/format"
	"github.com/orrery-sim/orrery/internal/base/escape"
)

// Kind is the type of a [Value].
type Kind uint8

// The kinds of values. They sort in this order.
const (
	KindNil    Kind = iota // no value, for example an absent key, an empty queue or no argument
	KindBool               // true or false
	KindInt                // a 64-bit signed integer
	KindString             // text
	KindList               // a sequence of values; a set is a list in sorted order
	KindOther              // any other EDN value, stored as canonical text
)

// A Value is an argument or an answer of an operation. Values are immutable and can be compared
// with ==, whatever file or program they come from. The zero Value is nil.
type Value struct {
	kind Kind
	num  int64
	text string // the text itself for KindString, canonical EDN for KindList and KindOther
}

// Nil is the zero Value. It stands for an absent value.
var Nil = Value{}

// Int returns an integer.
func Int(n int64) Value { return Value{kind: KindInt, num: n} }

// String returns a text.
func String(s string) Value { return Value{kind: KindString, text: s} }

// Bool returns a truth value.
func Bool(b bool) Value {
	if b {
		return Value{kind: KindBool, num: 1}
	}
	return Value{kind: KindBool}
}

// List returns a sequence of values.
func List(elems ...Value) Value {
	b := append(make([]byte, 0, 512), '[') // most lists fit on the stack
	for i, e := range elems {
		if i > 0 {
			b = append(b, ' ')
		}
		if e.kind == KindInt {
			b = strconv.AppendInt(b, e.num, 10)
		} else {
			b = append(b, e.String()...)
		}
	}
	return Value{kind: KindList, text: string(append(b, ']'))}
}

// other returns a value of KindOther with this EDN text.
func other(canonical string) Value { return Value{kind: KindOther, text: canonical} }

// ParseValue reads a value from EDN text, for example `7`, `"a"`, `[3 0]` or `:timed-out`. An error
// names the column of the problem.
func ParseValue(text string) (Value, error) {
	if text == "nil" {
		return Nil, nil
	}
	if len(text) < format.MaxNodes && isIntegerList(text) {
		return Value{kind: KindList, text: text}, nil
	}
	n, err := format.Parse(text)
	if err != nil {
		return Nil, err
	}
	return formValue(&n), nil
}

// Kind returns the type of v.
func (v Value) Kind() Kind { return v.kind }

// IsNil reports whether v is nil.
func (v Value) IsNil() bool { return v.kind == KindNil }

// Int returns the integer that v holds, and whether it holds one.
func (v Value) Int() (n int64, ok bool) { return v.num, v.kind == KindInt }

// Bool returns the truth value that v holds, and whether it holds one.
func (v Value) Bool() (b, ok bool) { return v.kind == KindBool && v.num == 1, v.kind == KindBool }

// Text returns the text that v holds, and whether it holds one.
func (v Value) Text() (s string, ok bool) {
	if v.kind != KindString {
		return "", false
	}
	return v.text, true
}

// Elems returns the values in a list, and whether v is a list.
func (v Value) Elems() (elems []Value, ok bool) {
	if v.kind != KindList {
		return nil, false
	}
	if elems, ok := plainElems(v.text[1 : len(v.text)-1]); ok {
		return elems, true
	}
	n, err := format.ParseUnlimited(v.text)
	if err != nil {
		// List or the EDN reader wrote this text, so it must be valid.
		panic("checker: list value with broken text " + v.text)
	}
	elems = make([]Value, len(n.Kids))
	for i, kid := range n.Kids {
		elems[i] = formValue(&kid)
	}
	return elems, true
}

// String returns the EDN text of v, which [ParseValue] reads back.
func (v Value) String() string {
	switch v.kind {
	case KindNil:
		return "nil"
	case KindBool:
		return strconv.FormatBool(v.num == 1)
	case KindInt:
		return strconv.FormatInt(v.num, 10)
	case KindString:
		return quoteEDN(v.text)
	default:
		return v.text
	}
}

// compareValues defines a total order of values: by kind, then numbers by size and texts by bytes.
func compareValues(a, b Value) int {
	return cmp.Or(cmp.Compare(a.kind, b.kind), cmp.Compare(a.num, b.num), strings.Compare(a.text, b.text))
}

// sortedSet returns the canonical list of a set: sorted and without duplicates.
func sortedSet(elems []Value) Value {
	slices.SortFunc(elems, compareValues)
	return List(slices.Compact(elems)...)
}

// quoteEDN quotes a string as EDN does. Control characters become \u escapes, which Clojure also
// reads. Bytes that are not UTF-8 become U+FFFD.
func quoteEDN(s string) string {
	var b strings.Builder
	b.Grow(len(s) + 2)
	b.WriteByte('"')
	for _, r := range s {
		switch {
		case r == '"' || r == '\\':
			b.WriteByte('\\')
			b.WriteRune(r)
		case r == '\n':
			b.WriteString(`\n`)
		case r == '\t':
			b.WriteString(`\t`)
		case r == '\r':
			b.WriteString(`\r`)
		case isControl(r):
			b.WriteString(printable(string(r)))
		default:
			b.WriteRune(r)
		}
	}
	b.WriteByte('"')
	return b.String()
}

// printable replaces control characters by \u escapes, so that texts from a history can't break the
// lines of a report.
func printable(s string) string { return escape.Line(s) }

func isControl(r rune) bool { return r < 0x20 || r == 0x7f }

func shorten(s string, n int) string { return format.Shorten(s, n) }

// compareNatural compares names so that client 9 comes before client 10. Whole numbers come first,
// sorted by size. All other names follow, sorted by bytes.
func compareNatural(a, b string) int {
	na, errA := strconv.ParseInt(a, 10, 64)
	nb, errB := strconv.ParseInt(b, 10, 64)
	switch {
	case errA == nil && errB == nil:
		return cmp.Or(cmp.Compare(na, nb), strings.Compare(a, b))
	case errA == nil:
		return -1
	case errB == nil:
		return 1
	}
	return strings.Compare(a, b)
}
