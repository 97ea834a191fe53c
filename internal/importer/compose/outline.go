package compose

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
)

// Outline is what a model needs of a project. Unlike a [Project], it needs no Dockerfiles and no mounted files.
type Outline struct {
	Services []*Sketch // in the order of the files; those of included files come last
	Facts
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

// Outline merges the files that have been added.
func (r *Reader) Outline() (*Outline, error) {
	m, err := r.merge(true)
	if err != nil {
		return nil, err
	}
	o := &Outline{}
	all := m.AllServices()
	for _, name := range serviceOrder(m.Project, r.documents) {
		s, c := sketch(m.Project, name), all[name]
		s.Place = r.placeOf("services", name)
		s.addFields(r, m.fields)
		if s.Env, s.Missing, err = r.environmentOf(m.Project, &c); err != nil {
			return nil, err
		}
		o.Services = append(o.Services, s)
	}
	o.Facts = r.facts()
	return o, nil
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
	s := &Sketch{Name: name, Fields: map[string]Place{}}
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

// addFields notes the place of each field of the service, including the fields that [forOutline] has removed.
func (s *Sketch) addFields(r *Reader, services map[string]any) {
	var add func(value any, path ...string)
	add = func(value any, path ...string) {
		if fields, ok := value.(map[string]any); ok && (len(path) == 0 || path[0] == "deploy" && len(path) < 4) {
			for name, below := range fields {
				add(below, append(slices.Clip(path), name)...)
			}
			return
		}
		s.Fields[strings.Join(path, ".")] = r.placeOf(append([]string{"services", s.Name}, path...)...)
	}
	add(services[s.Name])
	for _, d := range r.documents {
		service := yamlfile.Field(yamlfile.Field(d.Root, "services"), s.Name)
		for _, name := range []string{"volumes", "extends"} {
			if yamlfile.Field(service, name) != nil {
				add(nil, name)
			}
		}
	}
}
