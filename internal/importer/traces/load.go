package traces

import (
	"cmp"
	"slices"
	"time"
)

// recording is a time in which traces were recorded without a long pause.
type recording struct {
	entries []*visit
	length  time.Duration // 0 if there is only one trace
}

// weightOf returns the number of requests for which a trace stands.
func weightOf(entry *visit) float64 { return 1 / float64(cmp.Or(entry.sampled, 1)) }

// seconds returns the length. A single trace counts as one request per second.
func (r *recording) seconds() float64 { return cmp.Or(r.length, time.Second).Seconds() }

// rate returns the requests of users per second.
func (r *recording) rate() (sum float64) {
	for _, v := range r.entries {
		sum += weightOf(v)
	}
	return sum / r.seconds()
}

// leastFitted is the number of traces that a recording needs to show the effect of its load.
const leastFitted = 100

// findRecordings returns the recordings in the order of their load. Unless their loads differ clearly, it joins them.
func (f *forest) findRecordings(entries []*visit) []*recording {
	slices.SortStableFunc(entries, func(a, b *visit) int { return cmp.Compare(a.start, b.start) })
	list := splitAtPauses(entries)
	slices.SortStableFunc(list, func(a, b *recording) int { return cmp.Compare(a.rate(), b.rate()) })
	large := slices.DeleteFunc(slices.Clone(list), func(r *recording) bool { return len(r.entries) < leastFitted })
	const clearly = 1.3
	if len(large) > 1 && large[len(large)-1].rate() > clearly*large[0].rate() {
		list = large
	} else {
		list = []*recording{join(list)}
	}
	for _, r := range list {
		for _, v := range r.entries {
			v.recording, v.weight = r, weightOf(v)
		}
	}
	for _, v := range f.visits {
		if v.caller != nil {
			v.recording, v.weight = v.caller.recording, v.caller.weight
		}
	}
	return list
}

// splitAtPauses divides sorted entries where none began for a minute, and for a hundred times the usual gap.
func splitAtPauses(entries []*visit) (list []*recording) {
	gaps := []time.Duration{0}
	for i := 1; i < len(entries); i++ {
		gaps = append(gaps, entries[i].start-entries[i-1].start)
	}
	usual := quantile(slices.Sorted(slices.Values(gaps)), 0.5)
	for i, v := range entries {
		if i == 0 || gaps[i] > time.Minute && gaps[i]/100 > usual {
			list = append(list, &recording{})
		} else {
			list[len(list)-1].length += gaps[i]
		}
		last := list[len(list)-1]
		last.entries = append(last.entries, v)
	}
	for _, r := range list {
		if n := len(r.entries); n > 1 {
			r.length += r.length / time.Duration(n-1) // n requests have only n-1 gaps
		}
	}
	return list
}

func join(list []*recording) *recording {
	all := &recording{}
	for _, r := range list {
		all.entries = append(all.entries, r.entries...)
		all.length += r.length
	}
	return all
}
