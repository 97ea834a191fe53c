//go:build !js

package cmd

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/orrery-sim/orrery/internal/base/locate"
	"github.com/orrery-sim/orrery/internal/base/textfile"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/shrink"
	"github.com/orrery-sim/orrery/scenarios/story"
	"github.com/orrery-sim/orrery/sim"
)

// savedIn is the folder in which go test finds saved failures.
const savedIn = "testdata/fail"

func (p program) shrinkCommand() *cobra.Command {
	s := settings{program: p}
	var file string
	var asJSON bool
	var config shrink.Config
	c := &cobra.Command{
		Use:   "shrink SCENARIO",
		Short: "reduce a failing run to what the failure needs",
		Long: `Reduce a failing run to the smallest one that fails in the same check: fewer, shorter and weaker
faults, fewer servers, clients and operations, and an earlier end. Ctrl-C stops early and keeps the
smallest run so far.

The result is a scenario file in ` + savedIn + `, and orrery run repeats the failure from it.
A system's tests begin by running the files saved in its package, so the failure becomes a regression test.`,
		Example: p.examples(
			example{"shrink raft/minority-leader --seed 2 --mutant reads-without-quorum", ""},
		),
		Args:              p.scenario,
		ValidArgsFunction: p.scenarioNames,
		RunE: func(c *cobra.Command, args []string) error {
			scenario, o, err := s.loadSeed(c, args[0])
			if err != nil {
				return err
			}
			if config.Runs < 1 {
				return fmt.Errorf("--runs %d: expected 1 or more", config.Runs)
			}
			if !c.Flags().Changed("runs") {
				config.Runs = 0
			}
			if ext := textfile.Ext(file); file != "" && ext != ".yaml" && ext != ".yml" {
				return fmt.Errorf("--output %s: expected a name that ends in .yaml", file)
			}
			if config.Check == "" {
				config.Check = scenario.Check
			}
			config.Scenario, config.Options = scenario, o
			return shrinkOne(c, config, file, asJSON)
		},
	}
	s.registerSeed(c)
	s.registerChanges(c)
	c.Flags().StringVar(&config.Check, "check", "", "`NAME` the check that must still fail, or crashed or stuck (default: the first that fails)")
	c.Flags().IntVar(&config.Runs, "runs", shrink.DefaultRuns, "`N` the maximum number of runs; the default grows if there are many faults")
	c.Flags().StringVarP(&file, "output", "o", "", "`FILE` where to write the result (default: a new file in "+savedIn+")")
	c.Flags().BoolVar(&asJSON, "json", false, "print the result as JSON")
	return c
}

func shrinkOne(c *cobra.Command, config shrink.Config, file string, asJSON bool) error {
	r, took, err := saveSmallest(c, config, file)
	if err != nil {
		return err
	}
	return printShrunk(c, config, r, asJSON, took)
}

// saveSmallest shrinks a failing run and writes the result to a file, or to a new one if that is "".
func saveSmallest(c *cobra.Command, config shrink.Config, file string) (*shrink.Result, time.Duration, error) {
	dir := savedIn
	if own, _ := filepath.Glob(filepath.Join(config.Scenario.System.Name, "*.go")); len(own) > 0 { // the system's package
		dir = filepath.Join(config.Scenario.System.Name, savedIn)
	}
	target := file
	if target == "" {
		target = filepath.Join(dir, "x.yaml")
	}
	if err := writable(target, file == ""); err != nil {
		return nil, 0, err
	}
	bar := newProgress(c.ErrOrStderr(), 0)
	config.Progress = bar.showShrink
	r, err := shrink.Run(c.Context(), config)
	bar.end()
	if err != nil {
		if c.Context().Err() != nil {
			fmt.Fprintln(c.ErrOrStderr(), "orrery: interrupted in the first run")
			return nil, 0, exit(sim.Unknown.ExitCode())
		}
		return nil, 0, err
	}
	if err := os.MkdirAll(filepath.Dir(target), 0o755); err != nil {
		return nil, 0, err
	}
	r.Scenario.Described = locate.Moved(r.Scenario.Described, config.Scenario.File, target)
	text := r.Scenario.YAML()
	if file == "" {
		file = freeName(filepath.Join(dir, r.Scenario.Name), text)
	}
	r.Scenario.File = filepath.ToSlash(file) // a backslash would need quotes, which cmd.exe does not know
	return r, bar.elapsed(), writeFile(file, func(w io.Writer) error { _, err := w.Write(text); return err })
}

// saveCauses saves one failure of each cause that a sweep has found, as small as possible.
func saveCauses(c *cobra.Command, s scenarios.Sweep, sum *scenarios.Summary, asJSON bool) error {
	out := c.OutOrStdout()
	if asJSON {
		out = c.ErrOrStderr()
	}
	for i, cause := range sum.Causes {
		if i == mostCauses || c.Context().Err() != nil {
			break
		}
		if cause.First.Events == 0 || cause.First.Outcome == scenarios.Nondeterministic || cause.First.Outcome == sim.OK.String() {
			continue // no run would fail in the same way here
		}
		config := shrink.Config{Scenario: s.Scenario, Options: s.Options, Check: s.Scenario.Check}
		config.Options.Seed = cause.First.Seed
		r, _, err := saveSmallest(c, config, "")
		if err != nil {
			return fmt.Errorf("--save: seed %d: %w", cause.First.Seed, err)
		}
		fmt.Fprintf(out, "wrote %s: seed %d, reduced to %s\n", r.Scenario.File, cause.First.Seed, r.After)
	}
	return nil
}

// printShrunk prints how small the run became, and its report.
func printShrunk(c *cobra.Command, config shrink.Config, r *shrink.Result, asJSON bool, took time.Duration) error {
	o := scenarios.Options{Seed: r.Scenario.DefaultSeed(), Program: config.Options.Program}
	// An interrupted search also prints its smallest run.
	report, err := scenarios.Execute(context.WithoutCancel(c.Context()), r.Scenario, o)
	if err != nil {
		return err
	}
	if c.Context().Err() == nil {
		if report.Story, err = story.Tell(c.Context(), r.Scenario, o, report); err != nil {
			return err
		}
	}
	out := c.OutOrStdout()
	if asJSON {
		return writeJSON(out, shrunkFile{r, r.Scenario.File, string(r.Scenario.YAML()), report.Command})
	}
	fmt.Fprintf(out, "%s, seed %d, still fails in %s\n", config.Scenario.FullName(), config.Options.Seed, r.Check)
	fmt.Fprintf(out, "  before  %s\n  after   %s\n  %d runs in %.1fs\n", r.Before, r.After, r.Runs, took.Seconds())
	switch {
	case c.Context().Err() != nil:
		fmt.Fprintf(out, "  interrupted: a smaller run may exist\n")
	case !r.Whole:
		fmt.Fprintf(out, "  stopped after --runs %d: a smaller run may exist\n", r.Runs)
	}
	fmt.Fprintln(out)
	if err := report.WriteText(out); err != nil {
		return err
	}
	fmt.Fprintf(out, "wrote %s\n", r.Scenario.File)
	if c.Context().Err() != nil {
		return exit(sim.Unknown.ExitCode())
	}
	return nil
}

// writable says, before the work, why a file cannot be written. Missing folders can be created or not.
func writable(file string, creates bool) error {
	if info, err := os.Stat(file); err == nil && info.IsDir() {
		return fmt.Errorf("cannot write %s: it is a directory", file)
	} else if err == nil && !info.Mode().IsRegular() {
		return nil
	}
	dir := filepath.Dir(file)
	for _, err := os.Stat(dir); creates && os.IsNotExist(err) && dir != filepath.Dir(dir); _, err = os.Stat(dir) {
		dir = filepath.Dir(dir)
	}
	f, err := os.CreateTemp(dir, ".orrery.*")
	if err != nil {
		return fmt.Errorf("cannot write %s: %w", file, withoutPath(err))
	}
	f.Close()
	return os.Remove(f.Name())
}

// freeName returns the path with .yaml, or with a number before it if there is such a file
// with another text. So no saved failure is lost.
func freeName(path string, text []byte) string {
	for n := 1; ; n++ {
		name := path + ".yaml"
		if n > 1 {
			name = fmt.Sprintf("%s-%d.yaml", path, n)
		}
		if there, err := os.ReadFile(name); os.IsNotExist(err) || err == nil && string(there) == string(text) {
			return name
		}
	}
}

func (p *progress) showShrink(s shrink.Progress) {
	const every = 100 * time.Millisecond
	if p.out == nil || time.Since(p.shown) < every {
		return
	}
	p.shown = time.Now()
	fmt.Fprintf(p.out, "\r\x1b[K%d of %d runs, %.0f per second; smallest so far: %v", s.Runs, s.Most, float64(s.Runs)/p.elapsed().Seconds(), s.Best)
}

// shrunkFile is the result of shrinking, with the scenario file that holds it.
type shrunkFile struct {
	*shrink.Result
	File    string `json:"file"`      // its path
	YAML    string `json:"yaml"`      // its text
	Command string `json:"reproduce"` // the command that runs it
}
