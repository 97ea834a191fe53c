package maelstrom

import (
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
)

// violated returns a violation that shows when an operation returns.
func violated(op checker.Operation, format string, args ...any) scenarios.Result {
	r := scenarios.Violated(format, args...)
	r.Event = op.ReturnEvent
	return r
}

// when returns the moment at which a node answered an operation.
func when(op checker.Operation, format string, args ...any) scenarios.Earlier {
	return scenarios.Earlier{At: time.Duration(op.Return), Event: op.ReturnEvent, Who: op.Key}.Saying(format, args...)
}

var echoes = scenarios.Check{
	Name: "echo", Claim: "each answer repeats its request",
	Chance: "answer", Count: kit.Succeeded("echo"),
	Judge: func(r *scenarios.Run) scenarios.Result {
		for _, op := range r.Workload.Ops() {
			if op.Outcome == checker.OutcomeOK && op.Output != op.Input {
				return violated(op, "%s answered %v to echo %v", op.Key, op.Output, op.Input)
			}
		}
		return scenarios.Result{Verdict: checker.OK}
	},
}

var uniqueIDs = scenarios.Check{
	Name: "unique", Claim: "no ID is generated twice",
	Judge: func(r *scenarios.Run) scenarios.Result {
		first := map[checker.Value]checker.Operation{}
		for _, op := range r.Workload.Ops() {
			if op.Outcome != checker.OutcomeOK {
				continue
			}
			if other, twice := first[op.Output]; twice {
				return violated(op, "%s generated %v, but %s had generated it at %s", op.Key, op.Output, other.Key, when(other, "generates %v", op.Output))
			}
			first[op.Output] = op
		}
		return scenarios.Result{Verdict: checker.OK}.Counted(max(len(first)-1, 0), "ID after the first")
	},
}

// complete judges broadcast and g-set.
var complete = scenarios.Check{
	Name: "complete", Claim: "10s after the last operation, every node has all that was acknowledged",
	Chance: "acknowledged value", Count: kit.Succeeded("add", "broadcast"), AtEnd: true,
	Judge: func(r *scenarios.Run) scenarios.Result {
		sent := map[checker.Value]bool{}
		var acknowledged []checker.Operation
		for _, op := range r.Workload.Ops() {
			if op.Op == "read" {
				continue
			}
			sent[op.Input] = true
			if op.Outcome == checker.OutcomeOK {
				acknowledged = append(acknowledged, op)
			}
		}
		return judgeLast(r, func(read checker.Operation) *scenarios.Result {
			list, isList := read.Output.Elems()
			if !isList && !read.Output.IsNil() {
				return malformed(read, "a list")
			}
			has := map[checker.Value]bool{}
			for _, v := range list {
				if has[v] = true; !sent[v] {
					return new(violated(read, "%s returned %v, which no client has sent", read.Key, v))
				}
			}
			lost := slices.DeleteFunc(slices.Clone(acknowledged), func(op checker.Operation) bool { return has[op.Input] })
			if len(lost) == 0 {
				return nil
			}
			first := lost[0]
			return new(violated(read, "%s lacks %d of %d acknowledged values, such as %v, which %s confirmed at %s",
				read.Key, len(lost), len(acknowledged), first.Input, first.Key, when(first, "confirms %v to %s", first.Input, first.Client)))
		})
	},
}

// sum judges counters. An addition with unknown outcome may count.
var sum = scenarios.Check{
	Name: "sum", Claim: "10s after the last operation, every node returns the sum of all acknowledged additions",
	Chance: "acknowledged addition", Count: kit.Succeeded("add"), AtEnd: true,
	Judge: func(r *scenarios.Run) scenarios.Result {
		var low, high int64
		for _, op := range r.Workload.Ops() {
			delta, _ := op.Input.Int()
			if op.Op == "read" || op.Outcome == checker.OutcomeFailed {
				continue
			}
			if delta < 0 || op.Outcome == checker.OutcomeOK {
				low += delta
			}
			if delta > 0 || op.Outcome == checker.OutcomeOK {
				high += delta
			}
		}
		return judgeLast(r, func(read checker.Operation) *scenarios.Result {
			got, isNumber := read.Output.Int()
			switch {
			case !isNumber:
				return malformed(read, "a whole number")
			case got >= low && got <= high:
				return nil
			case low == high:
				return new(violated(read, "%s returned %d, but the acknowledged additions make %d", read.Key, got, low))
			}
			return new(violated(read, "%s returned %d, but the additions make %d to %d, as some had no answer", read.Key, got, low, high))
		})
	},
}

func malformed(op checker.Operation, expected string) *scenarios.Result {
	return new(violated(op, "%s answered %s with %v: expected %s", op.Key, op.Op, op.Output, expected))
}

// judgeLast judges the last read of each server, and returns the first violation.
func judgeLast(r *scenarios.Run, judge func(read checker.Operation) *scenarios.Result) scenarios.Result {
	ops := r.Workload.Ops()
	for _, server := range r.Cluster.Servers() {
		i := len(ops) - 1
		for i >= 0 && (ops[i].Key != server || ops[i].Op != "read" || ops[i].Outcome != checker.OutcomeOK) {
			i--
		}
		if i < 0 || time.Duration(ops[i].Call) < r.Scenario.Run+r.Scenario.Settle+quiet {
			return scenarios.Result{Verdict: checker.Unknown, Reason: server + " did not answer the last read"}
		}
		if wrong := judge(ops[i]); wrong != nil {
			return *wrong
		}
	}
	return scenarios.Result{Verdict: checker.OK}
}

// entry is a message in a log.
type entry struct {
	offset  int64
	message checker.Value
}

// entries returns the messages in the answer to a poll.
func entries(v checker.Value) []entry {
	list, _ := v.Elems()
	var found []entry
	for _, pair := range list {
		if parts, _ := pair.Elems(); len(parts) == 2 {
			offset, _ := parts[0].Int()
			found = append(found, entry{offset, parts[1]})
		}
	}
	return found
}

// log is what the operations of a run reveal about one key.
type log struct {
	at        map[int64]checker.Operation  // by offset: the first operation that shows its message
	message   map[int64]checker.Value      // by offset
	offset    map[checker.Value]int64      // by message
	last      map[string]checker.Operation // by client: the last acknowledged send
	committed int64                        // the highest offset that a client has asked to commit
	offsets   []int64                      // all that have a message, sorted
}

// logs judges kafka.
var logs = scenarios.Check{
	Name: "logs", Claim: "each message has one offset, and no poll leaves out an acknowledged message",
	Chance: "poll after a message", Count: countPolls, AtEnd: true,
	Judge: func(r *scenarios.Run) scenarios.Result { return judgeLogs(r.Workload.Ops()) },
}

// countPolls returns the number of polls that had to return an acknowledged message.
func countPolls(r *scenarios.Run) int {
	polls, sent := 0, map[string]int64{} // by key: when a message was acknowledged
	for _, op := range r.Workload.Ops() {
		at, known := sent[op.Key]
		switch {
		case op.Outcome != checker.OutcomeOK:
		case op.Op == "send" && !known:
			sent[op.Key] = op.Return
		case op.Op == "poll" && known && at < op.Call && (op.Input.IsNil() || len(entries(op.Output)) > 0):
			polls++ // only the last polls must not be empty
		}
	}
	return polls
}

func judgeLogs(ops []checker.Operation) scenarios.Result {
	byKey := map[string]*log{}
	of := func(key string) *log {
		if byKey[key] == nil {
			byKey[key] = &log{
				at: map[int64]checker.Operation{}, message: map[int64]checker.Value{}, offset: map[checker.Value]int64{},
				last: map[string]checker.Operation{}, committed: -1,
			}
		}
		return byKey[key]
	}
	for _, op := range ops { // first, because a list can show what is being committed
		if asked, ok := op.Input.Int(); ok && op.Op == "commit_offsets" {
			of(op.Key).committed = max(of(op.Key).committed, asked)
		}
	}
	for _, op := range ops {
		if wrong := of(op.Key).learn(op); wrong != nil {
			return *wrong
		}
	}
	for _, l := range byKey { // order-free: each is sorted
		slices.Sort(l.offsets)
	}
	for _, op := range ops {
		if op.Op == "poll" && op.Outcome == checker.OutcomeOK {
			if wrong := of(op.Key).judge(op); wrong != nil {
				return *wrong
			}
		}
	}
	return scenarios.Result{Verdict: checker.OK}
}

// learn adds the messages that an operation shows, and finds contradictions.
func (l *log) learn(op checker.Operation) *scenarios.Result {
	offset, isNumber := op.Output.Int()
	switch {
	case op.Outcome != checker.OutcomeOK:
	case op.Op == "list_committed_offsets":
		if isNumber && offset > l.committed+1 { // Maelstrom lets a consumer begin at the next offset, which is 0 at first
			return new(violated(op, "the committed offset of %s is %d, but no client has committed more than %d", op.Key, offset, l.committed))
		}
	case op.Op == "send":
		if !isNumber {
			return malformed(op, "an offset")
		}
		if before, ok := l.last[op.Client]; ok {
			if earlier, _ := before.Output.Int(); earlier >= offset {
				return new(violated(op, "%s sent %v to %s and got offset %d, but its message before, %v, had got %d",
					op.Client, op.Input, op.Key, offset, before.Input, earlier))
			}
		}
		l.last[op.Client] = op
		return l.add(op, entry{offset, op.Input})
	case op.Op == "poll":
		for _, e := range entries(op.Output) {
			if wrong := l.add(op, e); wrong != nil {
				return wrong
			}
		}
	}
	return nil
}

func (l *log) add(op checker.Operation, e entry) *scenarios.Result {
	if other, ok := l.message[e.offset]; ok && other != e.message {
		return new(violated(op, "%s has two messages at offset %d: %v and %v", op.Key, e.offset, other, e.message))
	}
	if other, ok := l.offset[e.message]; ok && other != e.offset {
		return new(violated(op, "%s has message %v twice, at the offsets %d and %d", op.Key, e.message, other, e.offset))
	}
	if _, ok := l.at[e.offset]; !ok {
		l.at[e.offset], l.message[e.offset], l.offset[e.message] = op, e.message, e.offset
		l.offsets = append(l.offsets, e.offset)
	}
	return nil
}

// judge finds messages that a poll has left out. The last polls read to the end of the log.
func (l *log) judge(poll checker.Operation) *scenarios.Result {
	from, _ := poll.Input.Int()
	end, got := from-1, map[int64]bool{}
	for _, e := range entries(poll.Output) {
		if e.offset <= end {
			return new(violated(poll, "a poll of %s from offset %d returned %d after %d", poll.Key, from, e.offset, end))
		}
		end, got[e.offset] = e.offset, true
	}
	first, _ := slices.BinarySearch(l.offsets, from)
	for _, offset := range l.offsets[first:] {
		other := l.at[offset]
		if offset >= end && !poll.Input.IsNil() {
			break
		}
		if !got[offset] && (offset < end || other.Return < poll.Call) {
			return new(violated(poll, "a poll of %s from offset %d left out %d: message %v, which %s had seen at %.2fs",
				poll.Key, from, offset, l.message[offset], other.Client, time.Duration(other.Return).Seconds()))
		}
	}
	return nil
}

// level is the isolation level that transactions need. Maelstrom has an option of this name.
var level = scenarios.Knob{
	Name: "consistency-models", Default: checker.StrictSerializable.String(), Choices: levels(), Help: "the isolation level that transactions must have",
}

func levels() (names []string) {
	for _, l := range checker.Levels() {
		names = append(names, l.String())
	}
	return names
}

var isolated = scenarios.Check{
	Name: "isolated", Claim: "the transactions have the isolation level of the knob consistency-models",
	Judge: func(r *scenarios.Run) scenarios.Result {
		return scenarios.JudgeIsolation(r, r.Cluster.String(level.Name))
	},
}

// measure returns the numbers that the Gossip Glomers challenges ask for.
func measure(r *scenarios.Run) []scenarios.Measure {
	n := networkOf(r.Cluster)
	ops := r.Workload.Ops()
	list := []scenarios.Measure{{
		Name: "msgs-per-op", Help: "messages between nodes, and to services, divided by operations", Value: float64(n.between) / float64(max(len(ops), 1)),
	}}
	if checks := n.workload.checks; len(checks) == 0 || checks[0].Name != complete.Name {
		return list
	}
	var delays scenarios.Latencies
	for _, d := range untilStable(ops) {
		delays.Add(d)
	}
	const help = "time from the acknowledgement of a value until all reads return it, "
	return append(list, scenarios.TimeMeasure("stable-median", help+"median", delays.Percentile(50)), scenarios.TimeMeasure("stable-max", help+"maximum", delays.Percentile(100)))
}

// untilStable returns, for each acknowledged value, the time until the last read that lacks it.
func untilStable(ops []checker.Operation) []time.Duration {
	var added []checker.Operation
	var delays []time.Duration
	for _, op := range ops {
		if op.Op != "read" && op.Outcome == checker.OutcomeOK {
			added = append(added, op)
		}
	}
	delays = make([]time.Duration, len(added))
	for _, read := range ops {
		if read.Op != "read" || read.Outcome != checker.OutcomeOK {
			continue
		}
		has := map[checker.Value]bool{}
		list, _ := read.Output.Elems()
		for _, v := range list {
			has[v] = true
		}
		for i := range added {
			if d := time.Duration(read.Call - added[i].Return); d > delays[i] && !has[added[i].Input] {
				delays[i] = d
			}
		}
	}
	return delays
}
