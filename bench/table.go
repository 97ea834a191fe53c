package main

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"text/tabwriter"
)

const legend = `
Medians per message (W1, W2) or wake-up (W3), on one CPU (GOMAXPROCS=1). The ratio compares the CPU time with that of
orrery in the same round: median, lowest and highest.
`

// print writes the table of times.
func (r results) print(out io.Writer) error {
	t := tabwriter.NewWriter(out, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(t, "workload\tpeer\tCPU ns\tallocs\tbytes\tevents\tratio\tlow\thigh\ttarget\t\t")
	for _, l := range workloads {
		ours := r[peers[0].name+"/"+l.name]
		if len(ours) == 0 {
			continue
		}
		for _, p := range peers {
			r.row(t, &l, p.name, ours)
		}
	}
	if err := t.Flush(); err != nil {
		return err
	}
	_, err := io.WriteString(out, legend)
	return err
}

// row writes the line of one peer and workload.
func (r results) row(t io.Writer, l *workload, name string, ours []sample) {
	these := r[name+"/"+l.name]
	if len(these) == 0 {
		return // interrupted before its first round
	}
	title := ""
	if name == peers[0].name {
		title = l.name
	}
	fmt.Fprintf(t, "%s\t%s\t%.0f\t%.3f\t%.1f\t", title, name,
		median(these, (*sample).nanos), median(these, (*sample).allocs), median(these, (*sample).bytes))
	if name == peers[0].name {
		fmt.Fprintf(t, "%.2f\t\t\t\t\t\t\n", median(these, (*sample).events))
		return
	}
	of := ratios(ours, these)
	fmt.Fprintf(t, "\t%.1f\t%.1f\t%.1f\t", medianOf(of), slices.Min(of), slices.Max(of))
	if target, ok := l.targets[name]; ok {
		fmt.Fprintf(t, "%.1f\t%s\t\n", target, verdict(medianOf(of), target))
	} else {
		fmt.Fprint(t, "\t\t\n")
	}
}

func verdict(ratio, target float64) string {
	if ratio >= target {
		return "met"
	}
	return "missed"
}

// printInstructions writes the table of instructions, given by "peer/workload".
func printInstructions(out io.Writer, found map[string]float64) error {
	t := tabwriter.NewWriter(out, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(t, "workload\tpeer\tinstructions\tratio\t")
	for _, l := range workloads {
		title := l.name
		ours := found[peers[0].name+"/"+l.name]
		for _, p := range peers {
			n := found[p.name+"/"+l.name]
			fmt.Fprintf(t, "%s\t%s\t%.0f\t%.1f\t\n", title, p.name, n, n/ours)
			title = ""
		}
	}
	if err := t.Flush(); err != nil {
		return err
	}
	_, err := io.WriteString(out, "\nPer message (W1, W2) or wake-up (W3).\n")
	return err
}

// ratios returns theirs/ours in CPU time, round by round. After an interrupt, the last
// round can have only ours.
func ratios(ours, theirs []sample) []float64 {
	of := make([]float64, min(len(ours), len(theirs)))
	for i := range of {
		of[i] = theirs[i].nanos() / ours[i].nanos()
	}
	return of
}

func median(s []sample, of func(*sample) float64) float64 {
	values := make([]float64, len(s))
	for i := range s {
		values[i] = of(&s[i])
	}
	return medianOf(values)
}

// medianOf returns the median of the values, or the mean of the middle two if their number
// is even.
func medianOf(values []float64) float64 {
	sorted := slices.SortedFunc(slices.Values(values), cmp.Compare[float64])
	n := len(sorted)
	return (sorted[(n-1)/2] + sorted[n/2]) / 2
}
