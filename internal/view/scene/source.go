package scene

import (
	"errors"
	"io/fs"
	"regexp"
	"strconv"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/textfile"
	"github.com/orrery-sim/orrery/scenarios"
)

// Source returns the text of a scenario, for an editor. It has the comments of its file. A scenario that was imported,
// or made by a program, is written anew.
func Source(s *scenarios.Scenario) ([]byte, error) {
	switch {
	case s.Driven() != nil:
		return nil, errors.New("this run is a Go test, so it has no scenario file")
	case s.File != "":
		if text, err := textfile.Read(s.File); err == nil && IsScenario(text) {
			return text, nil
		}
	case s.System.Scenarios != nil && s.Seed == nil:
		if text, err := fs.ReadFile(s.System.Scenarios, "scenarios/"+s.Name+".yaml"); err == nil {
			return text, nil
		}
	}
	return s.YAML(), nil
}

var scenarioField = regexp.MustCompile(`(?m)^scenario:`)

// IsScenario reports whether a text is a scenario file, rather than the file of another tool.
func IsScenario(text []byte) bool { return scenarioField.Match(text) }

// Parse reads a scenario. It also finds the errors that only a run finds, such as a fault on a node that does not exist.
func Parse(c scenarios.Catalog, file string, text []byte) (*scenarios.Scenario, error) {
	s, err := scenarios.Parse(file, text, func(name string) (*scenarios.System, []string) {
		system, _ := c.System(name) // Parse reports an unknown name, with its place
		return system, c.Names()
	})
	if err != nil {
		return nil, err
	}
	run, err := scenarios.NewRun(s, scenarios.Options{Seed: s.DefaultSeed()})
	if err != nil {
		return nil, err
	}
	run.Close()
	return s, nil
}

// Mistake is an error in a file.
type Mistake struct {
	Line   int    `json:"line"` // from 1; 0 if it is unknown, as Column
	Column int    `json:"column"`
	Text   string `json:"text"` // with its hint
}

var placeOfMistake = regexp.MustCompile(`^:([0-9]{1,9})(?::([0-9]{1,9}))?: `)

// Mistakes splits the error of [Parse] into the mistakes in the file.
func Mistakes(file string, err error) []Mistake {
	list := []Mistake{}
	if err == nil {
		return list
	}
	for line := range strings.SplitSeq(err.Error(), "\n") {
		rest, named := strings.CutPrefix(line, file)
		place := placeOfMistake.FindStringSubmatch(rest)
		switch {
		case named && place != nil:
			m := Mistake{Text: rest[len(place[0]):]}
			m.Line, _ = strconv.Atoi(place[1])   // digits
			m.Column, _ = strconv.Atoi(place[2]) // digits, or none
			list = append(list, m)
		case len(list) > 0:
			list[len(list)-1].Text += "\n" + line
		default:
			list = append(list, Mistake{Text: strings.TrimPrefix(line, file+": ")})
		}
	}
	return list
}
