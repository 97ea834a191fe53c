package deploy

import (
	"strings"
	"sync"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/locate"
	"github.com/orrery-sim/orrery/internal/base/textfile"
	"github.com/orrery-sim/orrery/nodes/program/internal/gomodule"
	"github.com/orrery-sim/orrery/nodes/program/internal/standin"
	"github.com/orrery-sim/orrery/nodes/program/internal/toolchain"
	"github.com/orrery-sim/orrery/nodes/program/internal/wasm"
)

// Source names a program: a folder, a WebAssembly file, or an import path with a version.
type Source struct {
	Path    string
	Version string // the default of the knob; "" unless Path is an import path

	standIn *standin.StandIn         // or nil; Path is its name
	covered func() (*covered, error) // builds a folder with counters, at its first call

	node *yaml.Node    // for errors; nil if no scenario file names it
	code *wasm.Program // of the default version
}

// BuildFolder builds a program that can have changed since the last call. Tests whose program does not change replace it.
var BuildFolder = func(path string, tags []string) (*wasm.Program, error) {
	code, err := wasm.Build(".", path, tags...)
	if err != nil {
		return nil, err
	}
	return code, locate.NoteSource(path, tags...)
}

// Build builds the default version.
func (s *Source) Build(tags []string) (err error) {
	if s.Version != "" {
		s.code, err = buildVersion(s.Path, s.Version, tags)
		return err
	}
	if s.standIn != nil {
		s.code, err = buildOnce(s.standIn.String(), nil, s.standIn.Folder)
		return err
	}
	s.covered = sync.OnceValues(func() (*covered, error) { return buildCovered(s.Path, tags) })
	s.code, err = BuildFolder(s.Path, tags)
	return err
}

// isOwn reports whether the program is a folder or a file of the user.
func (s *Source) isOwn() bool { return s.Version == "" && s.standIn == nil }

// notes returns what a report says about the build of a program, which may be nil.
func (s *Source) notes() (notes []string) {
	if s == nil {
		return nil
	}
	for _, note := range s.code.Notes {
		notes = append(notes, "the program "+s.Path+" "+note)
	}
	if !s.isOwn() || textfile.Ext(s.Path) == ".wasm" {
		return notes
	}
	if note := toolchain.FlagsNote(s.Path); note != "" {
		notes = append(notes, "the program "+s.Path+" "+note)
	}
	return notes
}

// HasNetwork reports whether the built program can open connections.
func (s *Source) HasNetwork() bool { return s.code.HasNetwork() }

func (s *Source) build(version string, tags []string) (*wasm.Program, error) {
	if s.Version == "" {
		return s.code, nil
	}
	return buildVersion(s.Path, version, tags)
}

func buildVersion(pkg, version string, tags []string) (*wasm.Program, error) {
	return buildOnce(pkg+"@"+version, tags, func() (string, error) { return gomodule.Folder(pkg, version) })
}

// fixed has a function for each version and each stand-in that this process has asked for. Runs in parallel wait for one build.
var fixed sync.Map

// buildOnce builds a program whose source never changes.
func buildOnce(name string, tags []string, fetch func() (folder string, err error)) (*wasm.Program, error) {
	build, _ := fixed.LoadOrStore(name+" "+strings.Join(tags, ","), sync.OnceValues(func() (*wasm.Program, error) {
		folder, err := fetch()
		if err != nil {
			return nil, err
		}
		return wasm.Compile(folder, name, tags)
	}))
	return build.(func() (*wasm.Program, error))()
}
