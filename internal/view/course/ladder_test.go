package course

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/orrery-sim/orrery/checker"
	_ "github.com/orrery-sim/orrery/internal/dev/steady"
)

// The anomalies are those by which textbooks tell the models apart.
func TestLadder(t *testing.T) {
	l := &learner{T: t, course: whole}
	for _, c := range []struct {
		anomaly string
		reads   []int // that return the other result
		want    string
	}{
		{"none", nil, "linearizable"},
		{"a stale read", []int{3}, "sequential"},
		{"each misses the other's write", []int{3, 5}, "causal"},
		{"an effect without its cause", []int{7}, "session"},
		{"a client misses its own write", []int{2}, "eventual"},
		{"a write that is lost", []int{8}, ""},
	} {
		h := slices.Clone(firstHistory)
		for _, i := range c.reads {
			h[i].Value = writtenValue(h[i].Key) - h[i].Value
		}
		l.show(State{Chapter: "consistency", Step: ladderStep, History: h})
		got := ""
		for i, m := range models {
			if l.view.Says[i].Mark == Good {
				got = m.name
			}
		}
		if got != c.want {
			t.Errorf("%s: the highest rung is %q, expected %q", c.anomaly, got, c.want)
		}
	}
	if !l.has("consistency/ladder") {
		t.Errorf("all rungs were found, and the progress is %v", l.done)
	}
	l.show(State{Chapter: "consistency", Step: ladderStep})
	l.press("Bob reads x=1", "Other result")
	if got := l.view.Says[4].Text; got != "linearizable: that order also keeps real time. Broken by A, D." {
		t.Error(got)
	}
	if l.press("D  Bob reads no x", "Earlier"); l.view.Says[4].Mark != Good {
		t.Errorf("a read that overlaps the write may miss it: %v", l.view.Says)
	}
}

// Each rung includes those below it, and the highest agrees with package checker.
func TestModels(t *testing.T) {
	register, err := checker.ModelNamed("register")
	if err != nil {
		t.Fatal(err)
	}
	rapid.Check(t, func(t *rapid.T) {
		h := firstHistory
		for range rapid.IntRange(0, 12).Draw(t, "changes") {
			actions := changes(&chapter{}, h, rapid.IntRange(0, len(h)-1).Draw(t, "operation"))
			if len(actions) > 0 {
				h = rapid.SampledFrom(actions).Draw(t, "action").Go.History
			}
		}
		for i := 1; i < len(models); i++ {
			if models[i].allows(h) && !models[i-1].allows(h) {
				t.Fatalf("%s allows what %s does not: %v", models[i].name, models[i-1].name, h)
			}
		}
		var ops []checker.Operation
		for _, b := range h {
			op := checker.Operation{Client: b.Client, Op: "read", Key: b.Key, Outcome: checker.OutcomeOK}
			op.Call, op.Return = int64(10*b.From+1), int64(10*b.To+9)
			if b.Writes {
				op.Op, op.Input = "write", checker.Int(int64(b.Value))
			} else if b.Value != 0 {
				op.Output = checker.Int(int64(b.Value))
			}
			ops = append(ops, op)
		}
		result := checker.Linearizable{Model: register}.Check(checker.History{Ops: ops}, checker.Limits{})
		if allows := models[len(models)-1].allows(h); allows == (result.Verdict == checker.Violated) {
			t.Fatalf("the ladder says %v, and the checker %v: %v", allows, result.Verdict, h)
		}
	})
}
