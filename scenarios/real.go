package scenarios

import (
	"errors"
	"fmt"
	"os"
	"slices"
)

// LoadReal returns a scenario that runs the code of a Compose file. [Catalog.Load] returns a model of its services.
func (c Catalog) LoadReal(path string) (*Scenario, error) {
	i := slices.IndexFunc(c, func(s *System) bool { return s.Import != nil && contains(s.Fields, "compose") })
	if i < 0 {
		return nil, errors.New("this command line has no system that runs the code of a Compose file")
	}
	if _, err := os.Stat(path); err != nil {
		return nil, fmt.Errorf("--real needs a Compose file: %w", err)
	}
	text, err := c[i].Import(path)
	if err != nil {
		return nil, err
	}
	if text == nil {
		return nil, fmt.Errorf("--real needs a Compose file, and %s is none\nhint: a scenario with the field compose needs no --real", path)
	}
	s, err := Parse(path+", as imported", text, c.find)
	if err == nil {
		s.File, s.real = path, true
	}
	return s, err
}
