package record

import (
	"runtime/debug"

	"github.com/orrery-sim/orrery/internal/base/version"
)

const module = "github.com/orrery-sim/orrery"

// Version returns the version of Orrery in this program. A release has a number such as 0.3. A later build has one
// such as 0.4-dev, and its commit if Go knows it. Another version can run the same seed differently.
func Version() string {
	info, _ := debug.ReadBuildInfo()
	return versionIn(info)
}

// versionIn returns the version of Orrery, which is the main module or a dependency.
func versionIn(info *debug.BuildInfo) string {
	if info == nil {
		return version.Development
	}
	for _, m := range append(info.Deps, &info.Main) {
		if m.Path != module {
			continue
		}
		if m.Replace != nil {
			m = m.Replace
		}
		return version.OfBuild(m.Version)
	}
	return version.Development
}

// Stamped adds the version of Orrery to a command that repeats a run, as a comment of the shell.
func Stamped(command string) string { return stamped(command, Version()) }

func stamped(command, number string) string {
	if number == version.Development {
		return command
	}
	return command + "  # Orrery " + number
}
