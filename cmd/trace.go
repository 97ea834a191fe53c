//go:build !js

package cmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim/record"
	"github.com/orrery-sim/orrery/telemetry"
)

func (p program) traceCommand() *cobra.Command {
	s := settings{program: p}
	var why string
	var slowest int
	c := &cobra.Command{
		Use:   "trace SCENARIO",
		Short: "show where the time of a run went, and why an operation was slow or wrong",
		Long: `Show where the time of a run's operations went, and which operations were slowest. With --why, show
everything that led to the result of one operation: its calls, its waits and the chain of causes.`,
		Example: p.examples(
			example{"trace raft/slow-disk", "where the time went"},
			example{"trace raft/slow-disk --why 20315", "the operation that event 20315 belongs to"},
			example{"trace raft/local-reads --why violation", "the operation that broke a guarantee"},
		),
		Args:              p.scenario,
		ValidArgsFunction: p.scenarioNames,
		RunE: func(c *cobra.Command, args []string) error {
			scenario, o, err := s.loadSeed(c, args[0])
			if err != nil {
				return err
			}
			if slowest < 0 {
				return fmt.Errorf("--slowest %d: expected 0 or more", slowest)
			}
			t, err := traceRun(c, scenario, o)
			if err != nil {
				return err
			}
			if why == "" {
				return t.summarize(c.OutOrStdout(), slowest)
			}
			return t.explain(c.OutOrStdout(), why)
		},
	}
	s.registerRun(c)
	c.Flags().StringVar(&why, "why", "", "`EVENT` explain the operation that has this event number, or violation")
	c.Flags().IntVar(&slowest, "slowest", 10, "`N` how many of the slowest operations to list")
	return c
}

// traced is a run with traces of all client operations.
type traced struct {
	scenario *scenarios.Scenario
	options  scenarios.Options
	report   *scenarios.Report
	clients  map[string]bool
	services map[string]string // of the nodes that have the label "service"
	roots    []root            // operations
}

// root is an operation with the steps in which its time went.
type root struct {
	*record.Span
	path []record.Step
}

func traceRun(c *cobra.Command, s *scenarios.Scenario, o scenarios.Options) (*traced, error) {
	t := &traced{scenario: s, options: o, clients: map[string]bool{}, services: map[string]string{}}
	var tracer *record.Tracer
	o.Observe = func(r *scenarios.Run) {
		tracer = telemetry.Watch(r, func(s *record.Span) {
			if s.Kind == record.SpanOperation {
				path, _ := tracer.Run().Path(s)
				t.roots = append(t.roots, root{s, path})
				t.clients[s.Node] = true
			}
		})
	}
	run, err := scenarios.NewRun(s, o)
	if err != nil {
		return nil, err
	}
	defer run.Close()
	ctx := c.Context()
	t.report = run.Execute(func() bool { return ctx.Err() != nil })
	tracer.Finish()
	for _, n := range run.World.Nodes() {
		if service := n.Label("service"); service != "" {
			t.services[n.Name()] = service
		}
	}
	return t, nil
}

// summarize writes where the time of all operations went.
func (t *traced) summarize(out io.Writer, slowest int) error {
	var b strings.Builder
	var all []record.Step
	total := time.Duration(0)
	for _, r := range t.roots {
		total += r.Took()
		for _, s := range r.path {
			s.Where = t.place(s.Where)
			all = append(all, s)
		}
	}
	fmt.Fprintf(&b, "%s, seed %d: %s took %s in total\n", t.report.Scenario, t.report.Seed, record.Count(len(t.roots), "operation"), brief(total))
	b.WriteString("\nwhere the time went\n")
	const most = 15
	shares := record.Shares(all)
	for i, s := range shares {
		if i == most {
			fmt.Fprintf(&b, "  ... and %d more\n", len(shares)-most)
			break
		}
		portion := float64(s.Took) / float64(total)
		const bar = 20
		fmt.Fprintf(&b, "  %5.1f%%  %-*s  %-16s %-22s %6d times, %s each\n", 100*portion, bar, strings.Repeat("=", int(bar*portion+0.5)),
			s.What, s.Where+others(s.Others), s.Steps, brief(s.Took/time.Duration(s.Steps)))
	}
	b.WriteString("  (others: the node was waiting for replies, such as those of a quorum)\n")
	roots := slices.Clone(t.roots)
	slices.SortStableFunc(roots, func(a, b root) int { return cmp.Compare(b.Took(), a.Took()) })
	if roots = roots[:min(slowest, len(roots))]; len(roots) > 0 {
		b.WriteString("\nslowest operations\n")
	}
	for _, r := range roots {
		name := r.Name
		if r.Error != "" {
			name += ", " + r.Error
		}
		fmt.Fprintf(&b, "  event %-7d %8.2fs  %-5s %-28s %8s", r.StartEvent, r.Start.Seconds(), r.Node, name, brief(r.Took()))
		if top := record.Shares(r.path); len(top) > 0 {
			fmt.Fprintf(&b, "  mostly %s, %s%s", top[0].What, top[0].Where, others(top[0].Others))
		}
		b.WriteByte('\n')
	}
	if len(roots) > 0 {
		fmt.Fprintf(&b, "why: %s --why %d\n", t.command(), roots[0].StartEvent)
	}
	_, err := io.WriteString(out, b.String())
	return err
}

func others(yes bool) string {
	if yes {
		return " (others)"
	}
	return ""
}

// place returns where a step was, with one name for all clients.
func (t *traced) place(where string) string {
	parts := strings.Split(where, " -> ")
	for i, p := range parts {
		if t.clients[p] {
			parts[i] = "client"
		} else if service := t.services[p]; service != "" {
			parts[i] = service
		}
	}
	return strings.Join(parts, " -> ")
}

// command returns the line that traces the run again.
func (t *traced) command() string {
	program := t.options.Program
	return program + " trace " + strings.TrimPrefix(t.report.Command, program+" run ")
}

// explain writes everything that led to the result of one operation.
func (t *traced) explain(out io.Writer, why string) error {
	r, err := t.find(why)
	if err != nil {
		return err
	}
	spans, events := t.repeat(r.Span)
	var b strings.Builder
	fmt.Fprintf(&b, "%s, seed %d, event %d: %s by %s at %.2fs took %s", t.report.Scenario, t.report.Seed, r.StartEvent, r.Name, r.Node, r.Start.Seconds(), brief(r.Took()))
	if r.Error != "" {
		fmt.Fprintf(&b, ": %s", r.Error)
	}
	for _, a := range r.Attributes {
		fmt.Fprintf(&b, "; %s %s", a.Name, a.Value)
	}
	fmt.Fprintf(&b, "\n\ncalls\n%s", telemetry.Waterfall(spans, screenWidth()))
	b.WriteString("\nwhere the time went\n")
	for _, s := range r.path {
		fmt.Fprintf(&b, "  after %-7s %7s  %s, %s%s\n", brief(s.From-r.Start), brief(s.Took()), s.What, s.Where, others(s.Others))
	}
	b.WriteString("\nchain of causes, latest first\n")
	for _, e := range slices.Backward(events) {
		fmt.Fprintf(&b, "  %s\n", e)
	}
	for _, c := range t.report.Checks {
		if c.Event >= r.StartEvent && c.Event <= r.EndEvent {
			fmt.Fprintf(&b, "\n%s, %s: %s\n", c.Check, c.Verdict, c.Reason)
		}
	}
	_, err = io.WriteString(out, b.String())
	return err
}

// find returns the operation that an event belongs to.
func (t *traced) find(why string) (*root, error) {
	event, err := strconv.ParseUint(why, 10, 64)
	if why == "violation" {
		if event = t.report.Event; event == 0 {
			return nil, fmt.Errorf("--why violation: no check was violated, the run ended as %s", t.report.Status)
		}
	} else if err != nil {
		return nil, fmt.Errorf("--why %s: expected an event number or violation\nhint: %s lists the slowest operations with their numbers", why, t.command())
	}
	var nearest *root
	for i := range t.roots {
		r := &t.roots[i]
		if event == r.StartEvent || event == r.EndEvent {
			return r, nil
		}
		if r.StartEvent < event && event < r.EndEvent && (nearest == nil || r.StartEvent > nearest.StartEvent) {
			nearest = r
		}
	}
	if nearest == nil {
		return nil, fmt.Errorf("--why %s: no operation was in flight at event %d of %d", why, event, t.report.Events)
	}
	return nearest, nil
}

// repeat repeats the run and returns the spans of an operation, and the events that led to
// its result.
func (t *traced) repeat(op *record.Span) (spans []*record.Span, lines []string) {
	o := t.options
	var tracer *record.Tracer
	o.Observe = func(r *scenarios.Run) {
		tracer = telemetry.Watch(r, func(s *record.Span) {
			if s.Trace == op.Trace {
				spans = append(spans, s)
			}
			if s.ID != op.ID {
				return
			}
			chain, _ := tracer.Run().Reasons(s)
			for _, event := range slices.Backward(chain) {
				e, _ := tracer.Run().Event(event)
				lines = append(lines, record.Line(&e))
			}
		})
	}
	if _, err := scenarios.Execute(context.Background(), t.scenario, o); err != nil {
		return nil, nil // it worked before
	}
	tracer.Finish()
	return spans, lines
}

// brief renders a duration with three digits.
func brief(d time.Duration) string {
	if d == 0 {
		return "0s"
	}
	return scenarios.TimeMeasure("", "", d).Text()
}
