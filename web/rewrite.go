package web

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/textfile"
	"github.com/orrery-sim/orrery/internal/base/textfile/yamledit"
	"github.com/orrery-sim/orrery/internal/importer"
	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
)

// rewrite asks for the text of a scenario with the knobs and the faults of an ask in it.
type rewrite struct {
	Ask   Ask     `json:"ask"`
	Load  float64 `json:"load"`  // a new value for the scenario's load, or 0
	Whole bool    `json:"whole"` // also with the seed and the mutant, so that the file alone repeats the run
}

// editor is a text with the first error of its edits.
type editor struct {
	text string
	err  error
}

func (e *editor) set(value string, path ...string) {
	if e.err == nil {
		e.text, e.err = yamledit.Set(e.text, path, value)
	}
}

func (r *rewrite) text(systems scenarios.Catalog) (string, error) {
	s, o, err := r.Ask.load(systems)
	if err != nil {
		return "", fmt.Errorf("the change is not in the text: %w", err)
	}
	if _, err := s.Settings(o); err != nil {
		return "", fmt.Errorf("the change is not in the text: %w", err)
	}
	var e editor
	e.text, e.err = r.Ask.source(s)
	for _, name := range slices.Sorted(maps.Keys(o.Knobs)) {
		e.set(o.Knobs[name], placeOfKnob(systems, s, e.text, name)...)
	}
	for _, f := range o.Faults {
		if e.err == nil {
			e.text, e.err = yamledit.Append(e.text, "faults", f.String())
		}
	}
	if r.Load > 0 {
		e.setLoad(s.Workload, r.Load)
	}
	if r.Whole {
		e.setRun(s, o)
	}
	return e.text, e.err
}

// placeOfKnob returns where a file sets a knob. A file that describes its system has a place for each, such as
// services.web.limit. The field knobs overrides that place.
func placeOfKnob(systems scenarios.Catalog, s *scenarios.Scenario, text, name string) []string {
	path := strings.Split(name, ".")
	system, err := systems.System(s.System.Name)
	if err != nil || !slices.Contains(system.Fields, path[0]) || yamledit.Has(text, "knobs", name) {
		return []string{"knobs", name}
	}
	if _, err := yamledit.Set(text, path, "0"); err != nil { // such as services that share their settings
		return []string{"knobs", name}
	}
	return path
}

// setLoad gives a new value to what [loadOf] returns. The stages of an open loop keep their proportions.
func (e *editor) setLoad(w workload.Spec, value float64) {
	number := func(v float64) string { return strconv.FormatFloat(math.Round(v*1000)/1000, 'f', -1, 64) }
	switch {
	case len(w.Stages) > 0:
		factor := value / loadOf(w).Value
		for i, stage := range w.Stages {
			e.set(number(stage.Rate*factor), "workload", "stages", strconv.Itoa(i), "rate")
			if yamledit.Has(e.text, "workload", "stages", strconv.Itoa(i), "to") {
				e.set(number(stage.To*factor), "workload", "stages", strconv.Itoa(i), "to")
			}
		}
	case w.Rate > 0:
		e.set(number(value), "workload", "rate")
	default:
		e.set(number(max(1, math.Round(value))), "workload", "clients")
	}
}

// setRun writes the seed and the mutant. A mutant can bring knobs of its own, which then override those of the file.
func (e *editor) setRun(s *scenarios.Scenario, o scenarios.Options) {
	if o.Seed != s.DefaultSeed() {
		e.set(strconv.FormatUint(o.Seed, 10), "seed")
	}
	if o.Mutant == "" || o.Mutant == s.Mutant {
		return
	}
	if o.Mutant == scenarios.NoMutant {
		o.Mutant = ""
	}
	e.set(o.Mutant, "mutant")
	for _, m := range s.System.Mutants {
		for _, name := range slices.Sorted(maps.Keys(m.Knobs)) {
			if m.Name == o.Mutant && s.Knobs[name] != "" {
				e.set(m.Knobs[name], "knobs", name)
			}
		}
	}
}

// draft returns the text of a scenario file, or drafts one from the files of other tools.
func draft(systems scenarios.Catalog, files map[string][]byte) (string, error) {
	for _, name := range slices.Sorted(maps.Keys(files)) {
		text, err := textfile.Decode(name, files[name])
		if err != nil || !scene.IsScenario(text) { // it can be a zipped trace
			continue
		}
		if len(files) > 1 {
			return "", fmt.Errorf("%s is a scenario, so it cannot be combined with other files: open it alone", name)
		}
		return string(text), nil
	}
	i := slices.IndexFunc(systems, func(s *scenarios.System) bool { return s.Import != nil })
	if i < 0 {
		return "", errors.New("this site has no system that imports files, so it opens only scenarios")
	}
	text, err := importer.Texts(systems[i], files)
	if err == nil && text == nil {
		err = errors.New("no file describes services: expected a scenario, a Compose file, Kubernetes manifests, traces, " +
			"nginx.conf, or a configuration of Envoy")
	}
	return string(text), err
}
