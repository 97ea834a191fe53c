package alerts

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/parser"

	"github.com/orrery-sim/orrery/internal/base/secret"
	"github.com/orrery-sim/orrery/telemetry"
	"github.com/orrery-sim/orrery/telemetry/metrics"
)

// Alarm is one firing of an alert.
type Alarm struct {
	Alert       string            `json:"alert"`
	Labels      map[string]string `json:"labels,omitempty"`
	Annotations map[string]string `json:"annotations,omitempty"`
	Active      time.Duration     `json:"active_ns"`             // when the expression became true
	Fired       time.Duration     `json:"fired_ns"`              // after the time "for"
	Resolved    time.Duration     `json:"resolved_ns,omitempty"` // 0 if it fired until the end
	Incident    int               `json:"incident"`              // number of the incident that it reports, from 1; 0 if there was no fault
	Harm        string            `json:"harm,omitempty"`        // how clients fared without a fault, if badly; or else the alarm is false

	window time.Duration // age of the oldest data behind it
}

// alertsMetric has a series for each active alert, which other rules can use.
const alertsMetric = "ALERTS"

// evaluation is the state of all rules in a run.
type evaluation struct {
	ctx      context.Context
	engine   *promql.Engine
	store    *store
	choice   *choice
	groups   []*group // with the chosen rules
	plans    map[*rule]*plan
	tables   int           // of subqueries
	length   time.Duration // of the past that the rules need
	hasPast  bool
	problems []error       // of the run
	every    time.Duration // between two scrapes
	begin    time.Duration
	end      time.Duration
	active   map[*rule]map[uint64]*active
	made     map[*rule][]labels.Labels // series of the last evaluation
	alarms   []*Alarm
	errs     map[*rule]error // the first of each

	mask    func(string) string
	aliases *secret.Aliases
}

// Evaluate returns the alerts that fired in a run, whose meter has finished. The rules do not see the
// metrics before begin, but a calm past. A group without an interval is evaluated whenever the meter has read the nodes. If
// a rule fails, the others go on. The error names the rules that failed, and those that only this run has skipped.
func (r *Rules) Evaluate(ctx context.Context, m *metrics.Meter, begin time.Duration) ([]*Alarm, error) {
	e := r.newEvaluation(ctx, m, begin)
	defer e.engine.Close()
	errs := []error{e.run()}
	for _, s := range e.choice.skipped {
		if !slices.Contains(r.Unknown, s.Unknown) {
			errs = append(errs, fmt.Errorf("%s:%d: %s: %s", s.rule.file.path, s.rule.line, s.Rule, s.Why))
		}
	}
	return e.alarms, errors.Join(errs...)
}

// newEvaluation chooses the rules for a run, and loads its series.
func (r *Rules) newEvaluation(ctx context.Context, m *metrics.Meter, begin time.Duration) *evaluation {
	times, seen := m.Times(), r.observe(m)
	e := &evaluation{
		ctx: ctx, store: newStore(), choice: r.choose(seen), every: m.Every(), problems: []error{m.Scraper().Problem()},
		begin: (begin + m.Every() - 1).Truncate(m.Every()), end: times[len(times)-1].Truncate(m.Every()),
		active: map[*rule]map[uint64]*active{}, made: map[*rule][]labels.Labels{}, errs: map[*rule]error{},
		mask: m.Scraper().Mask, aliases: r.aliases(m.Scraper().Mask),
	}
	e.hideHints(r.Unknown)
	e.engine = promql.NewEngine(promql.EngineOpts{
		MaxSamples: 50_000_000, Timeout: time.Minute, LookbackDelta: 5 * time.Minute, // the first and the last are the defaults of Prometheus
		EnableAtModifier: true, EnableNegativeOffset: true,
		NoStepSubqueryIntervalFn: func(int64) int64 { return e.every.Milliseconds() },
	})
	for _, g := range r.groups {
		chosen := &group{g.RuleGroup, slices.DeleteFunc(slices.Clone(g.rules), func(r *rule) bool { return !slices.Contains(e.choice.rules, r) })}
		for _, rule := range chosen.rules {
			e.length = max(e.length, rule.window+g.offset())
		}
		e.groups = append(e.groups, chosen)
	}
	var quiet *calm
	if e.length > 0 || m.Scraper().HasPrograms() { // or else the rules would begin before the first scrape of programs
		var err error
		quiet, err = r.findCalm(ctx, m, seen, e.begin)
		e.hasPast, e.problems = err == nil, append(e.problems, err)
	}
	e.store.load(seen.series(), e.begin, e.end, quiet, e.length)
	return e
}

// plan plans all rules.
func (e *evaluation) plan() {
	e.plans = map[*rule]*plan{}
	for _, g := range e.groups {
		for _, rule := range g.rules {
			e.plans[rule] = e.newPlan(rule, e.begin-g.offset())
		}
	}
}

func (e *evaluation) interval(g *group) time.Duration {
	return cmp.Or(time.Duration(g.Interval), e.every)
}

// run evaluates each group at its interval, and returns the problems.
func (e *evaluation) run() error {
	if e.plan(); e.hasPast {
		e.recordPast()
	}
	due := slices.Repeat([]time.Duration{e.begin}, len(e.groups))
	for at := e.begin; at <= e.end && e.ctx.Err() == nil; at = slices.Min(due) {
		for i, g := range e.groups {
			if due[i] > at {
				continue
			}
			due[i] += e.interval(g)
			for _, rule := range g.rules {
				e.evaluate(g, rule, at)
			}
		}
	}
	errs := slices.Clone(e.problems)
	for _, rule := range e.choice.rules {
		if err := e.errs[rule]; err != nil {
			errs = append(errs, fmt.Errorf("%s:%d: %s: %w", rule.file.path, rule.line, rule.name(), err))
		}
	}
	return e.hideResults(errors.Join(append(errs, e.ctx.Err())...))
}

// uses returns a function that reports whether a rule reads a metric of the run. A recording rule replaces one with its name.
func (r *Rules) uses() func(name string) bool {
	names, recorded := map[string]bool{}, map[string]bool{}
	for _, rule := range r.all() {
		recorded[rule.Record] = true
		for _, matchers := range parser.ExtractSelectors(rule.parsed) {
			names[metricName(matchers)] = true
		}
	}
	return func(name string) bool { return (names[name] || names[""]) && !recorded[name] }
}

// query evaluates an expression.
func (e *evaluation) query(ctx context.Context, text string, at time.Time) (promql.Vector, error) {
	q, err := e.engine.NewInstantQuery(ctx, e.store, nil, text, at)
	if err != nil {
		return nil, err
	}
	defer q.Close()
	res := q.Exec(ctx)
	switch v := res.Value.(type) {
	case promql.Vector:
		v = slices.Clone(v) // Close reuses it
		slices.SortFunc(v, func(a, b promql.Sample) int { return labels.Compare(a.Metric, b.Metric) })
		return v, res.Err
	case promql.Scalar:
		return promql.Vector{{T: v.T, F: v.V}}, res.Err
	}
	if res.Err != nil {
		return nil, res.Err
	}
	return nil, fmt.Errorf("the result is a %s, expected a vector or a scalar", res.Value.Type())
}

// record returns the series of a recording rule at a time.
func (e *evaluation) record(r *rule, at time.Time) (promql.Vector, error) {
	found, err := e.execute(r, at)
	for i := range found {
		b := labels.NewBuilder(found[i].Metric).Set(labels.MetricName, r.Record)
		for name, value := range r.Labels { // order-free: the builder sorts
			b.Set(name, value)
		}
		found[i].Metric = b.Labels()
	}
	return found, err
}

// evaluate evaluates a rule at a time and stores the series that it makes.
func (e *evaluation) evaluate(g *group, r *rule, at time.Duration) {
	read, table := telemetry.Wall(at-g.offset()), cmp.Or(r.Record, alertsMetric)
	var found promql.Vector
	var err error
	if r.Record != "" {
		found, err = e.record(r, read)
	} else if found, err = e.execute(r, read); err == nil {
		found, err = e.alert(g, r, at, found)
	}
	switch {
	case err != nil:
	case found.ContainsSameLabelset():
		err = errors.New("two series have the same labels after those of the rule are applied")
	case g.Limit > 0 && len(found) > g.Limit:
		err = fmt.Errorf("%d series, and the limit of the group is %d", len(found), g.Limit)
	}
	if err != nil {
		if e.errs[r] == nil {
			e.errs[r] = fmt.Errorf("at %v: %w", at, err)
		}
		return
	}
	made := make([]labels.Labels, len(found))
	for i, s := range found {
		made[i] = s.Metric
		e.store.add(table, s.Metric, read.UnixMilli(), s.F)
	}
	for _, old := range e.made[r] {
		if !slices.ContainsFunc(made, func(l labels.Labels) bool { return labels.Equal(l, old) }) {
			e.store.add(table, old, read.UnixMilli(), gone)
		}
	}
	e.made[r] = made
}
