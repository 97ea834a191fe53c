package scene

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/base/words"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// Headline returns the harm and its cause. A broken promise comes before failed requests. So do lost writes and stale reads,
// also if no check forbids them, and beside these a few failed requests are not worth a sentence.
// The report is nil while the run goes on.
func (s *Scene) Headline(report *scenarios.Report) string {
	var wrong, slow []string
	if report != nil {
		wrong, _, slow = report.Harms()
	}
	total := s.Clients.Total
	tellsErrors := total.Errors > 0 && (len(wrong) == 0 || total.Health() == Failing)
	if report != nil && report.Outcome() != sim.OK {
		wrong = slices.Insert(wrong, 0, verdict(report))
	}
	none := fmt.Sprintf("None of %s requests failed.", words.Grouped(total.Calls))
	switch {
	case tellsErrors:
		return strings.Join(append(wrong, s.failures()), " ")
	case len(wrong) > 0:
		return strings.Join(wrong, " ")
	case total.Calls == 0:
		return "No request of a client has ended."
	case len(slow) > 0:
		return none + " " + slow[0]
	}
	return fmt.Sprintf("%s Their p99 is %s.", none, record.Duration(total.P99))
}

// verdict says how a run has ended that is not ok.
func verdict(report *scenarios.Report) string {
	if violated := report.ChecksWith(checker.Violated); len(violated) > 0 {
		return fmt.Sprintf("The check %q failed.", violated[0])
	}
	return fmt.Sprintf("Result: %s.", report.Status)
}

// FailedShare returns the share of the clients' requests that have failed, such as 3.11%, or "none".
func (s *Scene) FailedShare() string {
	total := s.Clients.Total
	if total.Errors == 0 {
		return "none"
	}
	return scenarios.Measure{Value: float64(total.Errors) / float64(total.Calls), Unit: scenarios.UnitShare}.Text()
}

// failures says how many requests have failed, with which error, and where a queue was long.
func (s *Scene) failures() string {
	var all tally
	s.sum(s.subjects[Users], s.intervals, &all)
	text := fmt.Sprintf("%s of %s requests failed", s.FailedShare(), words.Grouped(all.calls))
	if why := all.commonest(); 2*why.count > all.errors && why.text != "failed" && why.text != "unknown" {
		how := "most"
		if why.count == all.errors {
			how = "all"
		}
		if why.text == sim.ErrTimeout.Error() {
			text += fmt.Sprintf(", %s with a timeout%s", how, s.source(" at ", why))
		} else {
			text += fmt.Sprintf(", %s with %q%s", how, why.text, s.source(" from ", why))
		}
	}
	if len(s.Services) > 0 {
		longest := slices.MaxFunc(s.Services, func(a, b Service) int { return cmp.Compare(a.Total.Queue, b.Total.Queue) })
		if longest.Total.Queue >= longQueue {
			text += fmt.Sprintf(". The longest queue is at %s: %s", longest.Name, words.Grouped(longest.Total.Queue))
		}
	}
	return text + "."
}

// source returns a word and the service that gave the clients an error, or "" if that is not one service.
func (s *Scene) source(word string, why reason) string {
	var found []string
	for _, c := range s.Calls {
		if c.From == Users && c.Total.Error == why.text {
			found = append(found, c.To)
		}
	}
	if len(found) != 1 {
		return ""
	}
	return word + found[0]
}
