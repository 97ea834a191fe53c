package story

import (
	"testing"

	"github.com/orrery-sim/orrery/internal/base/statement"
)

// The second transaction reads after the UPDATE of the first, but before its COMMIT. So it still gets the old number.
func TestOvertakenByAWriteThatCommitsLater(t *testing.T) {
	run := func(event, transaction, commit uint64, text, result string) *executed {
		s := statement.Statement{Text: text, Result: result}
		return &executed{Statement: s, event: event, client: "api", server: "db", transaction: transaction, visible: commit}
	}
	for commit, want := range map[uint64]int{14: 4, 12: 0} {
		about := []*executed{
			run(10, 1, commit, "SELECT n", "24"), run(11, 1, commit, "UPDATE n = 25", "UPDATE 1"),
			run(13, 2, 16, "SELECT n", "24"), run(15, 2, 16, "UPDATE n = 25", "UPDATE 1"),
		}
		if told := overtaken(about, 0); len(told) != want {
			t.Errorf("with a commit at event %d, the race has %d statements, want %d", commit, len(told), want)
		}
	}
}
