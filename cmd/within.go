//go:build !js

package cmd

import (
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"
)

// endless is the last seed of a sweep that only --within ends. It is exact in JSON.
const endless = 1 << 53

// lastSeed checks the flag --within, and returns the last seed of the sweep.
func lastSeed(c *cobra.Command, within time.Duration, last uint64) (uint64, error) {
	switch f := c.Flags(); {
	case !f.Changed("within"):
		return last, nil
	case within <= 0:
		return 0, fmt.Errorf("--within %v: expected a positive time such as 60s", within)
	case f.Changed("seeds"):
		return last, nil
	case f.Changed("share"):
		return 0, errors.New("--within with --share needs --seeds, because the machines divide a fixed range")
	}
	return endless, nil
}
