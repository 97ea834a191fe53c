package web

import (
	"fmt"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/internal/view/course"
	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/scenarios"
)

// Lesson is what a page knows of a lesson before its runs.
type Lesson struct {
	Title    string `json:"title"`
	Remember string `json:"remember"`
	Steps    []Step `json:"steps"`
	About    string `json:"about"` // a sentence for lists
}

// Step is a question. The [End] of its run has the answer.
type Step struct {
	Story     string   `json:"story"`
	Ask       string   `json:"ask"`
	Choices   []string `json:"choices"`
	Right     int      `json:"right"`
	Published string   `json:"published,omitempty"`
	Run       Ask      `json:"run"`
	Order     []int    `json:"order"` // in which to show the choices
}

// lessons returns the lessons of some scenarios, in the order in which to take them.
func lessons(list []*scenarios.Scenario) []Lesson {
	found := []Lesson{}
	for _, s := range scenarios.Lessons(list) {
		found = append(found, lessonOf(s))
	}
	return found
}

func lessonOf(s *scenarios.Scenario) Lesson {
	l := Lesson{Title: s.Lesson.Title, Remember: s.Lesson.Remember, About: course.About(s)}
	for _, st := range s.Lesson.Steps {
		l.Steps = append(l.Steps, Step{st.Story, st.Ask, st.Choices, st.Right, st.Published, AskFor(s, st.Options), course.Shuffled(&st)})
	}
	return l
}

// addLessons puts lessons from files before the others. Each of their runs carries the text of its file.
func (c *Catalog) addLessons(own []*scenarios.Scenario) error {
	for _, s := range slices.Backward(own) {
		switch {
		case s.Lesson == nil:
			return fmt.Errorf("%s has no lesson\nhint: the workbench of a site opens any scenario file", s.Argument())
		case s.System.Code != "":
			return fmt.Errorf("%s runs a program, which a browser cannot build", s.Argument())
		case slices.ContainsFunc(c.Lessons, func(l Lesson) bool { return strings.EqualFold(l.Title, s.Lesson.Title) }):
			return fmt.Errorf("%s: another lesson has the title %q\nhint: answers name their lesson by its title", s.Argument(), s.Lesson.Title)
		}
		text, err := scene.Source(s)
		if err != nil {
			return err
		}
		l := lessonOf(s)
		for i := range l.Steps {
			l.Steps[i].Run.Text = string(text)
		}
		c.Lessons = slices.Insert(c.Lessons, 0, l)
	}
	return nil
}

// shown returns what a run says about each step of its scenario's lesson.
func shown(s *scenarios.Scenario, report *scenarios.Report) (list []scenarios.Shown) {
	if s.Lesson != nil {
		for _, st := range s.Lesson.Steps {
			list = append(list, st.Judge(report))
		}
	}
	return list
}
