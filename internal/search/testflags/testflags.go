// Package testflags has the flags of go test that both simtest and testmain follow.
package testflags

import (
	"flag"

	"github.com/orrery-sim/orrery/internal/base/seeds"
)

const seedName = "sim.seed"

// The flags.
var (
	Seed   = flag.Uint64(seedName, 0, "run this seed only")
	Seeds  = flag.String("sim.seeds", "", "run seeds 1 to N, or A-B (default 100, or 10 with -short)")
	Shrink = flag.Bool("sim.shrink", false, "reduce the faults of a failing seed to those that matter")
	Play   = flag.Bool("sim.play", false, "open the seed in the player")
	Strict = flag.Bool("sim.strict", false,
		"also fail if a log has only reads or only writes, if most storms have no effect, or if no seed reaches an assertion")
)

// Range reads a value of -sim.seeds.
func Range(text string) (first, last uint64, err error) { return seeds.Range("-sim.seeds=", text) }

// HasSeed reports whether -sim.seed is given. A scenario can run with the seed 0, so the value does not show that.
func HasSeed() bool {
	given := false
	flag.Visit(func(f *flag.Flag) { given = given || f.Name == seedName })
	return given
}
