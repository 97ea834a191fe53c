package course

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/scenarios"
)

// State is where a learner is. The zero value is the list of chapters.
type State struct {
	Chapter string `json:"chapter,omitempty"`
	Step    string `json:"step,omitempty"` // "" is the chapter itself

	At    time.Duration `json:"at_ns,omitempty"` // of watch and break; 0 is the beginning
	Moves []string      `json:"moves,omitempty"` // of break, as faults
	Hint  bool          `json:"hint,omitempty"`

	Picks  []int `json:"picks,omitempty"` // of fix: the option of each choice
	Tested bool  `json:"tested,omitempty"`

	History []Bar `json:"history,omitempty"` // of the ladder
}

// The steps of a chapter.
const (
	watchStep   = "watch"
	predictStep = "predict"
	breakStep   = "break"
	fixStep     = "fix"
	ladderStep  = "ladder"
	priceStep   = "price"
)

// View is what a player draws, from top to bottom.
type View struct {
	Lead    string     `json:"lead"` // where this is
	Title   string     `json:"title"`
	Text    []string   `json:"text"` // paragraphs
	Lanes   *Lanes     `json:"lanes,omitempty"`
	History []Bar      `json:"history,omitempty"`
	Table   [][]string `json:"table,omitempty"` // with a heading
	Seeds   []Mark     `json:"seeds,omitempty"`
	Says    []Line     `json:"says,omitempty"` // what has happened, and the verdicts
	Rows    []Row      `json:"rows"`           // what the learner can do

	First int      `json:"first"`           // the row to select when the view opens
	Earns []string `json:"earns,omitempty"` // keys to add to the progress
}

// Mark says whether something is good.
type Mark string

// The marks. The empty one is neutral.
const (
	Good Mark = "good"
	Bad  Mark = "bad"
)

// Line is a sentence with a mark.
type Line struct {
	Text string `json:"text"`
	Mark Mark   `json:"mark,omitempty"`
}

// Row is a thing and what can be done with it.
type Row struct {
	Line
	Note    string   `json:"note,omitempty"`
	Actions []Action `json:"actions"`
}

// Action is a button. One of the fields after the label is set, unless it is chosen already.
type Action struct {
	Label  string `json:"label"`
	Chosen bool   `json:"chosen,omitempty"`
	Go     *State `json:"go,omitempty"`
	Lesson string `json:"lesson,omitempty"` // its title
	Play   *Play  `json:"play,omitempty"`
}

// Play is a run to open in the player.
type Play struct {
	Name   string           `json:"run"`
	Text   string           `json:"text"` // of the scenario
	Seed   uint64           `json:"seed,string"`
	Knobs  scenarios.Values `json:"knobs,omitempty"`
	Faults []string         `json:"faults,omitempty"`
}

func goTo(label string, s State) Action { return Action{Label: label, Go: &s} }

func (v *View) add(actions ...Action) { v.Rows = append(v.Rows, Row{Actions: actions}) }

func (v *View) say(mark Mark, format string, args ...any) {
	v.Says = append(v.Says, Line{fmt.Sprintf(format, args...), mark})
}

func paragraphs(texts ...string) (list []string) {
	for _, text := range texts {
		for paragraph := range strings.SplitSeq(strings.TrimSpace(text), "\n\n") {
			list = append(list, strings.Join(strings.Fields(paragraph), " "))
		}
	}
	return list
}

// Show returns the view of a state. While it runs many seeds, it passes unfinished views to partial.
func (c *Course) Show(ctx context.Context, s State, done Progress, partial func(*View)) (*View, error) {
	ch, number := c.chapter(s.Chapter)
	if ch == nil {
		return c.contents(done), nil
	}
	v := &View{Lead: fmt.Sprintf("Chapter %d: %s", number, ch.Title), Rows: []Row{}}
	var err error
	switch s.Step {
	case watchStep:
		err = c.showWatch(v, ch, s)
	case predictStep:
		c.showLessons(v, ch, done)
	case breakStep:
		err = c.showPuzzle(v, ch, s)
	case fixStep:
		err = c.showRepair(ctx, v, ch, s, partial)
	case ladderStep:
		showLadder(v, ch, s, done)
	case priceStep:
		err = c.showPrice(ctx, v, ch)
	default:
		c.showChapter(v, ch, done)
		return v, nil
	}
	v.add(c.onward(ch, s.Step), goTo("Back to the chapter", State{Chapter: ch.Name}))
	return v, err
}

var stepTitles = map[string]string{
	watchStep: "Watch", predictStep: "Predict", breakStep: "Break it", fixStep: "Fix it", ladderStep: "The ladder", priceStep: "The price",
}

func (ch *chapter) steps() []string {
	if ch.Ladder {
		return []string{watchStep, predictStep, ladderStep, breakStep, fixStep, priceStep}
	}
	return []string{watchStep, predictStep, breakStep, fixStep, priceStep}
}

func (ch *chapter) key(step string) string { return ch.Name + "/" + step }

// onward leads to the next step, or to the next chapter.
func (c *Course) onward(ch *chapter, step string) Action {
	if i := slices.Index(ch.steps(), step) + 1; i < len(ch.steps()) {
		return goTo("Next: "+stepTitles[ch.steps()[i]], State{Chapter: ch.Name, Step: ch.steps()[i]})
	}
	if _, number := c.chapter(ch.Name); number < len(c.chapters) {
		return goTo("Next: "+c.chapters[number].Title, State{Chapter: c.chapters[number].Name})
	}
	return goTo("All chapters", State{})
}

// lessonsOf returns the scenarios of a chapter's lessons that the catalog has.
func (c *Course) lessonsOf(ch *chapter) (list []*scenarios.Scenario) {
	for _, l := range ch.Lessons {
		name, short, _ := strings.Cut(l.Run, "/")
		if system, err := c.systems.System(name); err == nil {
			if s, err := system.Scenario(short); err == nil && s.Lesson != nil {
				list = append(list, s)
			}
		}
	}
	return list
}

func (c *Course) isDone(ch *chapter, step string, done Progress) bool {
	if step != predictStep {
		return slices.Contains(done, ch.key(step))
	}
	isOpen := func(s *scenarios.Scenario) bool { return !slices.Contains(done, LessonKey(s.Lesson.Title)) }
	return !slices.ContainsFunc(c.lessonsOf(ch), isOpen)
}

func markIf(isGood bool) Mark {
	if isGood {
		return Good
	}
	return ""
}

func (c *Course) contents(done Progress) *View {
	v := &View{Lead: "Course", Title: "What guarantees cost", Rows: []Row{}, Text: []string{
		"In each chapter you watch one request, predict what a fault does, break the system by hand, and fix it within a budget. " +
			"A checker judges, so every right solution counts.",
	}}
	for i, ch := range c.chapters {
		finished := slices.DeleteFunc(ch.steps(), func(step string) bool { return !c.isDone(ch, step, done) })
		v.Rows = append(v.Rows, Row{
			Line:    Line{fmt.Sprintf("%d of %d steps", len(finished), len(ch.steps())), markIf(len(finished) == len(ch.steps()))},
			Actions: []Action{goTo(fmt.Sprintf("%d  %s", i+1, ch.Title), State{Chapter: ch.Name})},
		})
	}
	v.selectOpen()
	return v
}

// selectOpen selects the first row that is not done.
func (v *View) selectOpen() {
	v.First = max(0, slices.IndexFunc(v.Rows, func(r Row) bool { return r.Mark != Good }))
}

func (c *Course) showChapter(v *View, ch *chapter, done Progress) {
	v.Title, v.Text = ch.Title, paragraphs(ch.Text, "The paper: "+ch.Paper)
	v.Lead, _, _ = strings.Cut(v.Lead, ":")
	summaries := map[string]string{
		watchStep: ch.Watch.Title, predictStep: "Guess what a fault does, then see the run", breakStep: ch.Break.Goal, fixStep: ch.Fix.Goal,
		ladderStep: "Judge one history from eventual to linearizable", priceStep: ch.Price.Title,
	}
	for _, step := range ch.steps() {
		open := goTo(stepTitles[step], State{Chapter: ch.Name, Step: step})
		v.Rows = append(v.Rows, Row{Line: Line{summaries[step], markIf(c.isDone(ch, step, done))}, Actions: []Action{open}})
	}
	v.add(goTo("All chapters", State{}))
	v.selectOpen()
}

func (c *Course) showLessons(v *View, ch *chapter, done Progress) {
	v.Title, v.Text = "Predict", []string{"Each lesson asks what will happen, and then shows the run. It takes three minutes."}
	for _, s := range c.lessonsOf(ch) {
		title := s.Lesson.Title
		v.Rows = append(v.Rows, Row{
			Line: Line{About(s), markIf(slices.Contains(done, LessonKey(title)))}, Actions: []Action{{Label: title, Lesson: title}},
		})
	}
	v.selectOpen()
	if c.isDone(ch, predictStep, done) {
		v.First = len(v.Rows)
	}
}
