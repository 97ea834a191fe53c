package stalls

import (
	"slices"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/sim"
)

// All replicas run the same lines for a write. The one that lacks it later may apply it after the confirmation.
func TestSuspectsBeginWithTheServerThatAnswersWrongly(t *testing.T) {
	const ms = time.Millisecond
	ops := []checker.Operation{
		{Op: "add", Node: "n1", Call: int64(100 * ms), Return: int64(110 * ms), CallEvent: 100, ReturnEvent: 110},
		{Op: "read", Node: "n3", Call: int64(900 * ms), Return: int64(910 * ms), CallEvent: 900, ReturnEvent: 910},
	}
	early := sim.Stalled{Node: "n3", Line: "start.go:1", Event: 10, At: 10 * ms, For: 9 * ms}
	other := sim.Stalled{Node: "n2", Line: "send.go:1", Event: 101, At: 101 * ms, For: 8 * ms}
	sameLine := sim.Stalled{Node: "n2", Line: "apply.go:1", Event: 105, At: 105 * ms, For: 5 * ms}
	guilty := sim.Stalled{Node: "n3", Line: "apply.go:1", Event: 112, At: 112 * ms, For: 2 * ms}
	got, near := Suspects([]sim.Stalled{early, other, sameLine, guilty}, ops, time.Second)
	if want := []sim.Stalled{guilty, other, early}; !slices.Equal(got, want) || near != 2 {
		t.Errorf("got %v, of which %d are near; expected %v and 2", got, near, want)
	}
}

func TestWithAddition(t *testing.T) {
	one, two := checker.Int(1), checker.Int(2)
	history := []checker.Operation{
		{Op: "add", Key: "k", Input: one}, {Op: "add", Key: "other", Input: two}, {Op: "add", Key: "k", Input: two},
	}
	lacks := checker.Operation{Op: "read", Key: "k", Output: checker.List(one)}
	has := checker.Operation{Op: "read", Key: "k", Output: checker.List(one, two)}
	want := []checker.Operation{lacks, has, history[2]}
	if got := WithAddition(history, want[:2]); !slices.Equal(got, want) {
		t.Errorf("got %v, expected %v", got, want)
	}
	if got := WithAddition(history, []checker.Operation{lacks, history[2]}); len(got) != 2 {
		t.Errorf("a read and an addition became %v", got)
	}
}
