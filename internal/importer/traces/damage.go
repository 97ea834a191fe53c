package traces

import (
	"fmt"
	"regexp"
	"strings"
)

// flaw is a way in which a trace can be broken. Its text follows the number of such traces.
type flaw int

const (
	badSpan flaw = iota
	repeatedSpan
	orphan
	circular
	flaws
)

var flawTexts = [flaws]string{
	badSpan:      "with a span that lacks its ID, service or times, which was skipped",
	repeatedSpan: "with the same span twice, which was counted once",
	orphan:       "with a span whose parent is missing, so that a call is unknown",
	circular:     "with spans that are their own ancestors, which were skipped",
}

// damage lists the broken traces for each flaw.
type damage [flaws][]int32

// note marks a trace. The flaws of one trace must be noted together.
func (d *damage) note(f flaw, trace int32) {
	if list := d[f]; len(list) == 0 || list[len(list)-1] != trace {
		d[f] = append(list, trace)
	}
}

var plainID = regexp.MustCompile(`^[0-9A-Za-z+/=]{1,32}$`)

// report counts the broken traces, and names the first ones.
func (d *damage) report(ids []string) (lines []string) {
	const named = 3
	for f, list := range d {
		var names []string
		for _, trace := range list[:min(len(list), named)] {
			if plainID.MatchString(ids[trace]) {
				names = append(names, ids[trace])
			}
		}
		if len(list) == 0 {
			continue
		}
		line := fmt.Sprintf("%d of %d traces %s", len(list), len(ids), flawTexts[f])
		if len(names) > 0 {
			line += ", such as " + strings.Join(names, ", ")
		}
		lines = append(lines, line)
	}
	return lines
}
