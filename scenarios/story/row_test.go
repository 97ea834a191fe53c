package story

import (
	"slices"
	"testing"

	"github.com/orrery-sim/orrery/internal/base/statement"
)

// Two requests look an account up by its name, check its coins by its ID, and spend them. Only the checks are part of the race.
func TestRacingReadsUseTheKeyOfTheWrites(t *testing.T) {
	const (
		lookUp = "SELECT id FROM accounts WHERE name = 'ann'"
		check  = "SELECT coins FROM accounts WHERE id = 1"
		spend  = "UPDATE accounts SET coins = coins - 60 WHERE id = 1"
	)
	sources := []statement.Source{{Table: "accounts", Keys: []statement.Key{{{Column: "id", Value: "1"}}, {{Column: "name", Value: "ann"}}}}}
	reads := func(texts ...string) (events []uint64) {
		var all []*executed
		for i, text := range texts {
			n := uint64(i + 1)
			all = append(all, &executed{Statement: statement.Statement{Text: text}, client: "app", event: n, transaction: n, visible: n})
		}
		for _, s := range racingReads(all, only(all, func(s *executed) bool { return s.Changes("accounts") }), sources) {
			events = append(events, s.event)
		}
		return events
	}
	if got := reads(check, check, lookUp, spend, spend); !slices.Equal(got, []uint64{2, 1}) {
		t.Errorf("the reads of the race are %v", got)
	}
	if got := reads(check, spend, check, spend); got != nil {
		t.Errorf("there is no race, but its reads are %v", got)
	}
}
