package scenarios

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/base/words"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// ErrorCount counts the operations that ended with one error, see [sim.Proc.Err].
type ErrorCount struct {
	Error      string        `json:"error"`
	Count      int           `json:"count"`
	Operations []string      `json:"operations"` // their names, such as read
	Longest    time.Duration `json:"longest_ns"` // that a client waited for this error

	Example string `json:"example,omitempty"` // of an HTTP status: the start of its most frequent body
}

// errorCounts has the errors of a run, in the order in which they first occurred.
type errorCounts []ErrorCount

func (list *errorCounts) add(op *checker.Operation) {
	const most = 100 // texts; they can contain keys or times
	text := cmp.Or(op.Error, "no reason given")
	i := slices.IndexFunc(*list, func(e ErrorCount) bool { return e.Error == text })
	if i < 0 {
		if i = min(len(*list), most); i == most {
			text = "other errors"
		}
		if i == len(*list) {
			*list = append(*list, ErrorCount{Error: text})
		}
	}
	e := &(*list)[i]
	e.Count++
	e.Longest = max(e.Longest, time.Duration(op.Return-op.Call))
	if at, known := slices.BinarySearch(e.Operations, op.Op); !known {
		e.Operations = slices.Insert(e.Operations, at, op.Op)
	}
}

// hideErrors removes the errors of operations while they are hashed: a better text must not change the hash of a run.
// The errors in a driven run come from the code under test, so they stay.
func (r *Run) hideErrors(ops []checker.Operation) (restore func()) {
	if r.driver != nil {
		return func() {}
	}
	texts := make([]string, len(ops))
	for i := range ops {
		texts[i], ops[i].Error = ops[i].Error, ""
	}
	return func() {
		for i, text := range texts {
			ops[i].Error = text
		}
	}
}

// Harm says what the clients suffered, whatever the checks say, in one sentence for each kind of harm: lost writes,
// stale reads, failed operations, outages and slow answers. The report, its JSON and the players show these sentences.
func (r *Report) Harm() []string {
	wrong, failed, slow := r.Harms()
	return slices.Concat(wrong, failed, slow)
}

// Harms returns the sentences of [Report.Harm] in three groups: lost writes and stale reads, failed operations, and
// outages and slow answers.
func (r *Report) Harms() (wrong, failed, slow []string) {
	if r.Lost != nil && *r.Lost > 0 {
		wrong = append(wrong, "Lost: "+record.Count(*r.Lost, "acknowledged write")+".")
	}
	if s := r.Staleness(); s != nil && s.Stale > 0 {
		wrong = append(wrong, fmt.Sprintf("Stale reads: %s, the oldest by %s.", shareText(s.Stale, s.Reads), short(s.Oldest)))
	}
	said := func(texts ...string) []string {
		return slices.DeleteFunc(texts, func(text string) bool { return text == "" })
	}
	return wrong, said(r.failureText()), said(r.outageText(), r.slownessText())
}

func shareText(part, all int) string {
	percent := float64(100*part) / float64(all)
	if part < all {
		percent = min(percent, 99.9)
	}
	return fmt.Sprintf("%s of %s (%.3g%%)", words.Grouped(part), words.Grouped(all), percent)
}

func (r *Report) failureText() string {
	var worst Phase
	all, failed := 0, 0
	for _, p := range r.Phases {
		all, failed = all+p.Operations, failed+p.Unsuccessful()
		if p.Unsuccessful() > worst.Unsuccessful() {
			worst = p
		}
	}
	if failed == 0 {
		return ""
	}
	text := "Failed or timed out: " + strings.Replace(shareText(failed, all), " (", " operations (", 1)
	if worst.Operations < all && 2*worst.Unsuccessful() > failed {
		text += "; " + shareText(worst.Unsuccessful(), worst.Operations) + " " + worst.when()
	}
	return text + "."
}

func (p Phase) when() string { return fmt.Sprintf("from %s to %s", seconds(p.From), seconds(p.To)) }

func (r *Report) outageText() string {
	if len(r.Outages) == 0 {
		return ""
	}
	longest := slices.MaxFunc(r.Outages, func(a, b Period) int { return cmp.Compare(a.Length(), b.Length()) })
	text := fmt.Sprintf("Outage: no operation succeeded for %s, from %s on", short(r.Longest), seconds(longest.From))
	if len(r.Outages) > 1 {
		text += fmt.Sprintf("; %d outages took %s in all", len(r.Outages), short(r.Outage))
	}
	return text + "."
}

// slownessText tells of successes that took far longer than usual, unless an outage accounts for them.
func (r *Report) slownessText() string {
	const factor = 10
	var slowest Phase
	var usual time.Duration
	for _, p := range r.Phases {
		if usual = cmp.Or(usual, p.P50); p.Max > slowest.Max {
			slowest = p
		}
	}
	if slowest.Max <= max(Gap, factor*usual, 2*r.Longest) {
		return ""
	}
	return fmt.Sprintf("Slow: successes took up to %s %s; the median of the first phase is %s.",
		short(slowest.Max), slowest.when(), short(usual))
}

// writeHarm writes the harm and the most frequent errors.
func (r *Report) writeHarm(b *strings.Builder) {
	const most = 3
	harm := r.Harm()
	if len(harm) == 0 {
		return
	}
	var errs []string
	for _, e := range r.Errors[:min(len(r.Errors), most)] {
		names := strings.Join(e.Operations, ", ")
		if len(e.Operations) > most {
			names = record.Count(len(e.Operations), "kind") + " of operations"
		}
		line := fmt.Sprintf("%s x %.100q (%s)", words.Grouped(e.Count), e.Error, names)
		if e.Example != "" {
			line += ", such as: " + e.Example
		}
		errs = append(errs, line)
	}
	if len(r.Errors) > most {
		errs = append(errs, fmt.Sprintf("... and %d more (--json shows all)", len(r.Errors)-most))
	}
	const nextLine = "\n          "
	fmt.Fprintf(b, "\nharm      %s\n", strings.Join(harm, nextLine))
	if len(errs) > 0 {
		fmt.Fprintf(b, "errors    %s\n", strings.Join(errs, nextLine))
	}
}

func (r *Report) writePhases(b *strings.Builder) {
	fmt.Fprintf(b, "\n%-19s %10s %7s %7s %9s %7s %7s %7s %7s  %s\n",
		"phase", "operations", "ok/s", "failed", "unknown", "p50", "p99", "max", "outage", "active faults")
	for _, p := range r.Phases {
		if p.To > p.From {
			fmt.Fprintf(b, "%8s - %8s %10d %7.1f %7d %9d %7s %7s %7s %7s  %s\n",
				seconds(p.From), seconds(p.To), p.Operations, p.Goodput, p.Failed, p.Unknown,
				short(p.P50), short(p.P99), short(p.Max), short(p.Unavailable), faultNames(p.Faults))
		}
	}
	if len(r.Errors) > 0 {
		b.WriteString("(p50, p99 and max count only successes")
		if i := slices.IndexFunc(r.Errors, func(e ErrorCount) bool { return e.Error == sim.ErrTimeout.Error() }); i >= 0 {
			fmt.Fprintf(b, ", not %s after up to %s", record.Count(r.Errors[i].Count, "timeout"), short(r.Errors[i].Longest))
		}
		b.WriteString("; unknown: it may have taken effect)\n")
	}
}
