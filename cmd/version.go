//go:build !js

package cmd

import (
	"fmt"
	"runtime"
	"strings"

	"github.com/spf13/cobra"

	release "github.com/orrery-sim/orrery/internal/base/version"
	"github.com/orrery-sim/orrery/sim/record"
)

func (p program) versionCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "print the version",
		Args:  none,
		RunE: func(c *cobra.Command, _ []string) error {
			fmt.Fprintf(c.OutOrStdout(), "orrery %s\n", version())
			return nil
		},
	}
}

// version returns the versions of Orrery and Go.
func version() string {
	text := record.Version() + " " + runtime.Version()
	if strings.HasPrefix(text, release.Development) {
		text += " (in development; the latest release is " + release.Released + ")"
	}
	return text
}
