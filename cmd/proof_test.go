package cmd

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/scenarios"
)

func TestOnlyTestedRunsPass(t *testing.T) {
	const (
		echo      = "scenario: x\nsystem: echo\nrun: 1s\nsettle: 1s\n"
		onlyReads = echo + "workload: {reads: 1}\nchecks: [linearizable]\n"
		loses     = echo + "mutant: unsynced\nfaults: ['at 500ms for 100ms: power-loss all']\n"
		prove     = "prove --from 1000 --below 50% --workers 1"
		write     = `{"client":"a","op":"write","input":1,"call":1,"return":2,"outcome":"ok"}` + "\n"
		read      = `{"client":"a","op":"read","output":1,"call":3,"return":4,"outcome":"ok"}` + "\n"
	)
	for _, c := range []struct {
		command, file string
		code          int
		want          string
	}{
		{"run", onlyReads, 2, "not tested  linearizable"},
		{"run --json", onlyReads, 2, `"verdict": "not tested"`},
		{"sweep --seeds 3", onlyReads, 2, "3 not tested"},
		{"sweep --seeds 3", echo + "workload: {reads: 1}\n", 0, "no seed tested linearizable"},
		{prove, echo + "workload: {reads: 1}\n", 2, "No proof"},
		{prove + " --json", echo + "checks: []\n", 2, `"proved": false`},
		{prove, echo, 0, "faults    none"},
		{prove, loses + "seed: 7\n", 1, "the saved seed 7 still fails"},
		{prove + " --mutant none", loses + "seed: 7\n", 0, "seed 7: ok"},
		{prove + " --below NaN%", onlyReads, failed, ""},
		{"run --faults " + os.DevNull, echo, 0, "the file is empty"},
		{prove + " --faults " + os.DevNull, echo, 2, "the file is empty"},
		{"check", write, 2, "not tested"},
		{"check", write + read, 0, "evidence: 1 read after 1 write"},
	} {
		path := filepath.Join(t.TempDir(), "x.yaml")
		if c.command == "check" {
			path += ".jsonl"
		}
		if err := os.WriteFile(path, []byte(c.file), 0o600); err != nil {
			t.Fatal(err)
		}
		code, out, errs := orrery(slices.Insert(strings.Fields(c.command), 1, path)...)
		if code != c.code || !strings.Contains(out, c.want) {
			t.Errorf("%s of\n%sends with %d, expected %d and %q:\n%s%s", c.command, c.file, code, c.code, c.want, out, errs)
		}
	}
}

// The code that blinds a check can be the code that breaks it.
func TestUnseenRunsCountAgainstAProof(t *testing.T) {
	for unseen, want := range map[int]string{
		2: "With 95% confidence", 4: "No proof: the check enough could not see everything in 4 of 303 runs",
	} {
		claim := scenarios.Claim{Name: "enough", Check: "enough", Chances: 299, Runs: 299, Unseen: unseen}
		pr := proof{below: "1%", confidence: "95%", sure: 0.95}
		pr.Summary = &scenarios.Summary{Done: 299 + unseen, Tested: 299, Claims: []scenarios.Claim{claim}}
		pr.conclude(299, false)
		if !strings.HasPrefix(pr.Statement, want) {
			t.Errorf("%d unseen runs give %q, expected %q", unseen, pr.Statement, want)
		}
	}
}
