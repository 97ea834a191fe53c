package checker

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/orrery-sim/orrery/checker/internal/format"
)

// readEDN reads a history in EDN. The file contains one map per line, or a single vector or list of
// maps. Jepsen's JSON files have the same structure.
func readEDN(in *bufio.Reader, o ReadOptions, p *format.Problems) (History, error) {
	head, _ := in.Peek(1 << 10)
	r := &jepsenReader{p: p, o: o, own: ownComment.Match(head)}
	format.Records(in, o.Format == FormatJepsenJSON, p, r.record)
	return r.finish(), nil
}

// WriteEDN writes h like Jepsen's history.edn: one map per line, ordered by time. Other tools can
// read it. [Read] restores the same operations, with the help of two extra fields:
//
//   - :client is the client's name, if it is not the process number. In Jepsen, a process never
//     continues after an unknown outcome. So the client continues as a new process.
//   - :output is the answer, if :value can't express it.
//
// Meta is written as comments. For an untimed history, times are omitted. WriteEDN returns an error
// if [History.Validate] rejects h or if writing to w fails.
func WriteEDN(w io.Writer, h History) error {
	if err := h.Validate(); err != nil {
		return err
	}
	out := bufio.NewWriter(w)
	names := make([]string, 0, len(h.Meta))
	for name := range h.Meta {
		names = append(names, name)
	}
	slices.Sort(names)
	for _, name := range names {
		fmt.Fprintf(out, "; %s %s\n", quoteEDN(name), quoteEDN(h.Meta[name]))
	}
	e := newEDNWriter(&h)
	events := e.events()
	if len(names) == 0 && !h.Untimed && needsExactTimes(events) {
		fmt.Fprintln(out, exactTimes)
	}
	faults := slices.Clone(h.Nemesis)
	slices.SortStableFunc(faults, func(a, b NemesisEvent) int { return cmp.Compare(a.At, b.At) })
	for _, event := range events {
		for ; len(faults) > 0 && faults[0].At <= event.at; faults = faults[1:] {
			fmt.Fprintln(out, faults[0].edn())
		}
		if _, err := out.Write(append(e.line(event), '\n')); err != nil {
			return err
		}
	}
	for _, f := range faults {
		fmt.Fprintln(out, f.edn())
	}
	return out.Flush()
}

// edn formats the event like Jepsen. The text contains a name and often a value.
func (e NemesisEvent) edn() string {
	name, value, _ := strings.Cut(e.Text, " ")
	if v, err := ParseValue(value); value != "" && (err != nil || v.String() != value) {
		name, value = e.Text, ""
	}
	return fmt.Sprintf("{:type :info, :f %s, :value %s, :time %d, :process :nemesis}", nameText(name), cmp.Or(value, "nil"), e.At)
}

// ednWriter writes the events of a history.
type ednWriter struct {
	h         *History
	keys      keyForm
	processes []int64          // by operation
	current   map[string]int64 // by client: its current process
	free      int64            // the next unused process number
	buf       []byte
}

func newEDNWriter(h *History) *ednWriter {
	e := &ednWriter{h: h, processes: make([]int64, len(h.Ops)), current: make(map[string]int64)}
	keyed, ambiguous := false, len(h.Ops) > 0
	for i := range h.Ops {
		op := &h.Ops[i]
		keyed = keyed || op.Key != ""
		ambiguous = ambiguous && looksKeyed(op.Op, op.Input)
		if n, ok := processNumber(op.Client); ok {
			e.free = max(e.free, n+1)
			e.current[op.Client] = n
		}
	}
	// If no key is written, arguments that look like a pair would be read as key and value.
	if keyed || ambiguous {
		e.keys = keyPairs
		if slices.ContainsFunc(h.Ops, func(op Operation) bool { return !looksKeyed(op.Op, List(Int(0), op.Input)) }) {
			e.keys = keyFields
		}
	}
	return e
}

// keyForm says how the keys of a history are written.
type keyForm uint8

const (
	noKeys    keyForm = iota
	keyPairs          // as Jepsen does: :value [key value]
	keyFields         // in a :key field, if the reader would not recognize such pairs
)

// ednEvent is the call or the return of an operation.
type ednEvent struct {
	at      int64
	i       int
	returns bool
}

// events returns all calls and returns, sorted by time. Events at the same instant have this order:
//   - returns, so that the client can continue;
//   - operations that return at the instant of their call;
//   - calls with unknown outcome;
//   - other calls.
func (e *ednWriter) events() []ednEvent {
	all := make([]ednEvent, 0, 2*len(e.h.Ops))
	for i := range e.h.Ops {
		op := &e.h.Ops[i]
		all = append(all, ednEvent{op.Call, i, false})
		if op.Return != Never {
			all = append(all, ednEvent{op.Return, i, true})
		}
	}
	phase := func(m ednEvent) int {
		op := &e.h.Ops[m.i]
		switch {
		case op.Call == op.Return:
			return 1
		case m.returns:
			return 0
		case op.Outcome == OutcomeUnknown:
			return 2
		}
		return 3
	}
	slices.SortFunc(all, func(a, b ednEvent) int {
		return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(phase(a), phase(b)),
			cmp.Compare(a.i, b.i), compareBool(a.returns, b.returns))
	})
	return all
}

// process returns the process number for a call. After an unknown outcome, the client gets a new
// process.
func (e *ednWriter) process(i int) int64 {
	op := &e.h.Ops[i]
	n, ok := e.current[op.Client]
	if !ok {
		n = e.free
		e.free++
		e.current[op.Client] = n
	}
	if op.Outcome == OutcomeUnknown {
		delete(e.current, op.Client)
	}
	return n
}

// line formats an event. The fields are in the same order as in Jepsen.
func (e *ednWriter) line(m ednEvent) []byte {
	op := &e.h.Ops[m.i]
	kind, value, output := "invoke", op.Input, Nil
	hasOutput := false
	if m.returns {
		kind, value, output, hasOutput = completion(op)
	} else {
		e.processes[m.i] = e.process(m.i)
	}
	b := append(e.buf[:0], "{:type :"+kind+", :f "...)
	b = append(b, nameText(op.Op)...)
	b = append(b, ", :value "...)
	switch e.keys {
	case noKeys:
		b = append(b, value.String()...)
	case keyPairs:
		b = append(b, "["+ednKey(op.Key)+" "+value.String()+"]"...)
	case keyFields:
		b = append(b, value.String()+", :key "+ednKey(op.Key)...)
	}
	if hasOutput {
		b = append(b, ", :output "+output.String()...)
	}
	if !e.h.Untimed {
		b = strconv.AppendInt(append(b, ", :time "...), m.at, 10)
	}
	process := e.processes[m.i]
	b = strconv.AppendInt(append(b, ", :process "...), process, 10)
	if strconv.FormatInt(process, 10) != op.Client {
		b = append(b, ", :client "+quoteEDN(op.Client)...)
	}
	if op.Node != "" {
		b = append(b, ", :node "+quoteEDN(op.Node)...)
	}
	if m.returns && op.Error != "" {
		b = append(b, ", :error "+quoteEDN(op.Error)...)
	}
	index := op.CallEvent
	if m.returns {
		index = op.ReturnEvent
	}
	if index != 0 {
		b = strconv.AppendUint(append(b, ", :index "...), index, 10)
	}
	e.buf = append(b, '}')
	return e.buf
}

// completion returns the fields that describe the end of an operation. The function settle reads
// them.
func completion(op *Operation) (kind string, value, output Value, hasOutput bool) {
	done, isBool := op.Output.Bool()
	switch {
	case op.Outcome == OutcomeUnknown:
		return "info", op.Input, Nil, false
	case op.Outcome == OutcomeFailed:
		return "fail", op.Input, Nil, false
	case refusable(op.Op) && isBool && !done:
		return "fail", op.Input, op.Output, true
	case answers(op.Op):
		return "ok", op.Output, Nil, op.Output.IsNil() && isTransaction(op.Input)
	}
	value = op.Input
	if !op.Output.IsNil() && !isBool && !repeatsArgument(op.Op) {
		value = op.Output
	}
	return "ok", value, op.Output, usualOutput(op, value) != op.Output
}

// nameText returns a name as a keyword if possible, and otherwise as a quoted text.
func nameText(name string) string {
	for _, r := range name {
		plain := 'a' <= r && r <= 'z' || 'A' <= r && r <= 'Z' || '0' <= r && r <= '9'
		if !plain && !strings.ContainsRune("-_*+!?.<>=", r) {
			return quoteEDN(name)
		}
	}
	if name == "" {
		return `""`
	}
	return ":" + name
}

// ednKey formats a key like Jepsen: numbers stay numbers.
func ednKey(key string) string {
	if n, err := strconv.ParseInt(key, 10, 64); err == nil && strconv.FormatInt(n, 10) == key {
		return key
	}
	return quoteEDN(key)
}
