package alerts

import (
	"slices"

	"github.com/prometheus/prometheus/model/histogram"
	"github.com/prometheus/prometheus/model/value"
	"github.com/prometheus/prometheus/storage"
	"github.com/prometheus/prometheus/tsdb/chunkenc"
	"github.com/prometheus/prometheus/tsdb/chunks"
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

	current sample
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

// Len returns the number of samples.
func (w *window) Len() int { return w.made + len(w.run) }

// Get returns a sample, which is valid until the next call.
func (w *window) Get(i int) chunks.Sample {
	w.current = w.sample(i)
	return &w.current
}

// The engine asks for these properties of a sample. There are no native histograms.
func (s *sample) T() int64                      { return s.at }
func (s *sample) ST() int64                     { return 0 }
func (s *sample) F() float64                    { return s.value }
func (s *sample) H() *histogram.Histogram       { return nil }
func (s *sample) FH() *histogram.FloatHistogram { return nil }
func (s *sample) Type() chunkenc.ValueType      { return chunkenc.ValFloat }
func (s *sample) Copy() chunks.Sample           { return &sample{s.at, s.value} }
