//go:build !js

package cmd

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"go.yaml.in/yaml/v3"
)

// inputFlags name files that a command reads. Every other flag with the value FILE is an output, so a new one is
// checked without being listed.
var inputFlags = []string{"faults", "grade"}

// checkOutputs refuses a command whose output would replace one of its inputs, or another output.
func checkOutputs(c *cobra.Command, args []string) error {
	given := slices.Clone(args)
	var outputs []*pflag.Flag
	c.Flags().Visit(func(f *pflag.Flag) {
		switch kind, _ := pflag.UnquoteUsage(f); {
		case slices.Contains(inputFlags, f.Name):
			given = append(given, f.Value.String())
		case kind == "FILE" && f.Value.String() != "" && f.Value.String() != "-":
			outputs = append(outputs, f)
		}
	})
	for i, f := range outputs {
		path := f.Value.String()
		if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() { // such as /dev/null
			continue
		} else if err == nil {
			if input := findInput(info, given); input != "" {
				return fmt.Errorf("--%s %s would replace %s, which this command reads\nhint: choose another name", f.Name, path, input)
			}
		}
		for _, other := range outputs[:i] {
			if samePlace(path, other.Value.String()) {
				return fmt.Errorf("--%s and --%s both write %s\nhint: choose another name", other.Name, f.Name, path)
			}
		}
	}
	return nil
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

// findInput returns the name under which a command reads a file, or "". It follows the paths in its arguments.
func findInput(file fs.FileInfo, args []string) string {
	if info, err := os.Stdin.Stat(); err == nil && slices.Contains(args, "-") && os.SameFile(info, file) {
		return "standard input"
	}
	var inputs []string
	for _, arg := range args {
		for _, path := range append(filesIn(arg, importable), arg) {
			inputs = append(append(inputs, path), namedIn(path)...)
		}
	}
	for _, input := range inputs {
		for _, path := range append(filesIn(input, goSource), input) {
			if leadsTo(path, file) {
				return path
			}
		}
	}
	return ""
}

var (
	importable = regexp.MustCompile(`(?i)\.(ya?ml|json|conf)$|^\.env$`)
	goSource   = regexp.MustCompile(`\.go$|^go\.(mod|sum)$`)
	ownOutput  = regexp.MustCompile(`\.(otlp|jaeger|zipkin|loki)\.json$`)
)

// filesIn returns the files of a folder whose names match, and nothing for a file.
func filesIn(dir string, name *regexp.Regexp) (paths []string) {
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		return nil
	}
	entries, _ := os.ReadDir(dir) // the command reports a folder that it cannot read
	for _, e := range entries {
		if name.MatchString(e.Name()) && !ownOutput.MatchString(e.Name()) {
			paths = append(paths, filepath.Join(dir, e.Name()))
		}
	}
	return paths
}

// namedIn returns the paths that the values in a YAML file could mean, such as a program or a file of faults.
func namedIn(file string) (paths []string) {
	const largest = 16 << 20
	info, err := os.Stat(file)
	if err != nil || !info.Mode().IsRegular() || info.Size() > largest || !importable.MatchString(file) {
		return nil
	}
	var root yaml.Node
	if text, err := os.ReadFile(file); err != nil || yaml.Unmarshal(text, &root) != nil {
		return nil // the command reports it
	}
	for nodes := []*yaml.Node{&root}; len(nodes) > 0; nodes = append(nodes[1:], nodes[0].Content...) {
		if path, _, _ := strings.Cut(nodes[0].Value, ":"); strings.ContainsAny(path, "./") { // a volume of Compose has a colon
			paths = append(paths, path, filepath.Join(filepath.Dir(file), path))
		}
	}
	return paths
}
