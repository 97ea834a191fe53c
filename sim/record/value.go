package record

import (
	"encoding/hex"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/orrery-sim/orrery/sim"
)

// Part is a value as people read it: a line of text, and the named parts of which it consists.
type Part struct {
	Name  string // such as "reject hint" for the field RejectHint; empty for elements of a list
	Text  string
	Parts []Part // nil if Text says everything
}

// Parts returns the parts of a message or another value. Zeros are left out, except
// numbers in a struct with few fields. So is most of a value that is very large.
func Parts(value any) Part {
	if list, ok := value.([]sim.Field); ok {
		var p Part
		for _, f := range list {
			p.Parts = append(p.Parts, Part{Name: f.Name, Text: f.Value})
		}
		p.join("", "")
		return p
	}
	return (&reader{left: mostParts}).part("", reflect.ValueOf(value), deepest)
}

// Limits for values that contain a megabyte, or themselves.
const (
	deepest   = 6
	mostParts = 300
	mostItems = 40 // of one list
	mostRunes = 200
	small     = 4 // fields
)

// reader reads a value by reflection.
type reader struct{ left int } // number of parts that it may still return

func (r *reader) part(name string, v reflect.Value, depth int) Part {
	p := Part{Name: name}
	for v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface {
		if text, ok := ownText(v); ok || depth == 0 {
			p.Text = text
			return p
		}
		v, depth = v.Elem(), depth-1
	}
	if text, ok := simpleText(v); ok {
		p.Text = text
		return p
	}
	if r.left--; depth <= 0 || r.left < 0 {
		p.Text = "…"
		return p
	}
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			if f := v.Field(i); !f.IsZero() || v.NumField() <= small && (f.CanInt() || f.CanUint()) {
				p.Parts = append(p.Parts, r.part(spaced(v.Type().Field(i).Name), f, depth-1))
			}
		}
		p.join("{", "}")
	case reflect.Map:
		for it := v.MapRange(); it.Next(); {
			p.Parts = append(p.Parts, r.part(r.part("", it.Key(), 1).Text, it.Value(), depth-1))
		}
		slices.SortFunc(p.Parts, func(a, b Part) int { return strings.Compare(a.Name, b.Name) })
		p.join("{", "}")
	default:
		for i := range min(v.Len(), mostItems) {
			p.Parts = append(p.Parts, r.part("", v.Index(i), depth-1))
		}
		if more := v.Len() - mostItems; more > 0 {
			p.Parts = append(p.Parts, Part{Text: fmt.Sprintf("… %d more", more)})
		}
		p.join("[", "]")
	}
	return p
}

// join makes the text of a part from its parts.
func (p *Part) join(begin, end string) {
	var b strings.Builder
	b.WriteString(begin)
	for i, q := range p.Parts {
		if i > 0 {
			b.WriteString(", ")
		}
		b.WriteString(strings.TrimSpace(q.Name + " " + q.Text))
	}
	b.WriteString(end)
	p.Text = b.String()
}

// spaced turns the name of a field into words: "RejectHint" becomes "reject hint".
func spaced(name string) string {
	var b strings.Builder
	before := 'A'
	for _, r := range name {
		if unicode.IsUpper(r) && unicode.IsLower(before) {
			b.WriteByte(' ')
		}
		b.WriteRune(unicode.ToLower(r))
		before = r
	}
	return b.String()
}

// ownText returns the text of a value that describes itself.
func ownText(v reflect.Value) (string, bool) {
	if !v.IsValid() || (v.Kind() == reflect.Pointer || v.Kind() == reflect.Interface) && v.IsNil() {
		return "nothing", true
	}
	if !v.CanInterface() {
		return "…", false
	}
	switch x := v.Interface().(type) {
	case []byte:
		return bytesText(x), true
	case time.Duration:
		return Duration(x), true
	case error:
		return x.Error(), true
	case fmt.Stringer:
		return x.String(), true
	}
	return "…", false
}

// simpleText returns the text of a value without parts.
func simpleText(v reflect.Value) (string, bool) {
	if text, ok := ownText(v); ok {
		return text, true
	}
	switch v.Kind() {
	case reflect.String:
		return quoted(v.String()), true
	case reflect.Struct:
		return "{}", v.NumField() == 0
	case reflect.Slice, reflect.Array:
		if v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Uint8 {
			return bytesText(v.Bytes()), true
		}
		return "[]", v.Len() == 0
	case reflect.Map:
		return "{}", v.Len() == 0
	case reflect.Chan, reflect.Func, reflect.UnsafePointer:
		return v.Type().String(), true
	}
	return fmt.Sprint(v), true
}

// bytesText returns bytes as text, or in hexadecimal if they are none.
func bytesText(b []byte) string {
	readable := utf8.Valid(b)
	for _, r := range string(b[:min(len(b), mostRunes)]) {
		readable = readable && (unicode.IsPrint(r) || r == '\n' || r == '\r' || r == '\t')
	}
	if readable {
		return quoted(string(b))
	}
	const most = 24
	text := hex.EncodeToString(b[:min(len(b), most)])
	if len(b) > most {
		text += "…"
	}
	return fmt.Sprintf("%d bytes %s", len(b), text)
}

// quoted puts a text in quotes if one could not see where it ends.
func quoted(s string) string {
	if r := []rune(s); len(r) > mostRunes {
		return strconv.Quote(string(r[:mostRunes])) + fmt.Sprintf("… %d bytes", len(s))
	}
	if s == "" || strings.ContainsFunc(s, func(r rune) bool { return !unicode.IsGraphic(r) || strings.ContainsRune(` ,"`, r) }) {
		return strconv.Quote(s)
	}
	return s
}
