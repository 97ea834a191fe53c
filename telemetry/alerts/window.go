package alerts

import (
	"slices"
	"sort"

	"github.com/prometheus/prometheus/model/histogram"
	"github.com/prometheus/prometheus/model/value"
	"github.com/prometheus/prometheus/storage"
	"github.com/prometheus/prometheus/tsdb/chunkenc"
)

// mostPast is the number of samples that a window gets from the past. If it has more, each stands for several. So a window
// of 30 days costs as much as one of an hour.
const mostPast = 300

// window is the samples of a series that one selector reads. It makes those of the past when the engine asks for them.
type window struct {
	past   *past
	oldest int64 // steps before the end of the past
	newest int64
	stride int64 // steps that one sample stands for
	made   int   // number of samples from the past
	run    samples

	sums   bool // a sample of the past is the sum of those that it stands for
	counts bool // all values are 1

	next int
}

// statistical are the functions that need all samples to have the same weight. Their windows are thinned in the run, too.
var statistical = []string{"quantile_over_time", "stddev_over_time", "stdvar_over_time", "mad_over_time", "deriv", "predict_linear"}

// window returns the samples that a selector reads.
func (s *series) window(h *storage.SelectHints, counts bool) window {
	w := window{run: s.samples[s.samples.before(h.Start):s.samples.before(h.End+1)], counts: counts}
	p := s.past
	if p == nil || h.Start > p.end {
		return w
	}
	w.past, w.oldest, w.newest, w.stride = p, (p.end-h.Start)/p.step, max(0, (p.end-h.End+p.step-1)/p.step), 1
	all := w.oldest - w.newest + 1
	if all <= 0 {
		return w
	}
	switch {
	case h.Func == "count_over_time" || h.Func == "avg_over_time": // a plan replaces these
	case h.End-h.Start < h.Range && w.needsOnlyEnds(h): // a query with one step
		w.stride = all
	default:
		w.stride = max(1, (min(all, h.Range/p.step)+mostPast-1)/mostPast)
	}
	w.made, w.sums = int((all+w.stride-1)/w.stride), h.Func == "sum_over_time"
	switch {
	case w.stride == 1 || w.sums:
	case slices.Contains(statistical, h.Func):
		var kept samples
		for i := int64(w.made)*w.stride - all; i < int64(len(w.run)); i += w.stride {
			kept = append(kept, w.run[i])
		}
		w.run = kept
	case (all-1)%w.stride != 0:
		w.made++ // the newest
	}
	return w
}

// needsOnlyEnds reports whether the result of a function follows from the first and the last sample of the past.
func (w *window) needsOnlyEnds(h *storage.SelectHints) bool {
	switch h.Func {
	case "rate", "increase", "delta": // they extend a series that has ended by the mean distance of its samples
		last := w.past.at(w.newest)
		if len(w.run) > 0 {
			last = w.run[len(w.run)-1]
		}
		return h.End-last.at < w.past.step && !value.IsStaleNaN(last.value)
	case "changes":
		return w.past.slope == 0
	}
	return !slices.Contains(statistical, h.Func)
}

func (w *window) size() int { return w.made + len(w.run) }

func (w *window) sample(i int) sample {
	if i >= w.made {
		s := w.run[i-w.made]
		if w.counts && !value.IsStaleNaN(s.value) {
			s.value = 1
		}
		return s
	}
	back := max(w.newest, w.oldest-int64(i)*w.stride)
	s := w.past.at(back)
	switch n := min(w.stride, back-w.newest+1); {
	case w.counts:
		s.value = float64(n)
	case w.sums && n > 1:
		s.value = float64(n) * (s.value + w.past.at(back-n+1).value) / 2
	}
	return s
}

var _ chunkenc.Iterator = (*window)(nil)

// Next moves to the next sample.
func (w *window) Next() chunkenc.ValueType {
	if w.next = min(w.next, w.size()) + 1; w.next > w.size() {
		return chunkenc.ValNone
	}
	return chunkenc.ValFloat
}

// Seek moves forward to the first sample at or after a time.
func (w *window) Seek(at int64) chunkenc.ValueType { //nolint:govet // the signature is that of Prometheus
	w.next = max(w.next-1, sort.Search(w.size(), func(i int) bool { return w.sample(i).at >= at }))
	return w.Next()
}

// At returns the current sample.
func (w *window) At() (int64, float64) { s := w.sample(w.next - 1); return s.at, s.value }

// AtT returns the time of the current sample.
func (w *window) AtT() int64 { return w.sample(w.next - 1).at }

// The engine also asks for these. There are no native histograms and no start times.
func (w *window) AtST() int64 { return 0 }
func (w *window) Err() error  { return nil }

func (w *window) AtHistogram(*histogram.Histogram) (int64, *histogram.Histogram) { return 0, nil }

func (w *window) AtFloatHistogram(*histogram.FloatHistogram) (int64, *histogram.FloatHistogram) {
	return 0, nil
}
