package importer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/sim/record"
)

// summary returns the lines with which a run of the draft begins: the calls, the parts of a Compose project that are
// missing, and the number of things left out.
func (d *draft) summary() []string {
	const most = 8
	var callers []string
	for _, u := range d.units {
		var callees []string
		for _, w := range u.all() {
			for _, s := range slices.Concat(w.to, w.mirror) {
				if !slices.Contains(callees, s.unit.name) {
					callees = append(callees, s.unit.name)
				}
			}
		}
		if len(callees) > 0 && u.is == "" && u.load == "" {
			callers = append(callers, u.name+" -> "+strings.Join(callees, ", "))
		}
	}
	var lines []string
	switch {
	case len(callers) > most:
		lines = []string{fmt.Sprintf("Calls: %s; and those of %d more services.", strings.Join(callers[:most], "; "), len(callers)-most)}
	case len(callers) > 0:
		lines = []string{"Calls: " + strings.Join(callers, "; ") + "."}
	case len(d.units) > 1:
		lines = []string{"No call was found, so failures cannot spread in this model. Import traces together with these files."}
	}
	if len(callers) > 0 && d.onlyProxiesCall() {
		lines = append(lines, "No call was found behind the proxy, so failures cannot spread there. Import traces together with these files.")
	}
	return slices.Concat(lines, d.unlike, d.leftSummary())
}

func (d *draft) leftSummary() []string {
	if n := len(d.left) + len(d.others); n > 0 {
		return []string{fmt.Sprintf("Left out: %s, which the draft of orrery import lists at its end.", record.Count(n, "thing"))}
	}
	return nil
}

// showsField returns the field shows of a draft.
func showsField(lines []string) string { return "shows: |-\n  " + strings.Join(lines, "\n  ") + "\n" }
