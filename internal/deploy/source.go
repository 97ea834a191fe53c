package deploy

import (
	"strings"
	"sync"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/gomodule"
	"github.com/orrery-sim/orrery/internal/locate"
	"github.com/orrery-sim/orrery/internal/wasm"
)

// Source names a program: a folder, a WebAssembly file, or an import path with a version.
type Source struct {
	Path    string
	Version string // the default of the knob; "" unless Path is an import path

	node *yaml.Node    // for errors; nil if no scenario file names it
	code *wasm.Program // of the default version
}

// BuildFolder builds a program that can have changed since the last call. Tests whose program does not change replace it.
var BuildFolder = func(path string, tags []string) (*wasm.Program, error) {
	code, err := wasm.Build(".", path, tags...)
	if err != nil {
		return nil, err
	}
	return code, locate.TellTest(path)
}

// Build builds the default version.
func (s *Source) Build(tags []string) (err error) {
	if s.Version != "" {
		s.code, err = buildVersion(s.Path, s.Version, tags)
		return err
	}
	s.code, err = BuildFolder(s.Path, tags)
	return err
}

// HasNetwork reports whether the built program can open connections.
func (s *Source) HasNetwork() bool { return s.code.HasNetwork() }

func (s *Source) build(version string, tags []string) (*wasm.Program, error) {
	if s.Version == "" {
		return s.code, nil
	}
	return buildVersion(s.Path, version, tags)
}

// versions has a function for each version that this process has asked for. Runs in parallel wait for one build.
var versions sync.Map

func buildVersion(pkg, version string, tags []string) (*wasm.Program, error) {
	build, _ := versions.LoadOrStore(pkg+"@"+version+" "+strings.Join(tags, ","), sync.OnceValues(func() (*wasm.Program, error) {
		folder, err := gomodule.Folder(pkg, version)
		if err != nil {
			return nil, err
		}
		return wasm.Compile(folder, pkg+"@"+version, tags)
	}))
	return build.(func() (*wasm.Program, error))()
}
