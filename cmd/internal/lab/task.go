package lab

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/internal/base/local"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/web"
)

// The files that a student gets back.
const (
	pageFile     = "failure.html"
	ScenarioFile = "failure.yaml"
	feedbackFile = "feedback.txt"
)

// Task is the grading of one submission.
type Task struct {
	Lab             string
	FirstSeed       uint64
	Source, Results string // folders
}

// Do runs the tests, and writes the feedback and the failure.
func (t Task) Do(ctx context.Context, systems scenarios.Catalog) (*Mark, error) {
	l, err := Find(t.Lab)
	if err != nil {
		return nil, err
	}
	var feedback bytes.Buffer
	j := &Judge{Systems: systems, Lab: l, FirstSeed: t.FirstSeed, Status: func(string) {}}
	j.Each = func(r Result) { feedback.WriteString(r.Line()) }
	g, err := j.Grade(ctx, t.Source)
	if broken := (BuildError{}); errors.As(err, &broken) {
		return &Mark{Problem: strings.ReplaceAll(broken.Error(), t.Source, "the solution")}, nil
	} else if err != nil {
		return nil, err
	}
	m := &Mark{Results: g.Results}
	if g.Failure != nil {
		m.Page = pageFile
		if err := errors.Join(g.Failure.Save(t.Results), g.Failure.writePage(filepath.Join(t.Results, pageFile))); err != nil {
			return nil, err
		}
	}
	if feedback.WriteString(g.Summary()); g.Failure != nil {
		const ways = "Watch it: open %s, or copy %s into the folder of your solution and run orrery tui %[2]s\n"
		fmt.Fprintf(&feedback, ways, pageFile, ScenarioFile)
	}
	return m, local.ReplaceFile(filepath.Join(t.Results, feedbackFile), feedback.Bytes())
}

// Line returns a line with the points and the reason.
func (r Result) Line() string {
	if r.Points == r.Of {
		return fmt.Sprintf("  ok      %-16s %2d of %d\n", r.Test, r.Points, r.Of)
	}
	return fmt.Sprintf("  failed  %-16s %2d of %d  seed %d: %s\n", r.Test, r.Points, r.Of, r.Seed, r.Reason)
}

// Summary returns the points, and the story of the failure.
func (g *Grade) Summary() string {
	points, of := 0, 0
	for _, r := range g.Results {
		points, of = points+r.Points, of+r.Of
	}
	text := fmt.Sprintf("\n%d of %d points\n", points, of)
	if f := g.Failure; f != nil {
		text += fmt.Sprintf("\nThe smallest failure: %s\n\n", f.Report.Reason)
		if f.Report.Story != nil && len(f.Report.Story.Sentences) > 0 {
			text += f.Report.Story.String() + "\n"
		}
	}
	return text
}

// Save writes the scenario of the failure into a folder. It runs in the folder of the solution.
func (f *Failure) Save(dir string) error {
	s := *f.Scenario
	s.Described = slices.Clone(s.Described)
	for i, field := range s.Described {
		if field.Key.Value == "program" {
			here := *field.Value
			here.Value = "."
			s.Described[i].Value = &here
		}
	}
	return local.ReplaceFile(filepath.Join(dir, ScenarioFile), s.YAML())
}

func (f *Failure) writePage(path string) error {
	f.Scenario.File = ScenarioFile
	run, err := web.Recorded(f.Scenario, scenarios.Options{Seed: f.Scenario.DefaultSeed()})
	if err != nil {
		return err
	}
	var page bytes.Buffer
	if err := run.WriteRun(&page, f.Scenario); err != nil {
		return err
	}
	return local.ReplaceFile(path, page.Bytes())
}

// InProcess does a task in a new process of this program, so that a submission costs no memory afterwards, and can be
// ended. With the arguments, the program must call [Serve].
func InProcess(ctx context.Context, t Task, args ...string) (*Mark, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	task, err := json.Marshal(t)
	if err != nil {
		return nil, err
	}
	var errs bytes.Buffer
	child := exec.CommandContext(ctx, self, args...)
	child.Stdin, child.Stderr, child.WaitDelay = bytes.NewReader(task), &errs, time.Second
	child.Env = append(os.Environ(), "GOWORK=off", "GOPROXY=off") // a solution has only the standard library
	out, err := child.Output()
	if err != nil {
		return nil, fmt.Errorf("%w\n%s", err, bytes.TrimSpace(errs.Bytes()))
	}
	m := &Mark{}
	return m, json.Unmarshal(out, m)
}

// Serve reads a task, does it, and writes the mark.
func Serve(ctx context.Context, systems scenarios.Catalog, in io.Reader, out io.Writer) error {
	var t Task
	if err := json.NewDecoder(in).Decode(&t); err != nil {
		return err
	}
	m, err := t.Do(ctx, systems)
	if err != nil {
		return err
	}
	return json.NewEncoder(out).Encode(m)
}
