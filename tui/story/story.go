// Package story is the screen that opens first: what happened in a run, in sentences, beside the nodes at that
// moment.
package story

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/story"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/tui/draw"
	"github.com/orrery-sim/orrery/tui/internal/pictures"
	"github.com/orrery-sim/orrery/tui/play"
	"github.com/orrery-sim/orrery/tui/screen"
	"github.com/orrery-sim/orrery/tui/tape"
)

// Screen implements [screen.Screen].
type Screen struct {
	player  screen.Player
	viewer  *pictures.Viewer
	playing bool
	told    map[*tape.Tape]*told // by the run that it is about

	scroll int // lines by which ↓ has moved the text after the last sentence

	rows []int // the sentence in each line that was drawn last, or -1
	text place
	bar  place
}

// place is a part of the canvas that was drawn last.
type place struct{ x, y, width, height int }

func (p place) has(x, y int) bool {
	return x >= p.x && x < p.x+p.width && y >= p.y && y < p.y+p.height
}

// New returns the screen.
func New(p screen.Player) *Screen {
	s := &Screen{player: p, told: map[*tape.Tape]*told{}}
	s.viewer = pictures.New(p, s.story)
	return s
}

// Name implements [screen.Screen].
func (s *Screen) Name() string { return "story" }

// Commands implements [screen.Screen].
func (s *Screen) Commands() []screen.Command {
	play := "play"
	if s.playing {
		play = "pause"
	}
	return append([]screen.Command{
		{Key: "space", Name: play, Help: "play to the next sentence, slowly where something happens", Do: s.toggle},
		{Key: "down", Name: "next", Help: "go to the next sentence; ↑ goes to the previous one", Do: func() { s.move(1) }},
		{Key: "right", Name: "step", Help: "go to the next event; ← goes to the previous one", Do: func() { s.step(1) }, Minor: true},
		{Key: "enter", Name: "details", Help: "show the events around this moment", Do: func() { s.player.Switch("debug") }, Minor: true},
	}, s.viewer.Commands(s.run())...)
}

// toggle plays or pauses. At the end of the run, it plays from the beginning.
func (s *Screen) toggle() {
	s.playing = !s.playing
	if p := s.run().Tape().Progress(); s.playing && p.Ended && s.run().Event() >= p.Events {
		s.player.GoTo(0)
	}
}

// Press implements [screen.Screen].
func (s *Screen) Press(key string) bool {
	run := s.run()
	switch key {
	case "up":
		s.move(-1)
	case "left":
		s.step(-1)
	case "home":
		s.player.GoTo(0)
	case "end":
		s.player.GoTo(run.Tape().Events())
	case "pgdown":
		s.player.GoAt(run.At() + time.Second)
	case "pgup":
		s.player.GoAt(run.At() - time.Second)
	default:
		return false
	}
	s.playing = false
	return true
}

// Click implements [screen.Screen]: it goes to a sentence, or to a time.
func (s *Screen) Click(x, y int) {
	s.playing = false
	switch row := y - s.text.y; {
	case s.bar.has(x, y):
		s.player.GoAt(time.Duration(float64(x) / float64(max(s.bar.width-1, 1)) * float64(s.run().Tape().Progress().End)))
	case s.text.has(x, y) && row < len(s.rows) && s.rows[row] >= 0:
		s.goTo(s.tell(s.run()).Sentences[s.rows[row]])
	case s.text.x > 1: // else two runs share the screen
		s.viewer.Click(s.run(), x, y)
	}
}

func (s *Screen) run() *play.Session {
	runs, active := s.player.Runs()
	return runs[active]
}

// current returns the index of the last sentence that has happened at the current moment, or -1.
func (s *Screen) current() int {
	run, last := s.run(), -1
	for i, sentence := range s.tell(run).Sentences {
		if sentence.Event <= run.Event() {
			last = i
		}
	}
	return last
}

func (s *Screen) move(by int) {
	s.playing = false
	list, next := s.tell(s.run()).Sentences, s.current()+by
	const lines = 4
	switch {
	case next >= len(list) || s.scroll > 0:
		s.scroll = max(s.scroll+by*lines, 0)
	case next < 0:
		s.player.GoTo(0)
	case next < len(list):
		s.goTo(list[next])
	}
}

// goTo shows the moment of a sentence. A fault is shown when it has done everything that it does at once.
func (s *Screen) goTo(to scenarios.Sentence) {
	if e, _ := s.run().Tape().Event(to.Event); e.Kind == sim.KindAct {
		s.player.GoAt(e.At)
	} else {
		s.player.GoTo(to.Event)
	}
}

func (s *Screen) step(by int) {
	s.playing = false
	s.player.GoTo(uint64(max(int64(s.run().Event())+int64(by), 0)))
}

// Frame implements [screen.Screen].
func (s *Screen) Frame(passed time.Duration) (again bool) {
	s.ask()
	if s.playing {
		s.play(passed)
	}
	s.viewer.Prepare()
	return s.playing
}

// play moves on towards the next sentence, and pauses there. Time passes slowly near a sentence, so that
// people see the messages, and fast between two of them.
func (s *Screen) play(passed time.Duration) {
	run := s.run()
	if !run.Follow() {
		return // the run has not come so far
	}
	list, next := s.tell(run).Sentences, s.current()+1
	var before, after time.Duration
	if next > 0 {
		before = list[next-1].At
	}
	progress := run.Tape().Progress()
	if after = progress.At; next < len(list) {
		after = list[next].At
	}
	const (
		slowest = 0.005 // virtual seconds in a real one
		rate    = 2.5   // speed for each second of distance
	)
	near := min(after-run.At(), run.At()-before).Seconds()
	to := run.At() + time.Duration(math.Max(slowest, rate*near)*float64(passed))
	switch {
	case to < after:
		s.player.GoAt(to)
	case next < len(list):
		s.goTo(list[next])
		s.playing = false
	default:
		s.player.GoAt(after)
		s.playing = !progress.Ended
	}
}

// told is what is known about a run.
type told struct {
	asked   bool // the sentences are there, or will be soon
	written bool // they are there
	harm    string
	scenarios.Story
}

// tell returns the sentences about a run. There are none before it has ended.
func (s *Screen) tell(run *play.Session) *told {
	about := s.told[run.Tape()]
	if about == nil {
		about = &told{}
		s.told[run.Tape()] = about
	}
	return about
}

// story returns the story of a run, or nil if it is not there yet.
func (s *Screen) story(run *play.Session) *scenarios.Story {
	if about := s.tell(run); len(about.Sentences) > 0 {
		return &about.Story
	}
	return nil
}

// drawRun draws the chosen picture of a run.
func (s *Screen) drawRun(c *draw.Canvas, run *play.Session, named []string) {
	if !s.viewer.Draw(c, run, named) {
		drawNodes(c, run, named)
	}
}

// ask starts to find out what happened in the runs on display, and forgets other runs.
func (s *Screen) ask() {
	runs, _ := s.player.Runs()
	for _, run := range runs {
		t, about := run.Tape(), s.tell(run)
		report := t.Progress().Report
		if report == nil || about.asked {
			continue
		}
		about.asked = true
		var result []string // the last sentence, if no failure ends the story
		if out := report.Outcome(); out == sim.OK || out == sim.Unknown {
			result = slices.Concat(report.Harm(), story.Evidence(report))
		} else {
			about.harm = strings.Join(report.Harm(), "\n")
		}
		s.player.Background(func(context.Context) func() {
			found := story.Of(t.Run, report)
			if found == nil {
				found = &scenarios.Story{}
			}
			if len(found.Sentences) == 0 {
				found.Sentences = story.Outline(story.Timeline(t.Run, report))
			}
			if text := strings.Join(result, "\n"); text != "" {
				found.Sentences = append(found.Sentences, scenarios.Sentence{At: report.At, Event: report.Events, Text: text})
			}
			return func() {
				about.Story, about.written = *found, true
				s.viewer.Prepare()
			}
		})
	}
	maps.DeleteFunc(s.told, func(t *tape.Tape, _ *told) bool {
		return !slices.ContainsFunc(runs, func(run *play.Session) bool { return run.Tape() == t })
	})
}

// Draw implements [screen.Screen].
func (s *Screen) Draw(c *draw.Canvas) {
	runs, active := s.player.Runs()
	const bar = 2
	w, h := c.Width(), c.Height()-bar
	if len(runs) == 1 {
		left := w * 52 / 100
		s.drawRun(c.Part(0, 0, left, h), runs[0], s.nodes())
		s.text = place{left + 1, 0, w - left - 2, h}
	} else {
		below := max(h/3, 6)
		for i, run := range runs {
			part := c.Part(i*(w/2), 0, w/2, h-below)
			ink := draw.Dim
			if i == active {
				ink = draw.Selected
			}
			s.drawRun(part.Part(0, 1, w/2, h-below-1), run, nil)
			verdict, look := screen.Verdict(run.Tape().Progress())
			x := part.Text(1, 0, " "+string(rune('A'+i))+" ", ink) + 1
			x = part.Fit(x, 0, w/2-x-1, verdict, look) + 2
			part.Fit(x, 0, w/2-x-1, lastChange(run), draw.Dim)
		}
		s.text = place{1, h - below, w - 2, below}
	}
	s.drawSentences(c.Part(s.text.x, s.text.y, s.text.width, s.text.height))
	s.bar = place{0, h, w, bar}
	s.drawTime(c.Part(0, h, w, bar))
}

// lastChange returns the last fault that a person has added.
func lastChange(run *play.Session) string {
	if acts := run.Script().Acts; len(acts) > 0 {
		return acts[len(acts)-1].String()
	}
	return "unchanged"
}

// nodes returns the names in the current sentence.
func (s *Screen) nodes() []string {
	if i := s.current(); i >= 0 {
		return strings.FieldsFunc(s.tell(s.run()).Sentences[i].Text, func(r rune) bool { return strings.ContainsRune(" ,.;:|'", r) })
	}
	return nil
}

// drawSentences draws the heading and the sentences, scrolled so that the current one is seen.
func (s *Screen) drawSentences(c *draw.Canvas) {
	type line struct {
		text     string
		sentence int
		first    bool
	}
	about, current := s.tell(s.run()), s.current()
	var lines []line
	for _, text := range draw.Wrap(s.run().Tape().Scenario().Shows, c.Width()) {
		lines = append(lines, line{text, -1, false})
	}
	lines = append(lines, line{"", -1, false})
	const indent = 9 // the width of a time
	from, to := 0, 0
	for i, sentence := range about.Sentences {
		if i == current {
			from = len(lines)
		}
		for k, text := range draw.Wrap(sentence.Text, c.Width()-indent) {
			lines = append(lines, line{text, i, k == 0})
		}
		if i == current {
			to = len(lines)
		}
	}
	if !about.written {
		p := s.run().Tape().Progress()
		waiting := fmt.Sprintf("The run is at %.0fs of %.0fs. Its story comes at the end.", p.At.Seconds(), p.End.Seconds())
		if p.Ended && p.Report == nil {
			waiting = "Only a run that comes to its end has a story."
		} else if p.Ended {
			waiting = "The run has ended. Its story comes in a moment."
		}
		for _, text := range draw.Wrap(waiting, c.Width()) {
			lines = append(lines, line{text, -1, false})
		}
	}
	repeated := func(s scenarios.Sentence) bool { return strings.Contains(about.Rule, strings.TrimSuffix(s.Text, ".")) }
	if about.Rule != "" && !slices.ContainsFunc(about.Sentences, repeated) {
		lines = append(lines, line{"", -1, false})
		for _, text := range draw.Wrap("✗ "+about.Rule, c.Width()) {
			lines = append(lines, line{text, -1, false})
		}
	}
	if about.harm != "" {
		lines = append(lines, line{"", -1, false})
		for _, text := range draw.Wrap(about.harm, c.Width()) {
			lines = append(lines, line{text, -1, false})
		}
	}
	top := max(min(from-2, len(lines)-c.Height()), 0)
	if to-c.Height() > top {
		top = min(to-c.Height(), from)
	}
	if current < len(about.Sentences)-1 {
		s.scroll = 0
	}
	s.scroll = min(s.scroll, max(len(lines)-c.Height()-top, 0))
	top += s.scroll
	s.rows = nil
	for y, l := range lines[top:min(top+c.Height(), len(lines))] {
		s.rows = append(s.rows, l.sentence)
		ink := draw.Plain
		switch {
		case l.sentence < 0:
			c.Text(0, y, l.text, draw.Dim)
			continue
		case current >= 0 && about.Sentences[l.sentence].Event == about.Sentences[current].Event:
			ink = draw.Strong
		case l.sentence > current:
			ink = draw.Dim
		}
		if l.first {
			sign := ' '
			if l.sentence == current {
				sign = '▸'
			}
			c.Set(0, y, sign, draw.Selected)
			c.Text(1, y, fmt.Sprintf("%.2fs", about.Sentences[l.sentence].At.Seconds()), draw.Chosen)
		}
		c.Text(indent, y, l.text, ink)
	}
}

// drawTime draws the whole run as a line, with the sentences above it and the faults in it.
func (s *Screen) drawTime(c *draw.Canvas) {
	run := s.run()
	t, w := run.Tape(), c.Width()
	progress := t.Progress()
	column := func(at time.Duration) int {
		return min(int(float64(at)/float64(max(progress.End, 1))*float64(w-1)+0.5), w-1)
	}
	for x := range w {
		switch {
		case x <= column(run.At()):
			c.Set(x, 1, '━', draw.Chosen)
		case x <= column(progress.At):
			c.Set(x, 1, '─', draw.Frame)
		default:
			c.Set(x, 1, '·', draw.Dim)
		}
	}
	for _, f := range t.Stretches() {
		for x := column(f.From); x <= column(f.To); x++ {
			c.Set(x, 1, '▒', draw.Warn)
		}
	}
	for _, sentence := range s.tell(run).Sentences {
		c.Set(column(sentence.At), 0, '◆', draw.Leader)
	}
	for _, m := range t.Marks() {
		if m.Kind == tape.MarkViolation {
			c.Set(column(m.At), 0, '✗', draw.Bad)
		}
	}
	c.Set(column(run.At()), 1, '●', draw.Chosen)
}

var _ screen.Screen = (*Screen)(nil)
