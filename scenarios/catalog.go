package scenarios

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/suggest"
	"github.com/orrery-sim/orrery/internal/base/textfile"
)

// Catalog is a list of systems.
type Catalog []*System

// Names returns the names of the systems.
func (c Catalog) Names() []string {
	var names []string
	for _, s := range c {
		names = append(names, s.Name)
	}
	return names
}

// System returns the system with a name, or an error that suggests one.
func (c Catalog) System(name string) (*System, error) {
	for _, s := range c {
		if s.Name == name {
			return s, nil
		}
	}
	if s := c.replaced(name); s != nil {
		return s, nil
	}
	return nil, unknown("system", name, c.Names())
}

// Named returns the scenarios that have a name in different systems, such as partition.
func (c Catalog) Named(name string) []*Scenario {
	var found []*Scenario
	for _, system := range c {
		if contains(system.ScenarioNames(), name) {
			if s, err := system.Scenario(name); err == nil {
				found = append(found, s)
			}
		}
	}
	return found
}

// Scenarios returns all scenarios that come with the systems.
func (c Catalog) Scenarios() (list []*Scenario, err error) {
	for _, system := range c {
		for _, name := range system.ScenarioNames() {
			s, err := system.Scenario(name)
			if err != nil {
				return nil, err
			}
			list = append(list, s)
		}
	}
	return list, nil
}

// Lessons returns the scenarios that have a lesson, in the order in which to take them.
func (c Catalog) Lessons() ([]*Scenario, error) {
	all, err := c.Scenarios()
	return Lessons(all), err
}

// Lessons returns those of some scenarios that have a lesson, in the order in which to take them.
func Lessons(list []*Scenario) []*Scenario {
	list = slices.DeleteFunc(slices.Clone(list), func(s *Scenario) bool { return s.Lesson == nil })
	slices.SortStableFunc(list, func(a, b *Scenario) int { return cmp.Compare(a.Lesson.Number, b.Lesson.Number) })
	return list
}

// find is the function that Parse needs.
func (c Catalog) find(name string) (*System, []string) {
	s, _ := c.System(name)
	return s, c.Names()
}

// Import drafts a scenario file from files of other tools. The result is nil if no system knows them.
func (c Catalog) Import(paths ...string) ([]byte, error) {
	for _, s := range c {
		if s.Import != nil {
			if text, err := s.Import(paths...); text != nil || err != nil {
				return text, err
			}
		}
	}
	return nil, nil
}

// Load returns the scenario with a name such as raft/calm, or the one in the YAML file at
// a path. It imports files of other tools. The error for an unknown name suggests others.
func (c Catalog) Load(name string) (*Scenario, error) {
	content, unreadable := textfile.Read(name)
	if _, err := os.Stat(name); err == nil && !isScenario(content) {
		if text, err := c.Import(name); err != nil {
			return nil, err
		} else if text != nil {
			sc, err := Parse(name+", as imported", text, c.find)
			if err == nil {
				sc.File, sc.drafted = name, true
			}
			return sc, err
		}
	}
	if textfile.IsYAML(name) {
		if unreadable != nil {
			return nil, unreadable
		}
		return Parse(name, content, c.find)
	}
	system, short, _ := strings.Cut(name, "/")
	if s, err := c.System(system); err == nil && short != "" {
		return s.Scenario(short)
	}
	return nil, c.unknownScenario(name)
}

// Notes returns what every result of several runs must say about them: that the scenario is only a model of some files, which
// services do not run, and which inputs do not count. A [Report] has the same texts in Shows and Notes.
func (s *Scenario) Notes(o Options) []string {
	var notes []string
	if s.drafted && s.Shows != "" {
		notes = strings.Split(s.Shows, "\n")
	}
	return slices.Concat(notes, s.System.Notes, o.Notes)
}

// isScenario reports whether a text has the field scenario, so that no other reader is asked.
func isScenario(text []byte) bool {
	return bytes.HasPrefix(text, []byte("scenario:")) || bytes.Contains(text, []byte("\nscenario:"))
}

// unknownScenario returns an error that suggests known names. The unknown name can be a system, a
// scenario without its system, or a misspelling.
func (c Catalog) unknownScenario(name string) error {
	var full []string
	short := map[string][]string{} // full names by the name without the system
	for _, s := range c {
		for _, n := range s.ScenarioNames() {
			full = append(full, s.Name+"/"+n)
			short[n] = append(short[n], s.Name+"/"+n)
		}
	}
	const hint = "\nhint: orrery list shows all scenarios"
	if _, err := os.Stat(name); err == nil && name != "" {
		return fmt.Errorf("%s is not a scenario file, expected a name that ends in .yaml", name)
	}
	if s, err := c.System(name); err == nil {
		return fmt.Errorf("%s is a system, expected one of its scenarios:%s", name, s.overview())
	}
	if found := short[name]; len(found) == 1 {
		return fmt.Errorf("unknown scenario %q, did you mean %q?", name, found[0])
	} else if found != nil {
		return fmt.Errorf("several systems have a scenario %s: %s", name, strings.Join(found, ", "))
	}
	system, rest, isFull := strings.Cut(name, "/")
	if near := suggest.Hint(system, c.Names()); near != "" && isFull {
		return fmt.Errorf("unknown system %q%s", system, near)
	} else if isFull && rest != "" {
		return fmt.Errorf("unknown system %q, expected one of %s", system, strings.Join(c.Names(), ", "))
	}
	known := slices.Concat(c.Names(), slices.Sorted(maps.Keys(short)), full)
	return fmt.Errorf("unknown scenario %q%s%s", name, suggest.Hint(name, known), hint)
}

// overview lists the scenarios, a line each.
func (s *System) overview() string {
	var b strings.Builder
	names := s.ScenarioNames()
	width := len(slices.MaxFunc(append(names, ""), func(a, b string) int { return len(a) - len(b) }))
	for _, name := range names {
		shows := ""
		if sc, err := s.Scenario(name); err == nil {
			shows = sc.Shows
		}
		fmt.Fprintf(&b, "\n%s/%-*s  %s", s.Name, width, name, shows)
	}
	return b.String()
}

// ScenarioNames returns the sorted names of the scenarios that come with the system.
func (s *System) ScenarioNames() []string {
	if s.Scenarios == nil {
		return nil
	}
	files, err := fs.Glob(s.Scenarios, "scenarios/*.yaml")
	if err != nil {
		panic(fmt.Sprintf("scenarios: %v", err)) // the pattern is valid
	}
	var names []string
	for _, f := range files {
		names = append(names, strings.TrimSuffix(path.Base(f), ".yaml"))
	}
	slices.Sort(names)
	return names
}

// Scenario returns a scenario that comes with the system.
func (s *System) Scenario(name string) (*Scenario, error) {
	if s.Scenarios == nil {
		return nil, fmt.Errorf("system %s has no scenarios", s.Name)
	}
	name = numbered(name)
	file, inside := builtInFile(name)
	if _, err := fs.Stat(s.Scenarios, "scenarios/"+name+".yaml"); err == nil { // a user's system can have one such as loss-0.2
		file, inside = "scenarios/"+name+".yaml", name
	}
	text, err := fs.ReadFile(s.Scenarios, file)
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrInvalid) {
		return nil, unknown(s.Name+" scenario", name, s.ScenarioNames())
	}
	if err != nil {
		return nil, err
	}
	sc, err := Parse(s.Name+"/"+name+".yaml", text, Catalog{s}.find)
	if err != nil {
		return nil, err
	}
	if sc.Name != inside {
		return nil, fmt.Errorf("%s: the scenario is named %q, expected the name of its file", sc.File, sc.Name)
	}
	sc.Name, sc.File, sc.Places = name, "", nil
	return sc, nil
}
