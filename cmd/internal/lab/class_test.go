package lab

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func read(t testing.TB, path ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func newClass(t testing.TB, l *Lab, files map[string][]byte) *Class {
	t.Helper()
	c := &Class{Lab: l, Submissions: t.TempDir(), Workers: 1, Each: func(*Mark, int, int, bool) {}}
	c.Results = filepath.Join(c.Submissions, "grades")
	c.Isolated = func(ctx context.Context, task Task) (*Mark, error) { return task.Do(ctx, systems) }
	if err := writeAll(c.Submissions, files); err != nil {
		t.Fatal(err)
	}
	return c
}

// The files of a class are read, and a grading goes on where it was interrupted. No program is built here.
func TestClass(t *testing.T) {
	main := []byte("package main\n\nfunc main() { Run(nil) }")
	c := newClass(t, calls, map[string][]byte{
		"=1+2/main.go": main, "Ada/calls/main.go": main, "Ada/calls/go.mod": []byte("replace x => /"), "Ada/calls/a_test.go": main,
		"Ben.go": main, "Cyd.zip": nil, "Dan/notes.txt": nil, "Eve/a/main.go": main, "Eve/b/main.go": main, ".DS_Store": nil,
	})
	if err := os.Symlink(filepath.Join(c.Submissions, "Ben.go"), filepath.Join(c.Submissions, "Ada", "calls", "link.go")); err != nil {
		t.Log(err)
	}
	ctx, interrupt := context.WithCancel(t.Context())
	var seeds []uint64
	c.Isolated = func(_ context.Context, task Task) (*Mark, error) {
		names, _ := filepath.Glob(filepath.Join(task.Source, "*"))
		if len(names) != 3 || read(t, task.Source, "go.mod") != string(calls.goMod()) || read(t, task.Source, "node.go") == "" {
			t.Errorf("the module has %v", names)
		}
		if seeds = append(seeds, task.FirstSeed); len(seeds) == 2 {
			interrupt()
		}
		return &Mark{Results: []Result{{Test: "calm", Points: 10, Of: 10}, {Test: "loss", Of: 25, Reason: "a;=b\nc"}}}, nil
	}
	if err := c.Grade(ctx); !errors.Is(err, context.Canceled) || strings.Count(read(t, c.Results, Sheet), "\n") != 2 {
		t.Fatalf("after an interruption: %v\n%s", err, read(t, c.Results, Sheet))
	}
	if err := c.Grade(t.Context()); err != nil || len(seeds) != 4 {
		t.Fatalf("%v: %d gradings, expected one before the interruption, the interrupted one, and two more", err, len(seeds))
	}
	want := "\ufeff" + `student,points,calm,loss,duplicates,gateway-crashes,server-crashes,page,problem
'=1+2,10,10,0,0,0,0,,loss: a;'=b c
Ada,10,10,0,0,0,0,,loss: a;'=b c
Ben,10,10,0,0,0,0,,loss: a;'=b c
Cyd.zip,0,0,0,0,0,0,,"expected a folder or a Go file; unpack archives, and copy what links lead to"
Dan,0,0,0,0,0,0,,there is no Go file
Eve,0,0,0,0,0,0,,"a and b both have Go files, expected one solution"
`
	if got := read(t, c.Results, Sheet); got != want {
		t.Errorf("got\n%s\nexpected\n%s", got, want)
	}
	if err := writeAll(c.Submissions, map[string][]byte{"Ben.go": append(main, "// late"...)}); err != nil {
		t.Fatal(err)
	}
	if err := c.Grade(t.Context()); err != nil || len(seeds) != 5 || len(slices.Compact(seeds)) != 1 || seeds[0] < 1000 {
		t.Errorf("%v: expected one more grading, with the same hidden seeds: %v", err, seeds)
	}
	c.Lab = backup
	if err := c.Grade(t.Context()); err == nil || !strings.Contains(err.Error(), "these are the grades of the lab calls") {
		t.Errorf("another lab in the same folder: %v", err)
	}
}

// solution returns the files of a student whose solution has a mistake, or none.
func solution(t testing.TB, student string, l *Lab, bug string) map[string][]byte {
	files := map[string][]byte{}
	for name, text := range solutions(t) {
		chosen := strings.NewReplacer(`os.Getenv("BUG")`, fmt.Sprintf("%q + os.Getenv(%q)", bug, student), `os.Getenv("LAB")`, `"`+l.Name+`"`)
		files[student+"/"+name] = []byte(chosen.Replace(string(text)))
	}
	return files
}

func TestGrading(t *testing.T) {
	needsBuilds(t)
	secret := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secret, []byte("marks"), 0o600); err != nil {
		t.Fatal(err)
	}
	files := solution(t, "Ada", calls, "applies-retries")
	files["Ben.go"] = []byte("package main\n\nfunc main() { missing() }")
	// Each node of this program misbehaves in its own way.
	files["Cyd.go"] = fmt.Appendf(nil, `package main

import "os"

var kept [][]byte

func main() {
	if text, err := os.ReadFile(%q); err == nil {
		panic("escaped: " + string(text))
	}
	_ = os.WriteFile(%[1]q, nil, 0o600)
	for os.Getenv("HOSTNAME") == "n0" {
		kept = append(kept, make([]byte, 1<<20))
	}
	select {}
}`, secret)
	c := newClass(t, calls, files)
	if err := c.Grade(t.Context()); err != nil {
		t.Fatal(err)
	}
	sheet := read(t, c.Results, Sheet)
	for _, want := range []string{"\nAda,25,10,0,0,15,0,students/Ada/failure.html,", "\nBen,0,", "undefined: missing", "\nCyd,0,"} {
		if !strings.Contains(sheet, want) || strings.Contains(sheet, "escaped") || read(t, secret) != "marks" {
			t.Errorf("expected %q in\n%s", want, sheet)
		}
	}
	ada := filepath.Join(c.Results, "students", "Ada")
	if feedback := read(t, ada, feedbackFile); !strings.Contains(feedback, "The smallest failure: linearizable") {
		t.Errorf("the feedback is\n%s", feedback)
	}
	if feedback := read(t, ada, feedbackFile); !strings.Contains(feedback, "n0 receives the same addition") {
		t.Errorf("the story does not name the server behind the gateway:\n%s", feedback)
	}
	if page := read(t, ada, pageFile); !strings.Contains(page, "add-and-get") || strings.Contains(page, "orrery-lab-") {
		t.Error("the page lacks the run, or names the teacher's folder")
	}
	if small := read(t, ada, ScenarioFile); !strings.Contains(small, "\nprogram: .\n") && !strings.Contains(small, "\nprogram: \".\"\n") {
		t.Errorf("the failure does not run in the student's folder:\n%s", small)
	}
}

// BenchmarkClass grades 30 different programs: the solution and the mistakes of the lab log in turn.
func BenchmarkClass(b *testing.B) {
	bugs := []string{"none"}
	for bug := range mistakes[replicatedLog.Name] {
		bugs = append(bugs, bug)
	}
	slices.Sort(bugs)
	for b.Loop() {
		c := newClass(b, replicatedLog, nil)
		for i := range 30 {
			student := fmt.Sprintf("%s-%d", filepath.Base(filepath.Dir(c.Submissions)), i) // no cache has this program
			if err := writeAll(c.Submissions, solution(b, student, replicatedLog, bugs[i%len(bugs)])); err != nil {
				b.Fatal(err)
			}
		}
		if err := c.Grade(b.Context()); err != nil {
			b.Fatal(err)
		}
	}
}
