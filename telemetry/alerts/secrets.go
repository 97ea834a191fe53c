package alerts

// Rules see the real series of programs, or a selector would miss a label whose value is also that of a variable.
// This file hides the secrets in what leaves an evaluation.

import (
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"

	"github.com/orrery-sim/orrery/internal/base/secret"
)

// aliases returns the aliases for the names and labels of a run. A text that stands in the rules stays.
func (r *Rules) aliases(mask func(string) string) *secret.Aliases {
	written := slices.Collect(maps.Values(r.Labels))
	for _, rule := range r.all() {
		written = slices.AppendSeq(append(written, rule.Expr, rule.name()), maps.Values(rule.Labels))
	}
	return secret.NewAliases(func(text string) string {
		masked := mask(text)
		if masked != text && slices.ContainsFunc(written, func(w string) bool { return strings.Contains(w, text) }) {
			return text
		}
		return masked
	})
}

// hideResults hides the secrets in the alarms, and returns the error without them.
func (e *evaluation) hideResults(err error) error {
	for _, a := range e.alarms {
		a.Labels, a.Annotations = e.aliases.Labels(a.Labels), secret.In(a.Annotations, e.mask)
	}
	if err == nil || e.mask(err.Error()) == err.Error() {
		return err
	}
	return errors.New(e.mask(err.Error()))
}

// hideHints hides the secrets in the reasons for which only this run skips a rule. They can suggest the name of a metric.
func (e *evaluation) hideHints(always []Unknown) {
	for i, s := range e.choice.skipped {
		if !slices.Contains(always, s.Unknown) {
			e.choice.skipped[i].Why = e.mask(s.Why)
		}
	}
}

// hideSeries hides the secrets in the series before any rule has run. A test of promtool then agrees with its own input.
func (e *evaluation) hideSeries() {
	hidden := map[string][]*series{}
	for _, name := range slices.Sorted(maps.Keys(e.store.names)) {
		alias := e.aliases.Name(name)
		for _, s := range e.store.names[name] {
			others := s.labels.Map()
			delete(others, model.MetricNameLabel)
			s.labels = labels.NewBuilder(labels.FromMap(e.aliases.Labels(others))).Set(model.MetricNameLabel, alias).Labels()
		}
		hidden[alias] = e.store.names[name]
	}
	e.store.names = hidden
}
