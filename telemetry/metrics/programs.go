package metrics

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/telemetry/internal/scrape"
)

// Scraper returns the record of the simulated scrapes, for package alerts.
func (m *Meter) Scraper() *scrape.Scraper { return m.scraper }

// programs writes the metrics that programs have served themselves. Each name is a family of its own, so that a
// histogram keeps the buckets of its program.
func (w *writer) programs(list []scrape.Series, run string, date func(time.Duration) string) {
	for i, s := range list {
		if i == 0 || list[i-1].Name != s.Name {
			switch family, isTotal := strings.CutSuffix(s.Name, "_total"); {
			case s.Counter && isTotal && !slices.ContainsFunc(list, func(other scrape.Series) bool { return other.Name == family }):
				w.text("# TYPE ", family, " counter\n")
			case s.Counter:
				w.text("# TYPE ", s.Name, " unknown\n")
			default:
				w.text("# TYPE ", s.Name, " gauge\n")
			}
		}
		head := s.Name + "{" + run
		for _, name := range slices.Sorted(maps.Keys(s.Labels)) {
			head += pairs([]string{name}, []string{s.Labels[name]})
		}
		for _, p := range s.Points {
			w.text(head, "} ", decimal(p.Value), " ", date(p.At), "\n")
		}
	}
}
