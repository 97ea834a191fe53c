package format

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/orrery-sim/orrery/internal/base/textfile"
)

// Field is one member of a JSON object.
type Field struct {
	Name     string
	At       Position // of the value
	Value    Node
	IsObject bool
	Meta     map[string]string // the value, if it is an object that contains only texts
}

// JSONObject parses the line with this number, which must be one object.
func JSONObject(text []byte, number int) ([]Field, *Error) {
	s := &jsonScanner{text: text, number: number, dec: json.NewDecoder(bytes.NewReader(text))}
	s.dec.UseNumber()
	return s.object()
}

// jsonScanner reads the tokens of a line and tracks their positions.
type jsonScanner struct {
	text   []byte
	number int // of the line
	dec    *json.Decoder
}

// place returns the position of the next token.
func (s *jsonScanner) place() Position {
	i := int(s.dec.InputOffset())
	for i < len(s.text) && strings.IndexByte(" \t\r,:", s.text[i]) >= 0 {
		i++
	}
	return At(s.number, i+1)
}

func (s *jsonScanner) next() (json.Token, Position, *Error) {
	at := s.place()
	token, err := s.dec.Token()
	if err == nil {
		return token, at, nil
	}
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return nil, at, &Error{At: At(s.number, len(s.text)+1), Text: "the line ends in the middle of an object", End: true}
	}
	if r, _ := utf8.DecodeRune(s.text[at.Column-1:]); textfile.Invisible(r) != "" {
		return nil, at, &Error{At: at, Text: textfile.Invisible(r) + " outside of quotes, expected a plain space"}
	}
	return nil, at, &Error{At: at, Text: "no JSON: " + err.Error()}
}

// object reads the only object of the line.
func (s *jsonScanner) object() ([]Field, *Error) {
	if !utf8.Valid(s.text) {
		return nil, &Error{At: At(s.number, 1), Text: "the line is not UTF-8"}
	}
	token, at, problem := s.next()
	if problem != nil {
		return nil, problem
	}
	if token != json.Delim('{') {
		return nil, &Error{At: at, Text: "expected an object: one operation per line"}
	}
	fields, problem := s.members()
	if problem != nil {
		return nil, problem
	}
	if at := s.place(); at.Column <= len(s.text) {
		return nil, &Error{At: at, Text: "more after the object, expected the end of the line"}
	}
	return fields, nil
}

// members reads the fields of an object after its opening brace, up to the closing one.
func (s *jsonScanner) members() ([]Field, *Error) {
	var fields []Field
	for {
		token, at, problem := s.next()
		if problem != nil {
			return nil, problem
		}
		name, isName := token.(string)
		if !isName {
			return fields, nil // the closing brace: the decoder allows nothing else
		}
		if slices.ContainsFunc(fields, func(f Field) bool { return f.Name == name }) {
			return nil, &Error{At: at, Text: fmt.Sprintf("field %q for the second time", Shorten(name, 40))}
		}
		f := Field{Name: name, At: s.place()}
		if f.Value, f.IsObject, problem = s.value(&f, 0); problem != nil {
			return nil, problem
		}
		fields = append(fields, f)
	}
}

// value reads a value. An object is only a value if it has the form {"edn": text}. Other objects
// are skipped, but f.Meta keeps those that contain only texts.
func (s *jsonScanner) value(f *Field, depth int) (v Node, isObject bool, problem *Error) {
	token, at, problem := s.next()
	if problem != nil {
		return Node{}, false, problem
	}
	if depth > MaxValue {
		return Node{}, false, &Error{At: at, Text: fmt.Sprintf("nested deeper than %d", MaxValue)}
	}
	switch t := token.(type) {
	case nil:
		return Node{}, false, nil
	case bool:
		return boolean(t), false, nil
	case string:
		return Node{Kind: String, Text: t}, false, nil
	case json.Number:
		if n, err := t.Int64(); err == nil {
			return Node{Kind: Int, Num: n}, false, nil
		}
		return Node{Kind: Atom, Text: t.String()}, false, nil
	case json.Delim:
		if t == '[' {
			return s.list(f, depth)
		}
	}
	return s.ednObject(f, depth)
}

func (s *jsonScanner) list(f *Field, depth int) (v Node, isObject bool, problem *Error) {
	var elems []Node
	for s.dec.More() {
		e, inner, problem := s.value(f, depth+1)
		if problem != nil {
			return Node{}, false, problem
		}
		isObject = isObject || inner
		elems = append(elems, e)
	}
	_, _, problem = s.next()
	return Node{Kind: Vector, Kids: elems}, isObject, problem
}

// ednObject reads an object after its opening brace. If it is {"edn": text}, ednObject returns the
// value that the text describes.
func (s *jsonScanner) ednObject(f *Field, depth int) (v Node, isObject bool, problem *Error) {
	meta := make(map[string]string)
	textsOnly := true
	var at Position
	for s.dec.More() {
		name, _, problem := s.next()
		if problem != nil {
			return Node{}, false, problem
		}
		at = s.place()
		v, _, problem := s.value(&Field{}, depth+1)
		if problem != nil {
			return Node{}, false, problem
		}
		text, isText := v.Text, v.Kind == String
		textsOnly = textsOnly && isText
		meta[fmt.Sprint(name)] = text
	}
	if _, _, problem := s.next(); problem != nil {
		return Node{}, false, problem
	}
	if text, ok := meta["edn"]; ok && len(meta) == 1 && textsOnly && f.Name != "meta" {
		p := newEDNParser(strings.NewReader(text), int64(len(text)))
		p.maxDepth = MaxValue - depth
		n, err := p.single()
		if err != nil {
			return Node{}, false, &Error{At: at, Text: "edn: " + err.Error()}
		}
		return n, false, nil
	}
	if textsOnly && depth == 0 {
		f.Meta = meta
	}
	return Node{}, true, nil
}

func boolean(is bool) Node {
	if is {
		return Node{Kind: Bool, Num: 1}
	}
	return Node{Kind: Bool}
}
