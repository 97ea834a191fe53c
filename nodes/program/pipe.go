package program

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/program/internal/wasm"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

// pipe exchanges lines of JSON with a client program. Package internal/base/serve/loop is the other end.
type pipe struct {
	process wasm.Process
	ready   bool
	asked   int               // the last id
	open    map[int]*question // by id
	changed sim.Cond
}

// question is an operation that the program has got.
type question struct {
	op    workload.Op
	reply *reply // nil until it comes
}

type reply struct {
	outcome checker.Outcome
	value   checker.Value
	server  string
	err     error
}

var (
	errNotReady = errors.New("the client program is not ready")
	errEnded    = errors.New("the client program has ended")
)

func newPipe() *pipe { return &pipe{open: map[int]*question{}} }

// run runs a program to its end, and returns its exit status.
func (s *pipe) run(p *sim.Proc, code *wasm.Program, o wasm.Options) uint32 {
	o.Started = func(process wasm.Process) { s.process = process }
	status := code.Run(p, o, func(line string) {
		if err := s.receive(line); err != nil {
			p.Fail("program", "the client program on %s answered %q: %v. It was running%s", p.Node().Name(), clip(line), err, s.lastLines())
		}
		s.changed.Broadcast()
	})
	p.Print(fmt.Sprintf("exit status %d", status))
	s.ready = false
	for _, q := range s.open { // order-free: each gets the same
		if q.reply == nil {
			q.reply = &reply{outcome: checker.OutcomeUnknown, err: errEnded}
		}
	}
	s.changed.Broadcast()
	return status
}

// lastLines ends a sentence about the program.
func (s *pipe) lastLines() string {
	if s.process == (wasm.Process{}) {
		return " and has not started"
	}
	return s.process.LastLines()
}

func (s *pipe) awaitReady(p *sim.Proc, limit time.Duration) bool {
	return s.await(p, p.Elapsed()+limit, func() bool { return s.ready })
}

// await waits until done is true, or until a time on the clock of the node.
func (s *pipe) await(p *sim.Proc, end time.Duration, done func() bool) bool {
	for !done() && p.Elapsed() < end {
		s.changed.WaitTimeout(p, end-p.Elapsed())
	}
	return done()
}

// ask sends an operation and waits for its result.
func (s *pipe) ask(p *sim.Proc, op workload.Op, timeout time.Duration) reply {
	end := p.Elapsed() + timeout
	if !s.awaitReady(p, timeout) {
		return reply{outcome: checker.OutcomeFailed, err: errNotReady}
	}
	s.asked++
	id, q := s.asked, &question{op: op}
	s.open[id] = q
	defer delete(s.open, id)
	left := (end - p.Elapsed()) / 10 * 9 // so that the error of the library arrives in time
	line, err := json.Marshal(map[string]any{
		"id": id, "client": p.Node().Name(), "f": op.Name, "key": op.Key, "value": inputOf(op), "timeout": left,
	})
	if err != nil {
		panic(fmt.Sprintf("program: %v", err)) // workloads draw only numbers and lists
	}
	s.process.Send(line)
	if !s.await(p, end, func() bool { return q.reply != nil }) {
		return reply{outcome: checker.OutcomeUnknown, err: sim.ErrTimeout}
	}
	return *q.reply
}

func inputOf(op workload.Op) any {
	if op.Name != "txn" {
		return op.Input
	}
	var steps [][]any
	for _, step := range workload.Steps(op.Input) {
		steps = append(steps, []any{stepName(step), step.Key, step.Value})
	}
	return steps
}

func stepName(step workload.Step) string {
	if step.Writes {
		return "append"
	}
	return "r"
}

// receive reads a line of the program. The error says why it is nonsense.
func (s *pipe) receive(line string) error {
	var result struct {
		ID                  int
		Type, Error, Server string
		Value               json.RawMessage
	}
	if strings.TrimSpace(line) == "" {
		return nil
	}
	if json.Unmarshal([]byte(line), &result) != nil {
		return errors.New(`expected a result such as {"id":1,"type":"ok"}, and logs on the standard error`)
	}
	outcome, known := map[string]checker.Outcome{
		"ok": checker.OutcomeOK, "fail": checker.OutcomeFailed, "info": checker.OutcomeUnknown,
	}[result.Type]
	q := s.open[result.ID]
	switch {
	case result.Type == "ready":
		s.ready = true
		return nil
	case !known:
		return errors.New("expected the type ready, ok, fail or info")
	case result.ID < 1 || result.ID > s.asked:
		return errors.New("expected the id of an operation")
	case q == nil: // it has timed out
		return nil
	case q.reply != nil:
		return errors.New("expected only one result of each operation")
	}
	q.reply = &reply{outcome: outcome, server: clip(result.Server)}
	if outcome != checker.OutcomeOK {
		if result.Error != "" {
			q.reply.err = errors.New(clip(result.Error))
		}
		return nil
	}
	var err error
	q.reply.value, err = outputOf(q.op, result.Value)
	return err
}

// outputOf returns the value of a successful operation. A result that leaves out a needed value must not pass as nil.
func outputOf(op workload.Op, raw json.RawMessage) (checker.Value, error) {
	var decoded any
	decoder := json.NewDecoder(bytes.NewReader(raw))
	decoder.UseNumber()
	given := decoder.Decode(&decoded) == nil
	v := valueOf(decoded)
	expect := func(ok bool, what string) (checker.Value, error) {
		if !ok {
			return checker.Nil, fmt.Errorf("expected %s as the value of %s", what, op.Name)
		}
		return v, nil
	}
	switch op.Name {
	case "read", "dequeue":
		return expect(given, "data or null")
	case "add-and-get":
		_, ok := v.Int()
		return expect(ok, "the new count")
	case "cas", "acquire", "release":
		_, ok := v.Bool()
		return expect(ok, "true or false")
	case "txn":
		var ok bool
		v, ok = transactionOf(op, v)
		return expect(ok, "the same steps, with a list or null in each read,")
	}
	return checker.Nil, nil
}

// valueOf converts JSON. Workloads write only whole numbers, and many servers return them as texts.
func valueOf(decoded any) checker.Value {
	switch x := decoded.(type) {
	case nil:
		return checker.Nil
	case bool:
		return checker.Bool(x)
	case []any:
		var list []checker.Value
		for _, item := range x {
			list = append(list, valueOf(item))
		}
		return checker.List(list...)
	}
	text := fmt.Sprint(decoded)
	if n, err := strconv.ParseInt(text, 10, 64); err == nil && strconv.FormatInt(n, 10) == text {
		return checker.Int(n)
	}
	return checker.String(text)
}

// transactionOf returns the steps of an operation with the lists that the program has read.
func transactionOf(op workload.Op, answer checker.Value) (checker.Value, bool) {
	steps := workload.Steps(op.Input)
	answers, _ := answer.Elems()
	if len(answers) != len(steps) {
		return checker.Nil, false
	}
	for i, step := range steps {
		parts, _ := answers[i].Elems()
		if len(parts) != 3 || parts[0] != checker.String(stepName(step)) || parts[1] != checker.String(step.Key) {
			return checker.Nil, false
		}
		if step.Writes {
			continue
		}
		list, isList := parts[2].Elems()
		if !isList && !parts[2].IsNil() {
			return checker.Nil, false
		}
		steps[i].Value = checker.List(list...)
	}
	return workload.Transaction(steps), true
}

// clip shortens a text of the program for reports.
func clip(text string) string {
	const most = 160
	if runes := []rune(text); len(runes) > most {
		return string(runes[:most]) + "..."
	}
	return text
}
