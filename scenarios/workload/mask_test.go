package workload

import (
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/checker"
)

func TestMasked(t *testing.T) {
	mask := strings.NewReplacer("4711", "***").Replace
	got := masked(checker.List(checker.Int(4711), checker.String("pin 4711"), checker.Nil), mask)
	if want := checker.List(checker.Int(4711), checker.String("pin ***"), checker.Nil); got != want {
		t.Errorf("got %v, want %v", got, want)
	}
}
