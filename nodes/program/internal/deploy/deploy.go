// Package deploy describes the machines that run programs: which program, with which arguments, variables and files.
// It reads this part of a scenario file, builds the programs and places them in a world. Package nodes/program adds the
// clients.
package deploy

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/orrery-sim/orrery/internal/base/inputs"
	"github.com/orrery-sim/orrery/internal/base/secret"
	"github.com/orrery-sim/orrery/internal/result/identity"
	"github.com/orrery-sim/orrery/nodes/program/internal/gomodule"
	"github.com/orrery-sim/orrery/nodes/program/internal/wasm"
	"github.com/orrery-sim/orrery/scenarios"
)

// Deployment is all servers of a scenario. Runs do not change it.
type Deployment struct {
	Kinds []*Kind
	Roles []Role
	Front []string  // the kinds to which clients send their operations; nil means all except stand-ins
	Date  time.Time // on the clocks of the programs when the run begins

	Installed []*Installed
	Promises  []*Promise
	Notes     []string // for reports: what runs in place of an image, and what does not run

	Secrets *secret.Set // nil without a Compose project

	settings   inputs.Settings // of that project
	sizes      []int           // numbers of replicas among which a dense storm draws, if there is only one kind
	topics     []string        // that the services of a Compose file create in Kafka
	collectors []string        // the names of its services that would receive spans
}

// Kind is a program with its settings, for some servers or for the clients. Texts can have placeholders.
type Kind struct {
	Name     string // "" for the only kind, whose servers are n1, n2, ...
	Program  *Source
	Upgrade  *Source // the program after the command upgrade, or nil
	Tags     []string
	Replicas int
	Args     []string
	Env      []Variable
	Files    []File
	Hosts    []string // further names of each server
	Memory   int64    // in bytes; 0 is the default of package wasm
	Disk     int64    // in bytes; 0 is defaultDisk

	// Only the services of a Compose file have these.
	VerbatimArgs bool              // they have no placeholders
	Folder       string            // in which the program starts; "" is the root
	After        map[string]string // conditions for the first start, by service

	RestartOnSuccess, RestartOnFailure bool
	RestartAfter                       time.Duration

	coverable bool // it is no client, and the system has the knob cover
}

// Variable is in the environment of a program, and is also a knob.
type Variable struct {
	Name   string
	Values []string // the first is the default; dense storms draw among all

	Verbatim bool // it has no placeholders
	Private  bool // the value is not in the scenario, so no output may show it
}

// File is on the disk before the first start of a program.
type File struct {
	Path     string
	Content  string
	Verbatim bool // it has no placeholders
	InImage  bool // it comes from a Dockerfile or a mount, and reaches the disk only when the program changes it
}

// defaultDisk keeps a program that never stops to write from filling the memory of the simulation.
const defaultDisk = 512 << 20

// knob returns the name of one of the kind's knobs.
func (k *Kind) knob(name string) string {
	if k.Name == "" {
		return name
	}
	return k.Name + "." + name
}

// The knobs that select versions.
const (
	versionKnob = "version"
	upgradeKnob = "upgrade"
)

// servers returns the names of the servers of a kind that has a name: db alone, or db1, db2, ...
func (k *Kind) servers() []string {
	if k.Replicas == 1 {
		return []string{k.Name}
	}
	var names []string
	for i := range k.Replicas {
		names = append(names, k.Name+strconv.Itoa(i+1))
	}
	return names
}

// Knobs returns the variables and the versions of the kind.
func (k *Kind) Knobs() []scenarios.Knob {
	var knobs []scenarios.Knob
	version := func(name string, s *Source) {
		if s != nil && s.Version != "" {
			knobs = append(knobs, scenarios.Knob{
				Name: k.knob(name), Default: s.Version, Help: "version of " + s.Path, Text: gomodule.CheckVersion,
			})
		}
	}
	version(versionKnob, k.Program)
	version(upgradeKnob, k.Upgrade)
	for _, v := range k.Env {
		knob := scenarios.Knob{
			Name: k.knob(v.Name), Default: v.shown(), Help: "variable in the environment of the program",
			Text: func(string) error { return nil },
		}
		if len(v.Values) > 1 {
			knob.Draw = v.Values
		}
		knobs = append(knobs, knob)
	}
	return knobs
}

// Code returns the built program of a run. After [Kind.Validate] has accepted the values, it cannot fail.
func (k *Kind) Code(v scenarios.Values, upgraded bool) (*wasm.Program, error) {
	s, knob := k.Program, versionKnob
	if upgraded {
		s, knob = k.Upgrade, upgradeKnob
	}
	if k.counts(s, v) {
		built, err := s.covered()
		return built.code, err
	}
	return s.build(v[k.knob(knob)], k.Tags)
}

// Validate builds the versions that the knobs select.
func (k *Kind) Validate(v scenarios.Values) error {
	if _, err := k.Code(v, false); err != nil {
		return &scenarios.KnobError{Knob: k.knob(versionKnob), Text: err.Error()}
	}
	if k.Upgrade != nil {
		if _, err := k.Code(v, true); err != nil {
			return &scenarios.KnobError{Knob: k.knob(upgradeKnob), Text: err.Error()}
		}
	}
	return nil
}

// digests identify the built programs and the files of a kind. The version of a module never changes, so the knob
// identifies other versions.
func (k *Kind) digests() []string {
	list := []string{k.Program.code.Digest}
	if k.Upgrade != nil {
		list = append(list, k.Upgrade.code.Digest)
	}
	for _, f := range k.Files {
		list = append(list, identity.Digest(f.Path, f.Content))
	}
	if k.After != nil { // the scenario file does not have these settings of a service
		list = append(list, identity.Digest(fmt.Sprintf("%q %v %q %q %v", k.Args, k.Env, k.Hosts, k.Folder, k.After)),
			identity.Digest(fmt.Sprint(k.Name, k.Replicas, k.RestartOnSuccess, k.RestartOnFailure, k.RestartAfter)))
	}
	return list
}

// Extend gives a system the servers, knobs, roles and commands of the deployment.
func (d *Deployment) Extend(s *scenarios.System) {
	s.Mask = d.Secrets.Mask
	var names []string
	coverable := d.addCoverKnob(s)
	for _, k := range d.Kinds {
		k.coverable = coverable
		s.Knobs = append(s.Knobs, k.Knobs()...)
		if k.Name == "" {
			s.Nodes, s.MinNodes = k.Replicas, k.Replicas
			continue
		}
		names = append(names, k.servers()...)
		if k.Replicas > 1 {
			find := func(*scenarios.Cluster) []string { return k.servers() }
			s.Roles = append(s.Roles, scenarios.Role{Name: k.Name, Help: "the servers of this kind", Find: find, OptIn: true})
		}
	}
	if names = append(names, d.installedNames()...); names != nil {
		s.Nodes, s.MinNodes = len(names), len(names)
		s.Names = func(int, scenarios.Values) []string { return slices.Clone(names) }
	}
	if len(d.sizes) > 1 {
		s.Worlds.Nodes, s.MinNodes = d.sizes, slices.Min(d.sizes)
	}
	s.Roles = append(d.printedRoles(), s.Roles...)
	if slices.ContainsFunc(d.Kinds, func(k *Kind) bool { return k.Upgrade != nil }) {
		s.Commands = append(s.Commands, upgradeCommands...)
	}
}

// Identify sets the digest of a system, gives it the notes of the builds, and lets it build other versions. The kinds must be built.
func Identify(s *scenarios.System, kinds ...*Kind) {
	var digests []string
	for _, k := range kinds {
		digests = append(digests, k.digests()...)
		for _, note := range slices.Concat(k.Program.notes(), k.Upgrade.notes()) {
			if !slices.Contains(s.Notes, note) {
				s.Notes = append(s.Notes, note)
			}
		}
	}
	if s.Code = digests[0]; len(digests) > 1 {
		s.Code = identity.Digest(digests...)
	}
	s.Validate = func(v scenarios.Values, _ int) error {
		for _, k := range kinds {
			if err := k.Validate(v); err != nil {
				return err
			}
		}
		return nil
	}
}

// MostMemory returns the bytes that a program of the kind can take.
func (k *Kind) MostMemory() int64 { return cmp.Or(k.Memory, wasm.DefaultMemory) }

// IdentifyInstalled adds the installed servers and the files of the Compose project to the digest of a system, and gives it the notes.
func (d *Deployment) IdentifyInstalled(s *scenarios.System) {
	for _, in := range d.Installed {
		s.Code = identity.Digest(s.Code, in.Name, in.Server.Digest, fmt.Sprint(in.Hosts))
	}
	if len(d.settings) > 0 {
		s.Code = identity.Digest(append(d.settings.Digests(), s.Code)...)
	}
	s.Notes = append(s.Notes, d.Notes...)
}

// kindOf returns the kind of a server, or nil.
func (d *Deployment) kindOf(server string) *Kind {
	for _, k := range d.Kinds {
		if k.Name == "" || slices.Contains(k.servers(), server) {
			return k
		}
	}
	return nil
}

// kind returns the kind with a name, or nil.
func (d *Deployment) kind(name string) *Kind {
	if i := slices.IndexFunc(d.Kinds, func(k *Kind) bool { return k.Name == name }); i >= 0 {
		return d.Kinds[i]
	}
	return nil
}

// IsFront reports whether clients send their operations to the servers of a kind.
func (d *Deployment) IsFront(k *Kind) bool {
	return d.Front == nil && k.Program.standIn == nil || slices.Contains(d.Front, k.Name)
}
