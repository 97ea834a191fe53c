package lab

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/orrery-sim/orrery/internal/base/format"
	"github.com/orrery-sim/orrery/internal/base/local"
	"github.com/orrery-sim/orrery/internal/result/identity"
	"github.com/orrery-sim/orrery/sim/record"
)

// Class grades a folder of submissions on seeds that no student knows.
type Class struct {
	Lab                  *Lab
	Submissions, Results string // folders
	Workers              int

	// Isolated calls [Task.Do], preferably in a process of its own that ends with the context.
	Isolated func(ctx context.Context, t Task) (*Mark, error)
	// Each gets each mark when it is there, and whether an earlier grading has made it. Calls do not overlap.
	Each func(m *Mark, done, all int, isKept bool)
}

// Mark is the result of a student.
type Mark struct {
	Student string   `json:"student"`
	Results []Result `json:"results"`
	Problem string   `json:"problem,omitempty"` // why no test ran
	Page    string   `json:"page,omitempty"`    // that replays the failure, seen from the folder of the results
	Digest  string   `json:"digest"`            // of the source, the tests, the seeds and the version of Orrery
}

// Points returns the sum of the points.
func (m *Mark) Points() (sum int) {
	for _, r := range m.Results {
		sum += r.Points
	}
	return sum
}

// timeLimit ends the grading of a submission that keeps the compiler or the simulator busy.
const timeLimit = 10 * time.Minute

// Grade grades all submissions that have changed since the last time, and writes the sheet. After an interruption, it
// returns the error of the context, and the sheet has the students who are done.
func (c *Class) Grade(ctx context.Context) error {
	all, err := readSubmissions(c.Submissions, c.Results)
	if err != nil {
		return err
	}
	seed, err := c.firstSeed()
	if err != nil {
		return err
	}
	marks, errs := make([]*Mark, len(all)), make([]error, len(all))
	var wg sync.WaitGroup
	var reporting sync.Mutex
	done, slots := 0, make(chan struct{}, max(c.Workers, 1))
	for i := range all {
		slots <- struct{}{}
		wg.Go(func() {
			defer func() { <-slots }()
			isKept := false
			if marks[i], isKept, errs[i] = c.mark(ctx, &all[i], seed); marks[i] != nil {
				reporting.Lock()
				defer reporting.Unlock()
				done++
				c.Each(marks[i], done, len(all), isKept)
			}
		})
	}
	wg.Wait()
	if err := local.ReplaceFile(filepath.Join(c.Results, Sheet), c.Lab.sheet(marks)); err != nil || ctx.Err() != nil {
		return errors.Join(err, ctx.Err())
	}
	return errors.Join(errs...)
}

// settings make a folder the results of one lab.
type settings struct {
	Format    int    `json:"format"`
	Lab       string `json:"lab"`
	FirstSeed uint64 `json:"first_seed"`
}

// firstSeed draws the hidden seeds once for a folder of results, so that late submissions get the same ones.
func (c *Class) firstSeed() (uint64, error) {
	const lowest = 100_000_000
	path := filepath.Join(c.Results, "seeds.json")
	s := settings{format.Grades.Number, c.Lab.Name, lowest + rand.Uint64N(8*lowest)}
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		if entries, _ := os.ReadDir(c.Results); len(entries) > 0 { // writing reports other errors
			return 0, fmt.Errorf("%s has other files\nhint: name a new folder with --output", c.Results)
		}
		return s.FirstSeed, local.ReplaceJSON(path, s)
	}
	if err == nil {
		err = json.Unmarshal(text, &s)
	}
	if err == nil {
		err = format.Grades.Check(s.Format)
	}
	if err == nil && s.Lab != c.Lab.Name {
		err = fmt.Errorf("these are the grades of the lab %s\nhint: name a new folder with --output", s.Lab)
	}
	if err != nil {
		return 0, fmt.Errorf("%s: %w", path, err)
	}
	return s.FirstSeed, nil
}

// mark returns the mark of a submission, or nil after an interruption or an error that is not the student's.
func (c *Class) mark(ctx context.Context, s *submission, seed uint64) (m *Mark, isKept bool, err error) {
	folder := filepath.Join(c.Results, "students", s.student)
	path := filepath.Join(folder, "mark.json")
	digest := identity.Digest(s.digest(), fmt.Sprint(*c.Lab, seed), record.Version())
	var kept Mark // a problem can be that of the machine, so it is tried again
	if text, err := os.ReadFile(path); err == nil && json.Unmarshal(text, &kept) == nil && kept.Digest == digest && kept.Problem == "" {
		return &kept, true, nil
	}
	if ctx.Err() != nil {
		return nil, false, nil
	}
	for _, name := range []string{pageFile, ScenarioFile, feedbackFile} {
		if err := os.Remove(filepath.Join(folder, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, false, err
		}
	}
	if s.problem != nil {
		m = &Mark{Problem: s.problem.Error()}
	} else if m, err = c.run(ctx, s, Task{Lab: c.Lab.Name, FirstSeed: seed, Results: folder}); m == nil {
		return nil, false, err
	}
	if m.Student, m.Digest = s.student, digest; m.Page != "" {
		m.Page = filepath.ToSlash(filepath.Join("students", s.student, m.Page))
	}
	if m.Problem != "" {
		err = local.ReplaceFile(filepath.Join(folder, feedbackFile), []byte("No points: "+m.Problem+"\n"))
	}
	return m, false, errors.Join(err, local.ReplaceJSON(path, m))
}

func (c *Class) run(ctx context.Context, s *submission, t Task) (m *Mark, err error) {
	if t.Source, err = os.MkdirTemp("", "orrery-lab-"); err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(t.Source)) }()
	if err := s.writeTo(t.Source, c.Lab); err != nil {
		return nil, err
	}
	limited, cancel := context.WithTimeout(ctx, timeLimit)
	defer cancel()
	m, err = c.Isolated(limited, t)
	switch {
	case ctx.Err() != nil:
		return nil, nil
	case limited.Err() != nil:
		return &Mark{Problem: fmt.Sprintf("building and testing took longer than %v", timeLimit)}, nil
	case err != nil:
		return nil, fmt.Errorf("%s was not graded: %w", s.student, err)
	}
	return m, nil
}
