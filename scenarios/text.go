package scenarios

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/base/escape"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// WriteText writes the report for people: the outcome, the harm, what was run, what happened, how the
// clients fared, the checks, and the command that repeats the run.
func (r *Report) WriteText(out io.Writer) error {
	var b strings.Builder
	brief := r.condensed()
	brief.writeHead(&b)
	brief.writeTimeline(&b)
	brief.writePhases(&b)
	r.writeTiers(&b)
	r.writeServices(&b)
	r.writeMeasures(&b)
	r.writeChecks(&b)
	r.writeEnd(&b)
	_, err := io.WriteString(out, escape.Text(b.String()))
	return err
}

// WriteJSON writes the same content as one JSON object.
func (r *Report) WriteJSON(out io.Writer) error {
	r.Staleness()
	e := json.NewEncoder(out)
	e.SetIndent("", "  ")
	return e.Encode(struct {
		*Report
		Harm []string `json:"harm,omitempty"`
	}{r, r.Harm()})
}

func (r *Report) writeHead(b *strings.Builder) {
	fmt.Fprintf(b, "%s, seed %d", r.Scenario, r.Seed)
	if r.Mutant != "" {
		fmt.Fprintf(b, ", mutant %s", r.Mutant)
	}
	fmt.Fprintf(b, ": %s\n", r.outcome())
	if r.Shows != "" {
		fmt.Fprintf(b, "%s\n", r.Shows)
	}
	r.writeHarm(b)
	if r.Story != nil && len(r.Story.Sentences) > 0 {
		fmt.Fprintf(b, "\n%s", r.Story)
	}
	fmt.Fprintf(b, "\nsystem    %s, %s: %s\n", r.System, record.Count(len(r.Nodes), "server"), serverNames(r.Nodes))
	r.writeDrawn(b)
	if changed := r.changedKnobs(); len(changed) > 0 {
		fmt.Fprintf(b, "knobs     %s (others: default)\n", strings.Join(changed, " "))
	}
	fmt.Fprintf(b, "workload  %s\n", r.Workload)
	if len(r.Hits) > 0 {
		fmt.Fprintf(b, "faults    %s\n", r.hitsText())
	}
	for _, w := range r.Warnings {
		fmt.Fprintf(b, "warning   %s\n", w)
	}
	for _, n := range r.Notes {
		fmt.Fprintf(b, "note      %s\n", n)
	}
	for _, line := range r.Idle {
		fmt.Fprintf(b, "note      %s\n", line)
	}
	for _, line := range r.Untested {
		fmt.Fprintf(b, "note      %s\n", line)
	}
	for i, line := range r.Storm {
		word := ""
		if i == 0 {
			word = "storm"
		}
		fmt.Fprintf(b, "%-9s %s\n", word, line)
	}
}

// serverNames lists names. Consecutive ones such as web-1, web-2 and web-3 become web-1..3.
func serverNames(names []string) string {
	var list []string
	for i := 0; i < len(names); {
		dash := strings.LastIndex(names[i], "-") + 1
		stem := names[i][:dash]
		n, err := strconv.Atoi(names[i][dash:])
		last := i + 1
		for err == nil && dash > 0 && last < len(names) && names[last] == stem+strconv.Itoa(n+last-i) {
			last++
		}
		if list = append(list, names[i]); last > i+1 {
			list[len(list)-1] += fmt.Sprintf("..%d", n+last-i-1)
		}
		i = last
	}
	return strings.Join(list, " ")
}

// outcome is the status, and what was expected unless that is ok.
func (r *Report) outcome() string {
	switch {
	case !r.AsExpected() && r.MustFail != "":
		return fmt.Sprintf("%s, but expected %s (%s)", r.Status, r.Expected, r.MustFail)
	case !r.AsExpected() && r.Expected != sim.OK.String():
		return fmt.Sprintf("%s, but expected %s", r.Status, r.Expected)
	case r.AsExpected() && r.Expected != sim.OK.String():
		return r.Status + ", as expected"
	}
	return r.Status
}

func (r *Report) writeTimeline(b *strings.Builder) {
	if len(r.Timeline) == 0 {
		return
	}
	const most = 40
	b.WriteString("\ntimeline (* marks faults)\n")
	if r.omitted > 0 {
		fmt.Fprintf(b, "  ... without %s (--json shows all)\n", record.Count(r.omitted, "other line"))
	}
	for i, m := range r.Timeline {
		if i == most {
			fmt.Fprintf(b, "  ... and %d more (--json shows all)\n", len(r.Timeline)-most)
			break
		}
		who := m.Who
		if who == "fault" {
			who = "*"
		}
		fmt.Fprintf(b, "  %8s  %-4s %s\n", seconds(m.At), who, m)
	}
}

func (r *Report) writeChecks(b *strings.Builder) {
	b.WriteString("\nchecks\n")
	r.writeVerdicts(b)
	r.writeClaims(b)
	for _, c := range r.Checks {
		if c.Verdict == checker.OK || c.Verdict == checker.NotTested {
			continue
		}
		fmt.Fprintf(b, "\n%s: %s\n%s", c.Check, c.Verdict, indent(cmp.Or(c.Explain, c.Reason)))
	}
	if r.Stack != "" {
		fmt.Fprintf(b, "\nstack\n%s", indent(r.Stack))
	}
}

func (r *Report) writeEnd(b *strings.Builder) {
	fmt.Fprintf(b, "\n%s", r.outcome())
	if r.Reason != "" {
		fmt.Fprintf(b, ": %s", r.Reason)
	}
	fmt.Fprintf(b, "\n%s, %d events, %s of virtual time\nreproduce: %s\n", r.hashText(), r.Events, short(r.At), record.Stamped(r.Command))
}

func indent(text string) string {
	return "  " + strings.ReplaceAll(strings.TrimRight(text, "\n"), "\n", "\n  ") + "\n"
}

// seconds renders a virtual time so that columns of it align: 6.42s.
func seconds(d time.Duration) string { return fmt.Sprintf("%.2fs", d.Seconds()) }

// short renders a length of time with three digits: 12.3ms.
func short(d time.Duration) string {
	switch {
	case d == 0:
		return "-"
	case d < time.Millisecond:
		return fmt.Sprintf("%.3gµs", float64(d)/1e3)
	case d < time.Second:
		return fmt.Sprintf("%.3gms", float64(d)/1e6)
	case d < 1000*time.Second:
		return fmt.Sprintf("%.3gs", d.Seconds())
	}
	return fmt.Sprintf("%.0fs", d.Seconds())
}

// quoted quotes a word for a shell, if necessary.
func quoted(word string) string {
	plain := func(c rune) bool {
		return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || strings.ContainsRune("_-./=:,+%@", c)
	}
	if word != "" && strings.IndexFunc(word, func(c rune) bool { return !plain(c) }) < 0 {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

func sortMoments(list []Moment) {
	slices.SortStableFunc(list, func(a, b Moment) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Event, b.Event))
	})
}
