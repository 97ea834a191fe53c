package compare

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim/record"
)

// summarize says what the numbers mean: what one column costs more than another, and what it prevents.
// It mentions only differences that the spread of the seeds does not explain.
func (t *Table) summarize() string {
	if len(t.Columns) < 2 || t.Columns[0].Runs == 0 {
		return ""
	}
	if t.identical() {
		return "Every seed ran identically in all columns."
	}
	var found []string
	add := func(text string) { found = append(found, text) }
	const survivors = 0.1 // if more operations succeed, those that take long succeed too
	if p, ok := t.price(); ok && t.Columns[p.a].Numbers[available] < t.Columns[p.b].Numbers[available]+survivors {
		add(t.priceText(p))
	}
	if p, ok := t.pair(available); ok && p.low < p.high-leastShare {
		add(fmt.Sprintf("With %s, %s of the operations failed or timed out, with %s %s.",
			t.Label(p.b), percent(1-p.low), t.Label(p.a), percent(1-p.high)))
	}
	harm := t.harmText(lostWrites, "lost acknowledged writes", func(c *Column) string {
		return plain(c.Numbers[lostWrites]) + " per run"
	})
	if stale := t.harmText(staleReads, "returned stale values", func(c *Column) string {
		return percent(c.Numbers[staleReads]) + " of the reads, up to " + took(c.Numbers[oldest]) + " old"
	}); harm == "" {
		harm = stale
	}
	if harm == "" {
		harm = t.verdictText()
	}
	if harm != "" {
		add(harm)
	}
	if len(found) == 0 {
		if p, ok := t.widest(); ok {
			add(fmt.Sprintf("%s: %s with %s, %s with %s.", p.row.Title(), t.Text(p.row, p.a), t.Label(p.a), t.Text(p.row, p.b), t.Label(p.b)))
		}
	}
	if len(found) == 0 {
		add("No difference is both above 5% and larger than the spread of the seeds.")
	} else if n := t.Columns[0].Runs; n <= few {
		add(fmt.Sprintf("Only %s ran, so this can be chance.", record.Count(n, "seed")))
	}
	if t.caveat != "" {
		add(t.caveat)
	}
	return strings.Join(found, " ")
}

// identical reports whether all columns had the same events, operations and verdicts with every seed.
func (t *Table) identical() bool {
	for _, c := range t.Columns[1:] {
		for i, s := range c.samples {
			if s.hash == "" || s.hash != t.Columns[0].samples[i].hash {
				return false
			}
		}
	}
	return true
}

// pair is a row with the columns that have its highest and its lowest value, a and b.
type pair struct {
	row       Row
	a, b      int
	high, low float64
}

const (
	leastRatio = 1.05 // smaller differences are not worth a sentence
	leastShare = 0.01 // of operations
)

func (p *pair) ratio() float64 {
	if p.low <= 0 {
		return math.Inf(1)
	}
	return p.high / p.low
}

// pair returns the highest and the lowest value of a row. It returns false if they do not differ, or not by
// more than the seeds do.
func (t *Table) pair(name string) (pair, bool) {
	i := slices.IndexFunc(t.rows, func(r Row) bool { return r.Name == name })
	if i < 0 {
		return pair{}, false
	}
	p := pair{row: t.rows[i], a: -1, b: -1}
	for i := range t.Columns {
		v, ok := t.Columns[i].Numbers[name]
		if !ok {
			continue
		}
		if p.a < 0 || v > p.high {
			p.a, p.high = i, v
		}
		if p.b < 0 || v < p.low {
			p.b, p.low = i, v
		}
	}
	return p, p.a >= 0 && p.high > p.low && t.exceeds(name, p.a, p.b)
}

// student has quantiles of Student's t-distribution, by degrees of freedom from 1 on. Equal settings exceed
// them once in 2000 comparisons. A table has many rows, so the common 5% would find differences in each.
var student = []float64{637, 31.6, 12.9, 8.61, 6.87, 5.96, 5.41, 5.04, 4.78}

func quantile(degrees int) float64 {
	if degrees <= len(student) {
		return student[degrees-1]
	}
	return 3.29 + 13/float64(degrees) // slightly too high
}

// few is the number of seeds that are too few for a spread.
const few = 2

// exceeds reports whether a number is higher in column a than in b by more than the spread of the seeds
// explains: a paired t-test. For one or two seeds, it must be higher with each, and the summary says so.
func (t *Table) exceeds(name string, a, b int) bool {
	var diffs []float64
	sum := 0.0
	for i, s := range t.Columns[a].samples {
		x, inA := s.numbers[name]
		y, inB := t.Columns[b].samples[i].numbers[name]
		if inA && inB {
			diffs = append(diffs, x-y)
			sum += x - y
		}
	}
	n := float64(len(diffs))
	if len(diffs) <= few {
		return len(diffs) > 0 && slices.Min(diffs) > 0
	}
	mean, squares := sum/n, 0.0
	for _, d := range diffs {
		squares += float64((d - mean) * (d - mean))
	}
	spread := math.Sqrt(squares / (n - 1) / n)
	return mean > float64(quantile(len(diffs)-1)*spread)
}

// price returns the latency that differs most: a median, or else a 99th percentile.
func (t *Table) price() (found pair, ok bool) {
	const clear = 1.25 // below, a 99th percentile says more
	for _, percent := range percentiles {
		for _, r := range t.rows {
			if r.percent != percent || found.ratio() >= clear && found.row.percent != percent && ok {
				continue
			}
			if p, differs := t.pair(r.Name); differs && p.ratio() >= leastRatio && (!ok || p.ratio() > found.ratio()) {
				found, ok = p, true
			}
		}
	}
	return found, ok
}

// priceText renders a difference in latency, with the number of messages if it points the same way.
func (t *Table) priceText(p pair) string {
	text := fmt.Sprintf("With %s, the median %s took %s with %s: %s instead of %s.", t.Label(p.a), p.row.op, times(p.ratio(), "long"), t.Label(p.b), took(p.high), took(p.low))
	if p.row.percent != percentiles[0] {
		text = fmt.Sprintf("With %s, the %s was %s with %s: %s instead of %s.", t.Label(p.a), p.row.Title(), times(p.ratio(), "high"), t.Label(p.b), took(p.high), took(p.low))
	}
	x, y := t.Columns[p.a].Numbers[messages], t.Columns[p.b].Numbers[messages]
	if y > 0 && x >= float64(leastRatio*y) && t.exceeds(messages, p.a, p.b) {
		text += fmt.Sprintf(" Each operation needed %s messages instead of %s.", plain(x), plain(y))
	}
	return text
}

// harmText says which columns did harm that others did not, or most of it.
func (t *Table) harmText(row, verb string, much func(c *Column) string) string {
	var harmful, harmless []int
	for i := range t.Columns {
		if v, ok := t.Columns[i].Numbers[row]; ok && v > 0 {
			harmful = append(harmful, i)
		} else if ok {
			harmless = append(harmless, i)
		}
	}
	p, ok := t.pair(row)
	if !ok && (len(harmless) == 0 || len(harmful) == 0 || !t.always(row, p.a)) {
		return ""
	}
	most := much(&t.Columns[p.a])
	switch {
	case len(harmful) == 1 && len(harmful)+len(harmless) == len(t.Columns):
		return fmt.Sprintf("Only %s %s: %s.", t.Label(p.a), verb, most)
	case len(harmless) > 0:
		return fmt.Sprintf("%s %s (%s), %s did not.", t.Label(p.a), verb, most, t.Label(harmless[0]))
	}
	return fmt.Sprintf("%s %s most often (%s), %s least often (%s).", t.Label(p.a), verb, most, t.Label(p.b), much(&t.Columns[p.b]))
}

// always reports whether a number was above 0 in every run of a column.
func (t *Table) always(row string, column int) bool {
	return column >= 0 && !slices.ContainsFunc(t.Columns[column].samples, func(s *sample) bool { return s.numbers[row] == 0 })
}

// verdictText says which column failed most often, and which check.
func (t *Table) verdictText() string {
	failures := func(i int) int { return t.Columns[i].failures() }
	worst, best := 0, 0
	for i := range t.Columns {
		if failures(i) > failures(worst) {
			worst = i
		}
		if failures(i) < failures(best) {
			best = i
		}
	}
	if failures(worst) == failures(best) {
		return ""
	}
	c, check := &t.Columns[worst], ""
	for name, n := range c.Failed { // order-free: the first name of those with the most runs
		if n > c.Failed[check] || n == c.Failed[check] && name < check {
			check = name
		}
	}
	if check != "" {
		check = " (" + check + ")"
	}
	fewest := "none"
	if n := failures(best); n > 0 {
		fewest = strconv.Itoa(n)
	}
	if n := t.Columns[best].Outcomes[scenarios.NotTested]; n > 0 {
		fewest += fmt.Sprintf(" (%d not tested)", n)
	}
	return fmt.Sprintf("%s failed with %d of %d seeds%s, %s with %s.", t.Label(worst), failures(worst), c.Runs, check, t.Label(best), fewest)
}

// widest returns the largest difference of any row.
func (t *Table) widest() (found pair, ok bool) {
	for _, r := range t.rows {
		if p, differs := t.pair(r.Name); differs && p.ratio() >= leastRatio && (!ok || p.ratio() > found.ratio()) {
			found, ok = p, true
		}
	}
	return found, ok
}

func took(v float64) string { return scenarios.Measure{Value: v, Unit: scenarios.UnitTime}.Text() }

func percent(v float64) string { return scenarios.Measure{Value: v, Unit: scenarios.UnitShare}.Text() }

// times renders a ratio: "1.9 times as long as", or "13% longer than".
func times(ratio float64, how string) string {
	const small, whole = 1.25, 10
	switch text := fmt.Sprintf("%.2g", ratio); {
	case ratio < small:
		return fmt.Sprintf("%.0f%% %ser than", float64(100*(ratio-1)), how)
	case text == "2":
		return "twice as " + how + " as"
	case ratio >= whole:
		return fmt.Sprintf("%.0f times as %s as", ratio, how)
	default:
		return text + " times as " + how + " as"
	}
}
