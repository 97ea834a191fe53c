//go:build !js

package cmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/orrery-sim/orrery/cmd/internal/examples"
)

func (p program) examplesCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "examples DIR",
		Short: "write the example files and programs of the manual",
		Long: `Write the example files and programs of the manual into a new or empty folder. In that folder, the
commands of the manual work as they do in a clone of Orrery.`,
		Example: p.examples(example{"examples tour", "write tour/docs/kv/kv.yaml and the others"}),
		Args:    one("a folder", "tour"),
		RunE: func(c *cobra.Command, args []string) error {
			if err := examples.Write(args[0]); err != nil {
				return err
			}
			_, err := fmt.Fprintf(c.OutOrStdout(), "wrote %s\nnext, in that folder:\n  %s run docs/kv/lost.yaml\n", args[0], p.name)
			return err
		},
	}
}
