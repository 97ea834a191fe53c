package checker

import (
	"strings"
	"testing"
)

// PostgreSQL gives such histories at read committed: another transaction appends between a read and an append.
func TestOwnAppendAfterANonRepeatableRead(t *testing.T) {
	parse := func(text string) Value {
		v, err := ParseValue(text)
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
	txn := func(client, steps string, call, end int64) Operation {
		return Operation{Client: client, Op: "txn", Input: parse(steps), Output: parse(steps), Call: call, Return: end, Outcome: OutcomeOK}
	}
	h := History{Ops: []Operation{
		txn("a", `[[:r "x" []] [:append "x" 2] [:r "x" [1 2]]]`, 0, 30),
		txn("b", `[[:append "x" 1]]`, 10, 20),
		txn("b", `[[:r "x" [1 2]]]`, 40, 50),
	}}
	if r := (Isolation{Level: ReadCommitted}).Check(h, Limits{}); r.Verdict != OK {
		t.Error(r.Report(0))
	}
	if r := (Isolation{Level: SnapshotIsolation}).Check(h, Limits{}); r.Verdict != Violated || strings.Contains(r.Report(0), futureRead) {
		t.Error(r.Report(0))
	}
}
