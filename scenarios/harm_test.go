package scenarios

import (
	"fmt"
	"slices"
	"testing"

	"github.com/orrery-sim/orrery/checker"
)

func TestWhatIsAnOutage(t *testing.T) {
	const ok, fails, unknown = checker.OutcomeOK, checker.OutcomeFailed, checker.OutcomeUnknown
	type ops = []checker.Operation
	for _, c := range []struct {
		name string
		ops  ops
		want []Period
	}{
		{"slow successes", ops{op(0, 300, ok), op(400, 1300, ok)}, nil},
		{"the load ends with a timeout", ops{op(0, 10, ok), op(20, 70, unknown)}, nil},
		{"one error in sparse traffic", ops{op(0, 1, fails), op(900, 901, ok)}, nil},
		{"the load pauses between errors", ops{op(0, 1, fails), op(5000, 5001, fails)}, nil},
		{"in flight at the end", ops{op(9500, -1, unknown)}, nil},
		{"fast errors", ops{op(0, 1, fails), op(400, 401, fails), op(800, 801, ok)}, []Period{{0, 401 * ms}}},
		{"a timeout, then a long wait", ops{op(0, 1000, unknown), op(1050, 1400, ok)}, []Period{{0, 1400 * ms}}},
		{"no return, ever", ops{op(0, -1, unknown), op(5000, 5001, ok)}, []Period{{0, 1000 * ms}}},
	} {
		a := newAvailability(never, 1000*ms)
		if a.finish(c.ops, nil, 10_000*ms); !slices.Equal(a.outages, c.want) {
			t.Errorf("%s: outages %v, expected %v", c.name, a.outages, c.want)
		}
	}
}

func TestManyErrorTexts(t *testing.T) {
	var list errorCounts
	for i := range 1000 {
		list.add(&checker.Operation{Op: "read", Error: fmt.Sprint("no key ", i)})
	}
	if last := list[len(list)-1]; len(list) != 101 || last.Error != "other errors" || last.Count != 900 {
		t.Errorf("%d texts, the last is %v", len(list), last)
	}
}
