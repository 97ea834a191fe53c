// Package effort decides how much expensive tests do. By default they try a sample, so that go test ./... ends within
// four minutes on two cores. The gate lets them try everything:
//
//	ORRERY_TESTS=all go test ./...
package effort

import (
	"os"
	"runtime/debug"
)

// All reports whether tests try everything.
func All() bool { return os.Getenv("ORRERY_TESTS") == "all" }

// Of returns the size of a test: sample by default, all if tests try everything.
func Of(sample, all int) int {
	if All() {
		return all
	}
	return sample
}

// Ours reports whether the tests are those of this project. Tests of systems in other modules also use package systest.
func Ours() bool {
	info, ok := debug.ReadBuildInfo()
	return ok && info.Main.Path == "github.com/orrery-sim/orrery"
}
