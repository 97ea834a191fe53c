package tui

import (
	"context"
	"fmt"
	"slices"

	"github.com/orrery-sim/orrery/internal/view/course"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/tui/play"
	"github.com/orrery-sim/orrery/tui/screen"
)

// lessons returns an entry for each lesson.
func (m *Model) lessons() []screen.Command {
	found, _ := m.config.Catalog.Lessons() // a scenario with errors is missing in all lists
	var list []screen.Command
	for _, s := range found {
		name := s.Lesson.Title
		if slices.Contains(m.done, course.LessonKey(name)) {
			name += " ✓"
		}
		list = append(list, screen.Command{Name: name, Help: course.About(s), Do: func() { m.question(s, nil) }})
	}
	return list
}

func (m *Model) backToCourse() *screen.Command {
	return &screen.Command{Key: "n", Name: "back to the course", Help: "close this run", Do: func() { m.leave(m.close) }}
}

// after returns the command that goes on after a lesson: to the course, to the next one, or to the list.
func (m *Model) after(s *scenarios.Scenario) *screen.Command {
	if m.course != nil {
		m.course.isOld = true
		return m.backToCourse()
	}
	found, _ := m.config.Catalog.Lessons()
	i := slices.IndexFunc(found, func(other *scenarios.Scenario) bool { return other.Name == s.Name }) + 1
	if i == 0 || i == len(found) {
		return &screen.Command{Key: "n", Name: "all lessons", Help: "choose another lesson", Do: func() { m.Choose("lessons", m.lessons()) }}
	}
	return &screen.Command{Key: "n", Name: "next lesson", Help: found[i].Lesson.Title, Do: func() { m.question(found[i], nil) }}
}

// question asks a question of a lesson, after the answers to the earlier ones. The run opens only after the answer,
// because it shows what is right.
func (m *Model) question(s *scenarios.Scenario, answers []int) {
	step := len(answers)
	q := s.Lesson.Steps[step]
	d := &dialog{title: fmt.Sprintf("%s, %d of %d", s.Lesson.Title, step+1, len(s.Lesson.Steps)), text: q.Story + "\n\n" + q.Ask + "\n"}
	for i, choice := range course.Shuffled(&q) {
		d.entries = append(d.entries, screen.Command{Key: fmt.Sprint(i + 1), Name: q.Choices[choice], Do: func() {
			m.leave(func() { m.reveal(s, append(slices.Clip(answers), choice)) })
		}})
	}
	m.show(d)
}

// reveal opens the run that answers a question, and then shows the answer.
func (m *Model) reveal(s *scenarios.Scenario, answers []int) {
	step := len(answers) - 1
	q := s.Lesson.Steps[step]
	o := q.Options
	if err := m.open(play.Script{Scenario: s, Seed: o.Seed, Knobs: o.Knobs, Mutant: o.Mutant, Acts: o.Faults, Program: m.config.Program}); err != nil {
		m.Fail(err)
		return
	}
	title, answer := "Not quite", "The right answer is: "+q.Choices[q.Right]+".\n\n"
	if answers[step] == q.Right {
		title, answer = "Right: "+q.Choices[q.Right], ""
	}
	m.next = &screen.Command{Key: "n", Name: "next question", Help: "continue with the lesson", Do: func() { m.question(s, answers) }}
	rest := ""
	if step+1 == len(s.Lesson.Steps) {
		rest = fmt.Sprintf("\n\nRemember: %s\n\n%s", s.Lesson.Remember, course.Score(s.Lesson, answers))
		m.earn(course.LessonKey(s.Lesson.Title))
		m.next = m.after(s)
	}
	m.Background(func(ctx context.Context) func() {
		report, err := scenarios.Execute(ctx, s, o) // the run on display keeps too little of its operations
		if report == nil {
			return func() { m.Fail(err) }
		}
		shown := q.Judge(report)
		return func() {
			text := answer + shown.Answer + "\n\n" + shown.Why
			if q.Published != "" {
				text += "\n\n" + q.Published
			}
			m.show(&dialog{title: title, text: text + rest + "\n", entries: []screen.Command{
				{Name: "watch", Help: "see in the run how it came to that; n continues", Do: func() {}}, *m.next,
			}})
		}
	})
}
