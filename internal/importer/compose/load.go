//go:build !js

package compose

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/compose-spec/compose-go/v2/types"

	"github.com/orrery-sim/orrery/internal/base/inputs"
	"github.com/orrery-sim/orrery/internal/base/textfile"
)

// Load reads a project of this machine. A path is a Compose file, which overrides the earlier ones, or a folder with a
// project. Other paths are files with variables, and replace the file .env beside the first Compose file.
func Load(paths ...string) (*Project, error) {
	r := NewReader(textfile.Machine{}, true)
	for _, path := range paths {
		if err := r.Add(path); err != nil {
			return nil, err
		}
	}
	m, err := r.merge(false)
	if err != nil {
		return nil, err
	}
	p := &Project{Root: inputs.Root(cmp.Or(r.folder, m.WorkingDir))}
	files := &copier{root: p.Root}
	for _, name := range m.ServiceNames() {
		at := r.placeOf("services", name)
		s := &Service{Name: name, Place: fmt.Sprintf("%s:%d", at.Path, at.Line), Env: map[string]string{}, Files: map[string]string{}}
		if s.Replicas = new(m.Services[name]).GetScale(); s.Replicas == 0 {
			r.note("%s does not run: it has no replicas", name)
			continue
		}
		if err := s.read(r, m.Project, files); err != nil {
			return nil, fmt.Errorf("%s: %s: %w", s.Place, name, err)
		}
		p.Services = append(p.Services, s)
	}
	for _, name := range m.disabled() {
		r.note("%s does not run: it starts only with COMPOSE_PROFILES=%s", name, m.DisabledServices[name].Profiles[0])
	}
	p.Facts, p.variables = r.facts(), r.variables
	return p, nil
}

func (s *Service) read(r *Reader, project *types.Project, files *copier) error {
	c := project.Services[s.Name]
	s.Image, s.After = c.Image, map[string]string{}
	built := &stage{}
	if s.Built = c.Build != nil; s.Built {
		var err error
		if built, err = r.readBuild(c.Build); errors.Is(err, errTooLong) {
			return err
		} else if err != nil {
			s.Problem, built = err, &stage{}
		}
		s.Image = built.base
	}
	env, missing, err := r.environmentOf(project, &c)
	if err != nil {
		return err
	}
	if len(missing) > 0 {
		return fmt.Errorf("env_file names %s, which is missing", strings.Join(missing, " and "))
	}
	maps.Copy(s.Env, built.env)
	maps.Copy(s.Env, env)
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
	image := copier{root: files.root}
	if len(built.copies) > 0 {
		if image.ignored, err = r.readIgnored(c.Build); err != nil {
			return err
		}
	}
	for _, m := range built.copies {
		image.copy(s, m)
	}
	for _, m := range mounts(&c) {
		files.copy(s, m)
	}
	return s.readObjects(project, &c, files)
}

func (r *Reader) readBuild(b *types.BuildConfig) (*stage, error) {
	if !r.isFolder(b.Context) {
		return nil, fmt.Errorf("its context %s is not a folder on this machine", b.Context)
	}
	text := []byte(b.DockerfileInline)
	if len(text) == 0 {
		var err error
		if text, err = r.read(within(b.Context, b.Dockerfile)); errors.Is(err, fs.ErrNotExist) && b.Dockerfile == "Dockerfile" {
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
	d := &dockerfile{context: b.Context, given: args}
	return d.read(string(text), b.Target)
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
	words, err := withoutShell(slices.Concat(entrypoint, command), s.Env, new(allowance))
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
		to := targetOf(reference, folder)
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
		s.secrets = append(s.secrets, s.Files[targetOf(types.FileReferenceConfig(secret), "/run/secrets")])
	}
	return err
}

// targetOf returns the path of a config or a secret in the container.
func targetOf(reference types.FileReferenceConfig, folder string) string {
	to := cmp.Or(reference.Target, reference.Source)
	if path.IsAbs(to) {
		return to
	}
	return path.Join(folder, to)
}
