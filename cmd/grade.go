//go:build !js

package cmd

import (
	"errors"

	"github.com/spf13/cobra"

	"github.com/orrery-sim/orrery/cmd/internal/class"
	"github.com/orrery-sim/orrery/scenarios"
)

// grade prints how many answers of each student are right, and the questions that most of them got wrong.
func (p program) grade(c *cobra.Command, lessons []*scenarios.Scenario, path string, asJSON bool) error {
	find := func(name string) (*scenarios.Scenario, error) { return p.lesson(lessons, name) }
	list, badRows := class.ReadAnswers(find, path)
	if len(list) == 0 {
		return badRows
	}
	out := c.OutOrStdout()
	if asJSON {
		return errors.Join(writeJSON(out, list), badRows)
	}
	if err := class.WriteGrades(out, list); err != nil {
		return err
	}
	class.WriteMisses(out, list)
	return badRows
}
