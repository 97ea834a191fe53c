package tui

import (
	"context"
	"errors"
	"slices"

	tea "charm.land/bubbletea/v2"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/view/course"
	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/tui/internal/chapter"
	"github.com/orrery-sim/orrery/tui/play"
)

// learning is the course on the screen. It takes the place of the start page.
type learning struct {
	*course.Course
	page  chapter.Page
	state course.State
	stop  context.CancelFunc // of the view that is being made
	isOld bool               // a lesson has changed the progress
}

// OpenCourse shows a chapter of the course, by its number or name. With "", it shows all chapters.
func (m *Model) OpenCourse(name string) (err error) {
	c := course.New(m.config.Catalog)
	if c.IsEmpty() {
		return errors.New("the course needs the built-in systems, which this program does not have")
	}
	var state course.State
	if name != "" {
		if state, err = c.Find(name); err != nil {
			return err
		}
	}
	if m.config.Progress != "" {
		if m.done, err = course.ReadProgress(m.config.Progress); err != nil {
			return err
		}
	}
	m.close()
	m.course = &learning{Course: c, stop: func() {}}
	m.learn(state)
	return nil
}

// isLearning reports whether the course answers keys.
func (m *Model) isLearning() bool { return m.course != nil && len(m.runs) == 0 && len(m.dialogs) == 0 }

// learn goes to a state of the course. Its view is made in the background, because that can take twenty runs.
func (m *Model) learn(state course.State) {
	l := m.course
	l.stop()
	ctx, stop := context.WithCancel(context.Background())
	isSameStep := state.Chapter == l.state.Chapter && state.Step == l.state.Step
	l.stop, l.isOld = stop, false
	steps, progress := make(chan func()), slices.Clone(m.done)
	send := func(step func()) {
		select {
		case steps <- step:
		case <-ctx.Done():
		}
	}
	go func() {
		defer close(steps)
		v, err := l.Show(ctx, state, progress, func(v *course.View) { send(func() { l.page.Update(v) }) })
		send(func() {
			if m.Fail(err); err == nil {
				l.state = state
				l.page.Show(v, isSameStep)
				m.earn(v.Earns...)
			}
		})
	}()
	m.follows(ctx, steps)
}

// follows carries out steps in the goroutine of the player, as they come.
func (m *Model) follows(ctx context.Context, steps <-chan func()) {
	m.background = append(m.background, func() tea.Msg {
		step, more := <-steps
		if !more {
			return nil
		}
		return done(func() {
			if ctx.Err() == nil {
				step()
				m.follows(ctx, steps)
			}
		})
	})
}

// earn adds to the progress, and keeps it.
func (m *Model) earn(keys ...string) {
	keys = slices.DeleteFunc(slices.Clone(keys), func(key string) bool { return slices.Contains(m.done, key) })
	if m.done = append(m.done, keys...); len(keys) > 0 && m.config.Progress != "" {
		m.Fail(course.AddProgress(m.config.Progress, keys...))
	}
}

func (m *Model) pressInCourse(key string) {
	switch state := m.course.state; {
	case key == "q":
		m.quit()
	case key == "esc" && state.Step != "":
		m.learn(course.State{Chapter: state.Chapter})
	case key == "esc" && state.Chapter != "":
		m.learn(course.State{})
	case key == "esc":
		m.course.stop()
		m.course = nil
	default:
		m.act(m.course.page.Press(key))
	}
}

func (m *Model) act(a course.Action, isChosen bool) {
	switch {
	case !isChosen:
	case a.Go != nil:
		m.learn(*a.Go)
	case a.Play != nil:
		m.Fail(m.playOfCourse(a.Play))
	default:
		lessons, _ := m.config.Catalog.Lessons() // the course has found this one
		if i := slices.IndexFunc(lessons, func(s *scenarios.Scenario) bool { return s.Lesson.Title == a.Lesson }); i >= 0 {
			m.question(lessons[i], nil)
		}
	}
}

func (m *Model) playOfCourse(p *course.Play) error {
	s, err := scene.Parse(m.config.Catalog, p.Name+".yaml", []byte(p.Text))
	if err != nil {
		return err
	}
	s.File = "" // there is none to watch
	script := play.Script{Scenario: s, Seed: p.Seed, Knobs: p.Knobs, Program: m.config.Program}
	for _, text := range p.Faults {
		f, err := faults.Parse(text)
		if err != nil {
			return err
		}
		script.Acts = append(script.Acts, f)
	}
	if err := m.open(script); err != nil {
		return err
	}
	m.next = m.backToCourse()
	return nil
}
