package checker_test

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	_ "github.com/orrery-sim/orrery/internal/dev/steady"
	"pgregory.net/rapid"

	"github.com/orrery-sim/orrery/checker"
)

// asked parses a history from lines such as "ann write x 7 10-20" and "bob read x 7 25-30". The
// value nil is allowed. A line that ends in ? has an unknown outcome, and one that ends in ! has
// failed.
func asked(t interface{ Fatalf(string, ...any) }, text string) checker.History {
	var h checker.History
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if line == "" {
			continue
		}
		op := checker.Operation{Outcome: checker.OutcomeOK}
		var value string
		if _, err := fmt.Sscanf(line, "%s %s %s %s %d-%d", &op.Client, &op.Op, &op.Key, &value, &op.Call, &op.Return); err != nil {
			t.Fatalf("%q: %v", line, err)
		}
		v, err := checker.ParseValue(value)
		if err != nil {
			t.Fatalf("%q: %v", line, err)
		}
		switch line[len(line)-1] {
		case '?':
			op.Outcome = checker.OutcomeUnknown
		case '!':
			op.Outcome = checker.OutcomeFailed
		}
		if op.Op == "read" && op.Outcome == checker.OutcomeOK {
			op.Output = v
		} else if op.Op != "read" {
			op.Input = v
		}
		h.Ops = append(h.Ops, op)
	}
	return h
}

// A user writes a post and then can't find it, because a stale replica answers the read.
func ExampleSession() {
	h := checker.History{Ops: []checker.Operation{
		{Client: "1", Op: "write", Key: "x", Input: checker.Int(7), Call: 10 * ms, Return: 12 * ms, Outcome: checker.OutcomeOK},
		{Client: "2", Op: "write", Key: "x", Input: checker.Int(8), Call: 20 * ms, Return: 22 * ms, Outcome: checker.OutcomeOK},
		{Client: "2", Op: "read", Key: "x", Output: checker.Int(7), Call: 25 * ms, Return: 26 * ms, Outcome: checker.OutcomeOK},
		{Client: "1", Op: "read", Key: "x", Output: checker.Int(7), Call: 25 * ms, Return: 27 * ms, Outcome: checker.OutcomeOK},
	}}
	for _, check := range checker.Sessions {
		fmt.Println(check.Check(h, checker.Limits{}))
	}
	fmt.Print(checker.ReadYourWrites.Check(h, checker.Limits{}).Report(80))
	// Output:
	// read-your-writes: violated (4 operations)
	// monotonic-reads: ok (4 operations)
	// monotonic-writes: ok (4 operations)
	// writes-follow-reads: ok (4 operations)
	// read-your-writes: violated (4 operations)
	// claim: a client sees its own earlier writes, or newer values
	// read of x by client 2 returned 7 at 26ms, but client 2 itself had written 8 by 22ms, and 7 is older
	// offending operation:
	//   operation 2: read by client 2 returned 7, 25ms to 26ms
	// contradicts:
	//   operation 0: write 7 by client 1 completed, 10ms to 12ms
	//   operation 1: write 8 by client 2 completed, 20ms to 22ms
	//          10ms                         26ms
	// client 1 [-write 7-]
	// client 2            [-write 8-] [!read 7!]
}

// TestSessions checks which guarantees each history violates.
func TestSessions(t *testing.T) {
	const ryw, mr, mw, wfr = "read-your-writes", "monotonic-reads", "monotonic-writes", "writes-follow-reads"
	cases := []struct {
		name, history string
		broken        string
	}{
		{"nothing", "", ""},
		{"own write found", "a write x 1 0-1\na read x 1 2-3", ""},
		{"own write missing", "a write x 1 0-1\na read x nil 2-3", ryw},
		{"own write missing, of unknown outcome", "a write x 1 0-1 ?\na read x nil 2-3", ""},
		{"own write missing, which failed", "a write x 1 0-1 !\na read x nil 2-3", ""},
		{"own write of unknown outcome, seen and gone", "a write x 1 0-1 ?\na read x 1 2-3\na read x nil 4-5", mr},
		{"own write of unknown outcome, seen by another", "a write x 1 0-1 ?\nb read x 1 2-3\na read x nil 4-5", ""},
		{"a write of unknown outcome comes late", "a write x 1 0-1 ?\na write x 2 2-3\na read x 2 4-5\na read x 1 6-7", ""},
		{"and once it was seen it is before what is written after", "a write x 1 0-1 ?\nb read x 1 2-3\na write x 2 4-5\na read x 1 6-7", ryw},
		{"another's write is missing", "a write x 1 0-1\nb read x nil 2-3", ""},
		{"another key", "a write x 1 0-1\na read y nil 2-3", ""},
		{"replaced by a later one", "a write x 1 0-1\nb write x 2 2-3\na read x 2 4-5", ""},
		{"replaced by one at the same time", "a write x 1 0-5\nb write x 2 0-5\na read x 2 6-7", ""},
		{"replaced by an earlier one", "b write x 2 0-1\na write x 1 2-3\na read x 2 4-5", ryw},
		{"two that each miss their own", "a write x 1 0-5\nb write x 2 0-5\na read x 2 6-7\nb read x 1 6-7", ryw},
		{"reads go back", "a write x 1 0-1\na write x 2 2-3\nb read x 2 4-5\nb read x 1 6-7", mr},
		{"reads go back to nil", "a write x 1 0-1\nb read x 1 2-3\nb read x nil 4-5", mr},
		{"reads go to and fro between writes of one time", "a write x 1 0-5\nb write x 2 0-5\nc read x 1 6-7\nc read x 2 8-9\nc read x 1 10-11", mr},
		{"two see two orders", "a write x 1 0-5\nb write x 2 0-5\nc read x 1 6-7\nd read x 2 6-7\nc read x 2 8-9\nd read x 1 8-9", mr},
		{"two see one order", "a write x 1 0-5\nb write x 2 0-5\nc read x 1 6-7\nd read x 1 6-7\nc read x 2 8-9\nd read x 2 8-9", ""},
		{"a read of unknown outcome says nothing", "a write x 1 0-1\nb read x 1 2-3 ?\nb read x nil 4-5", ""},
		{"second write without the first", "a write x 1 0-1\na write y 2 2-3\nb read y 2 4-5\nb read x nil 6-7", mw},
		{"second write with the first", "a write x 1 0-1\na write y 2 2-3\nb read y 2 4-5\nb read x 1 6-7", ""},
		{"the first was read before the second", "a write x 1 0-1\na write y 2 2-3\nb read x nil 4-5\nb read y 2 6-7", ""},
		{"the first is of unknown outcome", "a write x 1 0-1 ?\na write y 2 2-3\nb read y 2 4-5\nb read x nil 6-7", ""},
		{"the second is of unknown outcome, and was read", "a write x 1 0-1\na write y 2 2-3 ?\nb read y 2 4-5\nb read x nil 6-7", mw},
		{"answer without the question", "a write x 1 0-1\nb read x 1 2-3\nb write y 2 4-5\nc read y 2 6-7\nc read x nil 8-9", wfr},
		{"answer with the question", "a write x 1 0-1\nb read x 1 2-3\nb write y 2 4-5\nc read y 2 6-7\nc read x 1 8-9", ""},
		{"answer written before the question was read", "a write x 1 0-1\nb write y 2 1-2\nb read x 1 3-4\nc read y 2 6-7\nc read x nil 8-9", ""},
		{"the question is of unknown outcome", "a write x 1 0-1 ?\nb read x 1 2-3\nb write y 2 4-5\nc read y 2 6-7\nc read x nil 8-9", wfr},
	}
	for _, c := range cases {
		for _, check := range checker.Sessions {
			want := checker.OK
			if check.Name() == c.broken {
				want = checker.Violated
			}
			if got := check.Check(asked(t, c.history), checker.Limits{}); got.Verdict != want {
				t.Errorf("%s: %s\nexpected %s", c.name, got.Report(100), want)
			}
		}
	}
}

// TestSessionsUnknown checks the reasons for unknown verdicts.
func TestSessionsUnknown(t *testing.T) {
	for history, problem := range map[string]string{
		"a write x 1 0-1\nb write x 1 2-3":                 "the value was there before",
		"a write x nil 0-1":                                "the value was there before",
		"a read x 7 0-1":                                   "nothing had written the answer 7 by then",
		"a read x 7 0-1\nb write x 7 2-3":                  "nothing had written the answer 7 by then",
		"b write x 7 2-3 !\na read x 7 4-5":                "nothing had written the answer 7 by then",
		"a cas x [1,2] 0-1":                                "sessions are judged by reads and writes alone",
		"a write x 1 3-2":                                  "returns at 2, before its call at 3",
		"a write x 1 0-9\na write x 2 5-6\nb read x 2 7-8": "before operation 0 of the same client returned",
	} {
		r := checker.ReadYourWrites.Check(asked(t, history), checker.Limits{})
		if r.Verdict != checker.Unknown || !strings.Contains(r.Report(100), problem) {
			t.Errorf("%s:\n%s\nexpected unknown: %s", history, r.Report(100), problem)
		}
	}
	h := asked(t, "a write x 1 0-5\nb write x 2 0-5\nc read x 1 6-7\nc read x 2 8-9")
	if r := checker.MonotonicReads.Check(h, checker.Limits{Steps: 2}); r.Verdict != checker.Unknown || r.Reason != "step limit 2 reached" {
		t.Errorf("with two steps: %s", r.Report(100))
	}
}

// TestSessionsOfOneServer checks that a single server keeps all four guarantees if it applies
// writes in order. The verdicts must not depend on the order in which the history lists its
// operations.
func TestSessionsOfOneServer(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var h checker.History
		state := map[string]checker.Value{}
		free := map[string]int64{}
		for i := range rapid.IntRange(1, 40).Draw(t, "operations") {
			at := int64(10 * i)
			op := checker.Operation{Client: rapid.SampledFrom([]string{"a", "b", "c"}).Draw(t, "client"),
				Key: rapid.SampledFrom([]string{"x", "y"}).Draw(t, "key"), Op: "read", Outcome: checker.OutcomeOK}
			op.Call = max(free[op.Client], at-rapid.Int64Range(0, 30).Draw(t, "way there"))
			if op.Call > at {
				continue
			}
			op.Return = at + rapid.Int64Range(0, 30).Draw(t, "way back")
			if rapid.Bool().Draw(t, "write") {
				op.Op, op.Input = "write", checker.Int(int64(i))
				state[op.Key] = op.Input
				op.Outcome = rapid.SampledFrom([]checker.Outcome{checker.OutcomeOK, checker.OutcomeUnknown}).Draw(t, "outcome")
			} else {
				op.Output = state[op.Key]
			}
			free[op.Client] = op.Return + 1
			h.Ops = append(h.Ops, op)
		}
		h.Ops = rapid.Permutation(h.Ops).Draw(t, "listed")
		for _, check := range checker.Sessions {
			if r := check.Check(h, checker.Limits{}); r.Verdict != checker.OK {
				t.Fatal(r.Report(100))
			}
		}
	})
}

// drawSessions returns a history of three clients. Reads return any value written so far.
func drawSessions(r *rand.Rand, operations int) checker.History {
	var h checker.History
	free := map[string]int64{}
	written := map[string][]checker.Value{"x": {checker.Nil}, "y": {checker.Nil}}
	for i := range operations {
		op := checker.Operation{Client: string("abc"[r.IntN(3)]), Op: "read", Key: string("xy"[r.IntN(2)]), Outcome: checker.OutcomeOK}
		op.Call = max(free[op.Client], int64(i)) + r.Int64N(4)
		op.Return = op.Call + 1 + r.Int64N(8)
		free[op.Client] = op.Return
		if r.IntN(5) == 0 {
			op.Outcome = checker.Outcome(r.IntN(3))
		}
		if r.IntN(2) == 0 {
			op.Op, op.Input = "write", checker.Int(int64(i))
			written[op.Key] = append(written[op.Key], op.Input)
		} else if op.Outcome == checker.OutcomeOK {
			op.Output = written[op.Key][r.IntN(len(written[op.Key]))]
		}
		h.Ops = append(h.Ops, op)
	}
	return h
}

// TestSessionsOfAnything checks that every history gets the same verdict each time. A violation
// must name operations of the history and must be drawable.
func TestSessionsOfAnything(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		h := drawSessions(rand.New(rand.NewPCG(rapid.Uint64().Draw(t, "seed"), 0)), rapid.IntRange(0, 30).Draw(t, "operations"))
		for _, check := range checker.Sessions {
			r := check.Check(h, checker.Limits{})
			if again := check.Check(h, checker.Limits{}); r.Report(100) != again.Report(100) || r.Steps != again.Steps {
				t.Fatalf("once:\n%s\nand then:\n%s", r.Report(100), again.Report(100))
			}
			if r.Verdict == checker.Violated && (r.Violation == nil || len(r.Violation.Contradicts) == 0) {
				t.Fatal(r.Report(100))
			}
		}
	})
}

// plainFloors returns the values that a read must see at least, straight from the definitions of the
// guarantees.
func plainFloors(guarantee string, h checker.History, read checker.Operation) (floors []checker.Value) {
	earlier := func(op string, than checker.Operation) (list []checker.Operation) {
		for _, x := range h.Ops {
			if x.Client == than.Client && x.Op == op && x.Outcome == checker.OutcomeOK && x != than && x.Return <= than.Call {
				list = append(list, x)
			}
		}
		return list
	}
	add := func(kind string, than checker.Operation) {
		for _, x := range earlier(kind, than) {
			if x.Key == read.Key {
				floors = append(floors, cmp.Or(x.Input, x.Output))
			}
		}
	}
	switch guarantee {
	case "read-your-writes":
		add("write", read)
	case "monotonic-reads":
		add("read", read)
	}
	for _, seen := range earlier("read", read) {
		for _, w := range h.Ops {
			switch {
			case w.Op != "write" || w.Key != seen.Key || w.Input != seen.Output:
			case guarantee == "monotonic-writes":
				add("write", w)
			case guarantee == "writes-follow-reads":
				add("read", w)
			}
		}
	}
	return floors
}

// plainSession reports whether the values of each key have an order that keeps the guarantee. It tries
// every order.
func plainSession(guarantee string, h checker.History) bool {
	type pair struct{ before, after checker.Value }
	for _, key := range []string{"x", "y"} {
		versions := []checker.Value{checker.Nil}
		called, there := map[checker.Value]int64{checker.Nil: -1}, map[checker.Value]int64{checker.Nil: -1}
		for _, op := range h.Ops {
			if op.Key == key && op.Op == "write" && op.Outcome != checker.OutcomeFailed {
				versions = append(versions, op.Input)
				called[op.Input], there[op.Input] = op.Call, checker.Never
				if op.Outcome == checker.OutcomeOK {
					there[op.Input] = op.Return
				}
			}
		}
		var must []pair
		for _, op := range h.Ops {
			if op.Key == key && op.Op == "read" && op.Outcome == checker.OutcomeOK {
				there[op.Output] = min(there[op.Output], op.Return)
				for _, f := range plainFloors(guarantee, h, op) {
					must = append(must, pair{f, op.Output})
				}
			}
		}
		for _, a := range versions {
			for _, b := range versions {
				if there[a] < called[b] || a.IsNil() && !b.IsNil() {
					must = append(must, pair{a, b})
				}
			}
		}
		possible := false
		checker.Permute(versions, 0, func(order []checker.Value) {
			possible = possible || !slices.ContainsFunc(must, func(p pair) bool {
				return slices.Index(order, p.before) > slices.Index(order, p.after)
			})
		})
		if !possible {
			return false
		}
	}
	return true
}

// TestSessionsAgainstAllOrders compares each guarantee with a search through all orders of the values.
func TestSessionsAgainstAllOrders(t *testing.T) {
	if testing.Short() {
		t.Skip("the race detector sees nothing new in one goroutine")
	}
	for _, check := range checker.Sessions {
		t.Run(check.Name(), func(t *testing.T) {
			verdicts := map[checker.Verdict]int{}
			for seed := range uint64(2000) {
				h := drawSessions(rand.New(rand.NewPCG(seed, 0)), 12)
				r := check.Check(h, checker.Limits{})
				if verdicts[r.Verdict]++; r.Verdict != checker.Unknown && (r.Verdict == checker.OK) != plainSession(check.Name(), h) {
					t.Fatalf("an order is possible: %v\n%s\n%v", r.Verdict != checker.OK, r.Report(100), h.Ops)
				}
			}
			if t.Log(verdicts); verdicts[checker.OK] == 0 || verdicts[checker.Violated] == 0 {
				t.Errorf("one-sided test: %v", verdicts)
			}
		})
	}
}

// TestSessionReasons checks that an explanation names the contradiction and its proof.
func TestSessionReasons(t *testing.T) {
	for _, c := range []struct {
		check         checker.Session
		history, want string
	}{
		{checker.MonotonicReads, "a write x 1 0-5\nb write x 2 0-5\nc read x 1 6-7\nd read x 2 6-7\nc read x 2 8-9\nd read x 1 8-10",
			"read of x by d returned 1 at 10ns, but d had read 2 by 7ns, and the reads of c show that 1 is older"},
		{checker.MonotonicWrites, "a write x 1 0-1\na write y 2 2-3\nb read y 2 4-5\nb read x nil 6-7",
			"read of x by b returned nil at 7ns, but b had read 2 of y by 5ns, before which a had written 1, and nil is the initial value"},
		{checker.WritesFollowReads, "z write x 9 0-1\na write x 1 2-3\nb read x 1 4-5\nb write y 2 6-7\nc read y 2 8-9\nc read x 9 10-11",
			"read of x by c returned 9 at 11ns, but c had read 2 of y by 9ns, before which b had read 1, and 9 is older"},
	} {
		r := c.check.Check(asked(t, c.history), checker.Limits{})
		if r.Violation == nil || r.Violation.Why != c.want {
			t.Errorf("%s\nexpected %s", r.Report(100), c.want)
		}
	}
}

// TestSessionPicture checks that a violation can be drawn.
func TestSessionPicture(t *testing.T) {
	h := asked(t, "a write x 1 0-1\na write y 2 2-3\nb read y 2 4-5\nb read x nil 6-7")
	var b strings.Builder
	r := checker.MonotonicWrites.Check(h, checker.Limits{})
	if err := r.Violation.WriteHTML(&b); err != nil || !strings.Contains(b.String(), "<html") {
		t.Errorf("error %v, %d bytes", err, b.Len())
	}
}
