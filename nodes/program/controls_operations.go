package program

import (
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

// operationControl plants a fault in the operations of a workload. It works for any session: HTTP, a client program or Maelstrom.
func operationControl(c scenarios.Control, kind string) scenarios.Control {
	storesNothing := kind == "echo" || kind == "unique-ids"
	if storesNothing || c.Name == staleRead.Name && (kind == "lock" || kind == "request") {
		return c
	}
	c.Plant = func(r *scenarios.Run) func() scenarios.Planted {
		o := &operationPlant{kind: kind, answers: map[workload.Op]checker.Value{}, offsets: map[string]int64{}, holders: map[string]string{}}
		intercept(r, map[string]interceptor{lostWrite.Name: o.lose, runsTwice.Name: o.repeat, staleRead.Name: o.replay}[c.Name])
		return func() scenarios.Planted { return o.result(idleNotes[c.Name]) }
	}
	return c
}

// operationPlant is one control in one run.
type operationPlant struct {
	plantCount
	kind    string
	answers map[workload.Op]checker.Value // the last true answer to each read
	offsets map[string]int64              // of the next message in each log
	holders map[string]string             // of locks
}

// stepVerbs returns what the steps of a transaction do, such as :r, :w or :append.
func stepVerbs(op workload.Op) (verbs []string) {
	steps, _ := op.Input.Elems()
	for _, step := range steps {
		parts, _ := step.Elems()
		verbs = append(verbs, parts[0].String())
	}
	return verbs
}

func isRead(op workload.Op) bool {
	if op.Name == "txn" {
		return !slices.ContainsFunc(stepVerbs(op), func(verb string) bool { return verb != ":r" })
	}
	return slices.Contains([]string{"read", "get", "dequeue", "poll", "list_committed_offsets"}, op.Name)
}

func (o *operationPlant) counts() bool { return o.kind == "g-counter" || o.kind == "pn-counter" }

func (o *operationPlant) isWrite(op workload.Op) bool {
	addsNothing := o.counts() && op.Input == checker.Int(0)
	return !isRead(op) && !addsNothing
}

// isIdempotent reports whether a write has the same effect if it runs twice in a row.
func (o *operationPlant) isIdempotent(op workload.Op) bool {
	switch op.Name {
	case "add":
		return !o.counts()
	case "txn":
		return !slices.Contains(stepVerbs(op), ":append")
	}
	return slices.Contains([]string{"write", "cas", "acquire", "release", "broadcast", "commit_offsets"}, op.Name)
}

// lose confirms some writes without sending them.
func (o *operationPlant) lose(p *sim.Proc, s workload.Session, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	if o.isWrite(op) && o.draws(p) {
		if answer, valid := o.confirmation(p, s, op, timeout); valid {
			o.hit(p)
			return answer, checker.OutcomeOK
		}
	}
	answer, outcome := s.Do(p, op, timeout)
	switch offset, isNumber := answer.Int(); {
	case op.Name == "send" && isNumber:
		o.offsets[op.Key] = max(o.offsets[op.Key], offset+1)
	case op.Name == "acquire" && answer == checker.Bool(true):
		o.holders[op.Key] = p.Node().Name()
	case op.Name == "release" && o.holders[op.Key] == p.Node().Name():
		delete(o.holders, op.Key)
	}
	return answer, outcome
}

// confirmation returns the answer of a server that does a write and then forgets it. Any other answer would be wrong
// by itself, so a check would notice the answer and not the loss.
func (o *operationPlant) confirmation(p *sim.Proc, s workload.Session, op workload.Op, timeout time.Duration) (checker.Value, bool) {
	switch op.Name {
	case "add-and-get", "cas":
		now, outcome := s.Do(p, workload.Op{Name: "read", Key: op.Key}, timeout)
		if pair, isPair := op.Input.Elems(); isPair {
			return checker.Bool(true), outcome == checker.OutcomeOK && now == pair[0]
		}
		count, isNumber := now.Int()
		more, _ := op.Input.Int()
		return checker.Int(count + more), outcome == checker.OutcomeOK && (isNumber || now.IsNil())
	case "send":
		next, known := o.offsets[op.Key]
		return checker.Int(next), known
	case "txn":
		return op.Input, !slices.Contains(stepVerbs(op), ":r")
	case "release":
		if o.holders[op.Key] != p.Node().Name() {
			return checker.Nil, false
		}
		delete(o.holders, op.Key)
		return checker.Bool(true), true
	}
	return checker.Nil, op.Name != "acquire"
}

// repeat sends some writes again after they have succeeded. The client gets the first answer.
func (o *operationPlant) repeat(p *sim.Proc, s workload.Session, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	answer, outcome := s.Do(p, op, timeout)
	isRefused := answer == checker.Bool(false) // such as a lock that is taken: a repeat would be its first effect
	if outcome != checker.OutcomeOK || isRefused || !o.isWrite(op) || !o.draws(p) {
		return answer, outcome
	}
	o.begin(p)
	switch again, outcome := s.Do(p, op, timeout); {
	case outcome != checker.OutcomeOK:
	case o.isIdempotent(op):
		o.harmless("the writes of this workload have the same effect if they run twice")
	default:
		hasUniqueValue := op.Name == "enqueue" || op.Name == "send" || op.Name == "txn"
		o.repeated(p, hasUniqueValue && again == answer)
	}
	return answer, checker.OutcomeOK
}

// replay gives some reads the answer that the same read has got before, if that differs from the true one.
func (o *operationPlant) replay(p *sim.Proc, s workload.Session, op workload.Op, timeout time.Duration) (checker.Value, checker.Outcome) {
	answer, outcome := s.Do(p, op, timeout)
	if outcome != checker.OutcomeOK || !isRead(op) {
		return answer, outcome
	}
	earlier, known := o.answers[op]
	o.answers[op] = answer
	if known && earlier != answer && o.draws(p) {
		o.hit(p)
		return earlier, outcome
	}
	return answer, outcome
}
