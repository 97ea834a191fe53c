package scenarios

import (
	"fmt"
	"slices"
	"strconv"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/format"
	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
	"github.com/orrery-sim/orrery/sim"
)

// runIdentity is the part of a saved run's identity that its scenario does not say. See package internal/result/identity.
type runIdentity struct {
	hash    string // of the report; "" if a process hung, or the file has none
	outcome sim.Status
	program string // see [System.Code]
}

// identify keeps the identity of a judged run for [Run.Saved]. It adds a note if a saved run went differently.
func (r *Run) identify(rep *Report) {
	s, saved := r.Scenario, r.Scenario.identity
	if r.Options.Until > 0 || r.cutShortWithoutFailure(rep) {
		return
	}
	r.identity = runIdentity{rep.Hash, rep.Outcome(), s.System.Code}
	if saved.hash == "" || saved.hash == rep.Hash || rep.Seed != s.DefaultSeed() || r.Options.changesRun() {
		return
	}
	changed := "Orrery, the system or the file"
	if saved.program != s.System.Code {
		changed = "the program or its compiler"
	}
	note := fmt.Sprintf("this is not the saved run, which had the hash %s: %s has changed", saved.hash, changed)
	rep.Notes = append(rep.Notes, note)
}

// cutShortWithoutFailure reports whether the run was interrupted. The world of a failed run may hang, so it is not asked.
func (r *Run) cutShortWithoutFailure(rep *Report) bool {
	return !isFailure(rep.Outcome()) && r.cutShort()
}

// writeIdentity adds the fields identity and format, unless the system has fields with these names.
func (s *Scenario) writeIdentity(m *mapping) {
	free := func(name string) bool {
		return !slices.Contains(s.describedBy, name)
	}
	if id := s.identity; id != (runIdentity{}) && free("identity") {
		parts := mapping{}
		if id.hash != "" {
			parts.text("hash", id.hash)
		}
		parts.text("outcome", id.outcome.String())
		if id.program != "" {
			parts.text("program", id.program)
		}
		m.add("identity", parts.node(yaml.FlowStyle))
	}
	if free("format") {
		m.text("format", strconv.Itoa(format.Scenario.Number))
	}
}

func (r *reader) identity(v *yaml.Node, id *runIdentity) {
	r.fields(v, "an identity", map[string]func(v *yaml.Node){
		"hash":    func(v *yaml.Node) { r.text(v, &id.hash) },
		"outcome": func(v *yaml.Node) { r.status(v, &id.outcome) },
		"program": func(v *yaml.Node) { r.text(v, &id.program) },
	})
}

// checkFormat comes before all other fields, because a newer format can give them another meaning.
func (r *reader) checkFormat(file *yaml.Node) error {
	given := map[string]*yaml.Node{}
	for i := 0; file.Kind == yaml.MappingNode && i+1 < len(file.Content); i += 2 {
		given[file.Content[i].Value] = file.Content[i+1]
	}
	v := given["format"]
	if v == nil {
		return nil
	}
	if described := r.describer(file); described != nil && slices.Contains(described.Fields, "format") {
		return nil
	}
	if number, err := strconv.Atoi(v.Value); err != nil || number < 1 {
		r.fail(v, "format is %s, expected a number such as %d", yamlfile.Describe(v), format.Scenario.Number)
	} else if err := format.Scenario.Check(number); err != nil {
		r.fail(v, "%v", err)
	}
	return r.errs.Joined()
}

// describer returns the system of whose fields the file has the most, or nil: applications and programs both have users. The
// fields identity and format do not count, because any saved file has them.
func (r *reader) describer(file *yaml.Node) (best *System) {
	_, all := r.find("")
	most := 0
	for _, name := range all {
		system, _ := r.find(name)
		count := 0
		for i := 0; file.Kind == yaml.MappingNode && i < len(file.Content); i += 2 {
			if key := file.Content[i].Value; key != "identity" && key != "format" && slices.Contains(system.Fields, key) {
				count++
			}
		}
		if count > most {
			best, most = system, count
		}
	}
	return best
}
