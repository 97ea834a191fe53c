package cmd

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/internal/dev/golden"
)

// answering runs a command line with a standard input.
func answering(input string, args ...string) (out string, err error) {
	var o bytes.Buffer
	root := installed.command(&o)
	root.SetArgs(args)
	root.SetIn(strings.NewReader(input))
	err = root.ExecuteContext(context.Background())
	return o.String(), err
}

// TestLesson takes a lesson. The line at its end can be graded.
func TestLesson(t *testing.T) {
	out, err := answering("none\n9\n2\n3\n", "lesson", "Stale", "Read")
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"Your answer (1-3): 9\n", "Right! 0% of the reads", "No, the answer is 2.", "orrery tui raft/minority-leader --seed 1 --knob reads=local\n"} {
		if !strings.Contains(out, want) {
			t.Errorf("no %q in\n%s", want, out)
		}
	}
	line := regexp.MustCompile(`1 of 2 right. For your teacher: (.*)\n$`).FindStringSubmatch(out)
	if line == nil {
		t.Fatalf("no result in\n%s", out)
	}
	path := filepath.Join(t.TempDir(), "class.csv")
	if err := os.WriteFile(path, []byte("Ada,"+line[1]), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, grades, errs := orrery("lesson", "--grade", path); errs != "" || !strings.Contains(grades, "\nAda      1 of 2      1 of 2\n") {
		t.Errorf("the grades are\n%s%s", grades, errs)
	}
	if out, err := answering("1\n", "lesson", "stale read"); err == nil || !strings.Contains(out, "2 of 2.") {
		t.Errorf("without the second answer: %v\n%s", err, out)
	}
}

// TestGrade grades a class, and lists the mistakes in its answers.
func TestGrade(t *testing.T) {
	code, out, errs := orrery("lesson", "--grade", "testdata/class.csv")
	if code != 0 {
		t.Error(code, errs)
	}
	golden.Check(t, out, "testdata/grades.golden")
	code, out, errs = orrery("lesson", "--grade", "testdata/bad-class.csv")
	if code != failed || out != "" {
		t.Error(code, out)
	}
	golden.Check(t, errs, "testdata/bad-grades.golden")
}

// TestLessonSeeds runs a lesson with other seeds, and one whose answer is wrong.
func TestLessonSeeds(t *testing.T) {
	if code, out, errs := orrery("lesson", "stale", "read", "--seeds", "2-3"); code != 0 || errs != "" || out != "question 1: right in 2 of 2 runs\nquestion 2: right in 2 of 2 runs\n" {
		t.Errorf("%d\n%s%s", code, out, errs)
	}
	code, out, _ := orrery("lesson", "testdata/wrong-lesson.yaml", "--seeds", "2")
	if code != 1 || !strings.HasPrefix(out, "question 1: right in 0 of 2 runs\n  seed 1: failed > 0.5: it was 0%\n") {
		t.Errorf("%d\n%s", code, out)
	}
}
