package checker

import (
	"slices"
	"strings"
	"testing"
)

// inTurn returns a history of successful operations, one after the other. Each is "client op key input output".
func inTurn(t *testing.T, text string) History {
	t.Helper()
	var h History
	for i, line := range strings.Split(text, ",") {
		words := strings.Fields(line)
		pair, err := ParseValue("[" + strings.Join(words[3:], " ") + "]")
		if err != nil {
			t.Fatal(err)
		}
		values, _ := pair.Elems()
		h.Ops = append(h.Ops, Operation{
			Client: words[0], Op: words[1], Key: words[2], Input: values[0], Output: values[1],
			Call: int64(10 * i), Return: int64(10*i + 5), Outcome: OutcomeOK,
		})
	}
	return h
}

func TestChancesOfHistories(t *testing.T) {
	for _, test := range []struct {
		check   Check
		history string
		want    int
	}{
		{Linearizable{Register}, "a read x nil nil, a write x 1 1, a write x 2 2, a read y nil nil", 0},
		{Linearizable{Register}, "a write x 1 nil, a read x nil 1, b read x nil 1", 2},
		{Linearizable{CASRegister}, "a cas x [1 2] false, a read x nil nil", 0},
		{Linearizable{CASRegister}, "a write x 1 nil, a cas x [1 2] true", 1},
		{Linearizable{Counter}, "a add-and-get x 1 1, a add x 1 nil, a add-and-get x 1 3", 1},
		{Linearizable{Set}, "a add x 1 nil, a add x 2 nil, a add x 1 false", 1},
		{Linearizable{Queue}, "a dequeue x nil nil, a dequeue x nil nil, a enqueue x 1 nil", 0},
		{Linearizable{Lock}, "a acquire x nil nil, a release x nil nil, b acquire x nil nil", 0},
		{Linearizable{Lock}, "a acquire x nil nil, b acquire x nil false, b acquire x nil false", 2},
		{ReadYourWrites, "a write x 1 nil, b read x nil nil, a read x nil 1", 1},
		{MonotonicReads, "a write x 1 nil, b read x nil nil, b read x nil 1, b read x nil 1", 1},
		{BoundedStaleness{MaxAge: 10}, "a write x 1 nil, b read x nil nil, b read x nil 1", 1},
		{Isolation{Level: Serializable}, "a txn - [[:w 1 1]] [[:w 1 1]], b txn - [[:r 2 nil]] [[:r 2 nil]]", 0},
		{Isolation{Level: Serializable}, "a txn - [[:w 1 1]] [[:w 1 1]], b txn - [[:r 1 nil]] [[:r 1 1]]", 1},
	} {
		h := inTurn(t, test.history)
		results := []Result{test.check.Check(h, Limits{})}
		if l, ok := test.check.(Linearizable); ok {
			slices.Reverse(h.Ops)
			s := l.Stream(Limits{})
			for _, op := range h.Ops {
				s.Add(op)
			}
			results = append(results, l.Check(h, Limits{}), s.Result())
		}
		for _, r := range results {
			if r.Verdict != OK || r.Chances != test.want || r.Evidence == "" {
				t.Errorf("%s: %v with %q, expected ok with %d chances", test.history, r, r.Evidence, test.want)
			}
		}
	}
}

func TestReadThatMayMissAWriteIsNoChance(t *testing.T) {
	for name, change := range map[string]func(write *Operation){
		"concurrent": func(write *Operation) { write.Return = 10 },
		"timed out":  func(write *Operation) { write.Outcome = OutcomeUnknown },
		"failed":     func(write *Operation) { write.Outcome = OutcomeFailed },
	} {
		h := inTurn(t, "a write x 1 nil, b read x nil nil")
		change(&h.Ops[0])
		if r := (Linearizable{Register}).Check(h, Limits{}); r.Verdict != OK || r.Chances != 0 {
			t.Errorf("%s: %v with %s", name, r, r.Evidence)
		}
	}
}
