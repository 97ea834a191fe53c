package deploy

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/base/inputs"
	"github.com/orrery-sim/orrery/internal/base/locate"
	"github.com/orrery-sim/orrery/internal/base/suggest"
	"github.com/orrery-sim/orrery/internal/importer/compose"
)

// leftOut is the entry of the field programs for a service that does not run.
const leftOut = "none"

// compose reads the services of the field compose. The field programs changes them, and can add other kinds.
func (r *Reader) compose(n *yaml.Node, fields map[string]*yaml.Node, d *Deployment) {
	for _, name := range kindFields {
		if fields[name] != nil {
			r.Fail(fields[name], "%s: with the field compose, this belongs to a service, as in programs: {api: {%[1]s: ...}}", name)
		}
	}
	project := r.project(n, d)
	if project == nil {
		return
	}
	// After the rest, because reading replaces the paths in the field files by their contents, as a saved run has them.
	defer func() { d.Secrets = project.Secrets(writtenIn(fields)...) }()
	changes, others := r.changes(fields["programs"], project)
	for _, s := range r.withStandIns(n, project.Services, changes, d) {
		r.service(n, s, changes[s.Name], d)
	}
	if len(others.Content) > 0 {
		r.programs(others, d)
	}
	d.Notes = append(d.Notes, project.Notes...)
	if len(project.Unset) > 0 {
		d.note("these variables of the Compose file are not in .env, and count as empty: %s", strings.Join(project.Unset, ", "))
	}
	if len(r.Errors) > 0 {
		return
	}
	r.checkNames(n, d)
	if fields["front"] == nil {
		d.Front = defaultFront(project, d)
	}
}

func (r *Reader) project(n *yaml.Node, d *Deployment) *compose.Project {
	const expected = "a Compose file or its folder, or a list of these and of files with variables"
	var paths []string
	for _, item := range alternatives(n) {
		paths = append(paths, locate.File(r.text(item, "compose", expected), r.File))
	}
	if len(r.Errors) > 0 {
		return nil
	}
	project, err := compose.Load(paths...)
	if err != nil {
		r.Fail(n, "%v", err)
		return nil
	}
	d.settings = project.Settings
	r.noteOutside(paths, project, d)
	return project
}

// noteOutside names the inputs that a copy of the repository would lack. The paths are those in the scenario.
func (r *Reader) noteOutside(paths []string, project *compose.Project, d *Deployment) {
	used := project.Settings.Paths()
	for _, s := range project.Services {
		if s.Package != "" {
			used = append(used, s.Package)
		}
	}
	root := inputs.Root(filepath.Dir(r.File))
	outside := inputs.Outside(project.Root, used)
	if len(inputs.Outside(root, []string{project.Root})) > 0 { // the whole project is
		outside = append(inputs.Outside(root, paths), outside...)
	}
	if len(outside) > 0 {
		d.note("this run depends on files outside of the repository: %s", strings.Join(outside, ", "))
	}
}

// changes splits the field programs into the entries of services, and a mapping with the others.
func (r *Reader) changes(n *yaml.Node, project *compose.Project) (changes map[string]*yaml.Node, others *yaml.Node) {
	changes, others = map[string]*yaml.Node{}, &yaml.Node{Kind: yaml.MappingNode}
	if n == nil {
		return changes, others
	}
	var names []string
	for _, s := range project.Services {
		names = append(names, s.Name)
	}
	r.entries(n, "programs", "{api: {env: {LOG_LEVEL: debug}}, frontend: none}", func(key, value *yaml.Node) {
		switch {
		case slices.Contains(names, key.Value):
			changes[key.Value] = value
		case value.Value != leftOut && replaces(value), namesStandIn(value):
			others.Content = append(others.Content, key, value)
		default:
			r.Fail(key, "programs: the Compose file starts no service %q%s", key.Value, suggest.Hint(key.Value, names))
		}
	})
	return changes, others
}

// service adds one service. Its entry in the field programs can be nil.
func (r *Reader) service(at *yaml.Node, s *compose.Service, change *yaml.Node, d *Deployment) {
	if change == nil && s.IsObserver() || change != nil && change.Value == leftOut {
		if d.note("%s does not run", s.Name); s.IsCollector() {
			d.collectors = append(append(d.collectors, s.Name), s.Hosts...)
		}
		return
	}
	if !faults.IsName(s.Name) || reserved.MatchString(s.Name) || s.Name == FinalClient {
		r.Fail(at, "%s: the name %s has a meaning of its own in scenarios\nhint: rename the service", s.Place, s.Name)
		return
	}
	chosen := change != nil && (change.Kind == yaml.ScalarNode || namesStandIn(change))
	if chosen || (s.IsKafka() || s.IsS3()) && (change == nil || !replaces(change)) {
		if k := r.standIn(at, s.Name, s, change, d); k != nil {
			d.Kinds = append(d.Kinds, k)
		}
		return
	}
	fields := map[string]*yaml.Node{}
	if change != nil {
		fields = r.Fields(change, "a service", kindFields...)
	}
	fail := func(problem error, remedy string) {
		r.Fail(at, "%s: %s: %v\nhint: in a scenario, write programs: {%[2]s: %[4]s}, or leave it out with programs: {%[2]s: none}",
			s.Place, s.Name, problem, remedy)
	}
	if len(s.LeftOut) > 0 {
		d.note("%s runs without %s", s.Name, strings.Join(s.LeftOut, ", "))
	}
	switch named := fields["program"] != nil; {
	case !named && (s.IsPostgres() || s.IsRedis()):
		if change != nil {
			r.Fail(change, "%s is an installed server: change it in a second Compose file, as in compose: [compose.yaml, test.yaml]", s.Name)
		}
		r.installed(at, s, d)
	case !named && !s.Built:
		fail(fmt.Errorf("the image %s cannot run here, only Go programs, PostgreSQL, Redis, Kafka and S3", s.Image), "{program: ./stand-in}")
	case s.ArgsErr != nil && fields["args"] == nil:
		fail(s.ArgsErr, "{program: ./cmd/server, args: []}")
	case !named && s.Problem != nil:
		fail(s.Problem, "{program: ./cmd/server}")
	default:
		k := kindOfService(at, s)
		if change != nil {
			r.change(k, fields, change)
		}
		if named && !s.Built {
			d.note("%s runs %s in place of the image %s", s.Name, fields["program"].Value, s.Image)
		}
		d.Kinds = append(d.Kinds, k)
	}
}

func kindOfService(at *yaml.Node, s *compose.Service) *Kind {
	k := &Kind{
		Name: s.Name, Program: &Source{Path: locate.Relative(".", s.Package), node: at}, Tags: s.Tags, Replicas: s.Replicas,
		Args: s.Args, VerbatimArgs: true, Hosts: s.Hosts, Folder: s.Folder, After: s.After,
		RestartOnSuccess: s.RestartOnSuccess, RestartOnFailure: s.RestartOnFailure, RestartAfter: s.RestartAfter,
	}
	for _, name := range slices.Sorted(maps.Keys(s.Env)) {
		k.Env = append(k.Env, Variable{Name: name, Values: []string{s.Env[name]}, Verbatim: true, Private: true})
	}
	for _, path := range slices.Sorted(maps.Keys(s.Files)) {
		k.addFile(File{Path: path, Content: s.Files[path], Verbatim: true, InImage: true})
	}
	return k
}

// addFile replaces the files that are in its way. It drops one that the simulation writes itself.
func (k *Kind) addFile(f File) {
	if conflict(nil, f) == nil {
		k.Files = append(slices.DeleteFunc(k.Files, func(old File) bool { return conflict([]File{old}, f) != nil }), f)
	}
}

// change applies an entry of the field programs. Variables, files and names are added, and the other fields replace.
func (r *Reader) change(k *Kind, fields map[string]*yaml.Node, at *yaml.Node) {
	named := fields["program"] != nil
	if !named {
		fields["program"] = &yaml.Node{Kind: yaml.ScalarNode, Value: k.Program.Path}
	}
	given := r.Kind(k.Name, fields, at)
	if named {
		k.Program = given.Program
	}
	if fields["args"] != nil {
		k.Args, k.VerbatimArgs = given.Args, false
	}
	if fields["build-tags"] != nil {
		k.Tags = given.Tags
	}
	if fields["restart"] != nil {
		k.RestartOnSuccess, k.RestartOnFailure, k.RestartAfter = given.RestartOnSuccess, given.RestartOnFailure, given.RestartAfter
	}
	if n := fields["replicas"]; n != nil {
		if k.Replicas = r.replicas(n)[0]; len(alternatives(n)) > 1 {
			r.Fail(n, "replicas: expected one number, because the file has several kinds")
		}
	}
	for _, v := range given.Env {
		k.Env = append(slices.DeleteFunc(k.Env, func(old Variable) bool { return old.Name == v.Name }), v)
	}
	for _, f := range given.Files {
		k.addFile(f)
	}
	k.Upgrade, k.Memory, k.Disk, k.Hosts = given.Upgrade, given.Memory, given.Disk, append(k.Hosts, given.Hosts...)
}

func (r *Reader) checkNames(at *yaml.Node, d *Deployment) {
	if !slices.ContainsFunc(d.Kinds, func(k *Kind) bool { return k.Program == nil || k.Program.standIn == nil }) {
		r.Fail(at, "no service of the Compose file is a Go program\nhint: a service needs the field build, or an entry in programs")
	}
	names := d.installedNames()
	for _, k := range d.Kinds {
		names = append(names, slices.Compact(append(k.servers(), k.Name))...)
	}
	slices.Sort(names)
	for i := 1; i < len(names); i++ {
		if names[i] == names[i-1] {
			r.Fail(at, "two machines would have the name %s\nhint: rename one of the services", names[i])
		}
	}
}

// defaultFront returns the services to which users would send requests: those on which no other depends, and
// among them those that publish a port.
func defaultFront(project *compose.Project, d *Deployment) []string {
	var last, published []string
	for _, s := range project.Services {
		needed := slices.ContainsFunc(d.Kinds, func(k *Kind) bool { return k.After[s.Name] != "" })
		if d.kind(s.Name) == nil || needed || !s.Built {
			continue
		}
		if last = append(last, s.Name); len(s.Ports) > 0 {
			published = append(published, s.Name)
		}
	}
	if published != nil {
		return published
	}
	return last
}

func (d *Deployment) note(format string, args ...any) {
	d.Notes = append(d.Notes, fmt.Sprintf(format, args...))
}
