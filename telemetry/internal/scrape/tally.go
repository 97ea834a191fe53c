package scrape

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// tally counts requests with their durations, for each key and scrape.
type tally[K comparable] struct {
	steps map[K]*[]step
	keys  []K // in the order of their first requests
}

// step is the requests of one bucket between two scrapes.
type step struct {
	tick, bucket, count int32
	sum                 time.Duration
}

// add counts a request for the scrape with this number.
func (t *tally[K]) add(key K, tick int, h *histogram, took time.Duration) {
	list := t.steps[key]
	if list == nil {
		if t.steps == nil {
			t.steps = map[K]*[]step{}
		}
		list = new([]step)
		t.steps[key], t.keys = list, append(t.keys, key)
	}
	bucket, _ := slices.BinarySearch(h.bounds, took)
	for i := len(*list) - 1; i >= 0 && (*list)[i].tick == int32(tick); i-- {
		if s := &(*list)[i]; s.bucket == int32(bucket) {
			s.count, s.sum = s.count+1, s.sum+took
			return
		}
	}
	*list = append(*list, step{int32(tick), int32(bucket), 1, took})
}

// histogram has the upper bounds of buckets, and the unit of its metrics.
type histogram struct {
	bounds []time.Duration
	unit   time.Duration
}

// newHistogram takes bounds in milliseconds.
func newHistogram(unit time.Duration, bounds ...float64) *histogram {
	h := &histogram{unit: unit}
	for _, b := range bounds {
		h.bounds = append(h.bounds, time.Duration(b*float64(time.Millisecond)))
	}
	return h
}

// canonical writes the bound of a bucket as Prometheus 3 stores it, such as 1.0.
func canonical(bound float64) string {
	text := strconv.FormatFloat(bound, 'g', -1, 64)
	if !strings.ContainsAny(text, ".eIN") {
		text += ".0"
	}
	return text
}

// counted are the series of one key of a tally. They are nil if they are not wanted.
type counted struct {
	counts  []*Series // of all requests
	sum     *Series
	buckets []*Series // with one for +Inf
}

// open returns the series of a histogram with a name, and those of a counter of the same requests, if it has a name.
func (h *histogram) open(e *exporter, name, counter string, labels ...[]string) counted {
	c := counted{counts: []*Series{e.series(name+"_count", true, labels...)}, sum: e.series(name+"_sum", true, labels...)}
	if counter != "" {
		c.counts = append(c.counts, e.series(counter, true, labels...))
	}
	all := slices.Concat(labels...)
	for _, b := range h.bounds {
		c.buckets = append(c.buckets, e.series(name+"_bucket", true, all, []string{"le", canonical(float64(b) / float64(h.unit))}))
	}
	c.buckets = append(c.buckets, e.series(name+"_bucket", true, all, []string{"le", "+Inf"}))
	return c
}

// write adds up the steps. The series get a point for each scrape that sees them.
func (h *histogram) write(to counted, steps []step, ticks, boot int, seen func(tick int) bool) {
	counts, sum := make([]float64, len(to.buckets)), time.Duration(0)
	for tick := range ticks {
		for ; len(steps) > 0 && int(steps[0].tick) <= tick; steps = steps[1:] {
			counts[steps[0].bucket] += float64(steps[0].count)
			sum += steps[0].sum
		}
		if !seen(tick) {
			continue
		}
		below := 0.0
		for i, s := range to.buckets {
			below += counts[i]
			s.put(tick, boot, below)
		}
		for _, s := range to.counts {
			s.put(tick, boot, below)
		}
		to.sum.put(tick, boot, float64(sum)/float64(h.unit))
	}
}

func histogramNames(name string) []string {
	return []string{name + "_bucket", name + "_count", name + "_sum"}
}
