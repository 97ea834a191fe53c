package alerts

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/parser"
)

// plan is the expression of a rule in a form whose cost does not grow with the past.
//
// The engine counts samples for count_over_time and avg_over_time, but a sample of a long past stands for many. So these
// become sums. And it evaluates all steps of a subquery each time, so a long one becomes a series of its own.
type plan struct {
	text       string
	subqueries []*subquery // inner ones first
}

// subquery is the inner expression of a subquery. Times are in milliseconds.
type subquery struct {
	table      string // in the store
	text       string
	step, next int64
}

// Labels in the selectors of plans. Series do not have them.
const (
	countLabel = "__orrery_count__" // each sample is 1
	tableLabel = "__orrery_table__" // the series of a subquery
)

// newPlan plans a rule that is first evaluated for a time.
func (e *evaluation) newPlan(r *rule, first time.Duration) *plan {
	p := &plan{text: r.Expr}
	if expr, err := parser.ParseExpr(r.Expr); err == nil && r.window > 0 && e.hasPast { // a copy, because runs share the rule
		p.text = e.rewrite(p, expr, millis(first)).String()
	}
	return p
}

func (e *evaluation) rewrite(p *plan, expr parser.Expr, first int64) parser.Expr {
	switch x := expr.(type) {
	case *parser.AggregateExpr:
		x.Expr, x.Param = e.rewrite(p, x.Expr, first), e.rewrite(p, x.Param, first)
	case *parser.BinaryExpr:
		x.LHS, x.RHS = e.rewrite(p, x.LHS, first), e.rewrite(p, x.RHS, first)
	case *parser.ParenExpr:
		x.Expr = e.rewrite(p, x.Expr, first)
	case *parser.UnaryExpr:
		x.Expr = e.rewrite(p, x.Expr, first)
	case *parser.SubqueryExpr:
		x.Expr = e.rewrite(p, x.Expr, first)
		if step := cmp.Or(x.Step, e.every); isMovable(x) && x.Range/step > mostStepsInPlace {
			return e.move(p, x, step.Milliseconds(), first)
		}
	case *parser.Call:
		for i := range x.Args {
			x.Args[i] = e.rewrite(p, x.Args[i], first)
		}
		return asSums(x)
	}
	return expr
}

// mostStepsInPlace is the number of steps up to which the engine evaluates a subquery itself.
const mostStepsInPlace = 10

// isMovable reports whether a subquery reads only steps that lie before the evaluation.
func isMovable(q *parser.SubqueryExpr) bool {
	return q.Timestamp == nil && q.StartOrEnd == 0 && q.OriginalOffset >= 0
}

// move replaces a subquery by a selector of its results. Steps are multiples of their length, as in the engine.
func (e *evaluation) move(p *plan, x *parser.SubqueryExpr, step, first int64) parser.Expr {
	e.tables++
	q := &subquery{table: tableLabel + strconv.Itoa(e.tables), text: x.Expr.String(), step: step, next: (first + step - 1) / step * step}
	p.subqueries = append(p.subqueries, q)
	return &parser.MatrixSelector{Range: x.Range, VectorSelector: &parser.VectorSelector{
		OriginalOffset: x.OriginalOffset, LabelMatchers: []*labels.Matcher{labels.MustNewMatcher(labels.MatchEqual, tableLabel, q.table)},
	}}
}

// asSums replaces count_over_time and avg_over_time of a selector.
func asSums(call *parser.Call) parser.Expr {
	if call.Func.Name != "count_over_time" && call.Func.Name != "avg_over_time" {
		return call
	}
	values, ok := call.Args[0].(*parser.MatrixSelector)
	if !ok {
		return call
	}
	ones := *values.VectorSelector.(*parser.VectorSelector)
	ones.LabelMatchers = append(slices.Clip(ones.LabelMatchers), labels.MustNewMatcher(labels.MatchEqual, countLabel, "1"))
	sum := func(of parser.Expr) parser.Expr {
		return &parser.Call{Func: parser.Functions["sum_over_time"], Args: parser.Expressions{of}}
	}
	count := sum(&parser.MatrixSelector{Range: values.Range, VectorSelector: &ones})
	if call.Func.Name == "count_over_time" {
		return count
	}
	return &parser.ParenExpr{Expr: &parser.BinaryExpr{Op: parser.DIV, LHS: sum(values), RHS: count}}
}

// execute evaluates the steps of subqueries that are due, and then the expression of a rule.
func (e *evaluation) execute(r *rule, at time.Time) (promql.Vector, error) {
	p := e.plans[r]
	for _, q := range p.subqueries {
		for ; q.next <= at.UnixMilli(); q.next += q.step {
			found, err := e.query(e.ctx, q.text, time.UnixMilli(q.next))
			if err != nil {
				return nil, err
			}
			for _, s := range found {
				e.store.add(q.table, s.Metric, q.next, s.F)
			}
		}
	}
	return e.query(e.ctx, p.text, at)
}
