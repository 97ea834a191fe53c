package alerts

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/model/value"
	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/telemetry/metrics"
)

// The format of unit tests for rules, which promtool runs.
type (
	unitTests struct {
		RuleFiles []string       `yaml:"rule_files"`
		Every     model.Duration `yaml:"evaluation_interval"`
		Order     []string       `yaml:"group_eval_order"` // or else promtool takes any
		Tests     []unitTest     `yaml:"tests"`
	}
	unitTest struct {
		Every  model.Duration `yaml:"interval"`
		Series []unitSeries   `yaml:"input_series"`
		Alerts []unitAlerts   `yaml:"alert_rule_test"`
	}
	unitSeries struct {
		Series string `yaml:"series"`
		Values string `yaml:"values"`
	}
	// unitAlerts are all alerts with a name that fire at a time.
	unitAlerts struct {
		At     model.Duration `yaml:"eval_time"`
		Alert  string         `yaml:"alertname"`
		Firing []unitAlert    `yaml:"exp_alerts"`
	}
	unitAlert struct {
		Labels      map[string]string `yaml:"exp_labels,omitempty"`
		Annotations map[string]string `yaml:"exp_annotations,omitempty"`
	}
)

// WriteTest writes a run as a unit test for "promtool test rules": the metrics that the rules read, and
// the alerts that must fire. The test starts with up to 1000 scrapes of the calm past, see [Rules.Evaluate]. The test names the
// rule files relative to its own path. All groups are evaluated at the same interval, as promtool does.
func (r *Rules) WriteTest(ctx context.Context, out io.Writer, path string, m *metrics.Meter, begin time.Duration) error {
	if r.resource != "" {
		return fmt.Errorf("promtool cannot read the PrometheusRule in %s: save its spec as a file, and pass that", r.resource)
	}
	e := r.newEvaluation(ctx, m, begin)
	defer e.engine.Close()
	e.hideSeries()
	test := unitTest{Every: model.Duration(e.every)}
	if m.Scraper().Longest()%e.every != 0 {
		return fmt.Errorf("promtool needs one interval: the programs are scraped every %v, which is no multiple of %v", m.Scraper().Longest(), e.every)
	}
	if e.hasPast {
		const mostScrapes = 1000 // promtool evaluates all rules for each
		e.begin -= min(e.length/e.every+1, mostScrapes) * e.every
	}
	for _, name := range slices.Sorted(maps.Keys(e.store.names)) {
		for _, s := range e.store.names[name] {
			slope := s.unroll(millis(e.begin))
			test.Series = append(test.Series, unitSeries{name + s.labels.DropMetricName().String(), notation(s.samples, millis(e.begin), e.every, slope)})
		}
	}
	e.hasPast = false
	e.plan()
	last := map[string]string{}
	for at := e.begin; at <= e.end && ctx.Err() == nil; at += e.every {
		firing := map[string][]unitAlert{}
		var names []string
		for _, g := range e.groups {
			for _, rule := range g.rules {
				e.evaluate(g, rule, at)
				if rule.Alert == "" {
					continue
				}
				if _, ok := firing[rule.Alert]; !ok {
					names = append(names, rule.Alert)
				}
				firing[rule.Alert] = append(firing[rule.Alert], e.firing(rule)...)
			}
		}
		for _, name := range names {
			var now strings.Builder
			for _, a := range firing[name] {
				fmt.Fprintln(&now, a.Labels)
			}
			if now.String() != last[name] || at == e.begin {
				test.Alerts = append(test.Alerts, unitAlerts{model.Duration(at - e.begin), name, firing[name]})
				last[name] = now.String()
			}
		}
	}
	file := unitTests{Every: test.Every, Tests: []unitTest{test}}
	for _, g := range r.groups {
		if !slices.Contains(file.Order, g.Name) {
			file.Order = append(file.Order, g.Name)
		}
	}
	for _, rules := range r.paths {
		there, err := filepath.Abs(rules)
		here, err2 := filepath.Abs(filepath.Dir(path))
		if near, err3 := filepath.Rel(here, there); cmp.Or(err, err2, err3) == nil {
			rules = near
		}
		file.RuleFiles = append(file.RuleFiles, rules)
	}
	enc := yaml.NewEncoder(out)
	const indent = 2
	enc.SetIndent(indent)
	return enc.Encode(file)
}

// firing returns the alerts of a rule that fire.
func (e *evaluation) firing(r *rule) (list []unitAlert) {
	for _, a := range e.active[r] { // order-free: sorted below
		if a.alarm != nil {
			l := a.labels.Map()
			delete(l, labels.AlertName)
			list = append(list, unitAlert{l, a.annotations})
		}
	}
	slices.SortFunc(list, func(a, b unitAlert) int { return strings.Compare(fmt.Sprint(a.Labels), fmt.Sprint(b.Labels)) })
	return list
}

// unroll replaces the past of a series by its samples since a time, and returns their increase. They are sums, as in promtool.
func (s *series) unroll(since int64) (slope float64) {
	p := s.past
	if s.past = nil; p == nil || p.end < since {
		return 0
	}
	var list samples
	for next := p.at((p.end - since) / p.step); next.at <= p.end; next = (sample{next.at + p.step, next.value + p.slope}) {
		list = append(list, next)
	}
	s.samples = append(list, s.samples...)
	return p.slope
}

// notation writes samples as promtool reads them: 1+0x4 stands for five ones, and _ for a missing one. The first samples
// may grow by a slope.
func notation(list samples, begin int64, every time.Duration, slope float64) string {
	var words []string
	due := begin
	for i := 0; i < len(list); {
		s := list[i]
		if missing := (s.at - due) / every.Milliseconds(); missing > 0 {
			words = append(words, fmt.Sprintf("_x%d", missing))
		}
		n := 1
		for i+n < len(list) && list[i+n].value == list[i+n-1].value+slope && list[i+n].at == s.at+int64(n)*every.Milliseconds() {
			n++
		}
		text := strconv.FormatFloat(s.value, 'f', -1, 64)
		switch {
		case value.IsStaleNaN(s.value):
			text = "stale"
		case n > 1:
			text += fmt.Sprintf("+%sx%d", strconv.FormatFloat(slope, 'f', -1, 64), n-1)
		}
		slope = 0
		words = append(words, text)
		i += n
		due = s.at + int64(n)*every.Milliseconds()
	}
	return strings.Join(words, " ")
}
