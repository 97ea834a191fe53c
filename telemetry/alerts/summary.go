package alerts

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/orrery-sim/orrery/sim/record"
)

// Score tells how well an alert did in many runs.
type Score struct {
	Alert    string          `json:"alert"`    // "" stands for all alerts together
	Of       int             `json:"of"`       // incidents that harmed clients, in the runs that did not skip it
	Detected int             `json:"detected"` // incidents that harmed clients and were reported
	After    []time.Duration `json:"after_ns"` // from their beginning, sorted, without those that began while it fired
	Harmless int             `json:"harmless"` // reported incidents that did not harm clients
	False    int             `json:"false"`    // firings without a fault
}

// Summary is the result of many runs.
type Summary struct {
	Runs      int       `json:"runs"`
	Incidents int       `json:"incidents"`
	Harmful   int       `json:"harmful"` // incidents that harmed clients
	Scores    []*Score  `json:"alerts"`  // of all alerts together, then of each
	Missed    []string  `json:"missed"`  // harmful incidents that no alert reported
	Silent    []string  `json:"silent"`  // alerts that never fired
	Slow      []string  `json:"slow"`    // those of them whose "for" is longer than each incident
	Skipped   []Unknown `json:"skipped"`
	Grades    []*Grade  `json:"results"`

	ungraded []string // alerts that all runs have skipped
}

// Summarize adds up the grades of several runs.
func (r *Rules) Summarize(grades []*Grade) *Summary {
	s := &Summary{Runs: len(grades), Scores: []*Score{{}}, Missed: []string{}, Skipped: r.skipped(grades), Grades: grades}
	var names []string
	for _, rule := range r.all() {
		if rule.Alert == "" || slices.Contains(names, rule.Alert) {
			continue
		}
		names = append(names, rule.Alert)
		if len(grades) == 0 || slices.ContainsFunc(grades, func(g *Grade) bool { return g.evaluates(rule.Alert) }) {
			s.Scores = append(s.Scores, &Score{Alert: rule.Alert})
		} else {
			s.ungraded = append(s.ungraded, rule.Alert)
		}
	}
	longest := time.Duration(0)
	for _, g := range grades {
		s.Incidents += len(g.Incidents)
		for _, in := range g.Incidents {
			longest = max(longest, in.Length(), in.healed-in.From)
			if in.Harm != "" {
				s.Harmful++
				if len(in.Alarms) == 0 && g.evaluates("") {
					s.Missed = append(s.Missed, fmt.Sprintf("%s, seed %d, %s at %s, %s", g.Scenario, g.Seed, in.faults(), short(in.From), in.Harm))
				}
			}
		}
		for _, score := range s.Scores {
			score.add(g)
		}
	}
	for _, score := range s.Scores {
		slices.Sort(score.After)
		fired := func(g *Grade) bool {
			return slices.ContainsFunc(g.Alarms, func(a *Alarm) bool { return a.Alert == score.Alert })
		}
		if score.Alert != "" && !slices.ContainsFunc(grades, fired) {
			s.Silent = append(s.Silent, score.Alert)
			if longest > 0 && !slices.ContainsFunc(r.all(), func(r *rule) bool { return r.Alert == score.Alert && time.Duration(r.For) <= longest }) {
				s.Slow = append(s.Slow, score.Alert)
			}
		}
	}
	return s
}

// skipped returns the ignored documents, and the rules that some run has skipped.
func (r *Rules) skipped(grades []*Grade) []Unknown {
	if len(grades) == 0 || grades[0].choice == nil {
		return r.Unknown
	}
	list, listed := slices.Clone(r.ignored), map[*rule]bool{}
	for _, g := range grades {
		for i := 0; g.choice != nil && i < len(g.choice.skipped); i++ {
			if s := g.choice.skipped[i]; !listed[s.rule] {
				list, listed[s.rule] = append(list, s.Unknown), true
			}
		}
	}
	return list
}

// add adds the alarms of one run.
func (s *Score) add(g *Grade) {
	if !g.evaluates(s.Alert) {
		return
	}
	mine := func(a *Alarm) bool { return s.Alert == "" || s.Alert == a.Alert }
	for _, in := range g.Incidents {
		if in.Harm != "" {
			s.Of++
		}
		first := in.first(mine)
		switch {
		case first == nil:
		case in.Harm == "":
			s.Harmless++
		default:
			s.Detected++
			if first.Active >= in.From {
				s.After = append(s.After, first.Fired-in.From)
			}
		}
	}
	for _, a := range g.Alarms {
		if a.Incident == 0 && a.Harm == "" && mine(a) {
			s.False++
		}
	}
}

// first returns the first alarm for an incident that meets a condition, or else one that has fired since
// an earlier incident, or nil.
func (in *Incident) first(wanted func(*Alarm) bool) (old *Alarm) {
	for _, a := range in.Alarms {
		if wanted(a) && a.Active >= in.From {
			return a
		} else if wanted(a) {
			old = a
		}
	}
	return old
}

// WriteText writes the result of a single run, or the scores of many.
func (s *Summary) WriteText(out io.Writer) error {
	name := record.Count(s.Runs, "run")
	if len(s.Grades) == 1 {
		name = fmt.Sprintf("%s, seed %d", s.Grades[0].Scenario, s.Grades[0].Seed)
	}
	if len(s.Scores) == 1 && s.ungraded != nil {
		_, err := fmt.Fprintf(out, "%s: not graded, because all alerts are skipped: %s\n", name, strings.Join(s.ungraded, ", "))
		return err
	}
	all := s.Scores[0]
	fmt.Fprintf(out, "%s: %s, detected %d of the %d that harmed clients, %s\n", name, record.Count(s.Incidents, "incident"), all.Detected, all.Of, record.Count(all.False, "false alarm"))
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	if len(s.Grades) == 1 {
		s.Grades[0].write(w)
	} else {
		s.write(w)
	}
	if err := w.Flush(); err != nil {
		return err
	}
	gap := "\n"
	for _, list := range []struct {
		title string
		names []string
	}{{"never fired", s.Silent}, {`longer "for" than any incident`, s.Slow}, {"skipped", s.ungraded}} {
		if list.names != nil {
			fmt.Fprintf(out, "%s%s\n", gap, wrapped(list.title+":", list.names))
			gap = ""
		}
	}
	return nil
}

// wrapped returns a title and names with commas, in lines that fit on a screen.
func wrapped(title string, names []string) string {
	const width = 120
	lines := []string{title}
	for word := range strings.FieldsSeq(strings.Join(names, ", ")) {
		if last := &lines[len(lines)-1]; len(*last)+1+len(word) <= width {
			*last += " " + word
		} else {
			lines = append(lines, "  "+word)
		}
	}
	return strings.Join(lines, "\n")
}

// write writes the incidents and the alarms of one run.
func (g *Grade) write(out io.Writer) {
	for i, in := range g.Incidents {
		if i == 0 {
			fmt.Fprintln(out, "\nincident\tfaults\tclients\tfirst alert")
		}
		first := "none"
		if a := in.first(func(*Alarm) bool { return true }); a != nil && a.Active < in.From {
			first = a.Alert + ", still firing"
		} else if a != nil {
			first = fmt.Sprintf("%s after %s", a.Alert, short(a.Fired-in.From))
		}
		fmt.Fprintf(out, "%s - %s\t%s\t%s\t%s\n", short(in.From), short(in.To), in.faults(), cmp.Or(in.Harm, "not harmed"), first)
	}
	for i, a := range g.Alarms {
		if i == 0 {
			fmt.Fprintln(out, "\nfired\tresolved\tcause\talert")
		}
		if i == mostLines {
			fmt.Fprintf(out, "and %d more (--json lists all)\n", len(g.Alarms)-i)
			break
		}
		resolved, cause := "-", cmp.Or(a.Harm, "none: false alarm")
		if a.Resolved > 0 {
			resolved = short(a.Resolved)
		}
		if a.Incident > 0 {
			cause = g.Incidents[a.Incident-1].faults()
		}
		name := a.Alert
		for _, label := range slices.Sorted(maps.Keys(a.Labels)) {
			name += " " + label + "=" + a.Labels[label]
		}
		fmt.Fprintf(out, "%s\t%s\t%s\t%s\n", short(a.Fired), resolved, cause, name)
	}
}

// mostLines is the number of alarms that fit on a screen.
const mostLines = 40

// write writes the scores of all alerts, and what was missed.
func (s *Summary) write(out io.Writer) {
	fmt.Fprintln(out, "\nalert\tdetected\tmedian\tlongest\tharmless\tfalse")
	for _, score := range s.Scores {
		median, longest := "-", "-"
		if n := len(score.After); n > 0 {
			median, longest = short(score.After[(n-1)/2]), short(score.After[n-1])
		}
		fmt.Fprintf(out, "%s\t%d of %d\t%s\t%s\t%d\t%d\n", cmp.Or(score.Alert, "(any)"), score.Detected, score.Of, median, longest, score.Harmless, score.False)
	}
	const most = 5
	for i, text := range s.Missed {
		if i == 0 {
			fmt.Fprintln(out, "\nmissed")
		}
		if i == most {
			fmt.Fprintf(out, "  and %d more\n", len(s.Missed)-most)
			break
		}
		fmt.Fprintf(out, "  %s\n", text)
	}
}

// faults names the first faults.
func (in *Incident) faults() string {
	const most, longest = 2, 45
	var names []string
	for _, name := range in.Faults[:min(most, len(in.Faults))] {
		if len(name) > longest { // such as one with many targets
			name = name[:strings.LastIndex(name[:longest], " ")+1] + "..."
		}
		names = append(names, name)
	}
	if more := len(in.Faults) - most; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(names, ", "), more)
	}
	return strings.Join(names, ", ")
}

// short rounds a time for people.
func short(d time.Duration) string {
	if d < time.Minute {
		return fmt.Sprintf("%.2fs", d.Seconds())
	}
	text := d.Round(time.Second).String()
	if strings.HasSuffix(text, "m0s") {
		return strings.TrimSuffix(text, "0s")
	}
	return text
}

// Objectives are the ones of an incident that harms clients, unless the user gives others.
var Objectives = []string{"failed < 1%", "p(99) < 1s"}
