package release

import (
	"archive/zip"
	"compress/gzip"
	"encoding/base64"
	"fmt"
	"io"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/internal/view/course"
	"github.com/orrery-sim/orrery/scenarios"
)

const stored = "testdata/stored/"

// TestStoredScenarios runs the scenario files of each release. The expected outcomes and hashes come from 0.2 and 0.3.
// A hash may move only with the correction of a wrong result.
func TestStoredScenarios(t *testing.T) {
	for _, c := range []struct{ file, outcome, hash string }{
		{"0.1/first.yaml", "ok", "6ce20f3dd632f4de"},
		{"0.1/saved.yaml", "violated", "a36669bbf055afa4"},
		{"0.2/first.yaml", "ok", "6ce20f3dd632f4de"},
		{"0.2/saved.yaml", "violated", "3672b81a28f5b29d"},
		{"0.2/app.yaml", "stuck", "5b26baa8a11b20c8"},
		{"0.2/imported.yaml", "ok", "507b22ac2508364a"},
		{"0.2/lesson.yaml", "ok", "5d7b90ef74a54d25"},
		{"0.3/moves.yaml", "ok", "419b69c811c9bf9f"},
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
	const compiler, hash = "go1.26.8", "5c0625fabc71a768" // another version compiles other code
	if r := report(t, "0.2/program.yaml"); r.Status != "violated" || runtime.Version() == compiler && r.Hash != hash {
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
	for file, operations := range map[string]int{"0.1/history.jsonl": 31, "0.2/history.jsonl": 3, "0.2/history.edn": 3} {
		orrery(t, "check", stored+file).expect(1, fmt.Sprintf("violated (%d operations", operations))
	}
}

func TestStoredLessonAndAnswers(t *testing.T) {
	orrery(t, "lesson", stored+"0.2/lesson.yaml", "--grade", stored+"0.2/answers.csv").expect(0,
		"Ada      1 of 2           -           1 of 2",
		"Ben      -                2 of 2      2 of 2",
		"1 said: About 8 ms")
}

func TestStoredIncidents(t *testing.T) {
	python := effort.Program(t, "python3", "python3")
	dir := unzip(t, "0.2/incidents.zip")
	reader := filepath.Join(root, "telemetry", "incidents", "incidents.py")
	execute(t, exec.Command(python, reader, dir)).expect(0, "crash                1   100%        100%")
}

func unzip(t *testing.T, file string) (dir string) {
	archive, err := zip.OpenReader(stored + file)
	must(t, err)
	dir = t.TempDir()
	must(t, os.CopyFS(dir, archive))
	must(t, archive.Close())
	return dir
}

// TestStoredLink runs all that a link of format 2 holds. The tests of package web follow the same link in a browser.
func TestStoredLink(t *testing.T) {
	_, query, _ := strings.Cut(strings.TrimSpace(read(t, stored+"0.3/link.txt")), "?")
	link, err := url.ParseQuery(query)
	must(t, err)
	unpacked, err := gzip.NewReader(base64.NewDecoder(base64.RawURLEncoding, strings.NewReader(link.Get("text"))))
	must(t, err)
	text, err := io.ReadAll(unpacked)
	must(t, err)
	file := filepath.Join(t.TempDir(), "mine.yaml")
	must(t, os.WriteFile(file, text, 0o666))
	args := []string{"run", file, "--json"}
	for _, name := range []string{"seed", "mutant", "knob", "fault"} {
		args = append(args, "--"+name, link.Get(name))
	}
	orrery(t, args...).expect(0, `"hash": "`+link.Get("hash"))
}

// TestStoredProgress opens the progress of a learner who has finished the course. Each step and lesson must still count.
func TestStoredProgress(t *testing.T) {
	done, err := course.ReadProgress(stored + "0.3/course.json")
	must(t, err)
	contents, err := course.New(systems).Show(t.Context(), course.State{}, done, nil)
	must(t, err)
	finished := 0
	for _, chapter := range contents.Rows {
		if chapter.Mark == course.Good {
			finished++
		}
	}
	if finished != 8 {
		t.Errorf("%d chapters are finished, expected 8: %+v", finished, contents.Rows)
	}
}

// TestStoredGrades goes on with a grading. Another version of Orrery tests each student again, on the same hidden seeds.
func TestStoredGrades(t *testing.T) {
	if testing.Short() {
		t.Skip("building a program takes too long")
	}
	dir := unzip(t, "0.3/grades.zip")
	grades := filepath.Join(dir, "grades")
	seeds := filepath.Join(grades, "seeds.json")
	before, saved := read(t, seeds), read(t, filepath.Join(grades, "students", "Ben", "failure.yaml"))
	orrery(t, "lab", "calls", "--grade", filepath.Join(dir, "class"), "--output", grades, "--workers", "1").expect(0, "0 points  Ben")
	if after := read(t, seeds); after != before {
		t.Errorf("the hidden seeds have changed from %s to %s", before, after)
	}
	if mark := read(t, filepath.Join(grades, "students", "Ben", "mark.json")); !strings.Contains(mark, `"seed": 182694768`) {
		t.Errorf("the mark has other seeds: %s", mark)
	}

	solution := filepath.Join(dir, "solution") // Ben has handed in the starter code
	orrery(t, "lab", "calls", solution).expect(0)
	failure := filepath.Join(solution, "failure.yaml")
	must(t, os.WriteFile(failure, []byte(saved), 0o666))
	orrery(t, "run", failure).expect(1, "violated  progress")
}
