//go:build !js

package cmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/story"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// settings are the flags that change a run.
type settings struct {
	program
	seed   uint64
	knobs  []string
	mutant string
	faults []string
	file   string // with more faults
	labels []string
	until  time.Duration
	length time.Duration // of the run, 0 for that of the scenario

	calm        bool // without the faults of the scenario
	real        bool // run the code of a Compose file
	maxWaiting  int
	experiments time.Duration // the length of those in the file
	noFaults    []string      // why the file adds none
}

// registerRun defines all of them, for a command that runs one seed.
func (s *settings) registerRun(c *cobra.Command) {
	s.registerSeed(c)
	s.registerChanges(c)
	s.registerUntil(c)
	c.Flags().DurationVar(&s.length, "for", 0, "`TIME` run for this virtual time, such as 24h, instead of that of the scenario")
	c.Flags().BoolVar(&s.calm, "no-faults", false, "leave out the scenario's own faults, and objectives with a time range")
}

func (s *settings) registerSeed(c *cobra.Command) {
	c.Flags().Uint64Var(&s.seed, "seed", 0, "`N` the seed of the run (default 1, or the seed in the file)")
}

func (s *settings) registerUntil(c *cobra.Command) {
	c.Flags().DurationVar(&s.until, "until", 0, "`TIME` stop at this virtual time, such as 5s, and check what happened so far")
}

// registerChanges defines the flags for knobs, mutants and faults.
func (s *settings) registerChanges(c *cobra.Command) {
	f := c.Flags()
	f.StringArrayVar(&s.knobs, "knob", nil, "`NAME=VALUE` change a setting of the system; can be repeated")
	f.StringVar(&s.mutant, "mutant", "", "`NAME` inject a bug that a check must catch (orrery explain mutants), or none to remove the one in a file")
	f.StringArrayVar(&s.faults, "fault", nil, "`FAULT` add a fault such as \"at 5s for 3s: isolate leader\"; can be repeated")
	f.StringVar(&s.file, "faults", "", "`FILE` add the faults in a file: one per line, or Chaos Mesh documents")
	f.BoolVar(&s.real, "real", false, "run the code of a Compose file on the installed PostgreSQL and Redis, instead of a model")
	f.IntVar(&s.maxWaiting, "max-waiting", 0, "`N` stop a run in which more requests wait, to save memory (default 200000)")
	f.StringArrayVar(&s.labels, "label", nil, "`LABEL` give a label to nodes, as in \"app=web: n1 n2\", so that faults can select them; can be repeated")
}

func (s *settings) options() (scenarios.Options, error) {
	o := scenarios.Options{Mutant: s.mutant, Until: s.until, For: s.length, Knobs: scenarios.Values{}, Program: s.program.name}
	o.MaxWaiting, o.NoFaults = s.maxWaiting, s.calm
	for _, k := range s.knobs {
		name, value, ok := strings.Cut(k, "=")
		if !ok {
			return o, fmt.Errorf("--knob %s: expected NAME=VALUE", k)
		}
		o.Knobs[name] = value
	}
	for _, line := range s.faults {
		f, err := faults.Parse(line)
		if err != nil {
			return o, fmt.Errorf("--fault %q: %w", line, err)
		}
		o.Faults = append(o.Faults, f)
	}
	for _, text := range s.labels {
		list, err := scenarios.ParseLabel(text)
		if err != nil {
			return o, fmt.Errorf("--label %w", err)
		}
		o.Labels = append(o.Labels, list...)
	}
	if s.file != "" {
		more, err := scenarios.ReadFaults(s.file)
		if err != nil {
			return o, err
		}
		o.Places = append(make([]string, len(o.Faults)), more.Places...)
		o.Faults, o.Notes = append(o.Faults, more.Faults...), more.Notes
		s.experiments = more.Duration
		if len(more.Faults) == 0 {
			o.Notes, s.noFaults = nil, more.Notes
		}
	}
	return o, nil
}

// load returns the scenario with a name, and the options from the flags.
func (s *settings) load(name string) (*scenarios.Scenario, scenarios.Options, error) {
	o, err := s.options()
	if err != nil {
		return nil, o, err
	}
	load := s.systems.Load
	if s.real {
		load = s.systems.LoadReal
	}
	scenario, err := load(name)
	if err == nil && o.For == 0 && s.experiments > scenario.Run {
		o.For = s.experiments
	}
	if err == nil && len(s.noFaults) > 0 {
		warned := *scenario
		warned.Warnings = slices.Concat(scenario.Warnings, s.noFaults)
		scenario = &warned
	}
	return scenario, o, err
}

// loadSeed is like load, for a command that runs one seed.
func (s *settings) loadSeed(c *cobra.Command, name string) (*scenarios.Scenario, scenarios.Options, error) {
	scenario, o, err := s.load(name)
	if err == nil {
		if o.Seed = s.seed; !c.Flags().Changed("seed") {
			o.Seed = scenario.DefaultSeed()
		}
		scenario = scenario.ForRun(o)
	}
	return scenario, o, err
}

func (p program) runCommand() *cobra.Command {
	s := settings{program: p}
	var to output
	c := &cobra.Command{
		Use:   "run SCENARIO",
		Short: "run a scenario once and report what happened",
		Long: `Run a scenario once and report what happened: the faults, how the clients fared, and whether all
checks hold. SCENARIO is a name such as raft/calm, or the path of a YAML file.

If the seed of a saved failure no longer fails, at least 300 other seeds are tried. --seed runs only one.`,
		Example: p.examples(
			example{"run raft/minority-leader --seed 42", "the same seed always gives the same run"},
			example{"run raft/local-reads --player run.html", "play the run in a browser"},
		),
		Args:              p.scenario,
		ValidArgsFunction: p.scenarioNames,
		RunE: func(c *cobra.Command, args []string) error {
			scenario, o, err := s.loadSeed(c, args[0])
			if err != nil {
				return err
			}
			o.Context = c.Context()
			if s.alone {
				heapOfOneRun().apply()
			}
			const long = 10 * time.Minute
			if s.alone && max(scenario.Run, o.For) > long {
				o.Forget = to.files.history == "" && to.files.player == ""
			}
			if o, err = replayed(c, scenario, o); err != nil {
				return err
			}
			if to.verbose {
				o.Observe = func(r *scenarios.Run) {
					r.World.Observe(sim.ObserverFunc(func(e *sim.Event) { fmt.Fprintln(c.ErrOrStderr(), record.Line(e)) }))
				}
			}
			return runOne(c, scenario, o, to)
		},
	}
	s.registerRun(c)
	c.Flags().BoolVar(&to.json, "json", false, "print the report as JSON")
	registerStrict(c, &to.strict)
	c.Flags().BoolVarP(&to.verbose, "verbose", "v", false, "print every event to standard error")
	to.files.register(c)
	to.telemetry.register(c)
	return c
}

func registerStrict(c *cobra.Command, strict *bool) {
	c.Flags().BoolVar(strict, "strict", false, "fail if a file has warnings or an untested claim, or a fault was skipped or had no effect; "+
		"a storm may skip half of its actions; of the rest, 1 in 50 may have no effect (half, in a dense storm)")
}

// output says where the results of a run go.
type output struct {
	json, verbose bool
	strict        bool
	files         runFiles
	telemetry     telemetryFlags
}

func runOne(c *cobra.Command, s *scenarios.Scenario, o scenarios.Options, to output) error {
	if err := errors.Join(to.telemetry.check(), to.files.check()); err != nil {
		return err
	}
	to.telemetry.log.stdout, to.telemetry.metrics.stdout = c.OutOrStdout(), c.OutOrStdout()
	bar := newProgress(c.ErrOrStderr(), 0)
	if to.verbose {
		bar.out = nil // the events go there
	}
	report, unsent, err := execution(c.Context(), s, o, &to.telemetry, bar)
	if err != nil {
		return err
	}
	if c.Context().Err() == nil {
		report.Story, err = story.Tell(c.Context(), s, o, report)
	}
	write := report.WriteText
	if to.json {
		write, err = report.WriteJSON, errors.Join(err, addFormerKeys(report, s, o))
	}
	err = errors.Join(err, write(c.OutOrStdout()), unsent, to.files.write(s, o, report))
	code := report.ExitCode()
	if idle := report.Strict(); to.strict && idle != nil {
		err, code = errors.Join(err, idle), max(code, sim.Violated.ExitCode())
	}
	if c.Context().Err() != nil {
		fmt.Fprintf(c.ErrOrStderr(), "orrery: interrupted after %.2fs of virtual time\n", report.At.Seconds())
		code = max(code, sim.Unknown.ExitCode())
	}
	return ended(c, code, err)
}

// execution runs the scenario and exports its telemetry. If the export fails, the report is still
// valid, and the error is returned as unsent.
func execution(ctx context.Context, s *scenarios.Scenario, o scenarios.Options, t *telemetryFlags, bar *progress) (r *scenarios.Report, unsent, err error) {
	defer bar.end()
	var p *pipeline
	once := func(o scenarios.Options) error {
		run, err := scenarios.NewRun(s, o)
		if err != nil {
			return err
		}
		defer run.Close()
		stop := func() bool {
			bar.status(func() string {
				return fmt.Sprintf("%v of %v", run.World.Now().Truncate(time.Second), run.Scenario.Run+run.Scenario.Settle)
			})
			return ctx.Err() != nil
		}
		if r = run.Execute(stop); p != nil {
			p.ended(r)
		}
		return nil
	}
	if !t.wanted() {
		err = once(o)
		return r, nil, err
	}
	var events []uint64 // of violations, by which traces are chosen
	if t.needsVerdict() {
		if err := once(o); err != nil {
			return nil, nil, err
		}
		events = append(events, r.Event)
		for _, c := range r.Checks {
			events = append(events, c.Event)
		}
	}
	observe := o.Observe
	o.Observe = func(run *scenarios.Run) {
		if observe != nil && events == nil {
			observe(run)
		}
		p = t.attach(notedOn(ctx, bar), run, events)
	}
	if err := once(o); err != nil {
		return nil, nil, err
	}
	return r, p.finish(), nil
}

// ended returns the exit code of an outcome as an error. If there is another error too, it prints
// that one.
func ended(c *cobra.Command, code int, err error) error {
	if code == 0 {
		return err
	}
	if err != nil {
		fmt.Fprintf(c.ErrOrStderr(), "orrery: %s\n", indented(err))
	}
	return exit(code)
}
