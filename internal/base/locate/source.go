package locate

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/inputs"
)

// sourcesFormat makes go list print the folder and the files of a package that its author can change. A vendored module has no Dir.
const sourcesFormat = `{{if and .Module (or .Module.Main .Module.Replace (not .Module.Dir))}}{{.Dir}}
{{with .Module.GoMod}}{{.}}{{end}}
{{with .Module.Dir}}{{.}}/go.sum{{end}}
{{range .GoFiles}}{{$.Dir}}/{{.}}
{{end}}{{range .IgnoredGoFiles}}{{$.Dir}}/{{.}}
{{end}}{{range .EmbedFiles}}{{$.Dir}}/{{.}}
{{end}}{{end}}`

// NoteSource adds a program to the inputs: a folder with package main and all that it imports, or a WebAssembly file.
func NoteSource(program string, tags ...string) error {
	program = absolute(program)
	inputs.Note(program)
	if !IsFolder(program) {
		return nil
	}
	return inputs.NoteLater(func() ([]string, error) { return sourceOf(program, tags) })
}

func sourceOf(program string, tags []string) (paths []string, err error) {
	c := exec.Command("go", "list", "-e", "-deps", "-tags", strings.Join(tags, ","), "-f", sourcesFormat)
	c.Dir, c.Env = program, append(os.Environ(), "GOOS=linux", "GOARCH=amd64", "CGO_ENABLED=0")
	out, err := c.Output()
	if err != nil {
		return nil, fmt.Errorf("cannot list the source files of %s: %w", program, err)
	}
	for line := range strings.Lines(string(out)) {
		if path := strings.TrimSpace(line); path != "" {
			paths = append(paths, filepath.Clean(path))
		}
	}
	for dir := program; dir != filepath.Dir(dir); dir = filepath.Dir(dir) { // a new one would replace modules
		paths = append(paths, filepath.Join(dir, "go.work"))
	}
	return paths, nil
}

// IsFolder reports whether a path leads to a folder.
func IsFolder(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}
