// Package class grades the answers that students gave to lessons.
package class

import (
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"text/tabwriter"

	"github.com/orrery-sim/orrery/internal/base/format"
	"github.com/orrery-sim/orrery/internal/base/textfile"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim/record"
)

// Graded are the answers of a student to one lesson.
type Graded struct {
	Student string `json:"student"`
	Lesson  string `json:"lesson"`
	Answers []int  `json:"answers"` // from 1
	Right   int    `json:"right"`

	lesson *scenarios.Lesson
}

// Lessons finds the scenario of a lesson by its name.
type Lessons func(name string) (*scenarios.Scenario, error)

// formatLine is a comment, because people collect the answers line by line.
var formatLine = regexp.MustCompile(`(?m)^# format: (\d+)[\s,;]*$`)

// ReadAnswers reads lines such as "Ada,stale read,3,1". If a student took a lesson twice, the last line counts.
// The error names each row that cannot be read, and the list has all others.
func ReadAnswers(lessons Lessons, path string) ([]*Graded, error) {
	text, err := textfile.Read(path)
	if err != nil {
		return nil, err
	}
	if found := formatLine.FindSubmatch(text); found != nil {
		number, _ := strconv.Atoi(string(found[1])) // too many digits give the largest number
		err = format.Answers.Check(number)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	rows, err := textfile.Rows(path, text)
	if err != nil {
		return nil, err
	}
	for len(rows) > 1 && isHeader(lessons, rows[0].Cells) {
		rows = rows[1:]
	}
	var list []*Graded
	var errs []error
	for _, row := range rows {
		g, err := readAnswer(lessons, withTitle(lessons, withLine(row.Cells)))
		if err != nil {
			errs = append(errs, fmt.Errorf("%s:%d: %w", path, row.Line, err))
			continue
		}
		list = slices.DeleteFunc(list, func(o *Graded) bool { return o.Student == g.Student && o.lesson.Title == g.lesson.Title })
		list = append(list, g)
	}
	if len(list) == 0 && errs == nil {
		errs = append(errs, fmt.Errorf("%s has no answers, expected lines such as Ada,stale read,3,1", path))
	}
	return list, errors.Join(errs...)
}

// isHeader reports whether a row is a title or names the columns: it has neither a lesson nor an answer.
func isHeader(lessons Lessons, cells []string) bool {
	if cells = withLine(cells); len(cells) < 2 {
		return !strings.ContainsAny(cells[0], ",;")
	}
	isAnswer := func(cell string) bool { return len(cell) == 1 && cell[0] >= '0' && cell[0] <= '9' }
	_, noLesson := lessons(cells[1])
	return noLesson != nil && !slices.ContainsFunc(cells[1:], isAnswer)
}

// withTitle returns a row in which the title of the lesson is one cell. A printed line has no quotes around a title with a comma.
func withTitle(lessons Lessons, cells []string) []string {
	for end := len(cells) - 1; end > 2; end-- {
		title := strings.Join(cells[1:end], ", ")
		if _, err := lessons(title); err == nil {
			return slices.Concat(cells[:1], []string{title}, cells[end:])
		}
	}
	return cells
}

// withLine returns a row in which a cell that holds a whole printed line, such as "stale read,1,3", is divided.
func withLine(cells []string) []string {
	if len(cells) != 2 {
		return cells
	}
	divided := cells[:1:1]
	for part := range strings.SplitSeq(cells[1], ",") {
		divided = append(divided, strings.TrimSpace(part))
	}
	return divided
}

func readAnswer(lessons Lessons, line []string) (*Graded, error) {
	const least = 3
	if len(line) < least {
		return nil, fmt.Errorf("%q, expected a name, a lesson and the answers, such as Ada,stale read,3,1", strings.Join(line, ","))
	}
	s, err := lessons(line[1])
	if err != nil {
		return nil, err
	}
	g := &Graded{Student: line[0], Lesson: strings.ToLower(s.Lesson.Title), lesson: s.Lesson}
	if n := len(line) - 2; n != len(s.Lesson.Steps) {
		return nil, fmt.Errorf("%s, expected %d for the lesson %s", record.Count(n, "answer"), len(s.Lesson.Steps), g.Lesson)
	}
	for i, step := range s.Lesson.Steps {
		text := line[i+2]
		n, err := strconv.Atoi(text)
		if err != nil || n < 1 || n > len(step.Choices) {
			return nil, fmt.Errorf("answer %q, expected a number from 1 to %d", text, len(step.Choices))
		}
		g.Answers = append(g.Answers, n)
		if n-1 == step.Right {
			g.Right++
		}
	}
	return g, nil
}

// WriteGrades writes a line for each student with the right answers in each lesson.
func WriteGrades(out io.Writer, list []*Graded) error {
	var students, lessons []string
	for _, g := range list {
		if !slices.Contains(students, g.Student) {
			students = append(students, g.Student)
		}
		if !slices.Contains(lessons, g.Lesson) {
			lessons = append(lessons, g.Lesson)
		}
	}
	slices.Sort(students)
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintf(w, "student\t%s\tall\n", strings.Join(lessons, "\t"))
	for _, name := range students {
		fmt.Fprint(w, name)
		right, total := 0, 0
		for _, lesson := range lessons {
			i := slices.IndexFunc(list, func(g *Graded) bool { return g.Student == name && g.Lesson == lesson })
			if i < 0 {
				fmt.Fprint(w, "\t-")
				continue
			}
			fmt.Fprintf(w, "\t%d of %d", list[i].Right, len(list[i].Answers))
			right, total = right+list[i].Right, total+len(list[i].Answers)
		}
		fmt.Fprintf(w, "\t%d of %d\n", right, total)
	}
	return w.Flush()
}

// WriteMisses writes the questions that half of the class or more got wrong, with the most frequent wrong answer.
func WriteMisses(out io.Writer, list []*Graded) {
	for _, l := range list {
		first := slices.IndexFunc(list, func(g *Graded) bool { return g.Lesson == l.Lesson })
		if list[first] != l {
			continue
		}
		for i, step := range l.lesson.Steps {
			chosen := make([]int, len(step.Choices))
			total := 0
			for _, g := range list {
				if g.Lesson == l.Lesson {
					chosen[g.Answers[i]-1]++
					total++
				}
			}
			if wrong := total - chosen[step.Right]; 2*wrong >= total {
				chosen[step.Right] = -1
				most := slices.Index(chosen, slices.Max(chosen))
				fmt.Fprintf(out, "\n%s, question %d: %d of %d were wrong.\n  %s\n  %d said: %s\n",
					l.Lesson, i+1, wrong, total, step.Ask, chosen[most], step.Choices[most])
			}
		}
	}
}
