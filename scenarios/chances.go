package scenarios

import (
	"fmt"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/base/words"
)

// Counted returns the result with its chances to fail, for a Judge that counts them while it judges.
// Chance describes one of them, as [Check.Chance] does.
func (res Result) Counted(n int, chance string) Result {
	if n < 0 || chance == "" {
		panic(fmt.Sprintf("scenarios: Counted(%d, %q), expected a number and a noun such as \"reply\"", n, chance))
	}
	res.Chances, res.Evidence = &n, chancesText(n, chance)
	return res
}

// afterNoun are the words that can follow the noun in [Check.Chance].
var afterNoun = strings.Fields("about after at before between by during for from in of on since that to under while whose with")

// chancesText returns a text such as "no reply to a retry" or "1,204 replies to a retry".
func chancesText(n int, chance string) string {
	if n == 0 {
		return "no " + chance
	}
	parts := strings.Split(chance, " ")
	noun := 0
	for noun+1 < len(parts) && !slices.Contains(afterNoun, parts[noun+1]) {
		noun++
	}
	parts[noun] = words.Noun(n, parts[noun])
	return words.Grouped(n) + " " + strings.Join(parts, " ")
}

// weigh adds the chances of a check to its result. Without a chance, ok becomes not tested.
func (r *Run) weigh(c *Check, res *Result, inWorld int) {
	if c.Required {
		inWorld -= r.atStart[c.Name]
	}
	switch {
	case res.Chances != nil:
	case c.Count != nil:
		*res = res.Counted(c.Count(r), c.chance())
	case c.Chance != "" || inWorld > 0:
		*res = res.Counted(inWorld, c.chance())
	}
	if res.Chances == nil || *res.Chances > 0 {
		return
	}
	if res.Verdict == checker.Violated { // in a way that it does not count, such as a value that nobody wrote
		res.Chances, res.Evidence = nil, ""
		return
	}
	if res.Verdict == checker.OK {
		res.Verdict, res.Reason = checker.NotTested, res.Evidence
		s := r.Scenario
		res.unlisted = c.Applies != nil && !c.Applies(r) && slices.Equal(s.Checks, s.defaultChecks())
	}
}

func (c *Check) chance() string {
	if c.Chance == "" {
		return "chance to fail"
	}
	return c.Chance
}

// listed returns the results without those of checks that do not apply.
func listed(results []Result) []Result {
	return slices.DeleteFunc(slices.Clone(results), func(res Result) bool { return res.unlisted })
}

// writeVerdicts writes a line for each check, with its evidence.
func (r *Report) writeVerdicts(b *strings.Builder) {
	verdicts, names := len(checker.Violated.String()), 0
	for _, c := range r.Checks {
		verdicts, names = max(verdicts, len(c.Verdict.String())), max(names, len(c.Check))
	}
	for _, c := range r.Checks {
		text := c.Claim
		switch {
		case c.Evidence != "":
			text += " (" + c.Evidence + ")"
		case c.Verdict == checker.OK:
			text += " (chances not counted)"
		}
		fmt.Fprintf(b, "  %-*s  %-*s  %s\n", verdicts, c.Verdict, names, c.Check, text)
	}
	if len(r.Checks) == 0 {
		b.WriteString("  none\n")
	}
}

// ChecksWith returns the names of the checks that have a verdict.
func (r *Report) ChecksWith(v checker.Verdict) []string {
	var names []string
	for _, c := range r.Checks {
		if c.Verdict == v {
			names = append(names, c.Check)
		}
	}
	return names
}
