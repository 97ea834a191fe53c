package deploy

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"maps"
	"path"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/textfile"
	"github.com/orrery-sim/orrery/internal/importer/compose"
	"github.com/orrery-sim/orrery/nodes/program/internal/installed"
	"github.com/orrery-sim/orrery/nodes/program/internal/wasm"
)

// Installed is a service that runs the PostgreSQL or the Redis of this machine.
type Installed struct {
	Name   string
	Hosts  []string
	Spec   installed.Spec
	Server *installed.Server // after [Reader.Prepare]

	image, place string
	node         *yaml.Node // for errors
}

func (r *Reader) installed(at *yaml.Node, s *compose.Service, d *Deployment) {
	spec, err := redisSpec(s)
	if s.IsPostgres() {
		spec, err = postgresSpec(s)
	}
	if s.Env["POSTGRES_INITDB_ARGS"] != "" {
		d.note("%s runs without POSTGRES_INITDB_ARGS", s.Name)
	}
	if s.Replicas > 1 {
		err = errors.New("it has replicas, but installed servers cannot connect to each other")
	}
	if err = cmp.Or(s.ArgsErr, err); err != nil {
		r.Fail(at, "%s: %s: %v", s.Place, s.Name, err)
	}
	d.Installed = append(d.Installed, &Installed{Name: s.Name, Hosts: s.Hosts, Spec: spec, image: s.Image, place: s.Place, node: at})
}

// Prepare finds the installed servers and builds their data. It reports whether that succeeded.
func (r *Reader) Prepare(d *Deployment) bool {
	for _, in := range d.Installed {
		var err error
		if in.Server, err = installed.Prepare(in.Spec); err != nil {
			if in.Spec.Kind == installed.Redis && errors.As(err, new(installed.Unavailable)) {
				err = fmt.Errorf("%w\nhint: or use a stand-in, with programs: {%s: miniredis} in a scenario", err, in.Name)
			}
			r.Fail(in.node, "%s: %s: %v", in.place, in.Name, err)
			return false
		}
		if in.Server.Differs() {
			d.note("%s is the installed %v, but its image is %s", in.Name, in.Server, in.image)
		} else {
			d.note("%s is the installed %v", in.Name, in.Server)
		}
	}
	return true
}

func (d *Deployment) installedNames() (names []string) {
	for _, in := range d.Installed {
		names = append(names, in.Name)
	}
	return names
}

func (d *Deployment) installedHosts() (hosts []wasm.Host) {
	for _, in := range d.Installed {
		for _, name := range in.Hosts {
			hosts = append(hosts, wasm.Host{Name: name, Node: in.Name})
		}
	}
	return hosts
}

func (r *Running) placeInstalled() {
	r.instances = map[string]*installed.Instance{}
	for _, in := range r.Installed {
		instance := in.Server.Place(r.cluster.World(), in.Name)
		instance.Date = r.Date
		instance.Node.SetLabel("app", in.Name)
		r.instances[in.Name] = instance
	}
}

// Instance returns an installed server of this run.
func (r *Running) Instance(name string) *installed.Instance { return r.instances[name] }

const scriptFolder = "/docker-entrypoint-initdb.d"

// postgresSpec reads a service as docker-entrypoint.sh of the official image does.
func postgresSpec(s *compose.Service) (spec installed.Spec, err error) {
	variable := func(name string) string {
		return cmp.Or(s.Env[name], strings.TrimRight(s.Files[s.Env[name+"_FILE"]], "\n"))
	}
	spec = installed.Spec{Kind: installed.Postgres, Version: s.Version(), User: cmp.Or(variable("POSTGRES_USER"), "postgres")}
	spec.Database = cmp.Or(variable("POSTGRES_DB"), spec.User)
	if s.Env["POSTGRES_HOST_AUTH_METHOD"] != "trust" {
		if spec.Password = variable("POSTGRES_PASSWORD"); spec.Password == "" {
			return spec, errors.New("POSTGRES_PASSWORD is empty, so the image would not start\nhint: set it in the Compose file, or in .env")
		}
	}
	if port := s.Env["PGPORT"]; port != "" {
		spec.Settings = append(spec.Settings, installed.Setting{Name: "port", Value: port})
	}
	settings, err := postgresSettings(s)
	if err != nil {
		return spec, err
	}
	spec.Settings = append(spec.Settings, settings...)
	for _, missing := range s.LeftOut {
		if strings.HasPrefix(missing, scriptFolder) {
			return spec, fmt.Errorf("cannot read %s", missing)
		}
	}
	spec.Scripts, err = initScripts(s.Files)
	return spec, err
}

func postgresSettings(s *compose.Service) (settings []installed.Setting, err error) {
	args := s.Args
	if len(args) > 0 && path.Base(args[0]) == "postgres" {
		args = args[1:]
	}
	short := map[string]string{"-c": "", "-p": "port=", "-N": "max_connections=", "-B": "shared_buffers="}
	for ; len(args) > 0; args = args[1:] {
		text, long := strings.CutPrefix(args[0], "--")
		flag := args[0][:min(len(args[0]), 2)]
		if prefix, known := short[flag]; known && len(args[0]) > len(flag) {
			text, long = prefix+strings.TrimSpace(args[0][len(flag):]), true
		} else if known && len(args) > 1 {
			text, long, args = prefix+args[1], true, args[1:]
		}
		name, value, ok := strings.Cut(text, "=")
		if !long || !ok {
			return nil, fmt.Errorf("its command has %q, expected settings such as -c max_connections=20", args[0])
		}
		settings = append(settings, installed.Setting{Name: name, Value: value})
	}
	return settings, nil
}

// initScripts returns the scripts in the order of their names. Like the image, it ignores other files.
func initScripts(files map[string]string) (scripts []installed.Script, err error) {
	for _, name := range slices.Sorted(maps.Keys(files)) {
		text := []byte(files[name])
		switch {
		case path.Dir(name) != scriptFolder:
			continue
		case strings.HasSuffix(name, ".sh") || strings.HasSuffix(name, ".sql.xz") || strings.HasSuffix(name, ".sql.zst"):
			return nil, fmt.Errorf("%s needs another program, and Orrery starts none\nhint: write its statements into a .sql file", name)
		case strings.HasSuffix(name, ".sql.gz"):
			if text, err = unpack(text); err != nil {
				return nil, fmt.Errorf("%s: %w", name, err)
			}
		case !strings.HasSuffix(name, ".sql"):
			continue
		}
		if text, err = textfile.Decode(path.Base(name), text); err != nil {
			return nil, err
		}
		scripts = append(scripts, installed.Script{Name: path.Base(name), Text: string(text)})
	}
	return scripts, nil
}

func unpack(packed []byte) ([]byte, error) {
	r, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(io.LimitReader(r, textfile.MaxBytes+1))
}

// redisSpec reads a command such as redis-server /etc/redis.conf --appendonly yes.
func redisSpec(s *compose.Service) (installed.Spec, error) {
	spec, args := installed.Spec{Kind: installed.Redis, Version: s.Version()}, s.Args
	if len(args) > 0 && strings.HasSuffix(args[0], "-server") {
		args = args[1:]
	}
	if len(args) > 0 && !strings.HasPrefix(args[0], "--") {
		config, mounted := s.Files[args[0]]
		if !mounted {
			return spec, fmt.Errorf("its command has %q, expected a mounted file, or settings such as --appendonly yes", args[0])
		}
		for line := range strings.Lines(config) {
			if words := strings.Fields(line); len(words) > 0 && !strings.HasPrefix(words[0], "#") {
				value := strings.TrimPrefix(strings.TrimSpace(line), words[0])
				spec.Settings = append(spec.Settings, installed.Setting{Name: words[0], Value: strings.TrimSpace(value)})
			}
		}
		args = args[1:]
	}
	for _, arg := range args {
		if setting, isName := strings.CutPrefix(arg, "--"); isName {
			name, value, _ := strings.Cut(setting, " ")
			spec.Settings = append(spec.Settings, installed.Setting{Name: name, Value: value})
		} else if len(spec.Settings) > 0 {
			last := &spec.Settings[len(spec.Settings)-1]
			last.Value = strings.TrimSpace(fmt.Sprintf("%s %q", last.Value, arg))
		}
	}
	return spec, nil
}
