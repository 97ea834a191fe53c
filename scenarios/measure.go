package scenarios

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Measure is a number that a system reports about a run, such as the number of lost writes.
// Latency and availability are in the phases of the report.
type Measure struct {
	Name  string  `json:"name"` // words joined by hyphens, such as lost-writes
	Help  string  `json:"help"` // what it counts, in one line
	Value float64 `json:"value"`
	Unit  string  `json:"unit,omitempty"` // UnitTime, UnitShare, the things counted, or ""
}

// Units with a special format.
const (
	UnitTime  = "ns"    // virtual nanoseconds
	UnitShare = "share" // from 0 to 1
)

// TimeMeasure is a measure of virtual time.
func TimeMeasure(name, help string, d time.Duration) Measure {
	return Measure{Name: name, Help: help, Value: float64(d), Unit: UnitTime}
}

// Text returns the value for people: 12.3ms, 4.1% or 17 writes.
func (m Measure) Text() string {
	switch m.Unit {
	case UnitTime:
		return short(time.Duration(m.Value))
	case UnitShare:
		return fmt.Sprintf("%.3g%%", float64(100*m.Value))
	}
	return strings.TrimSpace(strconv.FormatFloat(m.Value, 'g', 6, 64) + " " + m.Unit)
}

// totals are the measures that every system has, if its operations allow them.
var totals = []struct {
	Measure
	of func(r *Report) (value float64, known bool)
}{
	{Measure{Name: "messages-per-operation", Help: "messages sent, divided by operations"}, func(r *Report) (float64, bool) {
		return float64(r.Messages) / float64(len(r.history.Ops)), len(r.history.Ops) > 0
	}},
	{Measure{Name: "fsyncs-per-operation", Help: "syncs of all disks, divided by operations"}, func(r *Report) (float64, bool) {
		return float64(r.Syncs) / float64(len(r.history.Ops)), len(r.history.Ops) > 0
	}},
	{Measure{Name: "longest-outage", Help: "longest time in which operations failed and none succeeded", Unit: UnitTime}, func(r *Report) (float64, bool) {
		return float64(r.Longest), true
	}},
	{Measure{Name: "max-latency", Help: "longest time that a successful operation took", Unit: UnitTime}, func(r *Report) (float64, bool) {
		longest := time.Duration(0)
		for _, p := range r.Phases {
			longest = max(longest, p.Max)
		}
		return float64(longest), longest > 0
	}},
	{Measure{Name: "stale-reads", Help: "reads that returned an overwritten value", Unit: UnitShare}, func(r *Report) (float64, bool) {
		if s := r.Staleness(); s != nil {
			return float64(s.Stale) / float64(s.Reads), true
		}
		return 0, false
	}},
	{Measure{Name: "oldest-stale-read", Help: "longest time since the value of a read had been overwritten", Unit: UnitTime}, func(r *Report) (float64, bool) {
		if s := r.Staleness(); s != nil {
			return float64(s.Oldest), true
		}
		return 0, false
	}},
	{Measure{Name: "lost-writes", Help: "acknowledged writes that are gone at the end of a run"}, func(r *Report) (float64, bool) {
		if r.Lost != nil {
			return float64(*r.Lost), true
		}
		return 0, false
	}},
}

// Totals returns the measures that every system has. It leaves out those that the operations of the run do
// not allow, such as stale reads if no client read a register.
func (r *Report) Totals() []Measure {
	var list []Measure
	for _, t := range totals {
		if value, known := t.of(r); known {
			m := t.Measure
			m.Value = value
			list = append(list, m)
		}
	}
	return list
}

// Service has measures of one service of a system. All services have the same measures in the same
// order.
type Service struct {
	Name     string    `json:"name"`
	Measures []Measure `json:"measures"`
}

// writeServices writes a line for each service. It leaves out measures that are 0 for all of them.
func (r *Report) writeServices(b *strings.Builder) {
	if len(r.Services) == 0 {
		return
	}
	width := len("service")
	for _, s := range r.Services {
		width = max(width, len(s.Name))
	}
	fmt.Fprintf(b, "\n%-*s", width, "service")
	var shown []int
	for i, m := range r.Services[0].Measures {
		if slices.ContainsFunc(r.Services, func(s Service) bool { return s.Measures[i].Value != 0 }) {
			shown = append(shown, i)
			fmt.Fprintf(b, " %*s", max(len(m.Name), cell), m.Name)
		}
	}
	b.WriteByte('\n')
	for _, s := range r.Services {
		fmt.Fprintf(b, "%-*s", width, s.Name)
		for _, i := range shown {
			m, text := s.Measures[i], "-"
			if m.Value != 0 {
				text = m.Text()
			}
			fmt.Fprintf(b, " %*s", max(len(m.Name), cell), text)
		}
		b.WriteByte('\n')
	}
}

const cell = 6 // the least width of a column

func (r *Report) writeMeasures(b *strings.Builder) {
	if len(r.Measures) == 0 {
		return
	}
	b.WriteString("\nmeasures of the system\n")
	for _, m := range r.Measures {
		fmt.Fprintf(b, "  %12s  %-24s %s\n", m.Text(), m.Name, m.Help)
	}
}
