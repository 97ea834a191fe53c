//go:build !js

package cmd

import (
	"github.com/spf13/cobra"

	"github.com/orrery-sim/orrery/internal/class"
	"github.com/orrery-sim/orrery/scenarios"
)

// grade prints how many answers of each student are right, and the questions that most of them got wrong.
func (p program) grade(c *cobra.Command, lessons []*scenarios.Scenario, path string, asJSON bool) error {
	find := func(name string) (*scenarios.Scenario, error) { return p.lesson(lessons, name) }
	list, err := class.ReadAnswers(find, path)
	if err != nil {
		return err
	}
	out := c.OutOrStdout()
	if asJSON {
		return writeJSON(out, list)
	}
	if err := class.WriteGrades(out, list); err != nil {
		return err
	}
	class.WriteMisses(out, list)
	return nil
}
