package lab

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/textfile"
)

//go:embed starter/*.go handouts/*.md
var files embed.FS

func embedded(name string) []byte {
	text, err := files.ReadFile(name)
	if err != nil {
		panic(fmt.Sprintf("lab: %v", err))
	}
	return text
}

// goMod names the lab. It is the same for learner and teacher, so that both build the same program.
func (l *Lab) goMod() []byte { return fmt.Appendf(nil, "module lab/%s\n\ngo 1.26\n", l.Name) }

// Handout returns the task in Markdown.
func (l *Lab) Handout() string {
	var table strings.Builder
	table.WriteString("| test | points | what happens | objective |\n|---|--:|---|---|\n")
	for _, t := range l.Tests {
		fmt.Fprintf(&table, "| %s | %d | %s | `%s` |\n", t.Name, t.Points, t.Shows, t.objective)
	}
	common := strings.Replace(string(embedded("handouts/all.md")), "TESTS\n", table.String(), 1)
	return string(embedded("handouts/"+l.Name+".md")) + "\n" + common
}

// Write writes the handout, the starter code and the tests into a new or empty folder.
func (l *Lab) Write(dir string) error {
	if entries, err := os.ReadDir(dir); len(entries) > 0 {
		return fmt.Errorf("%s is not empty, and nothing was written\nhint: name another folder, as in orrery lab %s %[2]s-2", dir, l.Name)
	} else if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	all := map[string][]byte{
		"README.md": []byte(l.Handout()), "go.mod": l.goMod(), "main.go": embedded("starter/main.go"), "node.go": embedded("starter/node.go"),
	}
	for _, t := range l.Tests {
		all[filepath.Join("tests", t.Name+".yaml")] = l.scenario(t, ".")
	}
	return writeAll(dir, all)
}

func writeAll(dir string, files map[string][]byte) error {
	for _, name := range slices.Sorted(maps.Keys(files)) {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(path, files[name], 0o644); err != nil {
			return err
		}
	}
	return nil
}

var moduleLine = regexp.MustCompile(`(?m)^module lab/(\w+)`)

// In returns the lab whose starter code is in a folder.
func In(dir string) (*Lab, error) {
	text, err := textfile.Read(filepath.Join(dir, "go.mod"))
	found := moduleLine.FindSubmatch(text)
	if err != nil || found == nil {
		return nil, fmt.Errorf("%s is not the folder of a lab\nhint: orrery lab NAME writes one; change into it, or name it", dir)
	}
	return Find(string(found[1]))
}
