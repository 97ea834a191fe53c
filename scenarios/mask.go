package scenarios

import (
	"slices"

	"github.com/orrery-sim/orrery/internal/base/exchange"
	"github.com/orrery-sim/orrery/internal/base/secret"
)

// namingFields are the fields of a report with names, by which code finds its parts. No program can put a secret into them.
var namingFields = []string{
	"Scenario", "System", "Mutant", "Status", "Expected", "MustFail", "Hash", "Check", "Name", "Who", "Node", "Nodes", "Client", "Op",
}

// mask hides the secrets of a system in all texts of the report, see [System.Mask]. The operations are masked already.
func (r *Report) mask(mask func(string) string) {
	if mask == nil {
		return
	}
	command, knobs := r.Command, r.Knobs // they have only what the user has typed
	*r = secret.In(*r, mask, namingFields...)
	r.Command, r.Knobs = command, secret.In(knobs, secret.Passwords)
	for i := range r.Checks {
		r.Checks[i].Mentions = maskAnswers(r.Checks[i].Mentions, mask)
	}
	r.doubt = mask(r.doubt)
	r.results = secret.In(r.results, mask, namingFields...)
	r.breaches = secret.In(r.breaches, mask, namingFields...)
	r.remarks.list = secret.In(r.remarks.list, mask, namingFields...)
	r.remarks.point = secret.In(r.remarks.point, mask, namingFields...)
}

// maskAnswers hides the secrets in the values of a verdict that stories quote. JSON does not show them, so [secret.In] passes over them.
func maskAnswers(mentions []any, mask func(string) string) []any {
	mentions = slices.Clone(mentions)
	for i, v := range mentions {
		if w, ok := v.(exchange.Wrong); ok {
			mentions[i] = w.Masked(mask)
		}
	}
	return mentions
}
