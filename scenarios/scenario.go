package scenarios

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

// Scenario is a system with its clients, faults and checks. Running it does not change it.
type Scenario struct {
	Name     string   // the second part of raft/minority-leader
	Shows    string   // what it shows, in a sentence or two
	Tags     []string // search terms, such as "stale read"
	System   *System
	Nodes    int // servers
	Knobs    Values
	Labels   []Label
	Link     sim.Link // between all nodes, including clients; the latency is 1 ms if not set
	Workload workload.Spec
	Faults   faults.Schedule
	Storm    *faults.Storm // random faults besides Faults, or nil
	Checks   []string      // names of checks in Common and of the system
	Run      time.Duration
	Settle   time.Duration // time after Run without faults
	Expect   sim.Status

	Objectives []Objective // for the check "objectives"

	// These describe a single run, such as a shrunk failure.
	Seed    *uint64 // the default seed, or nil
	Mutant  string  // the injected bug
	Check   string  // the check that must fail if Expect is violated or stuck
	Version string  // the version of Orrery that saved the run, or ""

	Lesson    *Lesson    // about this scenario, or nil
	Published *Published // numbers to compare its runs with, or nil

	File   string                // its path, or "" if it comes with the system
	Places map[string]*yaml.Node // where File has the fields, such as faults.0, for errors that a run finds; can be nil

	Described []Field  // the part of the file that describes the system, see [System.Describe]
	Warnings  []string // about that part, with their places

	identity    runIdentity // of a saved run
	describedBy []string    // the [System.Fields] of a described system
	describer   *System     // the system that has read these fields
	real        bool        // see [Catalog.LoadReal]
	drafted     bool        // Orrery has written it while loading, so the user has not read its field shows
	driven      *Driven     // nil unless the run drives itself

	start *time.Duration // from which Faults, Storm and Run count; nil leaves it to [System.Ready]
	moved time.Duration  // the start, after a run has added it to Faults and Run

	chosen      choice       // 0 until its file is settled
	replacement *Replacement // nil unless it is an earlier file that runs instead of the present one

	faultsReplaced bool // by those of the options

	fixed []string     // the aspects of the world that a dense storm does not draw
	drawn []drawnValue // nil unless this is the world of one seed
}

// Label is a label of nodes, by which faults can select them. Every server also has the label app,
// which is the name of its system or service, and every client has app=client.
type Label struct {
	Node        string // a node, a pattern such as n?, or a role such as a service: see [faults.Select]
	Name, Value string
}

// ParseLabel reads a label and its nodes, such as "zone=a: n1 n2".
func ParseLabel(text string) ([]Label, error) {
	label, nodes, _ := strings.Cut(text, ":")
	name, value, _ := strings.Cut(strings.TrimSpace(label), "=")
	var list []Label
	for _, node := range strings.Fields(nodes) {
		list = append(list, Label{node, name, value})
	}
	if len(list) == 0 || !list[0].isValid() {
		return nil, fmt.Errorf("%q, expected a label and its nodes, such as \"zone=a: n1 n2\"", text)
	}
	return list, nil
}

// isValid reports whether the label can stand in a fault.
func (l Label) isValid() bool {
	return l.Name != "" && l.Value != "" && !strings.ContainsAny(l.Name+l.Value, "=!*?+&|:()<>, \t")
}

// labelTexts returns a text for [ParseLabel] for each label, with all of its nodes.
func labelTexts(labels []Label) []string {
	var texts []string
	for i, l := range labels {
		if i > 0 && l.Name == labels[i-1].Name && l.Value == labels[i-1].Value {
			texts[len(texts)-1] += " " + l.Node
		} else {
			texts = append(texts, l.Name+"="+l.Value+": "+l.Node)
		}
	}
	return texts
}

// FullName is system/name.
func (s *Scenario) FullName() string {
	if s.driven != nil {
		return s.Name
	}
	return s.System.Name + "/" + s.Name
}

// Argument returns the word that names the scenario on a command line: its file, or its full name.
// After [Catalog.LoadReal], the flag --real follows.
func (s *Scenario) Argument() string {
	if s.real && s.Seed == nil { // a saved run has a seed, and a file of its own
		return quoted(s.File) + " --real"
	}
	return quoted(cmp.Or(s.File, s.FullName()))
}

// DefaultSeed returns the seed of the scenario, or 1.
func (s *Scenario) DefaultSeed() uint64 {
	if s.Seed != nil {
		return *s.Seed
	}
	return 1
}

// DefaultLink describes links unless a scenario says otherwise: a local network with enough
// jitter to reorder messages.
var DefaultLink = sim.Link{Latency: sim.Uniform(500*time.Microsecond, 2*time.Millisecond)}

// problem is an error in a field of a scenario, such as "run", "workload.keys" or "checks.0".
type problem struct {
	field string
	err   error
}

// longest is the maximum for Run and Settle. Sums of such durations cannot overflow.
const longest = 10_000 * time.Hour

// check returns all errors in the scenario, except those in faults, labels and the storm. Only a run can check
// these.
func (s *Scenario) check() []problem {
	var found []problem
	fail := func(field, format string, args ...any) {
		found = append(found, problem{field, fmt.Errorf(format, args...)})
	}
	if least := max(s.System.MinNodes, s.System.Least, 1); s.Nodes < least || s.Nodes > 1000 {
		fail("nodes", "%d nodes, expected %d to 1000 for %s", s.Nodes, least, s.System.Name)
	}
	if s.Run <= 0 || s.Run > longest {
		fail("run", "%s, expected a positive duration of at most %s", durationText(s.Run), durationText(longest))
	}
	if s.start != nil && (*s.start < 0 || *s.start > longest) {
		fail("start", "%s, expected a duration from 0s to %s", durationText(*s.start), durationText(longest))
	}
	if s.Settle < 0 || s.Settle > longest {
		fail("settle", "%s, expected a duration from 0s to %s", durationText(s.Settle), durationText(longest))
	}
	for _, err := range unjoin(s.Workload.Check()) {
		field := "workload"
		if e := new(workload.Error); errors.As(err, &e) {
			field += "." + e.Field
		}
		fail(field, "%w", err)
	}
	kind := s.System.kind(s.Workload.Kind)
	if kind != nil && kind.Closed && s.Workload.Open() {
		fail("workload.kind", "a client of workload %s has one operation at a time: leave out rate and stages", kind.Name)
	}
	if kind != nil && kind.Next == nil && s.Workload.Clients > 0 {
		fail("workload.clients", "the scenario does not say what clients do: a program needs the field http, client or maelstrom")
	}
	if kind == nil {
		fail("workload.kind", "%w", unknown(s.System.Name+" workload", s.Workload.Kind, s.System.kindNames()))
	}
	values, wrong := fill(s.System.Knobs, s.Knobs)
	if len(wrong) == 0 && !hasAny(found, "nodes") {
		wrong = s.System.contradictions(values, s.Nodes, s.Workload.Kind)
	}
	found = append(found, wrong...)
	for i, tag := range s.Tags {
		if tag == "" || strings.TrimSpace(tag) != tag || !isPrintable(tag) {
			fail(fmt.Sprintf("tags.%d", i), "%q, expected a term such as stale read", tag)
		} else if slices.Contains(s.Tags[:i], tag) {
			fail(fmt.Sprintf("tags.%d", i), "tag %q is listed twice", tag)
		}
	}
	for i, name := range s.Checks {
		if err := s.checkCheck(name); err != nil {
			fail(fmt.Sprintf("checks.%d", i), "%w", err)
		}
	}
	for i, o := range s.Objectives {
		switch end := s.Run + s.Settle; {
		case o.During.To > end:
			fail(fmt.Sprintf("objectives.%d", i), "%s: the run ends at %s", o, durationText(end))
		case (o.During.Name == PartFaults || o.During.Name == PartAfter) && len(s.Faults) == 0 && s.Storm == nil && !s.faultsReplaced:
			fail(fmt.Sprintf("objectives.%d", i), "%s: the scenario has no faults", o)
		}
	}
	if s.Mutant != "" && !contains(s.System.mutantNames(), s.Mutant) {
		fail("mutant", "%w", unknown(s.System.Name+" mutant", s.Mutant, s.System.mutantNames()))
	}
	switch {
	case s.Check == "":
	case s.System.check(s.Check) == nil:
		fail("check", "%w", unknown("check", s.Check, s.System.CheckNames()))
	case !contains(s.Checks, s.Check):
		fail("check", "check %q is not one of the scenario's checks: %s", s.Check, strings.Join(s.Checks, ", "))
	}
	return found
}

func isPrintable(text string) bool {
	return strings.IndexFunc(text, func(r rune) bool { return !unicode.IsPrint(r) }) < 0
}

// checkCheck says why a check cannot judge the scenario.
func (s *Scenario) checkCheck(name string) error {
	kind := s.System.kind(s.Workload.Kind)
	switch {
	case s.System.check(name) == nil:
		return unknown("check", name, s.System.CheckNames())
	case name == linearizable.Name && kind != nil && kind.Model == "":
		return fmt.Errorf("workload %s has no model, so linearizable cannot judge it: choose other checks", kind.Name)
	case name == progress.Name && s.Workload.Clients == 0 && kind != nil && kind.Next == nil:
		return errors.New("the scenario has no clients, so progress cannot judge it")
	case name == objectives.Name && len(s.Objectives) == 0:
		return errors.New("the scenario has no objectives")
	}
	return nil
}

// defaultChecks returns all checks that can judge the scenario.
func (s *Scenario) defaultChecks() []string {
	return slices.DeleteFunc(s.System.CheckNames(), func(name string) bool { return s.checkCheck(name) != nil })
}

// addRequiredChecks adds the checks that other fields of the file ask for, so that the field checks drops none in silence.
func (s *Scenario) addRequiredChecks() {
	for _, name := range s.System.CheckNames() {
		required := s.System.check(name).Required || name == objectives.Name && len(s.Objectives) > 0
		if required && !contains(s.Checks, name) {
			s.Checks = append(s.Checks, name)
		}
	}
}

// joined returns all problems as one error, each with its field.
func joined(problems []problem) error {
	var errs []error
	for _, p := range problems {
		field, _, _ := strings.Cut(p.field, ".")
		errs = append(errs, fmt.Errorf("%s: %w", field, p.err))
	}
	return errors.Join(errs...)
}

// located returns what a run has found wrong in the scenario, with the places in its file.
func (s *Scenario) located(problems []problem) error {
	r := &reader{file: s.File, places: s.Places, bad: map[string]bool{}}
	if s.Places == nil {
		return joined(problems)
	}
	r.report(problems)
	return r.errs.Joined()
}

// CheckNames lists the checks that scenarios of the system can use.
func (s *System) CheckNames() []string {
	var names []string
	for _, list := range [][]Check{Common, s.Checks} {
		for i := range list {
			names = append(names, list[i].Name)
		}
	}
	return names
}

// check returns the check of that name, or nil.
func (s *System) check(name string) *Check {
	for _, list := range [][]Check{Common, s.Checks} {
		for i := range list {
			if list[i].Name == name {
				return &list[i]
			}
		}
	}
	return assertionCheck(name)
}

func (s *System) mutantNames() []string {
	var names []string
	for i := range s.Mutants {
		names = append(names, s.Mutants[i].Name)
	}
	return names
}

// serverNames returns n1, n2, ..., or the names that the system chose.
func (s *System) serverNames(n int, v Values) []string {
	if s.Names != nil {
		return s.Names(n, v)
	}
	names := make([]string, n)
	for i := range names {
		names[i] = fmt.Sprintf("n%d", i+1)
	}
	return names
}

// HasCheck reports whether scenarios of the system can use the check.
func (s *System) HasCheck(name string) bool { return s.check(name) != nil }
