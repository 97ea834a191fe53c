package scrape

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"github.com/orrery-sim/orrery/internal/base/inventory"
	"github.com/orrery-sim/orrery/internal/base/secret"
)

// programs holds the metrics that programs have served themselves.
type programs struct {
	every   time.Duration // 0 if they are not scraped
	up      map[string]*Series
	series  map[pageKey]*Series // with the labels of the page
	problem error               // about the first page that could not be read
	failure error               // of the first scrape that failed
}

type pageKey struct{ name, node, labels string }

func (p *programs) scrapes(node string) bool { return p.up[node] != nil }

// add adds a scrape. As in Prometheus, a page with an error counts as a failed scrape.
func (p *programs) add(page inventory.Page) {
	if p.up == nil {
		p.up, p.series = map[string]*Series{}, map[pageKey]*Series{}
	}
	err := page.Err
	if err != nil && p.failure == nil {
		p.failure = fmt.Errorf("no program has served its metrics: %s at %v: %w", page.Node, page.At, err)
	}
	if err == nil {
		if err = p.parse(page); err != nil && p.problem == nil {
			p.problem = fmt.Errorf("the metrics of %s at %v cannot be read: %w", page.Node, page.At, err)
		}
	}
	p.up[page.Node] = cmp.Or(p.up[page.Node], &Series{Every: p.every})
	p.up[page.Node].put(int(page.At/p.every), 1, number(err == nil))
}

func (p *programs) parse(page inventory.Page) error {
	parser := expfmt.NewTextParser(model.LegacyValidation)
	families, err := parser.TextToMetricFamilies(strings.NewReader(page.Text))
	if err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(families)) {
		samples, err := expfmt.ExtractSamples(&expfmt.DecodeOptions{}, families[name])
		if err != nil {
			return err
		}
		for _, sample := range samples {
			key := pageKey{string(sample.Metric[model.MetricNameLabel]), page.Node, sample.Metric.String()}
			if key.name == "up" || strings.HasPrefix(key.name, "orrery_") {
				continue
			}
			if p.series[key] == nil {
				p.series[key] = p.newSeries(sample.Metric, families[name].GetType().String())
			}
			p.series[key].put(int(page.At/p.every), page.Boot, float64(sample.Value))
		}
	}
	return nil
}

// targetLabels are set by the scrape. Prometheus renames such labels of a page.
var targetLabels = []string{"job", "instance", "node", "run"}

func (p *programs) newSeries(m model.Metric, kind string) *Series {
	s := &Series{Name: string(m[model.MetricNameLabel]), Labels: map[string]string{}, Every: p.every, Lazy: true}
	distribution := kind == "HISTOGRAM" || kind == "SUMMARY"
	s.Counter = kind == "COUNTER" || distribution && m[model.QuantileLabel] == "" || kind == "UNTYPED" && strings.HasSuffix(s.Name, "_total")
	for name, value := range m { // order-free: into a map
		label, text := string(name), string(value)
		if bound, err := strconv.ParseFloat(text, 64); err == nil && distribution && (label == "le" || label == "quantile") {
			text = canonical(bound)
		}
		if slices.Contains(targetLabels, label) {
			label = "exported_" + label
		}
		if label != model.MetricNameLabel && text != "" {
			s.Labels[label] = text
		}
	}
	return s
}

// keys returns the keys of all series, by name.
func (p *programs) keys() []pageKey {
	return slices.SortedFunc(maps.Keys(p.series), func(a, b pageKey) int {
		return cmp.Or(cmp.Compare(a.name, b.name), cmp.Compare(a.node, b.node), cmp.Compare(a.labels, b.labels))
	})
}

// Mask hides the secrets of the system in a text. The series keep them, so that rules see what Prometheus would.
func (s *Scraper) Mask(text string) string {
	if mask := s.run.Scenario.System.Mask; mask != nil {
		return mask(text)
	}
	return text
}

// Problem returns an error about the first page of metrics that could not be read, or about an endpoint that never answered.
func (s *Scraper) Problem() error {
	if s.programs.problem == nil && s.programs.failure != nil && len(s.programs.series) == 0 {
		return s.programs.failure
	}
	return s.programs.problem
}

// Programs returns the series that programs have served, grouped by name and without secrets. They have the label node.
func (s *Scraper) Programs() (list []Series) {
	aliases := secret.NewAliases(s.Mask)
	for _, key := range s.programs.keys() {
		series := *s.programs.series[key]
		series.Name, series.Labels = aliases.Name(series.Name), aliases.Labels(series.Labels)
		series.Labels["node"] = key.node
		list = append(list, series)
	}
	return list
}

// readPrograms adds the metrics of programs. They replace simulated ones with the same name.
func (s *Scraper) readPrograms(r *Result) {
	p := &s.programs
	e := r.exporter(p.every, nil)
	e.open = func(label string) bool { return !slices.Contains(targetLabels, label) && r.extra[label] == "" }
	copied := func(to, from *Series, node string) {
		if scrapes := p.up[node].Points; to != nil {
			to.Points, to.Every, to.Lazy, to.First, to.Last = from.Points, p.every, from.Lazy, scrapes[0].At, scrapes[len(scrapes)-1].At
		}
	}
	target := func(node string) []string { return s.labels(r, s.target(node), s.jobs(s.target(node))[0]) }
	for _, node := range slices.Sorted(maps.Keys(p.up)) {
		copied(r.metrics["up"].series("up", false, target(node)), p.up[node], node)
	}
	for _, key := range p.keys() {
		if m := r.metrics[key.name]; m == nil || m.exporter != e {
			r.metrics[key.name] = &metric{exporter: e}
			r.Series = slices.DeleteFunc(r.Series, func(s *Series) bool { return s.Name == key.name })
		}
		from := p.series[key]
		var labels []string
		for _, name := range slices.Sorted(maps.Keys(from.Labels)) {
			labels = append(labels, name, from.Labels[name])
		}
		copied(e.series(key.name, from.Counter, labels, target(key.node)), from, key.node)
	}
}
