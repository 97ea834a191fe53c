//go:build !js

package compose

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/compose-spec/compose-go/v2/dotenv"
	"github.com/compose-spec/compose-go/v2/loader"
	"github.com/compose-spec/compose-go/v2/template"
	"github.com/compose-spec/compose-go/v2/types"

	"github.com/orrery-sim/orrery/internal/base/textfile"
	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
)

// Load reads Compose files. A later file overrides an earlier file. Paths that do not end in .yaml or .yml are files
// with variables. Without such a path, the variables are those of the file .env beside the first Compose file.
// The variables of this process do not count, because a run must be the same on every machine.
func Load(paths ...string) (*Project, error) {
	details, places, err := readFiles(paths)
	if err != nil {
		return nil, err
	}
	defer muteLibrary()()
	p := &Project{}
	loaded, err := loader.LoadWithContext(context.Background(), details, func(o *loader.Options) {
		o.SetProjectName(cmp.Or(loader.NormalizeProjectName(filepath.Base(details.WorkingDir)), "project"), false)
		o.Interpolate.Substitute = p.substitute
	})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", paths[0], err)
	}
	files := &copier{root: projectRoot(details.WorkingDir)}
	for _, name := range loaded.ServiceNames() {
		s := &Service{Name: name, Place: cmp.Or(places[name], paths[0]), Env: map[string]string{}, Files: map[string]string{}}
		if err := s.read(loaded, files); err != nil {
			return nil, fmt.Errorf("%s: %s: %w", s.Place, name, err)
		}
		if s.Replicas > 0 {
			p.Services = append(p.Services, s)
		}
	}
	slices.Sort(p.Unset)
	p.Unset = slices.Compact(p.Unset)
	return p, nil
}

// readFiles also returns the place of each service.
func readFiles(paths []string) (details types.ConfigDetails, places map[string]string, err error) {
	places, details.Environment = map[string]string{}, types.Mapping{}
	first := slices.IndexFunc(paths, textfile.IsYAML)
	if first < 0 {
		return details, nil, errors.New("expected a Compose file, whose name ends in .yaml or .yml")
	}
	if details.WorkingDir, err = filepath.Abs(filepath.Dir(paths[first])); err != nil {
		return details, nil, err
	}
	usual := filepath.Join(filepath.Dir(paths[first]), ".env")
	if info, err := os.Stat(usual); err == nil && !info.IsDir() && !slices.ContainsFunc(paths, isEnvFile) {
		paths = append(slices.Clip(paths), usual)
	}
	for _, name := range paths {
		text, err := textfile.Read(name)
		if err != nil {
			return details, nil, err
		}
		if isEnvFile(name) {
			variables, err := dotenv.ParseWithLookup(bytes.NewReader(text), details.Environment.Resolve)
			if err != nil {
				return details, nil, fmt.Errorf("%s: %w", name, err)
			}
			maps.Copy(details.Environment, variables)
			continue
		}
		documents, err := yamlfile.Documents(name, text) // its errors have places, and it limits aliases
		if err != nil {
			return details, nil, err
		}
		for _, document := range documents {
			services := yamlfile.Field(document, "services")
			for i := 0; services != nil && i < len(services.Content); i += 2 {
				key := services.Content[i]
				places[key.Value] = cmp.Or(places[key.Value], fmt.Sprintf("%s:%d", name, key.Line))
			}
		}
		details.ConfigFiles = append(details.ConfigFiles, types.ConfigFile{Filename: name, Content: text})
	}
	return details, places, nil
}

func isEnvFile(path string) bool { return !textfile.IsYAML(path) }

// substitute notes the variables that have neither a value nor a default.
func (p *Project) substitute(text string, lookup template.Mapping) (string, error) {
	p.Unset = append(p.Unset, unsetIn(text, lookup)...)
	return template.SubstituteWithOptions(text, lookup, template.WithoutLogging)
}

func (s *Service) read(project *types.Project, files *copier) error {
	c := project.Services[s.Name]
	s.Image, s.Replicas, s.After = c.Image, c.GetScale(), map[string]string{}
	built := &stage{}
	if s.Built = c.Build != nil; s.Built {
		var err error
		if built, err = readBuild(c.Build); err != nil {
			s.Problem, built = err, &stage{}
		}
		s.Image = built.base
	}
	maps.Copy(s.Env, built.env)
	for name, value := range c.Environment {
		if value != nil {
			s.Env[name] = *value
		}
	}
	s.Folder = cmp.Or(c.WorkingDir, built.folder)
	s.readCommand(&c, built)
	s.readNames(project, &c)
	s.readRestart(&c)
	for name, d := range c.DependsOn {
		s.After[name] = d.Condition
	}
	for _, port := range c.Ports {
		s.Ports = append(s.Ports, port.Target)
	}
	if s.IsObserver() {
		return nil
	}
	for _, m := range slices.Concat(built.copies, mounts(&c)) {
		files.copy(s, m)
	}
	return s.readObjects(project, &c, files)
}

func readBuild(b *types.BuildConfig) (*stage, error) {
	if info, err := os.Stat(b.Context); err != nil || !info.IsDir() {
		return nil, fmt.Errorf("its context %s is not a folder on this machine", b.Context)
	}
	text := []byte(b.DockerfileInline)
	if len(text) == 0 {
		name := b.Dockerfile
		if !filepath.IsAbs(name) {
			name = filepath.Join(b.Context, name)
		}
		var err error
		if text, err = textfile.Read(name); errors.Is(err, fs.ErrNotExist) && b.Dockerfile == "Dockerfile" {
			return &stage{}, nil // the context itself can be a main package
		} else if err != nil {
			return nil, err
		}
	}
	args := map[string]string{}
	for name, value := range b.Args {
		if value != nil {
			args[name] = *value
		}
	}
	return readDockerfile(string(text), b.Context, b.Target, args)
}

// readCommand finds the program and its arguments. An entry point of the service also drops the command of its image.
func (s *Service) readCommand(c *types.ServiceConfig, built *stage) {
	entrypoint, command := built.entrypoint, built.command
	if c.Entrypoint != nil {
		entrypoint, command = c.Entrypoint, nil
	}
	if c.Command != nil {
		command = c.Command
	}
	s.command = strings.Join(slices.Concat(entrypoint, command), " ")
	words, err := withoutShell(slices.Concat(entrypoint, command), s.Env)
	if s.ArgsErr = err; !s.Built || s.IsPostgres() || s.IsRedis() {
		s.Args = words
		return
	}
	if s.Problem == nil {
		s.findProgram(words, built, c.Build.Context)
	}
}

func (s *Service) readNames(project *types.Project, c *types.ServiceConfig) {
	s.Hosts = hostsOf(project, c)
	for field, given := range map[string]bool{
		"network_mode": c.NetworkMode != "" && c.NetworkMode != "bridge", "extra_hosts": len(c.ExtraHosts) > 0,
		"volumes_from": len(c.VolumesFrom) > 0, "hooks": len(c.PreStart)+len(c.PostStart)+len(c.PreStop) > 0,
		"stop_signal": c.StopSignal != "" && c.StopSignal != "SIGTERM",
	} {
		if given {
			s.LeftOut = append(s.LeftOut, field)
		}
	}
	slices.Sort(s.LeftOut)
}

func (s *Service) readRestart(c *types.ServiceConfig) {
	policy, _, _ := strings.Cut(c.Restart, ":")
	if c.Deploy != nil && c.Deploy.RestartPolicy != nil {
		policy = cmp.Or(c.Deploy.RestartPolicy.Condition, "any")
		if delay := c.Deploy.RestartPolicy.Delay; delay != nil {
			s.RestartAfter = time.Duration(*delay)
		}
	}
	s.RestartOnSuccess = policy == "always" || policy == "unless-stopped" || policy == "any"
	s.RestartOnFailure = s.RestartOnSuccess || policy == "on-failure"
}

// mounts returns the files and folders of this machine that a service mounts. Volumes begin empty, like the rest of the disk.
func mounts(c *types.ServiceConfig) (list []mount) {
	for _, v := range c.Volumes {
		isData := strings.HasPrefix(v.Target, "/var/lib/postgresql") || path.Clean(v.Target) == "/data" && strings.Contains(c.Image, "redis")
		if v.Type == types.VolumeTypeBind && !isData { // an existing database is never touched
			list = append(list, mount{from: v.Source, to: v.Target})
		}
	}
	return list
}

// readObjects adds the files of the fields configs and secrets.
func (s *Service) readObjects(project *types.Project, c *types.ServiceConfig, files *copier) error {
	add := func(reference types.FileReferenceConfig, object types.FileObjectConfig, folder string) error {
		to := cmp.Or(reference.Target, reference.Source)
		if !path.IsAbs(to) {
			to = path.Join(folder, to)
		}
		switch {
		case bool(object.External):
			return fmt.Errorf("%s is external, so its content is unknown\nhint: give it a file in a second Compose file", reference.Source)
		case object.File != "":
			files.copy(s, mount{from: object.File, to: to})
		default:
			s.Files[to] = object.Content
		}
		return nil
	}
	var err error
	for _, config := range c.Configs {
		err = errors.Join(err, add(types.FileReferenceConfig(config), types.FileObjectConfig(project.Configs[config.Source]), "/"))
	}
	for _, secret := range c.Secrets {
		err = errors.Join(err, add(types.FileReferenceConfig(secret), types.FileObjectConfig(project.Secrets[secret.Source]), "/run/secrets"))
	}
	return err
}
