package toolchain

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
)

// A build ignores GOFLAGS, so that a scenario runs the same code on every machine. But go build obeys it, so the user must learn
// when that would compile other code.

// FlagsNote returns what a report says about GOFLAGS and the program in a folder, or "". It shows no values, which can be secrets.
func FlagsNote(dir string) string {
	flags := os.Getenv("GOFLAGS")
	if flags == "" {
		flags = storedFlags()
	}
	names := ignoredFlags(flags, dir)
	if len(names) == 0 {
		return ""
	}
	note := fmt.Sprintf("was built without %s from GOFLAGS, so go build can give other code", strings.Join(names, ", "))
	if slices.Contains(names, "-tags") {
		note += ": the field build-tags sets tags"
	}
	return note
}

// storedFlags returns what go env -w has set.
var storedFlags = sync.OnceValue(func() string {
	c := exec.Command("go", "env", "GOFLAGS")
	c.Env = append(os.Environ(), "GOTOOLCHAIN=local")
	out, _ := c.Output() // the build reports a go command that does not work
	return string(out)
})

// ignoredFlags returns the names of those flags that change what a program does.
func ignoredFlags(flags, dir string) (names []string) {
	for flag := range strings.FieldsSeq(flags) {
		name, value, _ := strings.Cut(strings.TrimLeft(flag, `"'-`), "=")
		var matters bool
		switch name {
		case "tags", "overlay", "modfile", "toolexec":
			matters = value != ""
		case "race":
			matters = value != "false"
		case "ldflags":
			matters = strings.Contains(flags, "-X") // in quotes, its value can have several words
		case "mod":
			matters = value != "vendor" && isVendored(dir)
		}
		if matters && !slices.Contains(names, "-"+name) {
			names = append(names, "-"+name)
		}
	}
	return names
}

// isVendored reports whether a folder, or one above it, has copies of other modules.
func isVendored(dir string) bool {
	dir, err := filepath.Abs(dir)
	for ; err == nil && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "vendor", "modules.txt")); err == nil {
			return true
		}
	}
	return false
}
