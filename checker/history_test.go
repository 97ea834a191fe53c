package checker

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

func TestValidate(t *testing.T) {
	h := History{Ops: []Operation{
		{Client: "1", Op: "read", Call: 0, Return: 10, Outcome: OutcomeOK},
		{Client: "1", Op: "read", Call: 10, Return: 20, Outcome: OutcomeUnknown}, // the client may continue immediately
		{Client: "1", Op: "read", Call: 15, Return: 30, Outcome: OutcomeOK},      // the previous outcome is unknown, so this one need not wait
		{Client: "1", Op: "read", Call: 25, Return: 40, Outcome: OutcomeFailed},
		{Op: "read", Call: 0, Return: 1, Outcome: OutcomeOK},
		{Client: "2", Call: 0, Return: 1, Outcome: 7},
		{Client: "3", Op: "write", Input: Int(4), Call: 5, Return: 1, Outcome: OutcomeOK},
		{Client: "4", Op: "read", Call: 5, Return: Never, Outcome: OutcomeOK},
		{Client: "5", Op: "read", Output: Int(1), Call: 5, Return: 6, Outcome: OutcomeFailed},
	}}
	const want = `operation 4 (read): no client
operation 5 (): no name of what was asked
operation 5 (): outcome 7, expected ok, failed or unknown
operation 6 (write 4): returns at 1, before its call at 5
operation 7 (read): outcome ok, but it never returned
operation 8 (read): output 1 with outcome failed, expected none
operation 3 (read): called at 25ns, before operation 2 of the same client returned at 30ns`
	if err := h.Validate(); err == nil || err.Error() != want {
		t.Errorf("got %v\nwant %s", err, want)
	}
	r := Linearizable{Register}.Check(h, Limits{})
	if r.Verdict != Unknown || strings.Join(r.Problems, "\n") != want {
		t.Error(r.Report(0))
	}
	untimed := History{Untimed: true, Ops: []Operation{
		{Client: "1", Op: "read", Call: 0, Return: 1, Outcome: OutcomeOK}, {Client: "2", Op: "read", Call: 1, Return: 3, Outcome: OutcomeOK}}}
	if err := untimed.Validate(); err == nil || err.Error() != "operation 1 (read): position 1 is taken by operation 0, expected a position of its own" {
		t.Error(err)
	}
}

// TestUnfit checks the errors for operations that a model does not support.
func TestUnfit(t *testing.T) {
	tests := []struct{ model, line, want string }{
		{"cas-register", "0 :invoke :cas 1", "operation 0 (cas 1): argument 1, expected a list [old new]"},
		{"kv", "0 :invoke :put 1", "operation 0 (put 1): argument 1, expected a text"},
		{"kv", "0 :invoke :get nil\n0 :ok :get 3", "operation 0 (get): answer 3, expected a text"},
		{"set", "0 :invoke :read nil\n0 :ok :read 3", "operation 0 (read): answer 3, expected a list of the elements"},
		{"queue", "0 :invoke :enqueue nil", "operation 0 (enqueue): argument nil, expected a value other than nil"},
		{"counter", "0 :invoke :add nil", "operation 0 (add): argument nil, expected a whole number"},
		{"counter", "0 :invoke :add 4294967296", "operation 0 (add 4294967296): argument 4294967296, expected a number between -4294967295 and 4294967295"},
		{"counter", "0 :invoke :read nil\n0 :ok :read nil", "operation 0 (read): answer nil, expected a whole number"},
	}
	for _, test := range tests {
		m, err := ModelNamed(test.model)
		if err != nil {
			t.Fatal(err)
		}
		r := Linearizable{m}.Check(read(t, test.line+"\n", FormatJepsenLog), Limits{})
		if r.Verdict != Unknown || len(r.Problems) != 1 || r.Problems[0] != test.want {
			t.Errorf("%s: %s", test.line, r.Report(0))
		}
	}
}

// TestStepLimit checks how the step limit affects the verdict. Up to some limit it is unknown, and
// from then on it is the final verdict.
func TestStepLimit(t *testing.T) {
	for _, m := range Models {
		rapid.Check(t, func(t *rapid.T) {
			h := drawHistory(t, m, 8, 2)
			check := Linearizable{m}
			free := check.Check(h, Limits{})
			for limit := 1; ; limit++ {
				r := check.Check(h, Limits{Steps: limit})
				if r.Verdict == free.Verdict {
					break
				}
				if want := fmt.Sprintf("step limit %d reached", limit); r.Verdict != Unknown || !strings.HasPrefix(r.Reason, want) {
					t.Fatalf("%s, without a limit %s", r.Report(0), free.Verdict)
				}
				if limit > free.Steps {
					t.Fatalf("unknown with limit %d, but %d steps are enough", limit, free.Steps)
				}
			}
		})
	}
}

// TestSteps protects the optimizations for unknown outcomes. Without them, these searches would
// take many millions of steps.
func TestSteps(t *testing.T) {
	timeouts := func(op string, input func(i int) Value) []Operation {
		var ops []Operation
		for i := range 40 {
			ops = append(ops, Operation{Client: fmt.Sprint(i), Op: op, Input: input(i), Call: 0, Return: 10})
		}
		return ops
	}
	unique := func(i int) Value { return Int(int64(100 + i)) }
	one := func(int) Value { return Int(1) }
	add := func(ops []Operation, op string, input, output Value) []Operation {
		at := int64(100 + len(ops)*10)
		return append(ops, Operation{Client: "c", Op: op, Input: input, Output: output, Call: at, Return: at + 5, Outcome: OutcomeOK})
	}
	tests := []struct {
		name  string
		model Model
		ops   []Operation
		want  Verdict
		steps int
	}{
		{"writes nobody read", Register, add(timeouts("write", unique), "read", Nil, Int(1)), Violated, 41},
		{"writes somebody read", Register, add(add(timeouts("write", unique), "read", Nil, Int(117)), "read", Nil, Int(116)), OK, 42},
		{"the same write", Register, add(timeouts("write", one), "read", Nil, Int(2)), Violated, 1},
		{"writes and a refusal", CASRegister, add(add(timeouts("write", unique), "cas", List(Nil, Int(1)), Bool(false)), "read", Nil, Int(5)), Violated, 200},
		{"increments", Counter, add(timeouts("inc", one), "read", Nil, Int(41)), Violated, 100},
		{"dequeues", Queue, add(timeouts("dequeue", func(int) Value { return Nil }), "dequeue", Nil, Int(1)), Violated, 100},
		{"enqueues", Queue, add(timeouts("enqueue", unique), "dequeue", Nil, Int(139)), OK, 41},
		{"additions", Set, add(timeouts("add", unique), "read", Nil, List(Int(102), Int(101))), OK, 41},
		{"lock", Lock, add(timeouts("acquire", one), "acquire", Nil, Nil), OK, 41},
		{"texts", KV, add(timeouts("append", func(i int) Value { return String(fmt.Sprint("x", i)) }), "get", Nil, String("x3")), OK, 10},
	}
	for _, test := range tests {
		r := Linearizable{test.model}.Check(History{Ops: test.ops}, Limits{})
		if r.Verdict != test.want || r.Steps > test.steps {
			t.Errorf("%s: %s in %d steps, want %s in %d", test.name, r, r.Steps, test.want, test.steps)
		}
	}
}

// TestOrder checks that the order in which a history lists its operations makes no difference.
func TestOrder(t *testing.T) {
	for _, m := range Models {
		rapid.Check(t, func(t *rapid.T) {
			h := drawHistory(t, m, 8, 2)
			shuffled := History{Ops: rapid.Permutation(h.Ops).Draw(t, "order")}
			if shuffled.Validate() != nil {
				t.Skip("operations without duration changed places")
			}
			a, b := Linearizable{m}.Check(h, Limits{}), Linearizable{m}.Check(shuffled, Limits{})
			if a.Verdict != b.Verdict || strings.Join(a.ViolatedKeys, " ") != strings.Join(b.ViolatedKeys, " ") {
				t.Fatalf("%s\nthen\n%s", a.Report(0), b.Report(0))
			}
		})
	}
}

func TestResultJSON(t *testing.T) {
	h := read(t, "0 :invoke :read nil\n0 :ok :read 5\n", FormatAuto)
	got, err := json.Marshal(Linearizable{Register.StartingAt(Nil)}.Check(h, Limits{}))
	if err != nil {
		t.Fatal(err)
	}
	const want = `{"check":"linearizable","model":"register","claim":"every operation takes effect at one moment between its call and its return",` +
		`"verdict":"violated","operations":1,"open":0,"failed":0,"keys":1,"steps":1,"chances":0,"evidence":"no write succeeded","violated_keys":[""],` +
		`"violation":{"key":"","operation":{"index":0,"client":0,"op":"read","output":5,"call":0,"return":1,"outcome":"ok"},` +
		`"why":"read by client 0 returned 5 at position 1, but nothing had written 5 by then","could":[null],"contradicts":[],` +
		`"lanes":"         0        1\nclient 0 [!read 5!]\n"}}`
	if string(got) != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// TestNothingToJudge checks that a history without answers does not get the verdict ok.
func TestNothingToJudge(t *testing.T) {
	tests := []struct{ history, want string }{
		{"{:process :nemesis, :type :info, :f :start}", "the history has no operations"},
		{"{:process 0, :type :invoke, :f :read} {:process 0, :type :fail, :f :read}", "no operation of the history succeeded"},
		{"{:process 0, :type :invoke, :f :read}", "no operation of the history succeeded"},
	}
	for _, test := range tests {
		h := read(t, test.history, FormatEDN)
		if r := (Linearizable{Register}).Check(h, Limits{}); r.Verdict != Unknown || r.Reason != test.want {
			t.Error(r.Report(0))
		}
	}
}

func TestModelFor(t *testing.T) {
	tests := []struct{ history, want string }{
		{"0 :invoke :read nil\n0 :ok :read 1\n", "register"},
		{"0 :invoke :write 1\n0 :ok :write 1\n1 :invoke :cas [1 2]\n1 :fail :cas [1 2]\n", "cas-register"},
		{"0 :invoke :add 1\n0 :ok :add 1\n1 :invoke :read nil\n1 :ok :read #{1}\n", "set"},
		{"0 :invoke :add 1\n0 :ok :add 1\n1 :invoke :read nil\n1 :ok :read 1\n", "counter"},
		{"0 :invoke :dequeue nil\n0 :ok :dequeue nil\n", "queue"},
		{"0 :invoke :release nil\n", "lock"},
		{"0 :invoke :append 1\n", "kv"}, // the argument has the wrong type
		{"0 :invoke :enqueue 1\n1 :invoke :write 1\n", "no model has all these operations: enqueue, write"},
	}
	for _, test := range tests {
		m, err := ModelFor(read(t, test.history, FormatJepsenLog))
		if got := m.Name; got != test.want && (err == nil || err.Error() != test.want) {
			t.Errorf("%s: %s, %v, expected %s", test.history, got, err, test.want)
		}
	}
}

func ExampleModels() {
	for _, m := range Models {
		fmt.Printf("%s: %s\n", m.Name, m.Doc)
		for _, op := range m.Operations {
			fmt.Printf("  %s: %s\n", op.Name, op.Doc)
		}
	}
	// Output:
	// register: one value per key, nil at first: read and write
	//   read: answers the value
	//   write: sets the value to its argument
	// cas-register: one value per key, nil at first: read, write and compare-and-set
	//   read: answers the value
	//   write: sets the value to its argument
	//   cas: [old new]: sets the value to new if it is old; false says that it was not
	// kv: one text per key, empty at first: get, put and append
	//   get: answers the text
	//   put: sets the text to its argument
	//   append: adds its argument to the end of the text
	// set: a set of values, empty at first: add, remove and read
	//   add: puts its argument in; true or false says whether it was new
	//   remove: takes its argument out; true or false says whether it was there
	//   read: answers all elements, in any order
	// queue: a first-in-first-out queue, empty at first: enqueue and dequeue
	//   enqueue: puts its argument at the end
	//   dequeue: takes and answers the value at the front, nil if the queue is empty
	// counter: one number per key, 0 at first: add, inc, dec, add-and-get and read
	//   add: adds its argument
	//   inc: adds its argument, or 1
	//   dec: subtracts its argument, or 1
	//   add-and-get: adds its argument and answers the sum
	//   read: answers the number
	// lock: one lock per key, free at first, released by its holder only: acquire and release
	//   acquire: takes the free lock; false says that it was held, by whomever
	//   release: frees the lock; false says that the client did not hold it
}

func TestRounded(t *testing.T) {
	for _, c := range []struct {
		at     int64
		beside []int64
		want   string
	}{
		{6_417_168_373, nil, "6.42s"},
		{6_417_168_373, []int64{6_418_000_000, 5_000_000_000}, "6.417s"},
		{6_417_168_373, []int64{6_417_168_372}, "6.417168373s"},
		{6_417_168_373, []int64{6_417_168_373}, "6.42s"},
		{4_951_234, nil, "4.95ms"},
		{499_867_384, nil, "500ms"},
		{-4_951_234, nil, "-4.95ms"},
		{50, []int64{50, 49}, "50ns"},
		{65_041_000_000, nil, "1m5.04s"},
		{0, nil, "0s"},
	} {
		if got := rounded(c.at, c.beside...).String(); got != c.want {
			t.Errorf("%d beside %v: %s, expected %s", c.at, c.beside, got, c.want)
		}
	}
}
