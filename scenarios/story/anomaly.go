package story

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
)

var (
	transactionName = regexp.MustCompile(`\bT\d+\b`)
	commonName      = regexp.MustCompile(`\((.*)\)`) // of an anomaly, beside Adya's
)

// anomaly tells what is wrong with the results of some transactions, if the check has found an anomaly.
func (t *telling) anomaly(c *scenarios.Result) {
	if c.History == nil || c.History.Violation == nil || c.History.Violation.Anomaly == "" {
		return
	}
	v := c.History.Violation
	name := v.Anomaly
	if common := commonName.FindStringSubmatch(name); common != nil {
		name = common[1]
	}
	if len(v.Cycle) == 0 {
		t.conclude(101, c.Event, "%s: %s.", name, t.withClients(strings.TrimPrefix(v.Why, v.Anomaly+": "), v))
		return
	}
	has := func(kind string) bool {
		return slices.ContainsFunc(v.Cycle, func(d checker.Dependency) bool { return d.Kind == kind })
	}
	order := "No order"
	switch {
	case has("real time"):
		order += " that agrees with real time"
	case has("session"):
		order += " that keeps each client's own order"
	}
	t.conclude(101, c.Event, "%s explains the results of %d transactions: %s.", order, 1+len(v.Contradicts), name)
}

// withClients returns a text that names transactions by their clients instead of their numbers.
func (t *telling) withClients(text string, v *checker.Violation) string {
	involved := append([]checker.Involved{v.Op}, v.Contradicts...)
	return transactionName.ReplaceAllStringFunc(text, func(name string) string {
		for _, x := range involved {
			if name == "T"+strconv.Itoa(x.Index) {
				return "a transaction of " + t.named([]checker.Operation{x.Operation})[0].Client
			}
		}
		return "another transaction"
	})
}
