//go:build !js

package cmd

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/orrery-sim/orrery/tui"
)

func (p program) courseCommand() *cobra.Command {
	player := playing{settings: settings{program: p}}
	c := &cobra.Command{
		Use:   "course [CHAPTER]",
		Short: "learn what guarantees cost: watch, predict, break and fix",
		Long: `Take the course in the terminal. In each of its eight chapters you watch one request, predict what a fault
does, break the system by holding messages, and fix it within a budget. Your progress is kept.

The site that orrery site writes has the same course. orrery lab has the programming labs.`,
		Example: p.examples(example{"course", ""}, example{"course quorums", "open a chapter by its name or number"}),
		RunE: func(c *cobra.Command, args []string) error {
			config, err := player.config(c, nil)
			if err != nil {
				return err
			}
			m, err := tui.New(config)
			if err != nil {
				return err
			}
			if err := m.OpenCourse(strings.Join(args, " ")); err != nil {
				return err
			}
			if err := terminal(c); err != nil {
				return err
			}
			return runPlayer(c, m)
		},
	}
	player.registerTheme(c)
	return c
}
