package release

import (
	"archive/zip"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/scenarios"
)

const stored = "testdata/stored/"

// TestStoredScenarios runs the scenario files of each release. Outcomes and hashes are those that 35ea562 prints.
// A hash may move only with the correction of a wrong result.
func TestStoredScenarios(t *testing.T) {
	for _, c := range []struct{ file, outcome, hash string }{
		{"89b856e/first.yaml", "ok", "6ce20f3dd632f4de"},
		{"89b856e/saved.yaml", "violated", "a36669bbf055afa4"},
		{"35ea562/first.yaml", "ok", "6ce20f3dd632f4de"},
		{"35ea562/saved.yaml", "violated", "3672b81a28f5b29d"},
		{"35ea562/app.yaml", "stuck", "5b26baa8a11b20c8"},
		{"35ea562/imported.yaml", "ok", "507b22ac2508364a"},
		{"35ea562/lesson.yaml", "ok", "5d7b90ef74a54d25"},
	} {
		if r := report(t, c.file); r.Status != c.outcome || r.Hash != c.hash {
			t.Errorf("%s: %s with hash %s, expected %s with %s", c.file, r.Status, r.Hash, c.outcome, c.hash)
		}
	}
}

func TestStoredProgram(t *testing.T) {
	if testing.Short() {
		t.Skip("building a program takes too long")
	}
	const compiler, hash = "go1.26.8", "40e0d7200560b01a" // another version compiles other code
	if r := report(t, "35ea562/program.yaml"); r.Status != "violated" || runtime.Version() == compiler && r.Hash != hash {
		t.Errorf("%s with hash %s, expected violated with %s", r.Status, r.Hash, hash)
	}
}

func report(t *testing.T, file string) *scenarios.Report {
	t.Helper()
	s, err := systems.Load(stored + file)
	must(t, err)
	run, err := scenarios.NewRun(s, scenarios.Options{Seed: s.DefaultSeed()})
	must(t, err)
	defer run.Close()
	return run.Execute(nil)
}

func TestStoredHistories(t *testing.T) {
	for file, operations := range map[string]int{"89b856e/history.jsonl": 31, "35ea562/history.jsonl": 3, "35ea562/history.edn": 3} {
		orrery(t, "check", stored+file).expect(1, fmt.Sprintf("violated (%d operations", operations))
	}
}

func TestStoredLessonAndAnswers(t *testing.T) {
	orrery(t, "lesson", stored+"35ea562/lesson.yaml", "--grade", stored+"35ea562/answers.csv").expect(0,
		"Ada      1 of 2           -           1 of 2",
		"Ben      -                2 of 2      2 of 2",
		"1 said: About 8 ms")
}

func TestStoredIncidents(t *testing.T) {
	python := effort.Program(t, "python3", "python3")
	archive, err := zip.OpenReader(stored + "35ea562/incidents.zip")
	must(t, err)
	dir := t.TempDir()
	must(t, os.CopyFS(dir, archive))
	must(t, archive.Close())
	reader := filepath.Join(root, "telemetry", "incidents", "incidents.py")
	execute(t, exec.Command(python, reader, dir)).expect(0, "crash                1   100%        100%")
}
