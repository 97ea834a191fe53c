package release

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/scenarios"
)

// TestStoredMoves: release 0.3 saved moves with the numbers of events. They warn unless the run is the saved one.
func TestStoredMoves(t *testing.T) {
	const file = stored + "0.3/moves.yaml"
	run := prepare(t, load(t, file), scenarios.Options{Seed: 1})
	before := run.Execute(nil)
	if before.Actions != 3 || len(before.MoveNotes()) > 0 {
		t.Errorf("%d of 3 moves were made, with the notes %q", before.Actions, before.MoveNotes())
	}

	again := filepath.Join(t.TempDir(), "again.yaml")
	must(t, os.WriteFile(again, run.Saved().YAML(), 0o666))
	if text := read(t, again); strings.Count(text, " from ") != 3 || !strings.Contains(text, "Decide from n2 to n1") {
		t.Errorf("saved again, the moves do not name their messages:\n%s", text)
	}
	after := prepare(t, load(t, again), scenarios.Options{Seed: 1}).Execute(nil)
	if after.Actions != 3 || after.Events != before.Events || len(after.Notes) > 0 {
		t.Errorf("saved again, it has %d moves, %d events instead of %d, and the notes %q",
			after.Actions, after.Events, before.Events, after.Notes)
	}

	orrery(t, "run", file, "--fault", "at 2s for 1ms: pause n3").expect(0, "hold message 5747 hit the ", "this is not the saved run")
	orrery(t, "run", file, "--seed", "2").expect(0, "note      at 1.01s: hold message 5747 was skipped")
	orrery(t, "compare", file, "--seeds", "1").expect(0, `"hold message 5747" has only a number`)
	orrery(t, "sweep", file, "--seeds", "1").expect(0, `"hold message 5747" has only a number`)
}
