package scenarios

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
)

// A failed read contradicts no model. This file finds stores that answer with an error for what they have lost.

// keysOf returns the keys whose data an operation asks for, and those that it changes.
func keysOf(op *checker.Operation) (read, written []string) {
	if op.Op != "txn" {
		if showsData(op) {
			read = []string{op.Key}
		}
		if !onlyReads(op) {
			written = []string{op.Key}
		}
		return read, written
	}
	steps, _ := op.Input.Elems()
	for _, step := range steps {
		switch parts, _ := step.Elems(); {
		case len(parts) < 2:
		case strings.Trim(parts[0].String(), `:"`) == "r":
			read = append(read, parts[1].String())
		default:
			written = append(written, parts[1].String())
		}
	}
	return read, written
}

// brokenKeys returns the written keys that nobody could read since the faults ended, while other operations worked.
// Their reads must have failed too often for bad luck, and after the system had half of the settle time to recover.
func (r *Run) brokenKeys() map[string]bool {
	const (
		fewest  = 5    // failed reads of a key
		badLuck = 1e-9 // that all of them fail, at the rate of the other keys
	)
	ops, s := r.Workload.Ops(), r.Scenario
	failures := countReads(ops, s.Run+s.Settle/2, false)
	if r.cutShort() || len(failures) == 0 {
		return nil
	}
	successes := countReads(ops, s.Run, true)
	bad, all := 1, 2                // Laplace's rule of succession
	for key, n := range successes { // order-free: sums
		bad, all = bad+failures[key], all+failures[key]+n
	}
	needed := 0
	for luck := 1.0; luck > badLuck || needed < fewest; needed++ {
		luck = float64(luck*float64(bad)) / float64(all)
	}
	maps.DeleteFunc(failures, func(key string, n int) bool { return successes[key] > 0 || n < needed })
	broken := map[string]bool{}
	for i := 0; i < len(ops) && len(broken) < len(failures) && time.Duration(ops[i].Call) < s.Run; i++ {
		_, written := keysOf(&ops[i])
		for _, key := range written {
			if failures[key] > 0 && !failed(&ops[i]) {
				broken[key] = true
			}
		}
	}
	return broken
}

// countReads counts for each key the successful reads from a time on, or the others.
func countReads(ops []checker.Operation, from time.Duration, successful bool) map[string]int {
	counts := map[string]int{}
	for i := len(ops) - 1; i >= 0 && time.Duration(ops[i].Call) >= from; i-- {
		if failed(&ops[i]) == successful {
			continue
		}
		read, _ := keysOf(&ops[i])
		for _, key := range read {
			counts[key]++
		}
	}
	return counts
}

// Refusals says what became of the acknowledged values of registers whose reads failed with one error.
type Refusals struct {
	Recovered   int `json:"recovered,omitempty"`   // a later read returned the value
	Overwritten int `json:"overwritten,omitempty"` // a write came first
	Expected    int `json:"expected,omitempty"`    // how many of those a read should have reached first, in hundredths
}

// refusalsIn returns the refusals of a history by their error.
func refusalsIn(ops []checker.Operation) map[string]Refusals {
	reads := 0
	for i := range ops {
		if ops[i].Op == "read" {
			reads++
		}
	}
	found := map[string]Refusals{}
	latest := map[string]*checker.Operation{} // acknowledged write, by key
	refused := map[string][]string{}          // errors of the reads since then
	resolve := func(key string, as Refusals) {
		for _, text := range refused[key] {
			found[text] = found[text].plus(as)
		}
		delete(refused, key)
	}
	for i := range ops {
		op := &ops[i]
		switch write := latest[op.Key]; {
		case op.Op == "write" && !failed(op):
			resolve(op.Key, Refusals{Overwritten: 1, Expected: 100 * reads / len(ops)})
			latest[op.Key] = op
		case op.Op != "read" || write == nil || op.Call < write.Return:
		case failed(op):
			if !slices.Contains(refused[op.Key], op.Error) {
				refused[op.Key] = append(refused[op.Key], op.Error)
			}
		case op.Output == write.Input:
			resolve(op.Key, Refusals{Recovered: 1})
		default: // the value of a concurrent write
			delete(refused, op.Key)
		}
	}
	return found
}

func (a Refusals) plus(b Refusals) Refusals {
	return Refusals{a.Recovered + b.Recovered, a.Overwritten + b.Overwritten, a.Expected + b.Expected}
}

func (s *Summary) addRefusals(r Seed) {
	for text, more := range r.Refusals { // order-free: sums
		if s.refusals == nil {
			s.refusals = map[string]Refusals{}
		}
		s.refusals[text] = s.refusals[text].plus(more)
	}
}

// checkRefusals returns an error if only writes ever ended some error of reads. One run cannot tell a lost value from
// an outage after which a write happened to come first, but many can.
func (s *Summary) checkRefusals() error {
	const enough = 10 * 100 // if 10 are expected, none has a probability below 1 in 20,000
	for _, text := range slices.Sorted(maps.Keys(s.refusals)) {
		if r := s.refusals[text]; r.Recovered == 0 && r.Expected >= enough {
			return fmt.Errorf("%d acknowledged values may be lost: reads failed with %q until a write replaced the value, "+
				"and none ever came back", r.Overwritten, text)
		}
	}
	return nil
}
