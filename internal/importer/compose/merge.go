package compose

// This file merges the files of a project with the library compose-go. A [Project] and an [Outline] are two views of the result.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/loader"
	"github.com/compose-spec/compose-go/v2/template"
	"github.com/compose-spec/compose-go/v2/types"
	"github.com/sirupsen/logrus"
	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/inputs"
	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
)

// Place is a line of a file.
type Place struct {
	Path string
	Line int
}

// Facts is what both views say about a project as a whole.
type Facts struct {
	Unset    []string // variables without a value, which count as empty
	Notes    []string // where the project can differ from that of docker compose up
	Settings inputs.Settings
}

// merged is a project after overrides, includes, variables and profiles.
type merged struct {
	*types.Project
	fields map[string]any // of each service, as the files have them
}

// merge loads the files. A model needs no passwords and no volumes, so a lenient merge does not miss them.
func (r *Reader) merge(lenient bool) (*merged, error) {
	if len(r.documents) == 0 {
		return nil, errors.New("expected a Compose file, whose name ends in .yaml or .yml, or a folder with one")
	}
	details, err := r.details(lenient)
	if err != nil {
		return nil, err
	}
	name := details.Environment["COMPOSE_PROJECT_NAME"]
	options := []func(*loader.Options){func(l *loader.Options) {
		l.SetProjectName(cmp.Or(loader.NormalizeProjectName(cmp.Or(name, filepath.Base(details.WorkingDir))), "project"), name != "")
		l.Interpolate.Substitute = func(text string, lookup template.Mapping) (string, error) {
			result, err := r.substitute(text, lookup)
			if lenient && errors.As(err, new(*template.MissingRequiredError)) {
				return "", nil
			}
			return result, err
		}
		l.Profiles = strings.FieldsFunc(details.Environment["COMPOSE_PROFILES"], func(r rune) bool { return r == ',' || r == ' ' })
		l.SkipConsistencyCheck, l.SkipResolveEnvironment, l.SkipResolveLabels = lenient, true, true
		l.SkipInclude, l.ResolvePaths = !r.onMachine, r.onMachine
	}}
	defer muteLibrary()()
	m := &merged{}
	model, err := loader.LoadModelWithContext(context.Background(), details, options...)
	if err == nil {
		m.fields, _ = model["services"].(map[string]any)
		m.Project, err = loader.ModelToProject(model, loader.ToOptions(&details, options), details)
	}
	if err != nil {
		return nil, r.withUnset(r.placed(r.masked(err)))
	}
	r.noteUnread()
	return m, nil
}

// details returns the texts and the variables for the library.
func (r *Reader) details(lenient bool) (details types.ConfigDetails, err error) {
	details.WorkingDir = filepath.Dir(r.documents[0].Path)
	if details.Environment, err = r.projectVariables(); err != nil {
		return details, err
	}
	links := &linker{Reader: r, open: map[string]bool{}}
	for _, d := range r.documents {
		root := d.Root
		if lenient {
			root = forOutline(root, r.onMachine)
		}
		makeExact(root)
		content, err := yaml.Marshal(root)
		if err != nil {
			return details, fmt.Errorf("%s: %w", d.Path, err)
		}
		details.ConfigFiles = append(details.ConfigFiles, types.ConfigFile{Filename: d.Path, Content: content})
		if !r.onMachine {
			continue
		}
		if err := links.follow(root, details.WorkingDir, details.Environment); err != nil {
			return details, err
		}
	}
	if r.onMachine {
		details.WorkingDir, err = filepath.Abs(details.WorkingDir)
	}
	return details, err
}

// makeExact gives all values a form that means the same after yaml.Marshal. That would write {NAME: } as an empty text, and can
// fold the lines of a block differently.
func makeExact(n *yaml.Node) {
	n.HeadComment, n.LineComment, n.FootComment = "", "", ""
	switch {
	case n.Tag == "!!null":
		n.Value = "null"
	case n.Tag == "!!str" || n.Style&(yaml.LiteralStyle|yaml.FoldedStyle) != 0:
		n.Style = yaml.DoubleQuotedStyle
	}
	for _, child := range n.Content {
		makeExact(child)
	}
}

// facts must come after all reading.
func (r *Reader) facts() Facts {
	if names := sortedSet(r.shadowed); len(names) > 0 {
		r.note("these variables of your shell do not count here, only those of .env: %s", strings.Join(names, ", "))
	}
	return Facts{Unset: sortedSet(r.unset), Notes: r.notes, Settings: r.settings}
}

func sortedSet(list []string) []string { return slices.Compact(slices.Sorted(slices.Values(list))) }

// muteLibrary drops the library's warnings of obsolete fields, which have a format of their own, until the caller calls restore.
func muteLibrary() (restore func()) {
	out := logrus.StandardLogger().Out
	logrus.SetOutput(io.Discard)
	return func() { logrus.SetOutput(out) }
}

// withUnset adds the variables without a value to an error, because an empty port or number is its likely cause.
func (r *Reader) withUnset(err error) error {
	unset := sortedSet(r.unset)
	if len(unset) == 0 || strings.Contains(err.Error(), "\nhint: ") {
		return err
	}
	const most = 3 // names
	names := strings.Join(unset[:min(len(unset), most)], ", ")
	if len(unset) > most {
		names += fmt.Sprintf(" and %d more", len(unset)-most)
	}
	first, _, _ := strings.Cut(err.Error(), "\n") // the library repeats it for each service
	const hint = "hint: the cause can be that these variables have no value: %s; add the project's file .env"
	return fmt.Errorf("%s\n"+hint, strings.TrimRight(first, ": "), names)
}

var fieldInError = regexp.MustCompile(`services[.\[][\w.\[\]-]+`)

// placed gives an error of the library the line of the field that it names.
func (r *Reader) placed(err error) error {
	path := strings.FieldsFunc(fieldInError.FindString(err.Error()), func(r rune) bool { return strings.ContainsRune(".[]", r) })
	at := r.placeOf(path...)
	return fmt.Errorf("%s:%d: %s", at.Path, at.Line, strings.TrimPrefix(err.Error(), "validating "+at.Path+": "))
}

// placeOf returns the first place that has as much of a path as any.
func (r *Reader) placeOf(path ...string) Place {
	best, depth := Place{r.documents[0].Path, r.documents[0].Root.Line}, 0
	for _, d := range r.documents {
		n := d.Root
		for i, name := range path {
			key := yamlfile.Key(n, name)
			if key == nil {
				break
			}
			if n = yamlfile.Field(n, name); i >= depth {
				best, depth = Place{d.Path, key.Line}, i+1
			}
		}
	}
	return best
}

// disabled returns the names of the services whose profiles are off, sorted.
func (m *merged) disabled() []string { return slices.Sorted(maps.Keys(m.DisabledServices)) }

// hostsOf returns the further names of a service.
func hostsOf(project *types.Project, c *types.ServiceConfig) []string {
	hosts := []string{c.ContainerName, c.Hostname}
	for _, network := range c.Networks {
		if network != nil {
			hosts = append(hosts, network.Aliases...)
		}
	}
	for _, other := range project.Services {
		for _, link := range other.Links {
			if to, alias, _ := strings.Cut(link, ":"); to == c.Name {
				hosts = append(hosts, alias)
			}
		}
	}
	slices.Sort(hosts)
	return slices.DeleteFunc(slices.Compact(hosts), func(name string) bool { return name == "" || name == c.Name })
}
