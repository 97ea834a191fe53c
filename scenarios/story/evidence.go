package story

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
)

// Evidence says which checks of a run held, with their chances to fail, and which were not tested.
// It returns a sentence for each of the two groups that is not empty.
func Evidence(report *scenarios.Report) []string {
	var sentences []string
	group := func(title string, verdict checker.Verdict) {
		var list []string
		for _, c := range report.Checks {
			if c.Verdict == verdict {
				list = append(list, fmt.Sprintf("%s (%s)", c.Check, cmp.Or(c.Evidence, "chances not counted")))
			}
		}
		if len(list) > 0 {
			sentences = append(sentences, title+": "+strings.Join(list, ", ")+".")
		}
	}
	group("Not tested", checker.NotTested)
	group("Passed", checker.OK)
	return sentences
}
