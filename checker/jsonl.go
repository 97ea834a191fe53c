package checker

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/orrery-sim/orrery/checker/internal/format"
	"github.com/orrery-sim/orrery/internal/base/words"
)

// jsonVersion is the version of the format, which the header has in its field "history".
const jsonVersion = 1

// WriteJSONL writes a header and then h, one operation per line. The package documentation lists
// the fields.
func WriteJSONL(w io.Writer, h History) error {
	out := bufio.NewWriter(w)
	fmt.Fprintf(out, `{"history":%d,"operations":%d`, jsonVersion, len(h.Ops))
	if h.Untimed {
		out.WriteString(`,"untimed":true`)
	}
	if h.Skipped > 0 {
		fmt.Fprintf(out, `,"skipped":%d`, h.Skipped)
	}
	if len(h.Meta) > 0 {
		meta, err := marshal(h.Meta)
		if err != nil {
			return err
		}
		out.WriteString(`,"meta":`)
		out.Write(meta)
	}
	out.WriteString("}\n")
	var line []byte
	for _, e := range h.Nemesis {
		line = appendJSONString(append(line[:0], `{"nemesis":`...), e.Text)
		fmt.Fprintf(out, "%s,\"at\":%d}\n", line, e.At)
	}
	for i := range h.Ops {
		line = append(h.Ops[i].appendJSON(line[:0]), '\n')
		if _, err := out.Write(line); err != nil {
			return err
		}
	}
	return out.Flush()
}

// marshal works like json.Marshal, but does not escape HTML characters.
func marshal(v any) ([]byte, error) {
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	err := enc.Encode(v)
	return bytes.TrimSuffix(b.Bytes(), []byte("\n")), err
}

func appendJSONString(b []byte, s string) []byte {
	text, err := marshal(s)
	if err != nil {
		panic("checker: a string that JSON cannot hold: " + err.Error()) // impossible: every string can be encoded
	}
	return append(b, text...)
}

// MarshalJSON writes the operation as one line of [WriteJSONL].
func (op Operation) MarshalJSON() ([]byte, error) { return op.appendJSON(nil), nil }

func (op *Operation) appendJSON(b []byte) []byte {
	b = append(b, `{"client":`...)
	if n, err := strconv.ParseInt(op.Client, 10, 64); err == nil && strconv.FormatInt(n, 10) == op.Client {
		b = append(b, op.Client...)
	} else {
		b = appendJSONString(b, op.Client)
	}
	b = appendJSONString(append(b, `,"op":`...), op.Op)
	if op.Key != "" {
		b = appendJSONString(append(b, `,"key":`...), op.Key)
	}
	if !op.Input.IsNil() {
		b = op.Input.appendJSON(append(b, `,"input":`...))
	}
	if !op.Output.IsNil() {
		b = op.Output.appendJSON(append(b, `,"output":`...))
	}
	b = strconv.AppendInt(append(b, `,"call":`...), op.Call, 10)
	if op.Return != Never {
		b = strconv.AppendInt(append(b, `,"return":`...), op.Return, 10)
	}
	b = append(b, `,"outcome":"`+op.Outcome.String()+`"`...)
	if op.Node != "" {
		b = appendJSONString(append(b, `,"node":`...), op.Node)
	}
	if op.Error != "" {
		b = appendJSONString(append(b, `,"error":`...), op.Error)
	}
	if op.CallEvent != 0 {
		b = strconv.AppendUint(append(b, `,"call_event":`...), op.CallEvent, 10)
	}
	if op.ReturnEvent != 0 {
		b = strconv.AppendUint(append(b, `,"return_event":`...), op.ReturnEvent, 10)
	}
	return append(b, '}')
}

// MarshalJSON writes the value as JSON: null, true, 7, "a" or [3,0]. Values that JSON does not have
// are written as {"edn":":text"}.
func (v Value) MarshalJSON() ([]byte, error) { return v.appendJSON(nil), nil }

func (v Value) appendJSON(b []byte) []byte {
	switch v.kind {
	case KindNil:
		return append(b, "null"...)
	case KindBool, KindInt:
		return append(b, v.String()...)
	case KindString:
		return appendJSONString(b, v.text)
	case KindList:
		elems, _ := v.Elems()
		b = append(b, '[')
		for i, e := range elems {
			if i > 0 {
				b = append(b, ',')
			}
			b = e.appendJSON(b)
		}
		return append(b, ']')
	default:
		return append(appendJSONString(append(b, `{"edn":`...), v.text), '}')
	}
}

// readJSONL reads JSON lines one by one.
func readJSONL(in *bufio.Reader, o ReadOptions, p *format.Problems) (History, error) {
	r := &jsonReader{p: p, o: o, announced: -1}
	err := format.Lines(in, p, MaxBytes, func(text []byte, number int, ended bool) bool {
		r.line(text, number, ended)
		return !r.newer
	})
	if err == nil {
		r.checkNumber(len(r.h.Ops))
	}
	return r.h, err
}

// checkNumber compares the number of operations with the one that the header announces.
func (r *jsonReader) checkNumber(n int) {
	if n += r.broken; r.announced < 0 || n == r.announced {
		return
	}
	what := fmt.Sprintf("the header announces %s, the file has %d", words.Count(r.announced, "operation"), n)
	if n < r.announced {
		r.p.Cut(r.headerAt, what)
	} else {
		r.p.Add(r.headerAt, "%s", what)
	}
}

type jsonReader struct {
	h         History
	p         *format.Problems
	o         ReadOptions
	newer     bool // the header has a later version, so the other lines cannot be understood
	seen      bool // a line that is not blank has been read
	broken    int  // number of lines with problems
	announced int  // number of operations according to the header, -1 if unknown
	headerAt  format.Position
}

func (r *jsonReader) line(text []byte, number int, ended bool) {
	if len(bytes.TrimSpace(text)) == 0 {
		return
	}
	fields, err := format.JSONObject(text, number)
	first := !r.seen
	r.seen = true
	switch {
	case err == nil && first && slices.ContainsFunc(fields, func(f format.Field) bool { return f.Name == "history" }):
		r.header(fields, format.At(number, 1))
	case err == nil && slices.ContainsFunc(fields, func(f format.Field) bool { return f.Name == "nemesis" }):
		r.nemesis(fields)
	case err == nil:
		r.operation(fields, format.At(number, 1))
	case err.End && !ended:
		r.p.Cut(err.At, err.Text)
		if !r.o.AllowTruncated {
			r.broken++
		}
	default:
		r.p.Add(err.At, "%s", err.Text)
		r.broken++
	}
}

// nemesis reads an event of the nemesis.
func (r *jsonReader) nemesis(fields []format.Field) {
	var e NemesisEvent
	for _, f := range fields {
		text, isText := formValue(&f.Value).Text()
		at, isInt := formValue(&f.Value).Int()
		switch {
		case f.Name == "nemesis" && isText:
			e.Text = text
		case f.Name == "at" && isInt:
			e.At = at
		default:
			r.p.Add(f.At, "%s in an event of the nemesis: expected nemesis as a text and at in nanoseconds", f.Name)
		}
	}
	r.h.Nemesis = append(r.h.Nemesis, e)
}

func (r *jsonReader) header(fields []format.Field, at format.Position) {
	r.headerAt = at
	for _, f := range fields {
		if f.Name == "history" && f.Value.Num > jsonVersion {
			r.p.Add(f.At, "the history has format %d, and this Orrery reads up to format %d: use a newer Orrery", f.Value.Num, jsonVersion)
			r.newer = true
			return
		}
	}
	for _, f := range fields {
		n, isInt := formValue(&f.Value).Int()
		switch {
		case f.Name == "history" && n == jsonVersion:
		case f.Name == "history":
			r.p.Add(f.At, "history: %s, expected the version %d", formValue(&f.Value), jsonVersion)
		case f.Name == "operations" && isInt && n >= 0 && n <= MaxBytes:
			r.announced = int(n)
		case f.Name == "skipped" && isInt && n >= 0 && n <= MaxBytes:
			r.h.Skipped = int(n)
		case f.Name == "untimed" && formValue(&f.Value).Kind() == KindBool:
			r.h.Untimed, _ = formValue(&f.Value).Bool()
		case f.Name == "meta" && f.Meta != nil:
			r.h.Meta = f.Meta
		default:
			r.p.Add(f.At, "%s in the header: expected history, operations and skipped as whole numbers, untimed as true or false, meta as an object of texts", f.Name)
		}
	}
}

var operationFields = []string{"client", "op", "key", "input", "output", "call", "return", "outcome", "node", "error", "call_event", "return_event"}

// operation converts the fields of a line to an operation.
func (r *jsonReader) operation(fields []format.Field, at format.Position) {
	op := Operation{Return: Never}
	known := r.p.Count()
	has := make(map[string]bool, len(fields))
	for _, f := range fields {
		has[f.Name] = true
		if what := op.set(f); what != "" {
			r.p.Add(f.At, "%s: %s", f.Name, what)
		}
	}
	for _, name := range []string{"client", "op", "call", "outcome"} {
		if !has[name] {
			r.p.Add(at, "no field %q", name)
		}
	}
	if has["outcome"] && !has["return"] && op.Outcome != OutcomeUnknown {
		r.p.Add(at, "no field %q, expected one with outcome %s", "return", op.Outcome)
	}
	if op.Return < op.Call {
		r.p.Add(at, "returns at %d, before its call at %d", op.Return, op.Call)
	}
	if r.p.Count() > known {
		r.broken++
		return
	}
	r.h.Ops = append(r.h.Ops, op)
}

// set sets a field of the operation. It returns what is wrong with the value, or "".
func (op *Operation) set(f format.Field) string {
	if f.IsObject {
		return `an object, expected null, true, false, a whole number, a text, a list or {"edn": text}`
	}
	value := formValue(&f.Value)
	text, isText := value.Text()
	n, isInt := value.Int()
	switch f.Name {
	case "client", "key":
		if n, isInt := wholeNumber(value); isInt { // spreadsheets write 5.0
			text, isText = strconv.FormatInt(n, 10), true
		}
		if !isText || f.Name == "client" && text == "" {
			return "expected a text or a whole number"
		}
		if f.Name == "key" {
			op.Key = text
		} else {
			op.Client = text
		}
	case "node", "error":
		if !isText {
			return "expected a text"
		}
		if f.Name == "node" {
			op.Node = text
		} else {
			op.Error = text
		}
	case "op":
		if op.Op = text; text == "" {
			return "expected what was asked, as a text"
		}
	case "input":
		op.Input = value
	case "output":
		op.Output = value
	case "call", "return":
		if n, isInt = wholeNumber(value); !isInt {
			return "expected nanoseconds as a whole number"
		}
		if f.Name == "call" {
			op.Call = n
		} else {
			op.Return = n
		}
	case "outcome":
		i := slices.Index(outcomeNames, strings.ToLower(text))
		if i < 0 {
			return "expected ok, failed or unknown"
		}
		op.Outcome = Outcome(i)
	case "call_event", "return_event":
		if !isInt || n < 0 {
			return "expected a whole number"
		}
		if f.Name == "call_event" {
			op.CallEvent = uint64(n)
		} else {
			op.ReturnEvent = uint64(n)
		}
	default:
		return fmt.Sprintf("no such field, the nearest is %q", nearest(f.Name, operationFields))
	}
	return ""
}
