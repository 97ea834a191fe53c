package importer

import (
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/textfile"
)

// standardInput is the path that stands for standard input.
const standardInput = "-"

// readPath adds a file, or the files of a folder.
func (d *draft) readPath(path string) error {
	if path == standardInput {
		return d.readInput()
	}
	info, err := fs.Stat(d.disk, path)
	if err != nil {
		return err
	}
	id := d.disk.identify(path)
	switch {
	case slices.Contains(d.seen, id):
		return nil
	case info.IsDir():
		d.seen = append(d.seen, id)
		return d.readFolder(path)
	case d.disk.identify(d.kustomizationIn(filepath.Dir(path))) == id:
		return d.readPath(filepath.Dir(path))
	}
	isTraces, err := d.spans.ReadFile(d.disk, path)
	if isTraces {
		d.sources = append(d.sources, printable(filepath.Base(path)))
	}
	if isTraces || err != nil {
		return err
	}
	d.seen = append(d.seen, id)
	text, err := d.text(path)
	if err != nil {
		return err
	}
	return d.read(path, text)
}

func (d *draft) readInput() error {
	const name = "stdin"
	content, err := io.ReadAll(io.LimitReader(os.Stdin, textfile.MaxBytes+1))
	if err != nil {
		return err
	}
	text, err := textfile.Decode(name, content)
	if err != nil {
		return err
	}
	return d.read(name, text)
}

// readFolder adds the files of a folder, and then those of its subfolders. It does not follow links to folders.
func (d *draft) readFolder(path string) error {
	entries, err := fs.ReadDir(d.disk, path)
	if err != nil {
		return err
	}
	if slices.ContainsFunc(entries, func(e os.DirEntry) bool { return e.Name() == "Chart.yaml" }) {
		return fmt.Errorf("%s is a Helm chart\nhint: helm template %[1]s | orrery import -", path)
	}
	if file := d.kustomizationIn(path); file != "" {
		d.kustomizations = append(d.kustomizations, file)
		return nil
	}
	for _, name := range contents(entries) {
		if err := d.readPath(filepath.Join(path, name)); err != nil {
			d.leaveError(err)
		}
	}
	return nil
}

// contents returns the files that can describe an application, and then the subfolders. A Go program has none of
// these, so that its folder stands for the program and not for the manifests below it.
func contents(entries []os.DirEntry) (names []string) {
	for _, ending := range []string{".yaml", ".yml", ".json", ".jsonl", ".gz", ".conf", ".template"} {
		for _, e := range entries {
			if !e.IsDir() && textfile.Ext(e.Name()) == ending && (ending != ".template" || nginxName.MatchString(e.Name())) {
				names = append(names, e.Name())
			}
		}
	}
	if slices.ContainsFunc(entries, func(e os.DirEntry) bool { return e.Name() == "go.mod" || filepath.Ext(e.Name()) == ".go" }) {
		return names
	}
	for _, e := range entries {
		if name := e.Name(); e.IsDir() && name[0] != '.' && !slices.Contains([]string{"node_modules", "vendor", "testdata"}, name) {
			names = append(names, name)
		}
	}
	return names
}

// helmAction matches a template that stands where YAML expects a line or a plain name.
var helmAction = regexp.MustCompile(`(?m)^\s*(?:(?:name|replicas|image): "?)?\{\{-?[^}\n]*(?:\.Values|\.Release|\.Chart|include ")`)

// checkRendered returns an error for a template of Helm.
func checkRendered(path string, text []byte) error {
	at := helmAction.FindIndex(text)
	isRendered := strings.Contains(string(text), "# Source: ") // helm template writes this
	if at == nil || isRendered || !strings.Contains(string(text), "apiVersion:") {
		return nil
	}
	before := text[:at[0]+strings.Index(string(text[at[0]:]), "{{")]
	return textfile.ErrorAfter(path, before, "a template of Helm, expected a manifest\nhint: helm template CHART | orrery import -")
}
