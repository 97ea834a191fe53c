//go:build !js

package cmd

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/orrery-sim/orrery/internal/base/inputs"
	"github.com/orrery-sim/orrery/internal/base/local"
	"github.com/orrery-sim/orrery/internal/base/locate"
	"github.com/orrery-sim/orrery/internal/result/identity"
	"github.com/orrery-sim/orrery/scenarios"
)

// inputFlags name files that a command reads. Every other flag with the value FILE is an output, so a new one is
// checked without being listed.
var inputFlags = []string{"faults", "grade"}

// guard keeps the outputs of a command from replacing its inputs, or each other.
type guard struct {
	systems scenarios.Catalog
	outputs []*pflag.Flag
	before  map[string]string // the state of each output, see [stateOf]
}

// check refuses a command before it has written anything.
func (g *guard) check(c *cobra.Command, args []string) error {
	given := slices.Clone(args)
	c.Flags().Visit(func(f *pflag.Flag) {
		switch kind, _ := pflag.UnquoteUsage(f); {
		case slices.Contains(inputFlags, f.Name):
			given = append(given, f.Value.String())
		case kind == "FILE" && f.Value.String() != "" && f.Value.String() != "-":
			g.outputs = append(g.outputs, f)
		}
	})
	g.before = map[string]string{}
	read := sync.OnceValue(func() []string { return g.inputsOf(c, args) })
	for i, f := range g.outputs {
		path := f.Value.String()
		g.before[path] = stateOf(path)
		if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() { // such as /dev/null
			continue
		} else if err == nil {
			input := findInput(info, given)
			if input == "" && !isEarlierOutput(path) {
				input = findInput(info, read())
			}
			if input != "" {
				return fmt.Errorf("--%s %s would replace %s, which this command reads\nhint: choose another name", f.Name, path, input)
			}
		}
		for _, other := range g.outputs[:i] {
			if samePlace(path, other.Value.String()) {
				return fmt.Errorf("--%s and --%s both write %s\nhint: choose another name", other.Name, f.Name, path)
			}
		}
	}
	return nil
}

// inputsOf loads the scenarios of a command, and returns all that they read. It leaves errors to the command, which meets
// them before it writes.
func (g *guard) inputsOf(c *cobra.Command, args []string) []string {
	if !takesScenario(c) {
		return nil
	}
	load := g.systems.Load
	if isReal := c.Flags().Lookup("real"); isReal != nil && isReal.Value.String() == "true" {
		load = g.systems.LoadReal
	}
	paths, _ := inputs.Record(func() {
		for _, arg := range args {
			_, _ = load(arg)
		}
	}).Paths()
	for i, path := range paths {
		paths[i] = strings.TrimPrefix(locate.Relative(".", path), "./")
	}
	return paths
}

func takesScenario(c *cobra.Command) bool { return strings.Contains(c.Use, "SCENARIO") }

// markOutputs remembers the outputs in a folder that the command has read, as after "COPY . ." in a Dockerfile. The next
// command finds them among its inputs, and may still replace them.
func (g *guard) markOutputs(read *inputs.Recording) {
	for _, f := range g.outputs {
		path := f.Value.String()
		state, checked := g.before[path]
		if checked && stateOf(path) != state && read.Has(filepath.Dir(path)) && markOf(path) != "" {
			_ = local.ReplaceFile(markOf(path), []byte(stateOf(path))) // without it, the next command asks for another name
		}
	}
}

// isEarlierOutput reports whether a file is as a command has written it.
func isEarlierOutput(path string) bool {
	mark, err := os.ReadFile(markOf(path))
	return err == nil && string(mark) == stateOf(path)
}

// markOf returns the file in which the state of an output is kept, or "".
func markOf(path string) string {
	cache, err := os.UserCacheDir()
	if err != nil {
		return ""
	}
	return filepath.Join(cache, "orrery", "outputs", identity.Digest(inputs.Resolved(path)))
}

// stateOf returns a text that changes whenever a file is written.
func stateOf(path string) string {
	info, err := os.Stat(path)
	if err != nil {
		return ""
	}
	return fmt.Sprint(info.Size(), " ", info.ModTime().UnixNano())
}

// samePlace reports whether two paths lead to the same name in the same folder. The file need not exist.
func samePlace(a, b string) bool {
	dirA, nameA := filepath.Split(a)
	dirB, nameB := filepath.Split(b)
	folder, err := os.Stat(dirA + ".")
	return err == nil && nameA == nameB && leadsTo(dirB+".", folder)
}

func leadsTo(path string, file fs.FileInfo) bool {
	info, err := os.Stat(path)
	return err == nil && os.SameFile(info, file)
}

// findInput returns the first of some paths that leads to a file, or "".
func findInput(file fs.FileInfo, paths []string) string {
	if info, err := os.Stdin.Stat(); err == nil && slices.Contains(paths, "-") && os.SameFile(info, file) {
		return "standard input"
	}
	if i := slices.IndexFunc(paths, func(path string) bool { return leadsTo(path, file) }); i >= 0 {
		return paths[i]
	}
	return ""
}
