package scenarios

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/base/textfile"
	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
	"github.com/orrery-sim/orrery/internal/base/version"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// Parse reads a scenario from YAML. find returns the system with a name, or nil, and the names
// of all systems. The error lists all errors in the file with their places.
func Parse(file string, text []byte, find func(name string) (*System, []string)) (*Scenario, error) {
	text, err := textfile.Decode(file, text)
	if err != nil {
		return nil, err
	}
	s, err := parseText(file, text, find)
	return s, textfile.Explain(err, file, text)
}

func parseText(file string, text []byte, find func(name string) (*System, []string)) (*Scenario, error) {
	r := &reader{file: file, find: find, places: map[string]*yaml.Node{}, bad: map[string]bool{}}
	documents, err := yamlfile.Documents(file, text)
	if err != nil {
		return nil, err
	}
	if len(documents) == 0 {
		return nil, fmt.Errorf("%s:1:1: the file is empty, expected a scenario", file)
	}
	if err := r.checkFormat(documents[0]); err != nil {
		return nil, err
	}
	s := r.scenario(documents[0])
	if len(documents) > 1 {
		r.fail(documents[1], "a second document, expected one scenario per file")
	}
	s.addDefaultKnobs()
	r.check(s)
	s.Places = r.places
	if v := r.places["lesson"]; v != nil && len(r.errs) == 0 { // only a valid scenario knows its numbers
		s.Lesson = r.lesson(v, s)
	}
	if v := r.places["published"]; v != nil && len(r.errs) == 0 {
		s.Published = r.published(v, s)
	}
	if len(r.errs) > 0 && len(s.versionNote()) > 0 {
		return nil, fmt.Errorf("%w\nhint: Orrery %s wrote this file, and this is Orrery %s: use the newer one", r.errs.Joined(), version.Numbered(s.Version), record.Version())
	}
	if len(r.errs) > 0 {
		return nil, r.errs.Joined()
	}
	return s, nil
}

// check adds the errors in the values. Those in faults and labels are found by a run, because only a placed
// system knows its nodes and roles. If the run cannot start anyway, check looks for them, to report all at once.
func (r *reader) check(s *Scenario) {
	if s.System == nil {
		return
	}
	problems := s.check()
	parts := []string{"nodes", "knobs", "link", "workload", "run"} // that a placed system needs
	if len(r.errs)+len(problems) > 0 && !slices.ContainsFunc(parts, func(field string) bool { return r.bad[field] }) && !hasAny(problems, parts...) {
		values, _ := s.Settings(Options{})
		run, found := place(s, Options{}, values)
		problems = slices.Concat(problems, found, run.addFaults())
		run.Close()
	}
	if len(r.errs)+len(problems) == 0 {
		problems = s.checkDense()
	}
	r.report(problems)
}

// report adds problems with their places. It adds only one error for each place.
func (r *reader) report(problems []problem) {
	read := slices.Clone(r.errs)
	for _, p := range problems {
		n := r.place(p.field)
		if read.Has(n) {
			continue
		}
		if e := new(faults.Error); errors.As(p.err, &e) {
			r.failFault(n, e)
		} else {
			r.fail(n, "%v", p.err)
		}
	}
}

// hasAny reports whether a problem is in one of the fields.
func hasAny(problems []problem, fields ...string) bool {
	return slices.ContainsFunc(problems, func(p problem) bool {
		field, _, _ := strings.Cut(p.field, ".")
		return slices.Contains(fields, field)
	})
}

// reader converts YAML nodes to a scenario and collects the errors.
type reader struct {
	file   string
	find   func(name string) (*System, []string)
	places map[string]*yaml.Node // nodes of the fields, such as workload.keys and checks.0, for later errors
	field  string                // of the scenario, which is read now
	bad    map[string]bool       // fields with errors
	errs   yamlfile.Errors
}

func (r *reader) fail(n *yaml.Node, format string, args ...any) {
	r.errs.Add(r.file, n, format, args...)
	r.bad[r.field] = true
}

// place returns the node of a field, or the nearest node around it.
func (r *reader) place(field string) *yaml.Node {
	for field != "" {
		if n := r.places[field]; n != nil {
			return n
		}
		field = field[:max(strings.LastIndex(field, "."), 0)]
	}
	return r.places[""]
}

// fields calls the function for each key of a mapping. Unknown and repeated keys are errors.
func (r *reader) fields(n *yaml.Node, what string, known map[string]func(v *yaml.Node)) {
	yamlfile.Fields(n, what, sortedKeys(known), r.fail, func(key, value *yaml.Node) { known[key.Value](value) })
}

// scenario reads all fields.
func (r *reader) scenario(n *yaml.Node) *Scenario {
	s := &Scenario{
		Link: DefaultLink, Workload: workload.Defaults, Knobs: Values{},
		Run: 30 * time.Second, Settle: 5 * time.Second, File: r.file,
	}
	note := func(field string, read func(v *yaml.Node)) func(v *yaml.Node) {
		return func(v *yaml.Node) {
			r.places[field], r.field = v, field
			read(v)
		}
	}
	r.places[""] = n
	described := r.describe(n, s)
	nodes := 0
	known := map[string]func(v *yaml.Node){
		"scenario": note("scenario", func(v *yaml.Node) { r.text(v, &s.Name) }),
		"shows":    note("shows", func(v *yaml.Node) { r.text(v, &s.Shows) }),
		"tags":     note("tags", func(v *yaml.Node) { r.texts(v, &s.Tags) }),
		"system":   note("system", func(v *yaml.Node) { r.system(v, s) }),
		"nodes":    note("nodes", func(v *yaml.Node) { scan(r, v, &nodes) }),
		"knobs":    note("knobs", func(v *yaml.Node) { r.knobs(v, s.Knobs) }),
		"labels":   note("labels", func(v *yaml.Node) { r.labels(v, s) }),
		"link":     note("link", func(v *yaml.Node) { r.link(v, &s.Link) }),
		"workload": note("workload", func(v *yaml.Node) { r.workload(v, &s.Workload) }),
		"faults":   note("faults", func(v *yaml.Node) { r.faults(v, s) }),
		"storm":    note("storm", func(v *yaml.Node) { r.storm(v, s) }),
		"checks":   note("checks", func(v *yaml.Node) { r.texts(v, &s.Checks) }),
		"run":      note("run", func(v *yaml.Node) { scan(r, v, &s.Run) }),
		"start":    note("start", func(v *yaml.Node) { s.start = new(time.Duration); scan(r, v, s.start) }),
		"settle":   note("settle", func(v *yaml.Node) { scan(r, v, &s.Settle) }),
		"expect":   note("expect", func(v *yaml.Node) { r.status(v, &s.Expect) }),
		"seed":     note("seed", func(v *yaml.Node) { s.Seed = new(uint64); scan(r, v, s.Seed) }),
		"mutant":   note("mutant", func(v *yaml.Node) { r.text(v, &s.Mutant) }),
		"check":    note("check", func(v *yaml.Node) { r.text(v, &s.Check) }),
		"orrery":   note("orrery", func(v *yaml.Node) { r.text(v, &s.Version) }),
		"identity": note("identity", func(v *yaml.Node) { r.identity(v, &s.identity) }),
		"format":   note("format", func(*yaml.Node) {}),

		"objectives": note("objectives", func(v *yaml.Node) { r.objectives(v, s) }),
		"lesson":     note("lesson", func(*yaml.Node) {}),
		"published":  note("published", func(*yaml.Node) {}),
	}
	for _, field := range described {
		known[field] = func(*yaml.Node) {}
	}
	r.fields(n, "a scenario", known)
	for _, field := range []string{"scenario", "system"} {
		if r.places[field] == nil && n.Kind == yaml.MappingNode && (field != "system" || described == nil) {
			r.fail(n, "field %q is missing", field)
		}
	}
	if name := r.places["scenario"]; name != nil && !r.bad["scenario"] && !isWord(s.Name) {
		r.fail(name, "%s, expected a name such as leader-crash", yamlfile.Describe(name))
	}
	if s.System != nil {
		s.Nodes = s.System.Nodes
		if n := r.places["nodes"]; n != nil && described != nil && len(s.System.Worlds.Nodes) == 0 {
			r.fail(n, "the fields %s already say how many nodes there are", strings.Join(described, ", "))
		} else if n != nil {
			s.Nodes = nodes
		}
		if r.places["workload.kind"] == nil && len(s.System.kindNames()) > 0 && s.System.kind(s.Workload.Kind) == nil {
			s.Workload.Kind = s.System.kindNames()[0]
		}
		if r.places["checks"] == nil {
			s.Checks = s.defaultChecks()
		}
		s.addRequiredChecks()
	}
	r.fixWorld(s)
	return s
}

// isWord reports whether a name is safe on a command line and as the name of a file.
func isWord(name string) bool {
	return name != "" && strings.Trim(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.") == ""
}

func (r *reader) system(v *yaml.Node, s *Scenario) {
	var name string
	r.text(v, &name)
	system, names := r.find(name)
	if s.Described != nil {
		if system == nil || !contains(system.Fields, s.Described[0].Key.Value) {
			r.fail(v, "system is %s, but the field %s describes another system: leave out one of them", yamlfile.Describe(v), s.Described[0].Key.Value)
		}
		return
	}
	if system == nil {
		r.fail(v, "%v", unknown("system", name, names))
		return
	}
	if system.Describe != nil {
		r.fail(v, "the scenario does not describe its %s: the fields %s are missing", name, strings.Join(system.Fields, ", "))
		return
	}
	s.System = system
}

func (r *reader) text(v *yaml.Node, into *string) {
	if v.Kind != yaml.ScalarNode {
		r.fail(v, "%s, expected a text", yamlfile.Describe(v))
		return
	}
	*into = v.Value
}

func (r *reader) texts(v *yaml.Node, into *[]string) {
	if v.Kind != yaml.SequenceNode {
		r.fail(v, "%s, expected a list", yamlfile.Describe(v))
		return
	}
	for _, item := range v.Content {
		var text string
		r.places[fmt.Sprintf("%s.%d", r.field, len(*into))] = item
		r.text(item, &text)
		*into = append(*into, text)
	}
}

// objectives reads a list of texts such as p(95) < 500ms during faults.
func (r *reader) objectives(v *yaml.Node, s *Scenario) {
	var texts []string
	r.texts(v, &texts)
	for i, text := range texts {
		item := v.Content[i]
		if item.Kind != yaml.ScalarNode {
			continue // texts has reported it
		}
		o, err := ParseObjective(text)
		if e := new(ObjectiveError); errors.As(err, &e) {
			r.fail(within(item, e.Column), "%v", err)
			continue
		}
		r.places[fmt.Sprintf("objectives.%d", len(s.Objectives))] = item
		s.Objectives = append(s.Objectives, o)
	}
}

// scalar are the types that scan reads.
type scalar interface {
	int | int64 | uint64 | float64 | time.Duration
}

// scan reads a number or a duration. After an error, the old value remains.
func scan[T scalar](r *reader, v *yaml.Node, into *T) {
	var value T
	var err error
	expected := "a number"
	switch p := any(&value).(type) {
	case *int:
		expected = "a whole number"
		*p, err = strconv.Atoi(v.Value)
	case *int64:
		expected = "a whole number"
		*p, err = strconv.ParseInt(v.Value, 10, 64)
	case *uint64:
		expected = "a whole number, 0 or more"
		*p, err = strconv.ParseUint(v.Value, 10, 64)
	case *float64:
		*p, err = strconv.ParseFloat(v.Value, 64)
	case *time.Duration:
		expected = "a duration such as 30s or 150ms"
		*p, err = time.ParseDuration(v.Value)
	}
	if v.Kind != yaml.ScalarNode || err != nil {
		r.fail(v, "%s, expected %s", yamlfile.Describe(v), expected)
		return
	}
	*into = value
}

// knobs reads values as texts. The system knows their types.
func (r *reader) knobs(v *yaml.Node, into Values) {
	if v.Kind != yaml.MappingNode {
		r.fail(v, "knobs is %s, expected a mapping of names to values", yamlfile.Describe(v))
		return
	}
	for i := 0; i+1 < len(v.Content); i += 2 {
		var value string
		name := v.Content[i]
		if r.places["knobs."+name.Value] != nil {
			r.fail(name, "knob %q is given twice", name.Value)
			continue
		}
		r.places["knobs."+name.Value] = name
		r.text(v.Content[i+1], &value)
		into[name.Value] = value
	}
}

func (r *reader) workload(v *yaml.Node, w *workload.Spec) {
	known := map[string]func(v *yaml.Node){
		"kind":    func(v *yaml.Node) { r.text(v, &w.Kind) },
		"clients": func(v *yaml.Node) { scan(r, v, &w.Clients) },
		"keys":    func(v *yaml.Node) { scan(r, v, &w.Keys) },
		"every":   func(v *yaml.Node) { scan(r, v, &w.Every) },
		"rate":    func(v *yaml.Node) { scan(r, v, &w.Rate) },
		"reads":   func(v *yaml.Node) { scan(r, v, &w.Reads) },
		"writers": func(v *yaml.Node) { scan(r, v, &w.Writers) },
		"zipf":    func(v *yaml.Node) { scan(r, v, &w.Zipf) },
		"timeout": func(v *yaml.Node) { scan(r, v, &w.Timeout) },

		"stages":   func(v *yaml.Node) { r.stages(v, &w.Stages) },
		"arrivals": func(v *yaml.Node) { r.text(v, &w.Arrivals) },
	}
	r.fields(v, "a workload", r.noted("workload.", known))
	if r.places["workload.stages"] != nil && r.places["workload.rate"] == nil {
		w.Rate = 0 // which an application has set
	}
}

// stages reads a list of mappings. A stage without "to" has a constant rate.
func (r *reader) stages(v *yaml.Node, into *[]workload.Stage) {
	if v.Kind != yaml.SequenceNode || len(v.Content) == 0 {
		r.fail(v, "%s, expected a list of stages such as {for: 10s, rate: 100}", yamlfile.Describe(v))
		return
	}
	for i, item := range v.Content {
		var st workload.Stage
		place := fmt.Sprintf("workload.stages.%d", i)
		r.places[place] = item
		note := func(field string, read func(v *yaml.Node)) func(v *yaml.Node) {
			return func(v *yaml.Node) {
				r.places[place+"."+field] = v
				read(v)
			}
		}
		r.fields(item, "a stage", map[string]func(v *yaml.Node){
			"for":  note("for", func(v *yaml.Node) { scan(r, v, &st.For) }),
			"rate": note("rate", func(v *yaml.Node) { scan(r, v, &st.Rate) }),
			"to":   note("to", func(v *yaml.Node) { scan(r, v, &st.To) }),
		})
		if r.places[place+".to"] == nil {
			st.To = st.Rate
		}
		*into = append(*into, st)
	}
}

func (r *reader) link(v *yaml.Node, l *sim.Link) {
	chance := func(p *float64) func(v *yaml.Node) {
		return func(v *yaml.Node) {
			scan(r, v, p)
			if !(*p >= 0 && *p <= 1) {
				r.fail(v, "%s, expected a probability from 0 to 1", yamlfile.Describe(v))
			}
		}
	}
	r.fields(v, "a link", map[string]func(v *yaml.Node){
		"latency": func(v *yaml.Node) {
			d, err := sim.ParseDist(v.Value)
			if err != nil {
				r.fail(v, "%v", err)
			}
			l.Latency = d
		},
		"bandwidth": func(v *yaml.Node) {
			if scan(r, v, &l.Bandwidth); l.Bandwidth < 0 {
				r.fail(v, "%s, expected bytes per second", yamlfile.Describe(v))
			}
		},
		"loss":      chance(&l.Loss),
		"duplicate": chance(&l.Duplicate),
		"reorder":   chance(&l.Reorder),
		"corrupt":   chance(&l.Corrupt),
	})
}

func (r *reader) status(v *yaml.Node, into *sim.Status) {
	for s := sim.OK; s <= sim.Crashed; s++ {
		if v.Value == s.String() {
			*into = s
			return
		}
	}
	r.fail(v, "%s, expected one of ok, violated, unknown, stuck, crashed", yamlfile.Describe(v))
}
