package alerts

import (
	"slices"
	"strings"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"

	"github.com/orrery-sim/orrery/telemetry/internal/scrape"
	"github.com/orrery-sim/orrery/telemetry/metrics"
)

// observed holds the series of a run that the rules read: the scraped ones, and Orrery's own.
type observed struct {
	scraped *scrape.Result
	own     []*scrape.Series
}

func (r *Rules) observe(m *metrics.Meter) *observed {
	wanted, run := r.uses(), m.Describe()
	o := &observed{scraped: m.Scraper().Read(wanted, r.Labels)}
	for _, from := range m.Series(wanted) {
		s := &scrape.Series{Name: from.Name, Labels: labels.FromStrings(from.Labels...).Map(), Every: m.Every(), Lazy: true}
		s.Counter = slices.ContainsFunc([]string{"_total", "_bucket", "_count", "_sum"}, func(end string) bool {
			return strings.HasSuffix(s.Name, end)
		})
		if node, ok := s.Labels["node"]; ok { // Prometheus gives these labels to all that it scrapes
			s.Labels["instance"], s.Labels["job"] = node, run.Resource(node).Service
		}
		for i, tick := range from.Ticks {
			s.Points = append(s.Points, scrape.Point{At: m.Times()[tick], Value: from.Values[i], Boot: 1})
		}
		o.own = append(o.own, s)
	}
	return o
}

func (o *observed) series() []*scrape.Series { return slices.Concat(o.own, o.scraped.Series) }

// values returns the values that a label of a metric can have, or nil if any is possible. It does so without a run, too.
func (o *observed) values(name, label string) (list []string) {
	if o == nil {
		return nil
	}
	if !strings.HasPrefix(name, "orrery_") {
		return o.scraped.Values(name, label)
	}
	for _, s := range o.own {
		if s.Name == name && slices.Contains([]string{"job", "instance", "node", "le"}, label) && !slices.Contains(list, s.Labels[label]) {
			list = append(list, s.Labels[label])
		}
	}
	if label != "le" {
		slices.Sort(list)
	}
	return list
}

// identity returns the labels of a series with its name. Empty labels are no labels.
func identity(s *scrape.Series) labels.Labels {
	return labels.NewBuilder(labels.FromMap(s.Labels)).Set(model.MetricNameLabel, s.Name).Labels()
}
