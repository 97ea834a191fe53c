//go:build !js

package cmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/web"
)

func (p program) siteCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "site DIR [LESSON...]",
		Short: "write a web site on which anyone can run and break these systems",
		Long: `Write a web site into a folder: a page that plays every scenario, and the simulator for the browser. Open
index.html, or put the folder on any web server. The page needs no network. It also offers the lessons
of the scenario files that you name after the folder.

This builds the program again for the browser, so it needs Go. It looks for its source in the folder from which it was
installed, and in the current module. Otherwise it downloads the source.`,
		Args: func(c *cobra.Command, args []string) error {
			return one("a folder", "public")(c, args[:min(len(args), 1)])
		},
		RunE: func(c *cobra.Command, args []string) error {
			var lessons []*scenarios.Scenario
			for _, name := range args[1:] {
				s, err := p.systems.Load(name)
				if err != nil {
					return err
				}
				lessons = append(lessons, s)
			}
			fmt.Fprintln(c.ErrOrStderr(), "building the simulator for the browser: this can take a minute or two")
			if err := web.WriteSiteWith(c.Context(), args[0], p.systems, lessons); err != nil {
				return err
			}
			_, err := fmt.Fprintf(c.OutOrStdout(), "wrote %s: open its index.html\n", args[0])
			return err
		},
	}
}
