package locate

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
)

const module = "github.com/orrery-sim/orrery"

// Command returns a folder in which the go command can build the running program again. That is the folder
// from which it was built, or the current module, or the version that it was installed from.
func Command(ctx context.Context, info *debug.BuildInfo) (string, error) {
	for _, dir := range []string{mainFolder(), "."} {
		if found := packages(dir, info.Path); len(found) == 1 && found[0].Name == "main" {
			return dir, nil
		}
	}
	const hint = "hint: run this command in a clone of its source"
	if !strings.HasPrefix(info.Main.Version, "v") || strings.HasSuffix(info.Main.Version, "+dirty") {
		return "", fmt.Errorf("cannot find the source from which %s was built\n%s", info.Path, hint)
	}
	version := info.Main.Path + "@" + info.Main.Version
	c := exec.CommandContext(ctx, "go", "mod", "download", "-json", version)
	c.Dir = os.TempDir() // outside the user's module, whose go.sum must not change
	out, err := c.Output()
	var downloaded struct{ Dir, Error string }
	if json.Unmarshal(out, &downloaded) == nil && downloaded.Error != "" {
		return "", fmt.Errorf("cannot download the source: %s\n%s", downloaded.Error, hint)
	}
	if err != nil {
		return "", fmt.Errorf("cannot download %s: %w\n%s", version, err, hint)
	}
	return downloaded.Dir, nil
}

// mainFolder returns the folder in which function main was compiled. It returns the current folder if the build has
// not recorded that, or if main is not among the callers.
func mainFolder() string {
	const depth = 256
	callers := make([]uintptr, depth)
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers)])
	for {
		frame, more := frames.Next()
		if frame.Function == "main.main" && filepath.IsAbs(frame.File) {
			return filepath.Dir(frame.File)
		}
		if !more {
			return "."
		}
	}
}
