// Package identity says what a stored result is a result of, so that results of different code never mix.
//
// A version does not tell whether two builds behave alike: all working copies can be "0.4-dev". So an identity has
// one of two witnesses. For a single run, it is the hash of that run, which moves only if behaviour does.
// A sweep also speaks of seeds that have not run yet, so its witness is the [Build].
package identity

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"

	"github.com/orrery-sim/orrery/internal/base/secret"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim/record"
)

// Identity is all that a result depends on, except the seed.
type Identity struct {
	Orrery   string `json:"orrery"`            // the version, for people
	Program  string `json:"program,omitempty"` // see [scenarios.System.Code]
	Scenario string `json:"scenario"`          // a digest
	Options  string `json:"options"`           // a digest
	Hash     string `json:"hash,omitempty"`    // of a single run
	Build    Build  `json:"build,omitzero"`    // of a sweep
}

// Build identifies the engine and the systems that are written in Go.
type Build struct {
	Go string `json:"go"`

	// Marks are digests of the executable and of its source. Two builds with a common mark have the same code,
	// apart from their libraries.
	Marks []string `json:"marks"`

	// Libraries has the version of each other module. Operating systems need different ones.
	Libraries map[string]string `json:"libraries,omitempty"`
}

// Of returns an identity without a witness. It does not depend on the path of the file or of the command.
func Of(s *scenarios.Scenario, o scenarios.Options) Identity {
	plain := *s
	plain.File, plain.Shows, plain.Tags, o.Program = "", "", nil, ""
	options := []string{scenarios.Sweep{Scenario: &plain, Options: o}.Command(0)}
	for _, name := range slices.Sorted(maps.Keys(o.Knobs)) {
		if value := o.Knobs[name]; secret.Passwords(value) != value { // the command hides a part of it
			options = append(options, value)
		}
	}
	return Identity{
		Orrery:   record.Version(),
		Program:  s.System.Code,
		Scenario: Digest(string(plain.YAML())),
		Options:  Digest(options...),
	}
}

// Digest returns 16 hexadecimal digits that depend on all parts.
func Digest(parts ...string) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", parts))
	return fmt.Sprintf("%x", sum[:8])
}

// Difference names the first part in which two identities differ, such as "another program". It returns "" if
// their results may be counted together.
func (a Identity) Difference(b Identity) string {
	switch {
	case a.Scenario != b.Scenario:
		return "another text of the scenario"
	case a.Options != b.Options:
		return "other options"
	case a.Program != b.Program:
		return "another program under test"
	case a.Build.Go != b.Build.Go:
		return "another version of Go"
	case a.Hash != b.Hash || !a.Build.sameCode(b.Build):
		return "other code of Orrery or of the system"
	}
	return ""
}

func (a Build) sameCode(b Build) bool {
	for module, version := range a.Libraries {
		if other, ok := b.Libraries[module]; ok && other != version {
			return false
		}
	}
	common := func(mark string) bool { return slices.Contains(b.Marks, mark) }
	return len(a.Marks)+len(b.Marks) == 0 || slices.ContainsFunc(a.Marks, common)
}
