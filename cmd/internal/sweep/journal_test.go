package sweep

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/internal/result/identity"
	"github.com/orrery-sim/orrery/scenarios"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// short returns a cheap sweep of a program with this digest.
func short(t *testing.T, code string, seeds uint64) scenarios.Sweep {
	t.Helper()
	s, err := systems.Load("echo/calm")
	must(t, err)
	system := *s.System
	system.Code, s.System, s.Run, s.Settle = code, &system, time.Second, time.Second
	return scenarios.Sweep{Scenario: s, From: 1, To: seeds, Workers: 1}
}

func identified(t *testing.T, s scenarios.Sweep) identity.Identity {
	t.Helper()
	id, err := identify(s)
	must(t, err)
	return id
}

// interrupted returns the journal of a sweep of 9 seeds that has ended after 5, in an empty cache.
func interrupted(t *testing.T) (path string, text []byte) {
	t.Helper()
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("HOME", t.TempDir())
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	s := short(t, "old", 9)
	s.Found = func(r scenarios.Seed) {
		if r.Seed == 5 {
			cancel()
		}
	}
	_, err := Run(ctx, s, Config{Journal: true, Notes: &bytes.Buffer{}})
	must(t, err)
	path = newJournal(s, identity.Identity{}).files("*")[0]
	text, err = os.ReadFile(path)
	must(t, err)
	return path, text
}

func TestResume(t *testing.T) {
	longer, mutant := short(t, "old", 9), short(t, "old", 9)
	longer.Scenario.Run *= 2
	mutant.Options.Mutant = "unsynced"
	for _, c := range []struct {
		name     string
		sweep    scenarios.Sweep
		anew     bool
		old, new string // a change of the journal
		ran      int
		says     string
		removed  bool
	}{
		{name: "same", sweep: short(t, "old", 9), ran: 4, removed: true},
		{name: "damaged line", sweep: short(t, "old", 9), old: `{"seed":3,`, new: "\x00", ran: 5, removed: true},
		{name: "fewer seeds", sweep: short(t, "old", 6), ran: 1},
		{name: "short sweep", sweep: short(t, "old", 3), anew: true, ran: 3},
		{name: "program", sweep: short(t, "changed", 9), ran: 9, says: "ran with another program"},
		{name: "scenario", sweep: longer, ran: 9, says: "another text of the scenario"},
		{name: "options", sweep: mutant, ran: 9, says: "starting anew"},
		{name: "engine", sweep: short(t, "old", 9), old: `"marks":["`, new: `"marks":["x`, ran: 9, says: "other code"},
		{name: "toolchain", sweep: short(t, "old", 9), old: `"go":"`, new: `"go":"x`, ran: 9, says: "version of Go"},
		{
			name: "newer", sweep: short(t, "old", 9), old: `"format":1`, new: `"to":[],"format":7`,
			says: "has format 7, and this Orrery reads up to format 1",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			path, text := interrupted(t)
			text = bytes.Replace(text, []byte(c.old), []byte(c.new), 1)
			must(t, os.WriteFile(path, text, 0o600))
			var notes bytes.Buffer
			ran := 0
			c.sweep.Found = func(scenarios.Seed) { ran++ }
			if _, err := Run(t.Context(), c.sweep, Config{Journal: true, Resume: !c.anew, Notes: &notes}); err != nil {
				notes.WriteString(err.Error())
			}
			if ran != c.ran || !strings.Contains(notes.String(), c.says) {
				t.Errorf("%d seeds ran, expected %d: %s", ran, c.ran, &notes)
			}
			if after, err := os.ReadFile(path); c.removed != (err != nil) || !c.removed && !bytes.Equal(after, text) {
				t.Errorf("the journal afterwards: %v\n%s", err, after)
			}
		})
	}
}

// A journal without an identity is shown and kept, but not counted.
func TestJournalWithoutHeader(t *testing.T) {
	own, _ := interrupted(t)
	must(t, os.Remove(own))
	path := filepath.Join(filepath.Dir(own), strings.Repeat("a", 64)+".jsonl")
	must(t, os.WriteFile(path, []byte(`{"seed":1,"outcome":"ok","events":9}
{"seed":2,"outcome":"violated","failed":true,"reproduce":"orrery run echo/calm --seed 2","events":9}
`), 0o600))
	var notes bytes.Buffer
	sum, err := Run(t.Context(), short(t, "", 2), Config{Journal: true, Resume: true, Notes: &notes})
	must(t, err)
	const shown = "2 seeds from 1 to 2: 1 ok, 1 violated\n  violated: orrery run echo/calm --seed 2"
	if sum.Outcomes["violated"] != 0 || !strings.Contains(notes.String(), shown) {
		t.Errorf("%+v\n%s", sum, &notes)
	}
	_, err = os.Stat(path)
	must(t, err)
}

func FuzzJournal(f *testing.F) {
	f.Add([]byte("{\"format\":1,\"identity\":{}}\n{\"seed\":1,\"outcome\":\"ok\"}\n{\"seed\":2,"))
	path := filepath.Join(f.TempDir(), "journal")
	f.Fuzz(func(t *testing.T, text []byte) {
		must(t, os.WriteFile(path, text, 0o600))
		if s, err := ReadJournal(path); err == nil && len(s.Seeds) > bytes.Count(text, []byte("\n")) {
			t.Errorf("a line without its end counts: %+v", s.Seeds)
		}
	})
}

func TestStoredJournal(t *testing.T) {
	journal, err := ReadJournal("../../../internal/dev/release/testdata/stored/0.2/journal.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	if len(journal.Seeds) != 20 {
		t.Fatalf("%d seeds, expected 20", len(journal.Seeds))
	}
	if first := journal.Seeds[0]; first.Seed != 1 || first.Outcome != "ok" || first.Events != 6162 {
		t.Errorf("the first seed is %+v", first)
	}
}
