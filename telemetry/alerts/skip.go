package alerts

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql/parser"

	"github.com/orrery-sim/orrery/internal/base/suggest"
	"github.com/orrery-sim/orrery/telemetry/internal/scrape"
	"github.com/orrery-sim/orrery/telemetry/metrics"
)

// choice divides rules into those that can be evaluated and those that are skipped. An expression over a metric that does
// not exist is empty, or true if it asks for absent. Either would be a wrong grade.
type choice struct {
	rules   []*rule // in the order of the files
	skipped []skip

	all   []*rule
	known map[string][]string // the metrics that are not recorded, with their labels if these are fixed
	run   *observed           // nil before a run
}

// skip is a rule that is not evaluated.
type skip struct {
	Unknown
	rule *rule
}

// choose finds the rules that can be evaluated in a run, or in some run if that is nil. If a recording rule is skipped,
// so are the rules that need its series.
func (r *Rules) choose(run *observed) *choice {
	c := &choice{rules: r.all(), all: r.all(), known: ownMetrics(), run: run}
	names := scrape.Names()
	if run != nil {
		names = run.scraped.Names()
	}
	for _, name := range names {
		c.known[name] = nil
	}
	for found := true; found; {
		found = false
		for _, next := range slices.Clone(c.rules) {
			if word, why := c.obstacle(next); why != "" {
				c.skipped = append(c.skipped, skip{Unknown{next.file.place(word, next.line), next.name(), why}, next})
				c.rules, found = slices.DeleteFunc(c.rules, func(other *rule) bool { return other == next }), true
			}
		}
	}
	return c
}

// ownMetrics returns Orrery's own metrics with their labels.
func ownMetrics() map[string][]string {
	known := map[string][]string{}
	for i := range metrics.Catalog {
		f := &metrics.Catalog[i]
		if strings.HasPrefix(f.Name, "orrery_measure") { // known only at the end of the run
			continue
		}
		for _, name := range f.Samples() {
			known[name] = append(slices.Clip(f.Labels), "le")
			if slices.Contains(f.Labels, "node") {
				known[name] = append(known[name], "job", "instance")
			}
		}
	}
	return known
}

// obstacle returns why a rule cannot be evaluated, and the word in it that is to blame.
func (c *choice) obstacle(r *rule) (word, why string) {
	if steps(r.parsed) > mostSteps {
		return "", fmt.Sprintf("its subquery has more than %d steps", int(mostSteps))
	}
	if r.Alert != "" && r.Labels["severity"] == "none" {
		return "", "its severity is none, so it reports no incident"
	}
	for _, matchers := range parser.ExtractSelectors(r.parsed) {
		if word, why = c.missing(matchers); why != "" {
			return word, why
		}
	}
	return "", ""
}

// missing returns the metric or label of a selector that does not exist, and the reason.
func (c *choice) missing(matchers []*labels.Matcher) (word, why string) {
	name := metricName(matchers)
	fixed, known := c.known[name]
	switch {
	case name == alertsMetric:
		return "", ""
	case name == "":
		return c.missingPattern(matchers)
	case slices.ContainsFunc(c.all, func(r *rule) bool { return r.Record == name }):
		return c.missingRecord(name, matchers)
	case !known && scrape.Why(name) != "":
		return name, "there is no metric " + name + ", because " + scrape.Why(name)
	case !known:
		return name, "there is no metric " + name + suggest.Hint(name, c.names())
	}
	for _, m := range matchers {
		if m.Name == model.MetricNameLabel || m.Matches("") {
			continue
		}
		if fixed != nil && !slices.Contains(fixed, m.Name) {
			return m.Name, fmt.Sprintf("%s has no label %s%s", name, m.Name, suggest.Hint(m.Name, fixed))
		}
		if why := mismatch(name, m, c.run.values(name, m.Name)); why != "" {
			return m.Name, why
		}
	}
	return "", ""
}

// mismatch says why a matcher meets none of the possible values of its label. If these are nil, any value is possible.
func mismatch(name string, m *labels.Matcher, values []string) string {
	const most = 12
	switch {
	case values == nil || slices.ContainsFunc(values, m.Matches):
		return ""
	case slices.Equal(values, []string{""}):
		return fmt.Sprintf("no %s has the label %s", name, m.Name)
	case len(values) > most && m.Name != "le":
		values = append(values[:most:most], "...")
	}
	return fmt.Sprintf("no %s has %s, expected %s", name, m, strings.Join(values, ", "))
}

// names returns all metrics that a rule can read.
func (c *choice) names() []string {
	names := slices.Collect(maps.Keys(c.known))
	for _, r := range c.rules {
		if r.Record != "" {
			names = append(names, r.Record)
		}
	}
	slices.Sort(names)
	return names
}

func (c *choice) missingPattern(matchers []*labels.Matcher) (word, why string) {
	for _, m := range matchers {
		if m.Name == model.MetricNameLabel && !slices.ContainsFunc(append(c.names(), alertsMetric), m.Matches) {
			return m.Name, "no metric has " + m.String()
		}
	}
	return "", ""
}

// missingRecord checks a selector of a recorded metric. Several rules can record one name with other labels, as Sloth's do
// for each objective.
func (c *choice) missingRecord(name string, matchers []*labels.Matcher) (word, why string) {
	makes := func(r *rule) bool {
		return r.Record == name && !slices.ContainsFunc(matchers, func(m *labels.Matcher) bool {
			value, set := r.Labels[m.Name]
			return set && !m.Matches(value)
		})
	}
	if !slices.ContainsFunc(c.rules, makes) {
		if slices.ContainsFunc(c.rules, func(r *rule) bool { return r.Record == name }) {
			return name, "no rule that can be evaluated records " + name + " with these labels"
		}
		return name, "there is no metric " + name
	}
	setsJob := func(r *rule) bool {
		return r.Record != "" && (r.Labels["job"] != "" || strings.Contains(r.Expr, `"job"`))
	}
	for _, m := range matchers {
		if m.Name == "job" && !m.Matches("") && c.run != nil && !slices.ContainsFunc(c.rules, setsJob) {
			if why := mismatch(name, m, c.run.scraped.Jobs()); why != "" {
				return m.Name, why
			}
		}
	}
	return "", ""
}

// mostSteps is the maximum number of steps of subqueries. A mistyped one could take hours.
const mostSteps = 1e6

// steps returns the number of steps of the subqueries in an expression, for at most an hour of each: the rest is the past.
func steps(expr parser.Expr) (most float64) {
	parser.Inspect(expr, func(node parser.Node, path []parser.Node) error {
		product := 1.0
		for _, n := range append(path, node) {
			if q, ok := n.(*parser.SubqueryExpr); ok {
				length := q.Range
				if isMovable(q) {
					length = min(length, time.Hour)
				}
				product *= max(1, float64(length)/float64(cmp.Or(q.Step, time.Second)))
			}
		}
		most = max(most, product)
		return nil
	})
	return most
}
