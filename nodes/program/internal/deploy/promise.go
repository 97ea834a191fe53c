package deploy

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/nodes/program/internal/installed"
	"github.com/orrery-sim/orrery/scenarios"
)

// Promise is a query that must return a certain number of rows: after each transaction, or at the end.
type Promise struct {
	Check, Claim string
	Server, SQL  string
	Rows         int
	Finally      bool

	node *yaml.Node // for errors
}

var notInCheck = regexp.MustCompile(`[^\pL\pN]+`)

// promises reads the field always or finally.
func (r *Reader) promises(n *yaml.Node, field string, d *Deployment) {
	var databases []string
	for _, in := range d.Installed {
		if in.Spec.Kind == installed.Postgres {
			databases = append(databases, in.Name)
		}
	}
	if len(databases) == 0 {
		if len(r.Errors) == 0 {
			r.Fail(n, "%s: SQL needs PostgreSQL, from a service in the field compose", field)
		}
		return
	}
	r.entries(n, field, "{no stock is negative: SELECT * FROM stock WHERE n < 0}", func(key, value *yaml.Node) {
		name := strings.Trim(notInCheck.ReplaceAllString(strings.ToLower(key.Value), "-"), "-")
		p := &Promise{Check: name, Claim: field + ": " + key.Value, Finally: field == "finally", node: key}
		fields := map[string]*yaml.Node{databases[0]: value}
		if value.Kind == yaml.MappingNode || len(databases) > 1 {
			fields = r.Fields(value, "a promise", append(slices.Clip(databases), "rows")...)
		}
		if rows := fields["rows"]; rows != nil && (rows.Decode(&p.Rows) != nil || p.Rows < 0) {
			r.Fail(rows, "rows: expected the number of rows that the query must return")
		}
		asked := slices.DeleteFunc(slices.Clone(databases), func(name string) bool { return fields[name] == nil })
		if len(asked) != 1 {
			r.Fail(value, "%s: expected one query, as in {%s: SELECT ..., rows: 0}", field, databases[0])
			return
		}
		p.Server, p.SQL = asked[0], strings.TrimRight(r.text(fields[asked[0]], field, "a query"), "; \n")
		d.Promises = append(d.Promises, p)
	})
}

// AddPromises gives a system one check for each promise. It must have all its other checks.
func (r *Reader) AddPromises(d *Deployment, s *scenarios.System) {
	for _, p := range d.Promises {
		if p.Check == "" || slices.Contains(s.CheckNames(), p.Check) {
			r.Fail(p.node, "%s is already the name of a check: expected a claim such as \"no stock is negative\"", cmp.Or(p.Check, `""`))
		}
		s.Checks = append(s.Checks, scenarios.Check{
			Name: p.Check, Claim: p.Claim, AtEnd: p.Finally, Chance: "change of its tables", Required: true,
			Watch: func(run *scenarios.Run) { runningIn(run.Cluster).audit(run, p) },
			Judge: func(run *scenarios.Run) scenarios.Result { return runningIn(run.Cluster).verdict(p) },
		})
	}
}
