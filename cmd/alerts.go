//go:build !js

package cmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/telemetry/alerts"
	"github.com/orrery-sim/orrery/telemetry/metrics"
)

func (p program) alertsCommand() *cobra.Command {
	s := settings{program: p}
	a := alerting{}
	var seeds, test string
	var workers int
	var asJSON, strict bool
	c := &cobra.Command{
		Use:   "alerts RULES SCENARIO...",
		Short: "grade Prometheus alerts on simulated incidents",
		Long: `Evaluate Prometheus rule files in virtual time, and tell when each alert fired, how long after the
fault, and which alerts were false. RULES is a file, or a pattern such as 'rules/*.yml'. An incident
lasts from a fault until clients are served well again. It harms clients if it breaks an objective.`,
		Example: p.examples(
			example{"alerts rules.yml raft/leader-crash", "when does each alert fire?"},
			example{"alerts rules.yml raft/leader-crash raft/slow-disk --seeds 1-50", "how good are the alerts?"},
		),
		Args: func(_ *cobra.Command, args []string) error {
			const least = 2
			if len(args) < least {
				return errors.New("alerts needs a rule file and a scenario, such as rules.yml raft/leader-crash\nhint: orrery alerts --help")
			}
			return nil
		},
		ValidArgsFunction: func(c *cobra.Command, args []string, word string) ([]string, cobra.ShellCompDirective) {
			if len(args) == 0 {
				return nil, cobra.ShellCompDirectiveDefault
			}
			return p.scenarioNames(c, nil, word)
		},
		RunE: func(c *cobra.Command, args []string) error {
			if err := a.load(args[0]); err != nil {
				if _, other := p.systems.Load(args[0]); other == nil {
					return fmt.Errorf("%s is a scenario, expected a rule file\nhint: orrery alerts rules.yml %[1]s", args[0])
				}
				return err
			}
			var list []scenarios.Sweep
			for _, name := range s.everywhere(args[1:]) {
				scenario, o, err := s.loadSeed(c, name)
				if err != nil {
					return err
				}
				printNotes(c, scenario.Notes(o))
				sweep := scenarios.Sweep{Scenario: scenario, Options: o, From: o.Seed, To: o.Seed, Workers: workers}
				if seeds != "" {
					if sweep.From, sweep.To, err = seedRange(seeds); err != nil {
						return err
					}
					sweep.Scenario = scenario.ForSweep(o)
				}
				list = append(list, sweep)
			}
			if test != "" && (len(list) > 1 || list[0].From != list[0].To) {
				return fmt.Errorf("--test %s needs a single run: one scenario, and --seed instead of --seeds", test)
			}
			a.test = test
			for _, sweep := range list {
				if err := a.run(c, sweep); err != nil {
					return err
				}
			}
			return a.print(c, asJSON, strict)
		},
	}
	s.registerSeed(c)
	c.Flags().StringVar(&seeds, "seeds", "", "`A-B` run all seeds from the first to the last; N stands for 1-N")
	registerWorkers(c, &workers)
	s.registerChanges(c)
	c.Flags().DurationVar(&s.length, "for", 0, "`TIME` run for this virtual time, such as 30m, instead of that of the scenario")
	c.Flags().DurationVar(&a.every, "every", time.Second, "`TIME` virtual time between two scrapes, and between two evaluations of a group without an interval")
	c.Flags().StringArrayVar(&a.limits, "objective", alerts.Objectives, "`OBJECTIVE` an incident counts as harmful if it breaks this objective; can be repeated")
	c.Flags().StringArrayVar(&a.labels, "target-label", nil, "`NAME=VALUE` a label that your Prometheus gives to all scraped series, such as namespace=shop; can be repeated")
	c.Flags().StringVar(&test, "test", "", "`FILE` write the run as a unit test for promtool test rules")
	c.Flags().BoolVar(&asJSON, "json", false, "print the results as JSON")
	c.Flags().BoolVar(&strict, "strict", false, "fail if an incident that harms clients is missed, an alarm is false, or all alerts are skipped")
	return c
}

// alerting evaluates rules in many runs.
type alerting struct {
	every      time.Duration
	limits     []string
	labels     []string
	objectives []scenarios.Objective
	rules      *alerts.Rules
	test       string

	lock   sync.Mutex // guards the fields below
	grades []*alerts.Grade
	err    error
}

// load reads the rules and the objectives.
func (a *alerting) load(rules string) error {
	if a.every < metrics.Least || a.every%metrics.Least != 0 {
		return fmt.Errorf("--every %v: expected a multiple of %v", a.every, metrics.Least)
	}
	for _, text := range a.limits {
		o, err := scenarios.ParseObjective(text)
		if err == nil && o.During != (scenarios.Part{}) {
			err = fmt.Errorf("expected an objective without %q: it is for the time of each incident", "during "+o.During.String())
		}
		if err != nil {
			return fmt.Errorf("--objective %q: %w", text, err)
		}
		a.objectives = append(a.objectives, o)
	}
	labels := map[string]string{}
	for _, text := range a.labels {
		m := labelPair.FindStringSubmatch(text)
		if m == nil || m[1] == "job" || m[1] == "instance" {
			return fmt.Errorf("--target-label %s: expected a name other than job and instance, and a value, such as namespace=shop", text)
		}
		labels[m[1]] = m[2]
	}
	var err error
	if a.rules, err = alerts.Load(rules); err == nil {
		a.rules.Labels = labels
	}
	return err
}

var labelPair = regexp.MustCompile(`^([a-zA-Z][a-zA-Z0-9_]*)=(.+)$`)

// warn lists the rules that could not be evaluated, or not in every run.
func (a *alerting) warn(out io.Writer, skipped []alerts.Unknown) {
	var list []string
	for _, g := range a.grades {
		for text := range strings.SplitSeq(g.Problems, "\n") {
			if text != "" && !slices.Contains(list, text) {
				list = append(list, text)
			}
		}
	}
	for _, u := range skipped {
		list = append(list, u.String())
	}
	const most = 10
	for i, text := range list {
		if i == most {
			fmt.Fprintf(out, "orrery: %d more rules have problems (--json lists them)\n", len(list)-most)
			break
		}
		fmt.Fprintf(out, "orrery: %s\n", text)
	}
}

// run runs all seeds of a scenario.
func (a *alerting) run(c *cobra.Command, s scenarios.Sweep) error {
	bar := newProgress(c.ErrOrStderr(), s.To-s.From+1)
	defer bar.end()
	s.Progress = func(sum *scenarios.Summary) { bar.update(uint64(sum.Done), "") }
	s.Worker = func() (scenarios.Worker, error) { return alertWorker{a, s}, nil }
	first := len(a.grades)
	_, err := s.Run(c.Context())
	slices.SortFunc(a.grades[first:], func(x, y *alerts.Grade) int { return cmp.Compare(x.Seed, y.Seed) })
	return errors.Join(err, a.err)
}

// alertWorker grades the rules on single runs.
type alertWorker struct {
	*alerting
	sweep scenarios.Sweep
}

func (w alertWorker) Close() {}

func (w alertWorker) Run(ctx context.Context, seed uint64) (scenarios.Seed, bool) {
	o := w.sweep.Options
	o.Seed = seed
	var m *metrics.Meter
	o.Observe = func(r *scenarios.Run) { m = metrics.Watch(r, w.every) }
	r, err := scenarios.NewRun(w.sweep.Scenario, o)
	if err != nil {
		return scenarios.Seed{}, false // the sweep has tried the first seed
	}
	defer r.Close()
	report := r.Execute(func() bool { return ctx.Err() != nil })
	if ctx.Err() != nil {
		return scenarios.Seed{}, false
	}
	m.Finish(report)
	g := w.rules.Grade(ctx, r, report, m, w.objectives)
	if w.test != "" {
		err = writeFile(w.test, func(out io.Writer) error { return w.rules.WriteTest(ctx, out, w.test, m, g.Begin) })
	}
	w.lock.Lock()
	defer w.lock.Unlock()
	w.grades, w.err = append(w.grades, g), errors.Join(w.err, err)
	return scenarios.Seed{Seed: seed, Outcome: report.Status}, true
}

// print prints the results in the order of the scenarios and the seeds.
func (a *alerting) print(c *cobra.Command, asJSON, strict bool) error {
	sum := a.rules.Summarize(a.grades)
	write := sum.WriteText
	if asJSON {
		write = func(out io.Writer) error {
			return writeJSON(out, sum)
		}
	}
	err := write(c.OutOrStdout())
	a.warn(c.ErrOrStderr(), sum.Skipped)
	if c.Context().Err() != nil || strict && len(sum.Scores) == 1 { // no alert was evaluated
		return ended(c, sim.Unknown.ExitCode(), err)
	}
	if bad := len(sum.Missed) + sum.Scores[0].False; strict && bad > 0 {
		return ended(c, sim.Violated.ExitCode(), err)
	}
	return err
}
