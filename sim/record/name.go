package record

import (
	"reflect"
	"strings"

	"github.com/orrery-sim/orrery/sim"
)

// Name returns the name of a message, see [sim.TraceName]. The name of a byte slice is "bytes".
func Name(body any) string {
	if _, raw := body.([]byte); raw {
		return "bytes"
	}
	return sim.TraceName(body)
}

// typeOf returns the type of a value, or of what it points to.
func typeOf(v any) reflect.Type {
	typ := reflect.TypeOf(v)
	for typ.Kind() == reflect.Pointer {
		typ = typ.Elem()
	}
	return typ
}

// Describe returns the name and the content of a message in one line. If the message has a method
// String, that returns the content.
func Describe(body any) string {
	name, content := describe(body)
	return strings.TrimSpace(name + " " + content)
}

// describe returns the name of a message and its content, in at most 200 characters. Values that
// are not structs, such as strings, have no name.
func describe(body any) (name, content string) {
	if body == nil {
		return "", ""
	}
	content = Parts(body).Text
	if _, ok := body.(error); ok {
		name = "error"
	} else if _, fields := body.([]sim.Field); !fields && typeOf(body).Kind() == reflect.Struct {
		name = Name(body)
		content = strings.TrimSpace(strings.TrimPrefix(content, name))
		if strings.HasPrefix(content, "{") {
			content = strings.TrimSuffix(content[1:], "}")
		}
	}
	if r := []rune(content); len(r) > mostRunes {
		content = strings.TrimRight(string(r[:mostRunes-1]), "0123456789") + "…" // a part of a number is another number
	}
	return name, content
}

// label names a message in a sentence: by its name, or by its content if that is short.
func label(body any) string {
	const short = 30
	name, content := describe(body)
	switch {
	case name != "":
		return name
	case content != "" && len(content) <= short:
		return content
	}
	return "message"
}
