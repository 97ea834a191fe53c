package web

import (
	"errors"
	"strconv"
	"strings"

	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
)

// opened is what people can change in the scenario on display.
type opened struct {
	Name     string          `json:"name"`
	Shows    string          `json:"shows"`
	Text     string          `json:"text,omitempty"`
	Seed     string          `json:"seed"`   // of the file, or ""
	Mutant   string          `json:"mutant"` // of the file
	Mutants  []string        `json:"mutants"`
	Lasts    int64           `json:"lasts"` // until the faults end
	Load     *load           `json:"load,omitempty"`
	Settings []scene.Setting `json:"settings"`
	Cure     *scene.Setting  `json:"cure,omitempty"` // the setting that is most worth a comparison
	Warnings []scene.Mistake `json:"warnings"`
}

// load is the one number that says how hard the clients press.
type load struct {
	Value float64 `json:"value"`
	Unit  string  `json:"unit"`
}

// checked is a scenario, or else its mistakes.
type checked struct {
	Opened   *opened         `json:"opened,omitempty"`
	Mistakes []scene.Mistake `json:"mistakes,omitempty"`
}

// check opens the scenario of an ask, without running it.
func check(systems scenarios.Catalog, a Ask) checked {
	s, o, err := a.load(systems)
	if err != nil {
		return checked{Mistakes: scene.Mistakes(a.file(), err)}
	}
	x, err := open(s, o, nil)
	if err == nil {
		x.Text, err = a.source(s)
	}
	if err != nil {
		return checked{Mistakes: scene.Mistakes(a.file(), err)}
	}
	for _, warning := range s.Warnings {
		file, _, _ := strings.Cut(warning, ":")
		x.Warnings = append(x.Warnings, scene.Mistakes(file, errors.New(warning))...)
	}
	return checked{Opened: x}
}

// open describes a scenario. The scene of its run, if there is one, shows which setting matters.
func open(s *scenarios.Scenario, o scenarios.Options, seen *scene.Scene) (*opened, error) {
	x := &opened{
		Name: s.FullName(), Shows: s.Shows, Mutant: s.Mutant, Mutants: []string{}, Lasts: micros(s.Run), Load: loadOf(s.Workload),
		Settings: []scene.Setting{}, Warnings: []scene.Mistake{},
	}
	if s.Seed != nil {
		x.Seed = strconv.FormatUint(*s.Seed, 10)
	}
	for _, m := range s.System.Mutants {
		x.Mutants = append(x.Mutants, m.Name)
	}
	settings, err := scene.Settings(s, o)
	if cure, found := scene.WorthComparing(settings, seen); found {
		x.Cure = &cure
	}
	x.Settings = append(x.Settings, settings...)
	return x, err
}

// loadOf returns the highest rate of an open loop, or the clients of a closed one. It is nil without clients.
func loadOf(w workload.Spec) *load {
	rate := w.Rate
	for _, stage := range w.Stages {
		rate = max(rate, stage.Rate, stage.To)
	}
	switch {
	case rate > 0:
		return &load{rate, "requests/s"}
	case w.Clients > 0:
		return &load{float64(w.Clients), "clients"}
	}
	return nil
}
