package chaosmesh

import (
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
)

// forever is later than any time in a fault.
const forever = 1<<62 - 1

// fieldOf returns the field of a Schedule or a template that has an experiment of a kind:
// networkChaos for NetworkChaos, and ioChaos for IOChaos.
func fieldOf(kind string) string {
	name, _ := strings.CutSuffix(kind, "Chaos")
	if strings.ToUpper(name) == name {
		return strings.ToLower(name) + "Chaos"
	}
	return strings.ToLower(name[:1]) + name[1:] + "Chaos"
}

// addExperiments adds the fields that can have an experiment.
func (r *reader) addExperiments(f fields, found func(kind string, spec *yaml.Node)) fields {
	for _, kind := range experimentKinds {
		f[fieldOf(kind)] = func(v *yaml.Node) { found(kind, v) }
	}
	return f
}

// schedule is a Schedule. Its times count from when it is applied.
type schedule struct {
	rule  *yaml.Node
	job   job
	times []recurrence
}

// job is an experiment or a workflow that begins at time 0.
type job struct {
	faults faults.Schedule
	places []string
	length time.Duration // until Chaos Mesh counts it as finished; it can be forever
}

// capture returns the faults that add adds, and takes them out of the result again.
func (r *reader) capture(add func() (length time.Duration)) job {
	before := len(r.faults)
	j := job{length: add()}
	j.faults, j.places = slices.Clone(r.faults[before:]), slices.Clone(r.places[before:])
	r.faults, r.places = r.faults[:before], r.places[:before]
	return j
}

// schedule reads a Schedule. That of a template cannot have a workflow. It returns nil after an error.
func (r *reader) schedule(spec *yaml.Node, inTemplate bool) *schedule {
	var rule, typ, body *yaml.Node
	kind, errors := "", len(r.errs)
	policy := concurrency{forbid: true}
	known := r.addExperiments(fields{
		"schedule":          func(v *yaml.Node) { rule = v },
		"type":              func(v *yaml.Node) { typ = v },
		"historyLimit":      skip,
		"concurrencyPolicy": func(v *yaml.Node) { policy.forbid = r.oneOf(v, "Forbid", "Allow") != "Allow" },
		"startingDeadlineSeconds": func(v *yaml.Node) {
			policy.deadline = time.Duration(r.upTo(v, int(latest/time.Second))) * time.Second
		},
	}, func(k string, v *yaml.Node) { kind, body = k, v })
	if !inTemplate {
		known["workflow"] = func(v *yaml.Node) { kind, body = "Workflow", v }
	}
	r.mapping(spec, "a Schedule", known)
	switch {
	case rule == nil || typ == nil:
		r.fail(spec, "a Schedule needs schedule and type")
		return nil
	case meaningless[typ.Value] != "":
		r.fail(typ, "type %s has no meaning here: %s", typ.Value, meaningless[typ.Value])
		return nil
	case kind != typ.Value:
		r.fail(typ, "type is %s, but the experiment is %q", yamlfile.Describe(typ), kind)
		return nil
	}
	s := &schedule{rule: rule, job: r.job(kind, body)}
	if len(r.errs) > errors {
		return nil
	}
	policy.length = s.job.length
	s.times = r.recurrences(rule, policy)
	return s
}

// job reads what a Schedule starts.
func (r *reader) job(kind string, spec *yaml.Node) job {
	return r.capture(func() time.Duration {
		if kind == "Workflow" {
			return r.workflow(spec, 0)
		}
		x := r.experiment(kind, spec)
		if x == nil {
			return 0
		}
		r.add(x, x.when(0, x.duration))
		switch {
		case x.lasts > 0:
			return 0 // a kill is finished at once
		case x.duration == 0:
			return forever
		}
		return x.duration
	})
}

// repeat adds the faults of a Schedule that is applied at a time and ends at another.
func (r *reader) repeat(s *schedule, begin, end time.Duration) {
	for i, t := range s.times {
		first := begin + t.first
		if first >= end {
			if i == 0 {
				r.note(s.rule, "the schedule ends before the experiment begins")
			}
			continue
		}
		for j, f := range s.job.faults {
			parts := []faults.When{f.When}
			if t.period > 0 {
				parts = unroll(f.When) // a fault has only one interval
			}
			for _, when := range parts {
				if when.At += first; when.Until.Time > 0 {
					when.Until.Time += first
				}
				if t.period > 0 {
					when.Every, when.Times = t.period, t.count
				}
				if end < forever {
					when.Until = faults.Trigger{Time: end}
				}
				r.addAt(s.rule, s.job.places[j], faults.Fault{When: when, Step: f.Step})
			}
		}
	}
}

// unroll returns each repetition of a fault of a workflow that ends.
func unroll(w faults.When) (list []faults.When) {
	if w.Until.Time == 0 {
		return []faults.When{w}
	}
	for at := w.At; at < w.Until.Time && len(list) <= maxFaults; at += w.Every {
		lasts := w.Until.Time - at
		if w.For > 0 {
			lasts = min(lasts, w.For)
		}
		list = append(list, faults.When{At: at, For: lasts})
		if w.Every == 0 || len(list) == w.Times {
			break
		}
	}
	return list
}
