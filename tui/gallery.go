package tui

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/internal/view/course"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
	"github.com/orrery-sim/orrery/tui/draw"
	"github.com/orrery-sim/orrery/tui/play"
	"github.com/orrery-sim/orrery/tui/screen"
)

// tour lists runs to start with. Those whose scenario is not in the catalog are left out.
var tour = []struct {
	topic, scenario, mutant string
	seed                    uint64
	help                    string
}{
	{"stale read", "raft/minority-leader", "reads-without-quorum", 2, "Start here: a leader that is cut off still answers, with old data."},
	{"quorum read", "raft/minority-leader", "", 2,
		"The same run without the bug: the leader asks a majority first. Open it, and tab shows what that costs."},
	{"split brain", "replica/split-brain", "", 1, "Two servers act as primary, and one of them loses its writes."},
	{"thundering herd", "cache/stampede-unprotected", "", 1, "An entry of a cache expires, and all clients ask the database."},
	{"retry storm", "app/retry-storm", "", 1, "Retries keep a service down after the slowdown has ended."},
	{"sales peak", "app/shop", "", 1, "A shop of 17 services under eight times its load. Find out who fails, and cure it."},
}

// gallery returns the list of all that can be opened: the tour, the lessons and the systems. A search lists scenarios.
func (m *Model) gallery() *dialog {
	d := &dialog{title: "gallery", line: &input{}, hint: "type a topic, a name or a file, such as split brain, raft or shop.yaml"}
	all := m.scenarios()
	about := map[int]*scenarios.Scenario{} // by entry
	for _, stop := range tour {
		if i := slices.IndexFunc(all, func(s *scenarios.Scenario) bool { return s.FullName() == stop.scenario }); i >= 0 {
			script := play.Script{Scenario: all[i], Seed: stop.seed, Mutant: stop.mutant, Program: m.config.Program}
			about[len(d.entries)] = all[i]
			d.entries = append(d.entries, screen.Command{Name: stop.topic, Help: stop.help, Do: func() { m.Open(script) }})
		}
	}
	if slices.ContainsFunc(all, func(s *scenarios.Scenario) bool { return s.Lesson != nil }) {
		choose := func() { m.Choose("lessons", m.lessons()) }
		d.entries = append(d.entries, screen.Command{Name: "lessons", Help: "Guess what happens, then see the run.", Do: choose})
	}
	if !course.New(m.config.Catalog).IsEmpty() {
		open := func() { m.leave(func() { m.Fail(m.OpenCourse("")) }) }
		d.entries = append(d.entries, screen.Command{Name: "course", Help: "Eight chapters on what guarantees cost.", Do: open})
	}
	systems := len(d.entries)
	for _, system := range m.config.Catalog {
		if name := system.Name + "/"; len(system.ScenarioNames()) > 0 {
			d.entries = append(d.entries, screen.Command{Name: name, Help: system.Claim(), Do: func() { m.browse(d, name) }})
		}
	}
	first := len(d.entries)
	for _, s := range all {
		about[len(d.entries)] = s
		d.entries = append(d.entries, m.openCommand(s))
	}
	d.hidden = func(entry int, search string) bool {
		return entry >= first && search == "" || entry >= systems && entry < first && search != ""
	}
	d.topics = func(entry int, search string) bool { return entry >= first && all[entry-first].Matches(search) }
	d.details = func(entry int) string { return facts(about[entry]) }
	d.terms, d.typed, d.files = terms(all), m.typedFile, true
	d.filter()
	return d
}

// browse searches in the gallery, which stays open.
func (m *Model) browse(gallery *dialog, search string) {
	gallery.line.insert(search)
	if gallery == m.start {
		gallery.filter()
	} else {
		m.show(gallery)
	}
}

// typedFile returns the command that opens a scenario by its path or its name.
func (m *Model) typedFile(text string) (screen.Command, error) {
	if info, err := os.Stat(text); err == nil && !info.Mode().IsRegular() { // reading a whole folder can take minutes
		return screen.Command{}, fmt.Errorf("%s is no file: to open a folder, start %s tui with it", text, m.program())
	}
	s, err := m.config.Catalog.Load(text)
	if err != nil {
		return screen.Command{}, err
	}
	return m.openCommand(s), nil
}

// facts says what happens in a scenario, which can be nil.
func facts(s *scenarios.Scenario) string {
	if s == nil {
		return ""
	}
	faults := "No faults"
	if s.Storm != nil {
		faults = "Random faults"
	} else if len(s.Faults) > 0 {
		faults = "Faults: " + s.Faults[0].String()
		if len(s.Faults) > 1 {
			faults += fmt.Sprintf(", and %d more", len(s.Faults)-1)
		}
	}
	text := fmt.Sprintf("%s, %s, %s. %s.", s.FullName(), record.Count(s.Nodes, "server"), draw.Seconds(s.Run), faults)
	if s.Expect != sim.OK {
		text += " A check fails."
	}
	if len(s.Tags) > 0 {
		text += "\nTopics: " + strings.Join(s.Tags, ", ") + "."
	}
	return text
}

// scenarios returns all scenarios that can be read.
func (m *Model) scenarios() []*scenarios.Scenario {
	if m.catalogued != nil {
		return m.catalogued
	}
	for _, system := range m.config.Catalog {
		for _, name := range system.ScenarioNames() {
			if s, err := system.Scenario(name); err == nil {
				m.catalogued = append(m.catalogued, s)
			}
		}
	}
	return m.catalogued
}

// terms returns the tags of scenarios.
func terms(list []*scenarios.Scenario) []string {
	var tags []string
	for _, s := range list {
		tags = append(tags, s.Tags...)
	}
	return tags
}

func (m *Model) openCommand(s *scenarios.Scenario) screen.Command {
	return screen.Command{Name: s.FullName(), Help: s.Shows, Do: func() {
		m.Open(play.Script{Scenario: s, Seed: s.DefaultSeed(), Program: m.config.Program})
	}}
}

// welcome is the text of the start page.
const welcome = `Orrery runs a whole distributed system in this terminal, breaks it, and tells what went wrong.
You can go to any moment, cause another fault, and compare both futures.

Press enter to see the first example, or search:`

// drawStart draws the start page.
func (m *Model) drawStart(c *draw.Canvas) {
	start := m.startPage()
	start.x, start.y = 2, 1
	start.drawInside(c.Part(2, 1, c.Width()-4, c.Height()-3), draw.Wrap(welcome, c.Width()-4))
	x, leave := 2, "quit"
	if start.line.String() != "" {
		leave = "back"
	}
	for _, k := range [][2]string{{"↑↓", "select"}, {"enter", "open"}, {"esc", leave}} {
		x = c.Text(x, c.Height()-1, k[0], draw.Key)
		x = c.Text(x+1, c.Height()-1, k[1], draw.Dim) + 2
	}
}
