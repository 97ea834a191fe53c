package tui

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/base/locate"
	"github.com/orrery-sim/orrery/internal/base/textfile"
	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/tui/draw"
	"github.com/orrery-sim/orrery/tui/play"
)

// source is the file of the open scenario. The player reads it, but never changes it.
type source struct {
	path     string
	text     []byte // as it was read last
	load     func(text []byte) (*scenarios.Scenario, error)
	mistakes []scene.Mistake // in the text; the last good run then stays
	reading  bool
}

// poll is the message that it is time to look at the file again.
type poll struct{}

// pollTime is the time between two looks at the file.
const pollTime = 250 * time.Millisecond

func nextPoll() tea.Cmd { return tea.Tick(pollTime, func(time.Time) tea.Msg { return poll{} }) }

// sourceOf returns the file of a scenario, or nil if it has none. It can be the file of another tool, such as Compose.
func (m *Model) sourceOf(s *scenarios.Scenario) *source {
	text, err := textfile.Read(s.File)
	if s.File == "" || err != nil {
		return nil
	}
	f := m.scenarioFile(s.File, text)
	if strings.HasSuffix(s.Argument(), " --real") {
		f.load = func([]byte) (*scenarios.Scenario, error) { return m.config.Catalog.LoadReal(s.File) }
	} else if !scene.IsScenario(text) {
		f.load = func([]byte) (*scenarios.Scenario, error) { return m.config.Catalog.Load(s.File) }
	}
	return f
}

func (m *Model) scenarioFile(path string, text []byte) *source {
	return &source{path: path, text: text, load: func(text []byte) (*scenarios.Scenario, error) {
		return scene.Parse(m.config.Catalog, path, text)
	}}
}

// edit opens the scenario in the person's editor, at its first mistake. A scenario without a file gets one.
func (m *Model) edit() {
	if m.file == nil {
		if err := m.copyScenario(); err != nil {
			m.Fail(err)
			return
		}
	}
	f, line := m.file, 0
	if len(f.mistakes) > 0 {
		line = f.mistakes[0].Line
	}
	editor := cmp.Or(strings.TrimSpace(os.Getenv("VISUAL")), strings.TrimSpace(os.Getenv("EDITOR")), defaultEditor())
	m.background = append(m.background, m.execute(editorCommand(editor, f.path, line), func(err error) tea.Msg {
		return done(func() {
			if err != nil {
				m.Fail(fmt.Errorf("editor %s: %w; set $EDITOR, or change %s in another window", editor, err, f.path))
			} else {
				m.Say("each change of " + f.path + " gives a new run")
			}
			m.reread()
		})
	}))
}

func defaultEditor() string {
	if runtime.GOOS == "windows" {
		return "notepad"
	}
	return "vi"
}

// editorCommand returns the command that edits a file. The editor can have arguments, as for git. The line can be 0.
func editorCommand(editor, path string, line int) *exec.Cmd {
	words := strings.Fields(editor)
	if quoted, ok := strings.CutPrefix(editor, `"`); ok { // such as "C:\Program Files\Vim\vim.exe" -n
		program, rest, _ := strings.Cut(quoted, `"`)
		words = append([]string{program}, strings.Fields(rest)...)
	}
	if strings.HasPrefix(path, "-") || strings.HasPrefix(path, "+") {
		path = "." + string(filepath.Separator) + path
	}
	args := []string{path}
	knowLines := []string{"vi", "vim", "nvim", "nano", "pico", "emacs", "emacsclient", "micro", "kak", "joe", "hx"}
	if line > 0 && slices.Contains(knowLines, strings.TrimSuffix(filepath.Base(words[0]), ".exe")) {
		args = []string{fmt.Sprint("+", line), path}
	}
	if runtime.GOOS == "windows" {
		return exec.Command(words[0], append(words[1:], args...)...)
	}
	return exec.Command("sh", append([]string{"-c", editor + ` "$@"`, words[0]}, args...)...)
}

// copyScenario writes the open scenario into a new file, which the player then follows.
func (m *Model) copyScenario() error {
	s := *m.run().Script().Scenario
	name := filepath.Base(s.Name)
	for number := 1; ; number++ {
		path := filepath.Join(m.config.Dir, name+".yaml")
		if number > 1 {
			path = filepath.Join(m.config.Dir, fmt.Sprintf("%s-%d.yaml", name, number))
		}
		file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
		if errors.Is(err, fs.ErrExist) {
			continue
		} else if err != nil {
			return fmt.Errorf("cannot copy the scenario: %w", err)
		}
		s.Described = locate.Moved(s.Described, s.File, path)
		text, err := scene.Source(&s)
		if err == nil {
			_, err = file.Write(text)
		}
		if err = errors.Join(err, file.Close()); err != nil {
			return errors.Join(err, os.Remove(path))
		}
		m.file = m.scenarioFile(path, text)
		return nil
	}
}

// reread runs the file again if it has changed. If it has a mistake, the last good run stays.
func (m *Model) reread() {
	f := m.file
	if f == nil || f.reading {
		return
	}
	text, err := textfile.Read(f.path)
	if errors.Is(err, fs.ErrNotExist) || err == nil && bytes.Equal(text, f.text) { // editors remove a file before they write it
		return
	} else if err != nil {
		f.text, f.mistakes = nil, scene.Mistakes(f.path, err)
		return
	}
	f.text, f.reading = text, true
	m.Background(func(context.Context) func() {
		s, err := f.load(text)
		return func() {
			if m.file != f {
				return
			}
			m.notice = ""
			if f.reading = false; err == nil {
				err = m.runEdited(s)
			}
			f.mistakes = scene.Mistakes(f.path, err)
		}
	})
}

// runEdited runs a new version of the scenario, with what was changed by hand as far as that still fits.
func (m *Model) runEdited(s *scenarios.Scenario) error {
	old := m.run().Script()
	script := keptChanges(old, s)
	if script.Check() != nil {
		script.Knobs, script.Acts, script.Labels, script.Mutant = nil, nil, nil, ""
	}
	did := "edit of " + filepath.Base(m.file.path)
	err := m.run().Change(script, did)
	if len(script.Knobs) < len(old.Knobs) || len(script.Acts) < len(old.Acts) {
		did += "; some changes by hand no longer fit, and are left out"
	}
	return m.undoable(did, err)
}

// keptChanges returns a script for a new version of its scenario. A setting that the file has changed wins over one
// turned by hand. Disabled faults stay disabled.
func keptChanges(script play.Script, s *scenarios.Scenario) play.Script {
	before, _ := script.Scenario.Settings(scenarios.Options{}) // both scenarios have run
	after, _ := s.Settings(scenarios.Options{})
	script.Knobs = maps.Clone(script.Knobs)
	maps.DeleteFunc(script.Knobs, func(name, _ string) bool { return before[name] != after[name] })
	if s.DefaultSeed() != script.Scenario.DefaultSeed() {
		script.Seed = s.DefaultSeed()
	}
	var disabled faults.Schedule
	for _, i := range script.Off {
		disabled = append(disabled, script.Scenario.Faults[i])
	}
	script.Scenario, script.Off = s, nil
	for i, f := range s.Faults {
		if slices.ContainsFunc(disabled, func(other faults.Fault) bool { return other.String() == f.String() }) {
			script = script.Switch(i)
		}
	}
	return script
}

// mistakeLines returns the first mistake in the file, with its line, or nothing.
func (m *Model) mistakeLines() (lines []string, inks []draw.Ink) {
	if m.file == nil || len(m.file.mistakes) == 0 {
		return nil, nil
	}
	add := func(ink draw.Ink, texts ...string) {
		for _, text := range texts {
			lines, inks = append(lines, text), append(inks, ink)
		}
	}
	first, width := m.file.mistakes[0], m.width-2
	place := filepath.Base(m.file.path)
	if first.Line > 0 {
		place += fmt.Sprint(":", first.Line)
	}
	message := draw.Wrap("✗ "+place+": "+first.Text, width)
	add(draw.Bad, message[:min(len(message), m.height/6)]...)
	if all := strings.Split(string(m.file.text), "\n"); first.Line > 0 && first.Line <= len(all) {
		text := []rune(strings.TrimRight(all[first.Line-1], "\r"))
		column := min(max(first.Column-1, 0), len(text))
		from := 0
		if column > width*3/4 {
			from = column - width/2
		}
		margin := fmt.Sprintf("%4d │ ", first.Line)
		add(draw.Plain, margin+string(text[from:]))
		add(draw.Bad, strings.Repeat(" ", draw.Width(margin+string(text[from:column])))+"▲")
	}
	rest := "The last good run stays. e edits the file."
	if more := len(m.file.mistakes) - 1; more > 0 {
		rest = fmt.Sprintf("The file has %d mistakes. %s", more+1, rest)
	}
	add(draw.Dim, rest)
	return lines, inks
}
