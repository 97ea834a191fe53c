package scenarios

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
)

// LoadReal returns a scenario that runs the code of a Compose project, given by its file or its folder.
// [Catalog.Load] returns a model of its services.
func (c Catalog) LoadReal(path string) (*Scenario, error) {
	i := slices.IndexFunc(c, func(s *System) bool { return s.Import != nil && contains(s.Fields, "compose") })
	if i < 0 {
		return nil, errors.New("this command line has no system that runs the code of a Compose file")
	}
	if _, err := os.Stat(path); err != nil {
		return nil, fmt.Errorf("--real needs a Compose file: %w", err)
	}
	path = filepath.Clean(path)
	text, err := c[i].importReal(path)
	if err != nil {
		return nil, err
	}
	if text == nil {
		const hint = "hint: a scenario with the field compose needs no --real"
		return nil, fmt.Errorf("--real needs a Compose file or a folder with one, and %s is neither\n%s", path, hint)
	}
	s, err := Parse(path+", as imported", text, c.find)
	if err == nil {
		s.File, s.real, s.drafted = path, true, true
	}
	return s, err
}

// importReal prefers the Compose project of a folder to its program.
func (s *System) importReal(path string) ([]byte, error) {
	if s.ImportCompose != nil {
		if text, err := s.ImportCompose(path); text != nil || err != nil {
			return text, err
		}
	}
	return s.Import(path)
}
