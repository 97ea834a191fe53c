package chaosmesh

import (
	"slices"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/suggest"
	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
)

// template is a step of a Workflow.
type template struct {
	node       *yaml.Node
	name       string
	kind       *yaml.Node
	deadline   time.Duration // 0 if it has none
	children   []*yaml.Node  // of a Task, the targets of its branches
	has        string        // the kind of its experiment, or Schedule
	experiment *experiment
	schedule   *schedule
	used       bool
}

// workflow assigns a time of the run to each step of a Workflow.
type workflow struct {
	r         *reader
	templates []*template
	stack     []string // the names of the templates around the current one
	steps     int
}

// workflow reads a Workflow. Every step has a known time, so the result is independent faults. It returns when
// the workflow ends.
func (r *reader) workflow(spec *yaml.Node, begin time.Duration) (end time.Duration) {
	w := &workflow{r: r}
	var entry *yaml.Node
	r.mapping(spec, "a Workflow", fields{
		"entry": func(v *yaml.Node) { entry = v },
		"templates": func(v *yaml.Node) {
			if v.Kind != yaml.SequenceNode {
				r.fail(v, "templates is %s, expected a list", yamlfile.Describe(v))
				return
			}
			for _, item := range v.Content {
				w.templates = append(w.templates, r.template(item))
			}
		},
	})
	if entry == nil || len(w.templates) == 0 {
		r.fail(spec, "a Workflow needs entry and templates")
		return begin
	}
	if len(r.errs) > 0 {
		return begin // wrong steps have no times
	}
	end = w.run(entry, begin, forever)
	for _, t := range w.templates {
		if !t.used {
			r.note(t.node, "template %s is never used", t.name)
		}
	}
	return end
}

var templateTypes = append([]string{"Serial", "Parallel", "Suspend", "Schedule", "Task", "StatusCheck"}, experimentKinds...)

func (r *reader) template(n *yaml.Node) *template {
	t := &template{node: n}
	var branches []*yaml.Node
	r.mapping(n, "a template", r.addExperiments(fields{
		"name":                 func(v *yaml.Node) { t.name, _ = r.scalar(v, "a name") },
		"templateType":         func(v *yaml.Node) { t.kind = v },
		"deadline":             func(v *yaml.Node) { t.deadline = r.duration(v) },
		"children":             func(v *yaml.Node) { t.children = r.list(v) },
		"schedule":             func(v *yaml.Node) { t.has, t.schedule = "Schedule", r.schedule(v, true) },
		"conditionalBranches":  func(v *yaml.Node) { branches = r.branches(v) },
		"task":                 skip,
		"statusCheck":          skip,
		"abortWithStatusCheck": skip,
	}, func(kind string, v *yaml.Node) { t.has, t.experiment = kind, r.experiment(kind, v) }))
	if t.kind == nil || t.name == "" {
		r.fail(n, "a template needs name and templateType")
		return t
	}
	switch kind := r.oneOf(t.kind, templateTypes...); {
	case kind == "", kind == "StatusCheck":
	case kind == "Task":
		t.children = branches
	case (kind == "Serial" || kind == "Parallel") != (t.children != nil):
		r.fail(t.kind, "templates of type Serial and Parallel have children, and others have none")
	case kind == "Suspend" && t.deadline == 0:
		r.fail(t.kind, "Suspend needs a deadline")
	case t.children == nil && kind != "Suspend" && t.has != kind:
		field := "schedule"
		if kind != "Schedule" {
			field = fieldOf(kind)
		}
		r.fail(t.kind, "%s needs the field %s", kind, field)
	}
	return t
}

// branches reads the targets of conditionalBranches.
func (r *reader) branches(n *yaml.Node) (targets []*yaml.Node) {
	if n.Kind != yaml.SequenceNode {
		r.fail(n, "conditionalBranches is %s, expected a list", yamlfile.Describe(n))
		return nil
	}
	for _, item := range n.Content {
		r.mapping(item, "a branch", fields{"target": func(v *yaml.Node) { targets = append(targets, v) }, "expression": skip})
	}
	return targets
}

// run adds the faults of a template that begins at a time and ends by another. It returns when the
// template has ended.
func (w *workflow) run(name *yaml.Node, at, end time.Duration) time.Duration {
	const maxSteps = 10_000 // a template can be used many times
	r := w.r
	i := slices.IndexFunc(w.templates, func(t *template) bool { return t.name == name.Value })
	w.steps++
	switch {
	case i < 0:
		r.fail(name, "there is no template %q%s", name.Value, suggest.HintOrAll(name.Value, w.names()))
		return at
	case slices.Contains(w.stack, name.Value):
		r.fail(name, "template %q contains itself", name.Value)
		return at
	case w.steps == maxSteps:
		r.fail(name, "the workflow has more than %d steps", maxSteps)
	case at > latest:
		r.fail(name, "template %q begins later than a fault can: %v", name.Value, latest)
		return at
	}
	if w.steps >= maxSteps {
		return at
	}
	t := w.templates[i]
	t.used = true
	if at >= end {
		r.note(t.node, "template %s never begins: the template around it ends first", t.name)
		return end
	}
	if t.deadline > 0 {
		end = min(end, at+t.deadline)
	}
	w.stack = append(w.stack, t.name)
	done := w.runTemplate(t, at, end)
	w.stack = w.stack[:len(w.stack)-1]
	return done
}

func (w *workflow) names() []string {
	var names []string
	for _, t := range w.templates {
		names = append(names, t.name)
	}
	return names
}

func (w *workflow) runTemplate(t *template, at, end time.Duration) time.Duration {
	r := w.r
	switch t.kind.Value {
	case "Suspend":
		return end
	case "Serial":
		for i, child := range t.children {
			if at = w.run(child, at, end); at == forever && i+1 < len(t.children) {
				r.fail(child, "%q has no deadline and never ends, so the next template never begins", child.Value)
				return at
			}
		}
		return min(at, end)
	case "StatusCheck":
		r.note(t.kind, "StatusCheck is ignored: the scenario has checks and objectives")
		if t.deadline > 0 {
			return end
		}
		return at
	case "Parallel", "Task":
		if t.kind.Value == "Task" {
			r.note(t.kind, "task %s does nothing: a simulated cluster runs no containers", t.name)
		}
		if t.kind.Value == "Task" && len(t.children) > 0 {
			r.note(t.kind, "all branches of task %s follow, because their conditions are unknown", t.name)
		}
		last := at
		for _, child := range t.children {
			last = max(last, w.run(child, at, end))
		}
		return min(last, end)
	case "Schedule":
		r.repeat(t.schedule, at, end)
		return end
	}
	x := t.experiment
	duration := x.duration
	if end < forever {
		if duration > 0 && duration != end-at {
			r.note(x.spec, "template %s ends at its deadline, and its duration is ignored", t.name)
		}
		duration = end - at
	} else if duration > 0 {
		end = at + duration
	}
	r.add(x, x.when(at, duration))
	return end
}
