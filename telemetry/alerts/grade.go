package alerts

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim/record"
	"github.com/orrery-sim/orrery/telemetry"
	"github.com/orrery-sim/orrery/telemetry/metrics"
)

// Incident is a time during which faults were active, or clients still suffered from them.
type Incident struct {
	scenarios.Period
	Faults []string `json:"faults"`
	Harm   string   `json:"harm,omitempty"` // how clients fared, if it broke an objective
	Alarms []*Alarm `json:"-"`              // that report it, in the order of their times

	healed time.Duration // when the cluster was whole again, at To or later
}

// Grade tells how well the rules reported the faults of one run.
type Grade struct {
	Scenario  string        `json:"scenario"`
	Seed      uint64        `json:"seed"`
	Begin     time.Duration `json:"begin_ns"` // when the cluster had started and served its clients well
	Incidents []*Incident   `json:"incidents"`
	Alarms    []*Alarm      `json:"alarms"`
	Problems  string        `json:"problems,omitempty"` // of rules that failed

	choice *choice
}

// Grade evaluates the rules for a run that has ended and is not closed yet. An incident that breaks one of
// the objectives harms clients.
func (r *Rules) Grade(ctx context.Context, run *scenarios.Run, report *scenarios.Report, m *metrics.Meter, objectives []scenarios.Objective) *Grade {
	harm := func(in scenarios.Period) string {
		for _, o := range objectives {
			if met, measured := report.Meets(o, in); !met {
				return measured
			}
		}
		return ""
	}
	all := incidents(run, report, harm)
	g := &Grade{Scenario: run.Scenario.FullName(), Seed: report.Seed, Begin: all[0].To, Incidents: all[1:]}
	for _, in := range g.Incidents {
		in.healed = max(in.To, min(m.Scraper().Healed(in.To)-m.Every(), report.At))
	}
	e := r.newEvaluation(ctx, m, g.Begin)
	defer e.engine.Close()
	if err := e.run(); err != nil {
		g.Problems = err.Error()
	}
	g.Alarms, g.choice = e.alarms, e.choice
	for _, a := range g.Alarms {
		if a.attribute(g.Incidents); a.Incident == 0 {
			a.Harm = harm(scenarios.Period{From: max(a.Active-a.window, g.Begin), To: a.Fired})
		}
	}
	return g
}

// evaluates reports whether the run has evaluated an alert with this name, or any alert if it is "".
func (g *Grade) evaluates(alert string) bool {
	if g.choice == nil { // somebody has decoded it
		return true
	}
	return slices.ContainsFunc(g.choice.rules, func(r *rule) bool { return r.Alert != "" && (alert == "" || r.Alert == alert) })
}

// incidents joins faults that overlap. The first incident is the start of the cluster, until clients are
// served well. Alerts do not see it, because real clusters have run for a long time when a fault comes.
func incidents(run *scenarios.Run, report *scenarios.Report, harm func(in scenarios.Period) string) []*Incident {
	ops := report.History().Ops
	last := &Incident{}
	list := []*Incident{last}
	// finish extends the last incident until clients are served well, or the next begins.
	finish := func(next time.Duration) {
		for last.To < next {
			after := scenarios.Period{From: last.To, To: min(last.To+time.Second, next)}
			if harm(after) == "" {
				break
			}
			last.To = after.To
			for _, op := range ops[called(ops, after.From):called(ops, after.To)] {
				if op.Outcome != checker.OutcomeOK {
					last.To = min(max(last.To, time.Duration(op.Return)), next)
				}
			}
		}
		last.Harm = harm(last.Period)
	}
	spans := telemetry.FaultSpans(run)
	slices.SortStableFunc(spans, func(a, b *record.Span) int { return cmp.Compare(a.Start, b.Start) })
	for _, s := range spans {
		finish(s.Start)
		if s.Start > last.To || last.Faults == nil {
			last = &Incident{Period: scenarios.Period{From: s.Start, To: s.End}}
			list = append(list, last)
		}
		last.To = max(last.To, s.End)
		last.Faults = append(last.Faults, s.Name)
	}
	finish(report.At)
	return list
}

// called counts the operations that were called before a time.
func called(ops []checker.Operation, before time.Duration) int {
	n, _ := slices.BinarySearchFunc(ops, before, func(op checker.Operation, at time.Duration) int { return cmp.Compare(time.Duration(op.Call), at) })
	return n
}

// attribute finds the incident that an alarm reports: the last one that had begun when the expression
// became true, if the expression could still see it. If the alarm still fires when others begin, it
// reports these too.
func (a *Alarm) attribute(list []*Incident) {
	for i, in := range slices.Backward(list) {
		if in.From > a.Active {
			continue
		}
		if a.Active-a.window > max(in.To, in.healed) {
			return
		}
		a.Incident = i + 1
		for j, in := range list[i:] {
			if j == 0 || a.Resolved == 0 || in.From < a.Resolved {
				in.Alarms = append(in.Alarms, a)
			}
		}
		return
	}
}
