package compare

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/orrery-sim/orrery/internal/base/words"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// Table is the result of a comparison.
type Table struct {
	Scenarios []string     `json:"scenarios"`
	Mutant    string       `json:"mutant,omitempty"` // of all columns
	From      uint64       `json:"from"`
	To        uint64       `json:"to"`
	Varies    []Difference `json:"varies"`  // between the columns
	Summary   string       `json:"summary"` // what the numbers mean, in a few sentences; "" if there is only one column
	Columns   []Column     `json:"columns"`
	formerTable

	Workloads    []string                 `json:"workloads"`              // of the Scenarios, in the same order
	Replacements []*scenarios.Replacement `json:"replacements,omitempty"` // older versions of built-in scenarios that ran instead of the current versions
	Notes        []string                 `json:"notes,omitempty"`        // what does not run, and faults without any effect

	caveat  string // what else can explain a difference
	rows    []Row
	columns []*column // to continue with
}

// Difference is a setting that differs between the columns.
type Difference struct {
	Name string `json:"name"` // such as reads
	Help string `json:"help,omitempty"`
}

// Column holds the results of all runs of one variant.
type Column struct {
	Values    []string           `json:"values"` // of the settings that vary
	Runs      int                `json:"runs"`
	Outcomes  map[string]int     `json:"outcomes"`                // number of runs
	Failed    map[string]int     `json:"failed_checks,omitempty"` // number of runs
	Numbers   map[string]float64 `json:"numbers"`                 // by row; times are in nanoseconds, shares from 0 to 1
	Reproduce string             `json:"reproduce,omitempty"`     // repeats the lowest seed that failed, else the lowest untested one
	formerColumn

	samples []*sample // sorted by seed
}

// failures counts the runs that failed. A run that was not tested neither passes nor fails.
func (c *Column) failures() int {
	return c.Runs - c.Outcomes[sim.OK.String()] - c.Outcomes[scenarios.NotTested]
}

// Seeds returns the results of all runs, sorted by seed.
func (c *Column) Seeds() []scenarios.Seed {
	var list []scenarios.Seed
	for _, s := range c.samples {
		list = append(list, s.result)
	}
	return list
}

// Row is a row of the table: a number that every run has. Its value in a column is the mean of all runs,
// except for percentiles, which are those of all operations, and maxima.
type Row struct {
	Name string
	Help string
	Unit string // as in [scenarios.Measure]

	greatest bool   // the greatest number of any run counts
	own      bool   // it is a measure of the system
	op       string // for latencies: the kind of operation
	percent  int
}

// okay is the number behind the verdicts: the share of runs that ended with ok.
const okay = "ok"

// kinds is the maximum number of kinds of operations with latencies of their own.
const kinds = 3

func (q *queue) table() *Table {
	t := &Table{From: q.From, To: q.To, Varies: q.varies, columns: q.columns}
	for i, c := range q.columns {
		v := &q.Variants[i]
		if name := v.Scenario.FullName(); !slices.Contains(t.Scenarios, name) {
			t.Scenarios = append(t.Scenarios, name)
			t.Workloads = append(t.Workloads, v.Options.Extend(v.Scenario).WorkloadText())
		}
		if r := v.Scenario.Replacement(); r != nil && !slices.Contains(t.Replacements, r) {
			t.Replacements = append(t.Replacements, r)
		}
		t.Mutant = v.Options.Mutant
		t.Columns = append(t.Columns, c.finish())
	}
	if slices.ContainsFunc(t.Varies, func(d Difference) bool { return d.Name == "mutant" }) {
		t.Mutant = ""
	}
	one := q.Variants[0].Scenario
	if slices.ContainsFunc(q.Variants, func(v Variant) bool { return v.Scenario.Workload.Summary() != one.Workload.Summary() }) {
		t.caveat = "The workloads differ, too."
	} else if slices.ContainsFunc(q.Variants, isDense) {
		t.caveat = "A dense storm can draw other faults and settings for each column."
	}
	t.Notes = t.findNotes(q.Variants)
	t.setFormer(one)
	t.rows = t.findRows()
	t.Summary = t.summarize()
	return t
}

// findRows returns the rows that any run has. A row that the first run lacks follows the row before it.
func (t *Table) findRows() []Row {
	rows := []Row{{Name: okay, Help: "runs without a violation", Unit: scenarios.UnitShare}}
	known := map[string]bool{}
	ops := 0
	for _, c := range t.Columns {
		for _, s := range c.samples {
			before := okay
			for _, r := range s.rows {
				if !known[r.Name] {
					known[r.Name] = true
					at := slices.IndexFunc(rows, func(o Row) bool { return o.Name == before })
					rows = slices.Insert(rows, at+1, r)
					if r.percent == percentiles[0] {
						ops++
					}
				}
				before = r.Name
			}
		}
	}
	return slices.DeleteFunc(rows, func(r Row) bool {
		each := r.percent > 0 && r.op != all
		return each && ops > kinds+1 || r.op == all && ops <= kinds+1
	})
}

// Label returns what sets a column apart, such as "reads=lease".
func (t *Table) Label(column int) string { return strings.Join(t.labels(column), " ") }

// Only returns the table with some of its columns, and the summary of these.
func (t *Table) Only(columns ...int) *Table {
	part := *t
	part.Columns = nil
	for _, i := range columns {
		part.Columns = append(part.Columns, t.Columns[i])
	}
	part.Summary = part.summarize()
	return &part
}

func (t *Table) labels(column int) []string {
	var list []string
	for i, value := range t.Columns[column].Values {
		if name := t.Varies[i].Name; name != "scenario" && name != "run" {
			value = t.short(name) + "=" + value
		}
		list = append(list, value)
	}
	return list
}

// short returns the last part of a knob such as services.cart.replicas, if no other knob has the same.
func (t *Table) short(knob string) string {
	last := func(name string) string { return name[strings.LastIndex(name, ".")+1:] }
	same := 0
	for _, d := range t.Varies {
		if last(d.Name) == last(knob) {
			same++
		}
	}
	if same > 1 {
		return knob
	}
	return last(knob)
}

// Text returns a cell for people.
func (t *Table) Text(r Row, column int) string {
	c := &t.Columns[column]
	v, ok := c.Numbers[r.Name]
	switch {
	case r.Name == okay:
		return c.verdict()
	case !ok:
		return ""
	case v == 0 && r.Unit == scenarios.UnitTime:
		return "-"
	case r.Unit == scenarios.UnitTime || r.Unit == scenarios.UnitShare:
		return scenarios.Measure{Value: v, Unit: r.Unit}.Text()
	}
	return plain(v)
}

// plain renders a number with three digits, or as a whole number.
func plain(v float64) string {
	const whole = 100
	if v >= whole {
		return strconv.FormatFloat(v, 'f', 0, 64)
	}
	return strconv.FormatFloat(v, 'g', 3, 64)
}

// verdict says how the runs ended: "ok", or "3 of 20 violated".
func (c *Column) verdict() string {
	names := slices.Sorted(maps.Keys(c.Outcomes))
	bad := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return name == sim.OK.String() })
	switch {
	case len(names) == 0:
		return ""
	case len(names) == 1:
		return names[0]
	case len(bad) == 1:
		return fmt.Sprintf("%d of %d %s", c.Outcomes[bad[0]], c.Runs, bad[0])
	}
	return fmt.Sprintf("%d of %d failed", c.failures(), c.Runs)
}

// WriteJSON writes everything as one JSON object.
func (t *Table) WriteJSON(out io.Writer) error {
	e := json.NewEncoder(out)
	e.SetIndent("", "  ")
	return e.Encode(t)
}

// WriteCSV writes a line for each column, with its settings and all numbers. Times are in nanoseconds,
// and shares from 0 to 1. If an earlier file has run for all columns, a last cell names it.
func (t *Table) WriteCSV(out io.Writer) error {
	w := csv.NewWriter(out)
	var head []string
	for _, d := range t.Varies {
		head = append(head, d.Name)
	}
	head = append(head, "runs")
	for _, r := range t.rows {
		head = append(head, r.Name)
	}
	var file []string
	if len(t.Replacements) > 0 && len(t.Scenarios) == 1 { // several scenarios are among the settings
		head, file = append(head, "file"), t.Scenarios
	}
	if err := w.Write(head); err != nil {
		return err
	}
	for _, c := range t.Columns {
		line := append(slices.Clone(c.Values), strconv.Itoa(c.Runs))
		for _, r := range t.rows {
			cell := ""
			if v, ok := c.Numbers[r.Name]; ok {
				cell = strconv.FormatFloat(v, 'g', -1, 64)
			}
			line = append(line, cell)
		}
		if err := w.Write(append(line, file...)); err != nil {
			return err
		}
	}
	w.Flush()
	return w.Error()
}

// Panel is one row of the table, for a bar chart.
type Panel struct {
	Name   string
	Values []float64 // one per column
	Texts  []string  // the same for people
}

// Panels returns the rows of the table that are not all zero.
func (t *Table) Panels() []Panel {
	var list []Panel
	for _, r := range t.Rows() {
		p := Panel{Name: r.Title()}
		for i, c := range t.Columns {
			p.Values = append(p.Values, c.Numbers[r.Name])
			p.Texts = append(p.Texts, t.Text(r, i))
		}
		if slices.ContainsFunc(p.Values, func(v float64) bool { return v != 0 }) {
			list = append(list, p)
		}
	}
	return list
}

// Title returns the name of the row for people.
func (r Row) Title() string {
	if r.Name == okay {
		return "verdict"
	}
	return strings.ReplaceAll(r.Name, "-", " ")
}

// Rows returns the rows for people. It leaves out what is 0 in all columns, and measures of a
// system that do not differ or that another system lacks.
func (t *Table) Rows() []Row {
	return slices.DeleteFunc(slices.Clone(t.rows), func(r Row) bool {
		same, zero, every := true, true, true
		for i, c := range t.Columns {
			v, ok := c.Numbers[r.Name]
			same, zero, every = same && t.Text(r, i) == t.Text(r, 0), zero && v == 0, every && ok
		}
		important := slices.Contains([]string{okay, staleReads, lostWrites}, r.Name)
		return r.own && !every || same && (r.own && len(t.Columns) > 1 || zero && !important)
	})
}

// lines returns the table as text, with as many columns as fit into a width, from a first one. It also
// returns the index of the next column.
func (t *Table) lines(first, width int) (lines []string, next int) {
	const gap = 2
	rows := t.Rows()
	names := 0
	for _, r := range rows {
		names = max(names, utf8.RuneCountInString(r.Title()))
	}
	lines = make([]string, len(t.Varies)+len(rows))
	for i := range t.Varies {
		lines[i] = strings.Repeat(" ", names)
	}
	for i, r := range rows {
		lines[len(t.Varies)+i] = fmt.Sprintf("%-*s", names, r.Title())
	}
	left := width - names
	for next = first; next < len(t.Columns); next++ {
		cells := t.labels(next)
		for _, r := range rows {
			cells = append(cells, t.Text(r, next))
		}
		wide := 0
		for _, cell := range cells {
			wide = max(wide, utf8.RuneCountInString(cell))
		}
		if left -= wide + gap; left < 0 && next > first {
			break
		}
		for i, cell := range cells {
			lines[i] += strings.Repeat(" ", gap+wide-utf8.RuneCountInString(cell)) + cell
		}
	}
	for i := range lines {
		lines[i] = strings.TrimRight(lines[i], " ")
	}
	return lines, next
}

// WriteText writes the table for people. If it is wider than width characters, it is split into
// blocks.
func (t *Table) WriteText(out io.Writer, width int) error {
	var b strings.Builder
	fmt.Fprintf(&b, "%s", strings.Join(t.Scenarios, ", "))
	if t.Mutant != "" {
		fmt.Fprintf(&b, ", mutant %s", t.Mutant)
	}
	b.WriteString(", " + t.seeds() + "\n")
	for _, r := range t.Replacements {
		b.WriteString(strings.Join(words.Wrap("note: "+r.String(), width), "\n") + "\n")
	}
	for _, note := range t.Notes {
		b.WriteString(strings.Join(words.Wrap("note: "+note, width), "\n") + "\n")
	}
	if t.Summary != "" {
		b.WriteString("\n" + strings.Join(words.Wrap(t.Summary, width), "\n") + "\n")
	}
	for next := 0; next < len(t.Columns); {
		var lines []string
		lines, next = t.lines(next, width)
		b.WriteString("\n" + strings.Join(lines, "\n") + "\n")
	}
	names := 0
	var notes []Difference
	for _, d := range t.Varies {
		if d.Help != "" {
			notes = append(notes, d)
		}
	}
	for _, r := range t.Rows() {
		if r.own {
			notes = append(notes, Difference{r.Title(), r.Help})
		}
	}
	for _, n := range notes {
		names = max(names, utf8.RuneCountInString(n.Name))
	}
	for i, n := range notes {
		if i == 0 {
			b.WriteByte('\n')
		}
		lines := words.Wrap(n.Help, width-names-2)
		fmt.Fprintf(&b, "%-*s  %s\n", names, n.Name, strings.Join(lines, "\n"+strings.Repeat(" ", names+2)))
	}
	for i, c := range t.Columns {
		if c.Reproduce == "" {
			continue
		}
		ending := "fails"
		if c.failures() == 0 {
			ending = "is not tested"
		}
		fmt.Fprintf(&b, "\nfirst seed that %s with %s:\n  %s\n", ending, t.Label(i), c.Reproduce)
	}
	_, err := io.WriteString(out, b.String())
	return err
}

// seeds says which seeds each column has run.
func (t *Table) seeds() string {
	n := uint64(t.Columns[0].Runs)
	switch asked := t.To - t.From + 1; {
	case n < asked:
		return fmt.Sprintf("stopped after %d of %d seeds", n, asked)
	case n == 1:
		return fmt.Sprintf("seed %d", t.From)
	}
	return fmt.Sprintf("seeds %d-%d", t.From, t.To)
}
