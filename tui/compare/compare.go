// Package compare is the screen that runs the open run with other settings or other seeds, side by side, and
// says what differs.
package compare

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/compare"
	"github.com/orrery-sim/orrery/tui/draw"
	"github.com/orrery-sim/orrery/tui/play"
	"github.com/orrery-sim/orrery/tui/screen"
	"github.com/orrery-sim/orrery/tui/tape"
)

// Screen implements [screen.Screen]. It lists what can be compared, or shows the table of a comparison.
type Screen struct {
	player  screen.Player
	catalog scenarios.Catalog
	choice  draw.List // of what can be compared
	job     *job      // nil while a person chooses
	row     draw.List // of the table
	column  int       // of the table

	known known

	top, height int // of the list that was drawn last
}

// The number of seeds that run before a person asks for more.
const (
	sideBySide = 10
	alone      = 20
)

// New returns the screen.
func New(p screen.Player, systems scenarios.Catalog) *Screen {
	return &Screen{player: p, catalog: systems}
}

// Name implements [screen.Screen].
func (s *Screen) Name() string { return "compare" }

// Commands implements [screen.Screen].
func (s *Screen) Commands() []screen.Command {
	if s.job == nil {
		return []screen.Command{{Key: "enter", Name: "compare", Help: "start the selected comparison", Do: s.start}}
	}
	return []screen.Command{
		{Key: "enter", Name: "open a run", Help: "choose a run of the selected column, and open its story", Do: s.openRun},
		{Key: "esc", Name: "back", Help: "stop, and choose another comparison", Do: s.back},
		{Key: "right", Name: "column", Help: "select a column; the text above the table compares it with that of the open run", Do: func() { s.Press("right") }},
		{Key: "m", Name: "more seeds", Help: "continue with more seeds", Do: s.more},
	}
}

// Press implements [screen.Screen].
func (s *Screen) Press(key string) bool {
	s.choice.Count = len(s.choices()) // keys can be faster than frames
	switch {
	case s.job == nil:
		return s.choice.Press(key, s.height)
	case key == "left":
		s.column = max(s.column-1, 0)
	case key == "right":
		s.column = min(s.column+1, len(s.job.scripts)-1)
	default:
		return s.row.Press(key, s.height)
	}
	return true
}

// Click implements [screen.Screen].
func (s *Screen) Click(_, y int) {
	if s.job == nil {
		s.choice.Click(y - s.top)
	} else {
		s.row.Click(y - s.top)
	}
}

// Frame implements [screen.Screen].
func (s *Screen) Frame(time.Duration) (again bool) { return s.job != nil && s.job.running() }

// A choice is something that can be compared.
type choice struct {
	name, values, help string
	start              func()
}

// choices returns what can be done with the open run.
func (s *Screen) choices() []choice {
	runs, active := s.player.Runs()
	script := runs[active].Script()
	var list []choice
	if len(runs) == 2 {
		list = append(list, choice{"futures", "A, B", "Run both futures with more seeds. What was done by hand happens in each of them.", func() { s.futures(runs) }})
	}
	list = append(list, choice{"seeds", fmt.Sprint(alone), "Run the same with other seeds. Does it always end like this?", func() {
		s.run(&job{title: "other seeds", scripts: []play.Script{script}})
	}})
	if r := runs[active].Report(); r != nil && r.Status != "ok" {
		list = append(list, choice{"shrink", "", "Look for a smaller run that fails in the same check, and open it.", func() { s.shrink(script) }})
	}
	if same := s.catalog.Named(script.Scenario.Name); len(same) > 1 {
		j := &job{title: script.Scenario.Name, help: "the scenario " + script.Scenario.Name + " of each system"}
		var names []string
		for i, other := range same {
			if other.System == script.Scenario.System {
				j.open = i
			}
			names = append(names, other.System.Name)
			j.scripts = append(j.scripts, play.Script{Scenario: other, Seed: script.Seed, Program: script.Program})
		}
		list = append(list, choice{"systems", strings.Join(names, ", "), "Run the scenario with this name on each system.", func() { s.run(j) }})
	}
	for _, x := range s.settingsOf(runs[active]) {
		knobs := script.Scenario.System.Knobs
		text := strings.Join(x.Choices, ", ")
		list = append(list, choice{x.Name, text, x.Help, func() {
			k := &knobs[slices.IndexFunc(knobs, func(k scenarios.Knob) bool { return k.Name == x.Name })]
			if x.Closed {
				s.knob(script, k.Name, k.Help, text)
				return
			}
			s.player.Ask("compare "+k.Name, text, "values with commas between them", func(text string) error {
				_, err := compare.ParseAxis(k.Name + "=" + text)
				for value := range strings.SplitSeq(text, ",") {
					if err == nil {
						err = k.Check(strings.TrimSpace(value))
					}
				}
				return err
			}, func(text string) { s.knob(script, k.Name, k.Help, text) })
		}})
	}
	return list
}

// settingsOf returns the settings to offer for a run, the one that probably matters most first.
func (s *Screen) settingsOf(run *play.Session) []scene.Setting {
	if ended := run.Report() != nil; s.known.tape != run.Latest() || s.known.ended != ended {
		script := run.Script()
		all, _ := scene.Settings(script.Base(), script.Options()) // the script runs, so it has no error
		best, found := scene.WorthComparing(all, run.Tape().Scene())
		all = slices.DeleteFunc(all, func(x scene.Setting) bool { return x.Service != "" && !x.Common || x.Name == best.Name })
		if found {
			all = slices.Insert(all, 0, best)
		}
		s.known = known{run.Latest(), ended, all}
	}
	return s.known.settings
}

// known are the settings of a run.
type known struct {
	tape     *tape.Tape
	ended    bool
	settings []scene.Setting
}

func (s *Screen) start() {
	list := s.choices()
	list[max(min(s.choice.Selected, len(list)-1), 0)].start()
}

// knob compares the values of a setting, in the system as it should be: an injected bug would hide what they cost.
func (s *Screen) knob(script play.Script, name, help, values string) {
	if m := cmp.Or(script.Mutant, script.Scenario.Mutant, scenarios.NoMutant); m != scenarios.NoMutant {
		help += ". These runs are without the injected bug " + m
	}
	script.Mutant = scenarios.NoMutant
	j := &job{title: name, help: help}
	settings, _ := script.Base().Settings(script.Options())
	for i, value := range strings.Split(values, ",") {
		value = strings.TrimSpace(value)
		if value == settings[name] {
			j.open = i
		}
		j.scripts = append(j.scripts, script.Turn(name, value))
	}
	s.run(j)
}

// futures compares the two runs on display.
func (s *Screen) futures(runs []*play.Session) {
	j := &job{title: "futures"}
	for i, run := range runs {
		script := run.Script()
		name := string(rune('A' + i))
		if len(script.Acts) > 0 {
			name += ": " + script.Acts[len(script.Acts)-1].Step.String()
		}
		j.scripts, j.names = append(j.scripts, script), append(j.names, name)
	}
	s.run(j)
}

// run starts a comparison.
func (s *Screen) run(j *job) {
	s.job, s.row, s.column = j, draw.List{}, j.open
	s.more()
}

// more runs more seeds.
func (s *Screen) more() {
	j := s.job
	if j.running() {
		s.player.Say("still running: wait for the seeds so far")
		return
	}
	j.begin()
	s.player.Background(func(ctx context.Context) func() {
		err := j.work(ctx)
		return func() {
			if s.player.Fail(err); err != nil && s.job == j {
				s.job = nil
			}
		}
	})
}

func (s *Screen) back() {
	s.job.stop()
	s.job = nil
}

// openRun lists the runs of a column, the failed ones first.
func (s *Screen) openRun() {
	table, _ := s.job.state()
	if table == nil {
		return
	}
	script := s.job.scripts[s.column]
	list := table.Columns[s.column].Seeds()
	var failed, rest []screen.Command
	for _, r := range list {
		open := screen.Command{Name: fmt.Sprintf("seed %d", r.Seed), Help: strings.TrimSpace(r.Outcome + " " + r.Reason), Do: func() {
			script.Seed = r.Seed
			s.player.Open(script)
		}}
		if r.Outcome == "ok" {
			rest = append(rest, open)
		} else {
			failed = append(failed, open)
		}
	}
	s.player.Choose("runs with "+table.Label(s.column), slices.Concat(failed, rest))
}

var _ screen.Screen = (*Screen)(nil)
