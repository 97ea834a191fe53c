package compose

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/compose-spec/compose-go/v2/dotenv"
	"github.com/compose-spec/compose-go/v2/loader"
	"github.com/compose-spec/compose-go/v2/template"
	"github.com/compose-spec/compose-go/v2/types"
	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/textfile"
	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
)

// Document is a parsed Compose file.
type Document struct {
	Path string
	Root *yaml.Node
}

// Place is a line of a file.
type Place struct {
	Path string
	Line int
}

// Outline is what a model needs of a project. Unlike a [Project], it needs no Dockerfiles and no mounted files.
type Outline struct {
	Services []*Sketch // in the order of the files; those of included files come last
	Unset    []string  // variables without a value, which count as empty
}

// Sketch is a service of an [Outline].
type Sketch struct {
	Name     string
	Place    Place
	Fields   map[string]Place // all that it has, such as restart or deploy.resources.limits.memory
	Profile  string           // without which it does not start; empty if it starts
	IsJob    bool             // others wait until it has ended
	Image    string
	Env      map[string]string
	Words    []string // its entry point and command
	Needs    []string // by depends_on and links
	Hosts    []string // further names
	HasPorts bool     // that are published
	Replicas int
	CPUs     float64  // its limit, or 0
	Missing  []string // files of env_file
}

// ReadOutline merges Compose files as docker compose does. The variables come from the file .env beside the first one, and
// from a file with its name and this ending. Only on the files of the machine, include and extends can reach other files.
func ReadOutline(files fs.FS, onMachine bool, documents []Document) (*Outline, error) {
	first := documents[0].Path
	details := types.ConfigDetails{WorkingDir: filepath.Dir(first), Environment: types.Mapping{}}
	for _, name := range []string{filepath.Join(details.WorkingDir, ".env"), strings.TrimSuffix(first, filepath.Ext(first)) + ".env"} {
		if _, err := addVariables(details.Environment, files, name, details.Environment); err != nil {
			return nil, err
		}
	}
	for _, d := range documents {
		content, err := yaml.Marshal(forOutline(d.Root, onMachine))
		if err != nil {
			return nil, fmt.Errorf("%s: %w", d.Path, err)
		}
		details.ConfigFiles = append(details.ConfigFiles, types.ConfigFile{Filename: d.Path, Content: content})
	}
	o := &Outline{}
	project, model, err := o.load(details, onMachine)
	slices.Sort(o.Unset)
	o.Unset = slices.Compact(o.Unset)
	if err != nil {
		return nil, o.withUnset(placed(err, documents))
	}
	for _, name := range serviceOrder(project, documents) {
		s := sketch(project, name)
		s.Place = placeOf(documents, "services", name)
		s.addFields(documents, model)
		if err := s.readEnvironment(files, project); err != nil {
			return nil, err
		}
		o.Services = append(o.Services, s)
	}
	return o, nil
}

// load also returns the merged fields of each service.
func (o *Outline) load(details types.ConfigDetails, onMachine bool) (*types.Project, map[string]any, error) {
	defer muteLibrary()()
	options := []func(*loader.Options){func(l *loader.Options) {
		l.SetProjectName("project", true)
		l.Interpolate.Substitute = o.substitute
		l.Profiles = strings.FieldsFunc(details.Environment["COMPOSE_PROFILES"], func(r rune) bool { return r == ',' || r == ' ' })
		l.SkipConsistencyCheck, l.SkipResolveEnvironment, l.SkipResolveLabels = true, true, true
		l.SkipInclude, l.ResolvePaths = !onMachine, onMachine
	}}
	if onMachine {
		var err error
		if details.WorkingDir, err = filepath.Abs(details.WorkingDir); err != nil {
			return nil, nil, err
		}
	}
	model, err := loader.LoadModelWithContext(context.Background(), details, options...)
	if err != nil {
		return nil, nil, err
	}
	services, _ := model["services"].(map[string]any)
	project, err := loader.ModelToProject(model, loader.ToOptions(&details, options), details)
	return project, services, err
}

// withUnset adds the variables without a value to an error, because an empty port or number is its likely cause.
func (o *Outline) withUnset(err error) error {
	if len(o.Unset) == 0 || strings.Contains(err.Error(), "\nhint: ") {
		return err
	}
	const most = 3 // names
	names := strings.Join(o.Unset[:min(len(o.Unset), most)], ", ")
	if len(o.Unset) > most {
		names += fmt.Sprintf(" and %d more", len(o.Unset)-most)
	}
	first, _, _ := strings.Cut(err.Error(), "\n") // the library repeats it for each service
	const hint = "hint: the cause can be that these variables have no value: %s; add the project's file .env"
	return fmt.Errorf("%s\n"+hint, strings.TrimRight(first, ": "), names)
}

// substitute takes a required variable without a value for empty, because a model needs no passwords.
func (o *Outline) substitute(text string, lookup template.Mapping) (string, error) {
	o.Unset = append(o.Unset, unsetIn(text, lookup)...)
	result, err := template.SubstituteWithOptions(text, lookup, template.WithoutLogging)
	if missing := new(template.MissingRequiredError); errors.As(err, &missing) {
		return "", nil
	}
	if err != nil {
		return "", errors.New("a $ that begins no variable\nhint: write $$ for the sign itself") // the library would show the value
	}
	return result, nil
}

// IsOld reports whether all fields of a file are services, as in the first version of Compose.
func IsOld(root *yaml.Node) bool {
	for i := 1; i < len(root.Content); i += 2 {
		if yamlfile.Field(root.Content[i], "image") == nil && yamlfile.Field(root.Content[i], "build") == nil {
			return false
		}
	}
	return root.Kind == yaml.MappingNode && len(root.Content) > 0 && yamlfile.Field(root, "services") == nil
}

// forOutline returns a file without the volumes of its services, whose variables often have no value outside of the
// authors' machines, and without what cannot be reached.
func forOutline(root *yaml.Node, onMachine bool) *yaml.Node {
	services := yamlfile.Field(root, "services")
	if services == nil || services.Kind != yaml.MappingNode {
		return root
	}
	lean := *services
	lean.Content = slices.Clone(services.Content)
	for i := 1; i < len(lean.Content); i += 2 {
		service := yamlfile.With(lean.Content[i], "volumes", nil)
		if !onMachine && yamlfile.Field(yamlfile.Field(service, "extends"), "file") != nil {
			service = yamlfile.With(service, "extends", nil)
		}
		lean.Content[i] = service
	}
	return yamlfile.With(root, "services", &lean)
}

var fieldInError = regexp.MustCompile(`services[.\[][\w.\[\]-]+`)

// placed gives an error of the library the line of the field that it names.
func placed(err error, documents []Document) error {
	path := strings.FieldsFunc(fieldInError.FindString(err.Error()), func(r rune) bool { return strings.ContainsRune(".[]", r) })
	at := placeOf(documents, path...)
	return fmt.Errorf("%s:%d: %s", at.Path, at.Line, strings.TrimPrefix(err.Error(), "validating "+at.Path+": "))
}

// placeOf returns the first place that has as much of a path as any.
func placeOf(documents []Document, path ...string) Place {
	best, depth := Place{documents[0].Path, documents[0].Root.Line}, 0
	for _, d := range documents {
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

func serviceOrder(project *types.Project, documents []Document) (names []string) {
	all := project.AllServices()
	for _, d := range documents {
		services := yamlfile.Field(d.Root, "services")
		for i := 0; services != nil && i < len(services.Content); i += 2 {
			names = append(names, services.Content[i].Value)
		}
	}
	names = append(names, slices.Sorted(maps.Keys(all))...)
	return slices.DeleteFunc(names, func(name string) bool {
		_, isNew := all[name]
		delete(all, name)
		return !isNew
	})
}

func sketch(project *types.Project, name string) *Sketch {
	c, starts := project.Services[name]
	s := &Sketch{Name: name, Env: map[string]string{}, Fields: map[string]Place{}}
	if !starts {
		c = project.DisabledServices[name]
		s.Profile = c.Profiles[0]
	}
	s.Image, s.HasPorts, s.Replicas = c.Image, len(c.Ports) > 0, c.GetScale()
	s.Words, s.Needs = slices.Concat(c.Entrypoint, c.Command), slices.Sorted(maps.Keys(c.DependsOn))
	cpus := c.CPUS
	if c.Deploy != nil && c.Deploy.Resources.Limits != nil {
		cpus = cmp.Or(float32(c.Deploy.Resources.Limits.NanoCPUs), cpus)
	}
	s.CPUs, _ = strconv.ParseFloat(strconv.FormatFloat(float64(cpus), 'g', -1, 32), 64) // 0.1 stays 0.1
	s.Hosts = hostsOf(project, &c)
	for _, other := range project.Services {
		s.IsJob = s.IsJob || other.DependsOn[name].Condition == Completed
	}
	return s
}

// addFields notes the fields of the merged service, and those that [forOutline] has taken out.
func (s *Sketch) addFields(documents []Document, services map[string]any) {
	var add func(value any, path ...string)
	add = func(value any, path ...string) {
		if fields, ok := value.(map[string]any); ok && (len(path) == 0 || path[0] == "deploy" && len(path) < 4) {
			for name, below := range fields {
				add(below, append(slices.Clip(path), name)...)
			}
			return
		}
		s.Fields[strings.Join(path, ".")] = placeOf(documents, append([]string{"services", s.Name}, path...)...)
	}
	add(services[s.Name])
	for _, d := range documents {
		service := yamlfile.Field(yamlfile.Field(d.Root, "services"), s.Name)
		for _, name := range []string{"volumes", "extends"} {
			if yamlfile.Field(service, name) != nil {
				add(nil, name)
			}
		}
	}
}

// readEnvironment reads the files of env_file. The field environment overrides them.
func (s *Sketch) readEnvironment(files fs.FS, project *types.Project) error {
	c := project.AllServices()[s.Name]
	for _, file := range c.EnvFiles {
		path := file.Path
		if !filepath.IsAbs(path) {
			path = filepath.Join(project.WorkingDir, path)
		}
		found, err := addVariables(s.Env, files, path, project.Environment)
		if err != nil {
			return err
		}
		if !found && bool(file.Required) {
			s.Missing = append(s.Missing, filepath.Base(path))
		}
	}
	for name, value := range c.Environment.Resolve(project.Environment.Resolve) {
		if value != nil {
			s.Env[name] = *value
		}
	}
	return nil
}

var lineInError = regexp.MustCompile(`^line (\d+)`)

// addVariables adds the variables of a file, if it is there. Its errors show no values.
func addVariables(to map[string]string, files fs.FS, path string, known types.Mapping) (found bool, err error) {
	if info, err := fs.Stat(files, path); err != nil || !info.Mode().IsRegular() {
		return false, nil
	}
	text, err := textfile.ReadFrom(files, path)
	if err != nil {
		return true, err
	}
	variables, err := dotenv.ParseWithLookup(bytes.NewReader(text), known.Resolve)
	if err != nil {
		if line := lineInError.FindStringSubmatch(err.Error()); line != nil {
			path += ":" + line[1]
		}
		return true, fmt.Errorf("%s: expected lines such as NAME=value", path)
	}
	maps.Copy(to, variables)
	return true, nil
}
