package chaosmesh

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/base/suggest"
	"github.com/orrery-sim/orrery/internal/base/textfile"
	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
)

// Begin is when documents are applied that have no annotation orrery/at.
const Begin = 5 * time.Second

const apiVersion = "chaos-mesh.org/v1alpha1"

// Documents are the contents of a file.
type Documents struct {
	Faults faults.Schedule
	Places []string // where the specification of each fault begins: file:line:column
	Notes  []Note   // in the order of the file
}

// Note says that a field is ignored, or has another effect than in a Kubernetes cluster.
type Note struct {
	File         string
	Line, Column int
	Text         string
}

// String renders "chaos.yaml:12:5: namespaces: ...".
func (n Note) String() string { return fmt.Sprintf("%s:%d:%d: %s", n.File, n.Line, n.Column, n.Text) }

var hasVersion = regexp.MustCompile(`(?m)^\s*(\{.*)?["']?apiVersion["']?\s*:`)

// Is reports whether a text looks like Kubernetes documents, and not like lines of faults.
func Is(text []byte) bool {
	text, err := textfile.Decode("", text)
	return err == nil && hasVersion.Match(text)
}

// Read reads all documents of a file. The error lists every mistake with its file, line and column.
func Read(file string, text []byte) (*Documents, error) {
	text, err := textfile.Decode(file, text)
	if err != nil {
		return nil, err
	}
	objects, err := yamlfile.Objects(file, text)
	if err != nil {
		return nil, textfile.Explain(err, file, text)
	}
	r := &reader{file: file, noted: map[string]bool{}}
	for _, n := range objects {
		r.document(n)
	}
	if r.experiments == 0 && len(r.errs) == 0 {
		return nil, fmt.Errorf("%s:1:1: the file has no experiment", file)
	}
	if len(r.errs) > 0 {
		return nil, textfile.Explain(r.errs.Joined(), file, text)
	}
	slices.SortStableFunc(r.notes, func(a, b Note) int { return cmp.Or(cmp.Compare(a.Line, b.Line), cmp.Compare(a.Column, b.Column)) })
	if !r.timed {
		r.skipCalm()
	}
	return &Documents{r.faults, r.places, r.notes}, nil
}

// skipCalm lets the run begin shortly before the first experiment, which can be the next midnight.
func (r *reader) skipCalm() {
	first := time.Duration(forever)
	for _, f := range r.faults {
		first = min(first, f.At)
	}
	for i := range r.faults {
		w := &r.faults[i].When
		if w.At -= first - Begin; w.Until.Time > 0 {
			w.Until.Time -= first - Begin
		}
	}
}

// Duration returns the time of the run at which all experiments have ended. Those that repeat have
// ended once, and those without an end have lasted as long as the time before [Begin].
func (d *Documents) Duration() time.Duration {
	last := time.Duration(0)
	for _, f := range d.Faults {
		end := f.At + f.For
		if f.For == 0 {
			end += Begin
		}
		last = max(last, end, f.Until.Time)
	}
	return last
}

// reader collects the faults, notes and errors of a file.
type reader struct {
	file   string
	faults faults.Schedule
	places []string
	notes  []Note
	noted  map[string]bool // texts of notes, of which each appears once
	errs   yamlfile.Errors

	experiments int  // the number of documents with experiments
	timed       bool // a document has the annotation orrery/at

	begin  time.Duration // when the current document is applied
	before int           // the number of errors before the current experiment
}

func (r *reader) fail(n *yaml.Node, format string, args ...any) {
	r.errs.Add(r.file, n, format, args...)
}

func (r *reader) note(n *yaml.Node, format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	if r.noted[text] {
		return
	}
	r.noted[text] = true
	r.notes = append(r.notes, Note{r.file, n.Line, n.Column, text})
}

// readers are the functions that read each kind of experiment.
var readers = map[string]func(r *reader, spec *yaml.Node) *experiment{
	"NetworkChaos": (*reader).network,
	"PodChaos":     (*reader).pod,
	"IOChaos":      (*reader).io,
	"TimeChaos":    (*reader).time,
	"StressChaos":  (*reader).stress,
	"DNSChaos":     (*reader).dns,
	"HTTPChaos":    (*reader).http,
	"BlockChaos":   (*reader).block,
}

var (
	experimentKinds = []string{"NetworkChaos", "PodChaos", "IOChaos", "TimeChaos", "StressChaos", "DNSChaos", "HTTPChaos", "BlockChaos"}
	documentKinds   = append(slices.Clone(experimentKinds), "Schedule", "Workflow")

	// meaningless are the kinds that have no equivalent in a simulated cluster, and the reasons.
	meaningless = map[string]string{
		"JVMChaos":             "simulated programs do not run in a JVM",
		"KernelChaos":          "simulated nodes have no Linux kernel",
		"AWSChaos":             "a simulated cluster runs in no cloud",
		"AzureChaos":           "a simulated cluster runs in no cloud",
		"GCPChaos":             "a simulated cluster runs in no cloud",
		"PhysicalMachineChaos": "a simulated node is both the pod and its machine, so use PodChaos, NetworkChaos and others",
		"PhysicalMachine":      "a simulated node is both the pod and its machine",
		"RemoteCluster":        "a run has one cluster",
		"StatusCheck":          "a scenario has checks and objectives",
	}
)

// document reads one document and adds its faults.
func (r *reader) document(n *yaml.Node) {
	var version, kind, spec *yaml.Node
	paused, errors := false, len(r.errs)
	r.begin = Begin
	store := func(into **yaml.Node) func(v *yaml.Node) { return func(v *yaml.Node) { *into = v } }
	r.mapping(n, "a document", fields{
		"apiVersion": store(&version), "kind": store(&kind), "spec": store(&spec), "status": skip,
		"metadata": func(v *yaml.Node) { paused = r.metadata(v) },
	})
	switch {
	case n.Kind != yaml.MappingNode:
		return
	case version == nil || kind == nil || spec == nil:
		if len(r.errs) == errors {
			r.fail(n, "a document needs apiVersion, kind and spec")
		}
		return
	case version.Value != apiVersion && !strings.HasSuffix(kind.Value, "Chaos"):
		r.note(kind, "the %s is ignored: it is no experiment", kind.Value)
		return
	case version.Value != apiVersion:
		r.fail(version, "%s, expected %s", yamlfile.Describe(version), apiVersion)
		return
	case meaningless[kind.Value] != "":
		r.fail(kind, "kind %s has no meaning here: %s", kind.Value, meaningless[kind.Value])
		return
	case !slices.Contains(documentKinds, kind.Value):
		r.fail(kind, "kind %s is not supported%s", yamlfile.Describe(kind), suggest.HintOrAll(kind.Value, documentKinds))
		return
	}
	r.experiments++
	before := len(r.faults)
	switch kind.Value {
	case "Schedule":
		if s := r.schedule(spec, false); s != nil {
			r.repeat(s, r.begin, forever)
		}
	case "Workflow":
		r.workflow(spec, r.begin)
	default:
		if x := r.experiment(kind.Value, spec); x != nil {
			r.add(x, x.when(r.begin, x.duration))
		}
	}
	if paused {
		r.faults, r.places = r.faults[:before], r.places[:before]
	}
}

func (r *reader) metadata(n *yaml.Node) (paused bool) {
	f := fields{"annotations": func(v *yaml.Node) { paused = r.annotations(v) }}
	for _, name := range []string{
		"name", "namespace", "labels", "generateName", "uid", "resourceVersion", "generation", "creationTimestamp",
		"finalizers", "ownerReferences", "managedFields",
	} {
		f[name] = skip
	}
	r.mapping(n, "metadata", f)
	return paused
}

func (r *reader) annotations(n *yaml.Node) (paused bool) {
	for i := 0; i+1 < len(n.Content); i += 2 {
		switch key, value := n.Content[i], n.Content[i+1]; key.Value {
		case "orrery/at":
			r.begin, r.timed = r.duration(value), true
		case "experiment.chaos-mesh.org/pause":
			if paused = value.Value == "true"; paused {
				r.note(value, "the experiment is paused, so it has no faults")
			}
		}
	}
	return paused
}

// experiment is the effect of a specification. Its start time is added later.
type experiment struct {
	spec     *yaml.Node
	step     faults.Step   // nil if the experiment has no effect here
	duration time.Duration // 0 has no end
	lasts    time.Duration // a fixed duration, or 0
}

// experiment reads a specification. It returns nil after an error.
func (r *reader) experiment(kind string, spec *yaml.Node) *experiment {
	if spec.Kind != yaml.MappingNode {
		r.fail(spec, "a %s is %s, expected a mapping", kind, yamlfile.Describe(spec))
		return nil
	}
	r.before = len(r.errs)
	if x := readers[kind](r, spec); len(r.errs) == r.before {
		return x
	}
	return nil
}

// when is the time of an experiment that begins at a time of the run.
func (x *experiment) when(at, duration time.Duration) faults.When {
	return faults.When{At: at, For: cmp.Or(x.lasts, duration)}
}

// action returns an action without its target.
func action(name string, amounts ...faults.Amount) faults.Action {
	return faults.Action{Name: name, Amounts: amounts}
}

// on applies all actions to the same target.
func on(target faults.Target, actions ...faults.Action) faults.Step {
	if len(actions) == 0 {
		return nil
	}
	actions[0].Target = target
	if len(actions) == 1 {
		return actions[0]
	}
	steps := faults.Parallel{actions[0]}
	for _, a := range actions[1:] {
		a.Target = nodes(faults.Term{Name: "there"}) // where the first action was, although that may be random
		steps = append(steps, a)
	}
	return steps
}

func nodes(terms ...faults.Term) faults.Target {
	return faults.Target{Groups: []faults.Selection{terms}}
}

const (
	maxFaults = 10_000              // a workflow can use a template twice, which uses another one twice, and so on
	latest    = 100_000 * time.Hour // the longest time in a fault
)

func (r *reader) add(x *experiment, when faults.When) {
	if x.step != nil {
		r.addAt(x.spec, fmt.Sprintf("%s:%d:%d", r.file, x.spec.Line, x.spec.Column), faults.Fault{When: when, Step: x.step})
	}
}

// addAt adds a fault with its place. An error is placed at the node.
func (r *reader) addAt(n *yaml.Node, place string, f faults.Fault) {
	switch {
	case len(r.faults) > maxFaults:
		return
	case len(r.faults) == maxFaults:
		r.fail(n, "the file has more than %d faults", maxFaults)
	case max(f.At, f.Every, f.Until.Time) > latest:
		r.fail(n, "the experiment has a time above %v", latest)
	}
	r.faults, r.places = append(r.faults, f), append(r.places, place)
}
