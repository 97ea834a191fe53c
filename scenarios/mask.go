package scenarios

import (
	"slices"

	"github.com/orrery-sim/orrery/internal/base/exchange"
	"github.com/orrery-sim/orrery/internal/base/secret"
	"github.com/orrery-sim/orrery/internal/base/statement"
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
		r.Checks[i].Mentions = maskMentions(r.Checks[i].Mentions, mask)
	}
	r.doubt = mask(r.doubt)
	r.results = secret.In(r.results, mask, namingFields...)
	r.breaches = secret.In(r.breaches, mask, namingFields...)
	r.remarks.list = secret.In(r.remarks.list, mask, namingFields...)
	r.remarks.point = secret.In(r.remarks.point, mask, namingFields...)
}

// maskMentions hides the secrets in the answers and rows of a verdict, which stories quote. [secret.In] skips the field Mentions,
// because JSON does not show it.
func maskMentions(mentions []any, mask func(string) string) []any {
	mentions = slices.Clone(mentions)
	for i, v := range mentions {
		switch v := v.(type) {
		case exchange.Wrong:
			mentions[i] = v.Masked(mask)
		case statement.Row:
			mentions[i] = secret.In(v, mask, "Server", "Client")
		}
	}
	return mentions
}
