package alerts

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strings"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/model/value"
	"github.com/prometheus/prometheus/storage"
	"github.com/prometheus/prometheus/tsdb/chunkenc"
)

// store holds the metrics of a run for the query engine, in memory. A table has the series with one name, or those of a subquery.
type store struct {
	names map[string][]*series  // by table
	index map[seriesKey]*series // of those that rules make
}

type seriesKey struct {
	table string
	hash  uint64
}

type series struct {
	labels  labels.Labels
	past    *past // or nil
	samples samples
}

func (s *series) add(at int64, v float64) { s.samples = append(s.samples, sample{at, v}) }

// gone marks the end of a series, like a scrape that does not find it any more.
var gone = math.Float64frombits(value.StaleNaN)

func newStore() *store { return &store{names: map[string][]*series{}, index: map[seriesKey]*series{}} }

// find returns a series that a rule makes, and creates it if necessary.
func (s *store) find(table string, l labels.Labels) *series {
	key := seriesKey{table, l.Hash()}
	if s.index[key] == nil {
		s.index[key] = &series{labels: l}
		s.names[table] = append(s.names[table], s.index[key])
	}
	return s.index[key]
}

// add adds a sample that a rule made.
func (s *store) add(table string, l labels.Labels, at int64, v float64) {
	to := s.find(table, l)
	if n := len(to.samples); n == 0 || to.samples[n-1].at < at { // else two rules make the same
		to.add(at, v)
	}
}

// Querier returns a querier that takes the times from the hints of each selector.
func (s *store) Querier(_, _ int64) (storage.Querier, error) {
	return querier{storage.NoopQuerier(), s}, nil
}

type querier struct {
	storage.Querier
	store *store
}

// Select returns the series that match.
func (q querier) Select(_ context.Context, _ bool, hints *storage.SelectHints, matchers ...*labels.Matcher) storage.SeriesSet {
	table, counts := metricName(matchers), false
	matchers = slices.DeleteFunc(slices.Clone(matchers), func(m *labels.Matcher) bool {
		if m.Name == tableLabel {
			table = m.Value
		}
		counts = counts || m.Name == countLabel
		return m.Name == tableLabel || m.Name == countLabel
	})
	found := &selection{SeriesSet: storage.EmptySeriesSet()}
	add := func(list []*series) {
		for _, s := range list {
			if slices.ContainsFunc(matchers, func(m *labels.Matcher) bool { return !m.Matches(s.labels.Get(m.Name)) }) {
				continue
			}
			if w := s.window(hints, counts); w.Len() > 0 {
				found.list = append(found.list, &selected{s.labels, w})
			}
		}
	}
	if table != "" {
		add(q.store.names[table])
	} else {
		for name, list := range q.store.names { // order-free: sorted below
			if !strings.HasPrefix(name, tableLabel) {
				add(list)
			}
		}
	}
	// The engine adds floats in this order, so it must always be the same.
	slices.SortFunc(found.list, func(a, b *selected) int { return labels.Compare(a.labels, b.labels) })
	return found
}

// selection is the list of series that match.
type selection struct {
	storage.SeriesSet
	list []*selected
	next int
}

// Next moves on to the next series.
func (s *selection) Next() bool { s.next++; return s.next <= len(s.list) }

// At returns the current series.
func (s *selection) At() storage.Series { return s.list[s.next-1] }

// selected is a series as one selector sees it.
type selected struct {
	labels labels.Labels
	window window
}

// Labels returns the labels with the name.
func (s *selected) Labels() labels.Labels { return s.labels }

// Iterator returns the samples from their beginning.
func (s *selected) Iterator(chunkenc.Iterator) chunkenc.Iterator {
	w := s.window
	return storage.NewListSeriesIterator(&w)
}

// samples are those of a series, in the order of their times.
type samples []sample

// before counts the samples before a time.
func (s samples) before(at int64) int {
	n, _ := slices.BinarySearchFunc(s, at, func(s sample, at int64) int { return cmp.Compare(s.at, at) })
	return n
}

// sample is a number at a time in milliseconds.
type sample struct {
	at    int64
	value float64
}
