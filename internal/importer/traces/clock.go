package traces

import (
	"fmt"
	"slices"
	"time"
)

// alignClocks moves calls into the visits of their callers. That is needed only where the caller has no span for the call.
// It returns a line for each pair of services whose clocks differ.
func (f *forest) alignClocks() (notes []string) {
	type pair struct{ from, fromInstance, to, toInstance name }
	unmeasured := without(f.visits, func(v *visit) bool { return v.caller == nil || v.outer != nil || v.async || v.length > v.caller.length })
	pairOf := func(v *visit) pair { return pair{serviceOf(v.caller), v.caller.instance, serviceOf(v), v.instance} }
	for _, calls := range groupBy(unmeasured, pairOf) {
		p, shift := pairOf(calls[0]), skew(calls)
		for _, v := range calls {
			v.shift = shift
		}
		note := fmt.Sprintf("the moment at which %s calls %s, because their clocks differ and the call has no client span",
			f.names.texts[p.from], f.names.texts[p.to])
		if shift.Abs() > time.Millisecond && !slices.Contains(notes, note) {
			notes = append(notes, note)
		}
	}
	return notes
}

// skew returns the shift after which nearly all calls lie within their callers. It is 0 if they do already.
func skew(calls []*visit) time.Duration {
	var least, most []time.Duration
	for _, v := range calls {
		least = append(least, v.caller.start-v.start)
		most = append(most, v.caller.start+v.caller.length-v.start-v.length)
	}
	slices.Sort(least)
	slices.Sort(most)
	low, high := quantile(least, 0.95), quantile(most, 0.05)
	if quantile(least, 0.5) <= 0 && quantile(most, 0.5) >= 0 {
		return 0
	}
	return low/2 + high/2
}

// quantile interpolates between sorted times, of which there must be some.
func quantile(sorted []time.Duration, q float64) time.Duration {
	at := float64(q * float64(len(sorted)-1))
	i := int(at)
	if i+1 == len(sorted) {
		return sorted[i]
	}
	return sorted[i] + time.Duration((at-float64(i))*float64(sorted[i+1]-sorted[i]))
}
