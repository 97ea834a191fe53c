//go:build !js

package cmd

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	engine "github.com/orrery-sim/orrery/cmd/internal/sweep"
	"github.com/orrery-sim/orrery/internal/base/escape"
	"github.com/orrery-sim/orrery/internal/base/seeds"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/story"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

func (p program) sweepCommand() *cobra.Command {
	s := settings{program: p}
	var seeds, cover string
	config := engine.Config{Journal: p.alone}
	var workers, stop int
	var asJSON, strict, save bool
	c := &cobra.Command{
		Use:   "sweep SCENARIO",
		Short: "run a scenario with many seeds",
		Long: `Run a scenario with many seeds, on all cores, and list the seeds that did not end as expected,
grouped by cause. Seeds whose checks had no chance to fail are listed separately. If most seeds are
like that, the sweep fails. The sweep also lists rules that were breached without a failure, and
assertions that no seed reached. With --strict, such an assertion fails the sweep.
Ctrl-C stops early and prints the results so far; --resume continues, even after a crash or a power
loss. One seed in 20 runs twice, to verify that runs repeat exactly.`,
		Example: p.examples(
			example{"sweep raft/leader-crash --seeds 1-1000", ""},
			example{"sweep raft/storm --within 60s", "as many seeds as fit into a minute"},
			example{"sweep raft/minority-leader --mutant reads-without-quorum", "does a check catch this bug?"},
		),
		Args:              p.scenario,
		ValidArgsFunction: p.scenarioNames,
		RunE: func(c *cobra.Command, args []string) error {
			from, to, err := seedRange(seeds)
			if err == nil {
				to, err = lastSeed(c, config.Within, to)
			}
			if err != nil {
				return err
			}
			scenario, o, err := s.load(args[0])
			if err == nil && cover != "" {
				err = withCounters(scenario, &o)
			}
			if err != nil {
				return err
			}
			printNotes(c, scenario.Notes(o), numberedMoves(scenario, o))
			sweep := scenarios.Sweep{Scenario: scenario.ForSweep(o), Options: o, From: from, To: to, Workers: workers, Stop: stop}
			if engine.IsWorker() {
				return engine.Serve(sweep, c.InOrStdin())
			}
			sum, took, err := p.coveredSweep(c, sweep, config, cover)
			if err != nil {
				return err
			}
			story.Causes(c.Context(), sweep, sum)
			err = printSummary(c, sum, asJSON, took)
			if scenario.Storm != nil && !scenario.Storm.Dense && sum.OK() && !asJSON {
				fmt.Fprintf(c.OutOrStdout(), "hint: to find rare bugs sooner, add \"dense: true\" to the storm in %s\n", stormPlace(scenario))
			}
			if save {
				if err := saveCauses(c, sweep, sum, asJSON); err != nil {
					return err
				}
			}
			if err != nil || !strict {
				return err
			}
			if idle := strictSweep(sum); idle != nil {
				return ended(c, sim.Violated.ExitCode(), idle)
			}
			return nil
		},
	}
	registerSeeds(c, &seeds, &workers)
	s.registerChanges(c)
	s.registerUntil(c)
	c.Flags().Var((*count)(&stop), "stop", "`N` stop after this many failures")
	c.Flags().DurationVar(&config.Within, "within", 0, "`TIME` stop after this real time, such as 60s; without --seeds, run as many as fit")
	c.Flags().BoolVar(&asJSON, "json", false, "print the results as JSON")
	c.Flags().StringVar(&cover, "cover", "", "`FILE` write which statements of your programs the seeds reached, for go tool cover")
	registerStrict(c, &strict)
	c.Flags().BoolVar(&config.Resume, "resume", false, "continue the same sweep where it was interrupted")
	c.Flags().StringVar(&config.Share, "share", "", "`ADDRESS` share the seeds with all machines that run this command, such as 10.0.0.5:4222; start first on the machine with this address, and set ORRERY_SHARE_SECRET on all")
	c.Flags().BoolVar(&save, "save", false, "reduce one failure of each cause and save it as a test in "+savedIn+", as shrink does")
	return c
}

// printNotes tells the user before a long command what its results will not show.
func printNotes(c *cobra.Command, notes ...[]string) {
	for _, note := range slices.Compact(slices.Concat(notes...)) {
		fmt.Fprintf(c.ErrOrStderr(), "orrery: %s\n", note)
	}
}

// stormPlace returns the file and the line of a scenario's storm.
func stormPlace(s *scenarios.Scenario) string {
	if n := s.Places["storm"]; n != nil && s.File != "" {
		return fmt.Sprintf("%s:%d", s.File, n.Line)
	}
	return s.Argument()
}

// sweep runs a sweep and prints failures when it finds them. The command line runs seeds in
// processes of their own and keeps a journal; tests do neither.
func (p program) sweep(c *cobra.Command, s scenarios.Sweep, config engine.Config) (*scenarios.Summary, time.Duration, error) {
	bar := newProgress(c.ErrOrStderr(), s.To-s.From+1)
	bar.within, s.Progress = config.Within, bar.show
	if p.alone {
		s.Found = bar.found
	}
	config.Processes, config.Notes = p.alone, bar
	sum, err := engine.Run(c.Context(), s, config)
	bar.end()
	if err == nil && sum.Done == 0 && config.Within > 0 && c.Context().Err() == nil {
		fmt.Fprintf(c.ErrOrStderr(), "orrery: no seed ended within %v\n", config.Within)
	}
	return sum, bar.elapsed(), err
}

// registerSeeds defines the flags of commands that run many seeds.
func registerSeeds(c *cobra.Command, seeds *string, workers *int) {
	c.Flags().StringVar(seeds, "seeds", "1-100", "`A-B` the first and the last seed; N stands for 1-N")
	registerWorkers(c, workers)
}

func registerWorkers(c *cobra.Command, workers *int) {
	c.Flags().Var((*count)(workers), "workers", "`N` how many runs at the same time (default: one per core, if memory allows)")
}

// count is the value of a flag that must not be negative.
type count int

func (n *count) String() string { return strconv.Itoa(int(*n)) }
func (n *count) Type() string   { return "count" }
func (n *count) Set(text string) error {
	v, err := strconv.ParseUint(text, 10, 31)
	*n = count(v)
	return err
}

// seedRange reads the value of --seeds.
func seedRange(text string) (from, to uint64, err error) { return seeds.Range("--seeds ", text) }

// printSummary prints what a sweep found. The exit code is that of the worst outcome that
// was not expected.
func printSummary(c *cobra.Command, s *scenarios.Summary, asJSON bool, took time.Duration) error {
	out := c.OutOrStdout()
	if asJSON {
		if err := writeJSON(out, s); err != nil {
			return err
		}
	} else {
		writeSummary(out, s, took)
	}
	if s.Done == 0 {
		return exit(sim.Unknown.ExitCode())
	}
	if s.OK() && c.Context().Err() != nil {
		return exit(sim.Unknown.ExitCode()) // the other seeds might fail
	}
	if s.OK() {
		return nil
	}
	if s.Failed == 0 && 2*s.Tested < s.Done {
		return ended(c, sim.Unknown.ExitCode(), errors.New("most seeds were not tested"))
	}
	if s.Failed == 0 {
		return ended(c, sim.Unknown.ExitCode(), s.CheckTested())
	}
	return exit(worstCode(s))
}

// worstCode returns the exit code of the worst outcome that was not expected.
func worstCode(s *scenarios.Summary) int {
	code := sim.Violated
	for st := sim.Violated; st <= sim.Crashed; st++ {
		if s.Outcomes[st.String()] > 0 && st.String() != s.Expected {
			code = st
		}
	}
	return code.ExitCode()
}

// worthNoting: a sweep notes what at least one seed in this many could not have shown.
const worthNoting = 10

func writeSummary(out io.Writer, s *scenarios.Summary, took time.Duration) {
	fmt.Fprint(out, s.Scenario)
	if s.Mutant != "" {
		fmt.Fprintf(out, ", mutant %s", s.Mutant)
	}
	seeds := record.Count(s.Done, "seed")
	if total := s.To - s.From + 1; uint64(s.Done) < total && s.To != endless {
		seeds = fmt.Sprintf("stopped after %d of %d seeds", s.Done, total)
	}
	fmt.Fprintf(out, ": %s in %.1fs", seeds, took.Seconds())
	if rate := float64(s.Done) / took.Seconds(); rate >= 1 {
		fmt.Fprintf(out, ", %.0f per second", rate)
	}
	fmt.Fprintln(out)
	if s.Replacement != nil {
		fmt.Fprintf(out, "  note: %v\n", s.Replacement)
	}
	for _, name := range outcomes(s) {
		note := ""
		if name == s.Expected && name != sim.OK.String() {
			note = ", as expected"
		}
		fmt.Fprintf(out, "  %d %s%s\n", s.Outcomes[name], name, note)
	}
	if s.Twice > 0 {
		fmt.Fprintf(out, "  (%s ran twice to compare hashes)\n", record.Count(s.Twice, "seed"))
	}
	writeStatements(out, s.Statements)
	for _, line := range s.ServedText() {
		fmt.Fprintf(out, "  %s\n", line)
	}
	for _, text := range slices.Sorted(maps.Keys(s.Untested)) {
		switch seeds := s.Untested[text]; {
		case seeds == s.Done:
			fmt.Fprintf(out, "  note: %s\n", text)
		case seeds*worthNoting >= s.Done:
			fmt.Fprintf(out, "  note: with %d of %d seeds, %s\n", seeds, s.Done, text)
		}
	}
	writeNotTested(out, s)
	writeClaims(out, s)
	writeReached(out, s)
	if s.Failed > 0 {
		fmt.Fprintf(out, "\nfailures (expected: %s)\n", s.Expected)
	}
	for i, c := range s.Causes {
		if i == mostCauses {
			fmt.Fprintf(out, "  and %s of failures\n", record.Count(len(s.Causes)-i, "more kind"))
			break
		}
		writeCause(out, &c)
	}
}

// mostCauses is the number of groups of failures that a sweep prints.
const mostCauses = 10

// writeCause prints a group of failures: its cause, the lowest seed with its command, and the next seeds.
func writeCause(out io.Writer, c *scenarios.Cause) {
	indent := "  "
	if c.Text != "" && c.Count > 1 {
		fmt.Fprintf(out, "  %s: %s\n", record.Count(c.Count, "seed"), c.Text)
		indent = "    "
	}
	fmt.Fprintf(out, "%sseed %d, %s: %s\n%s  %s\n", indent, c.First.Seed, c.First.Outcome, c.First.Reason, indent, c.First.Command)
	if c.Count == 1 {
		return
	}
	seeds := []string{"seed"}
	if c.Count > 2 {
		seeds[0] = "seeds"
	}
	for _, seed := range c.Seeds[1:] {
		seeds = append(seeds, strconv.FormatUint(seed, 10))
	}
	if more := c.Count - len(c.Seeds); more > 0 {
		seeds = append(seeds, fmt.Sprintf("and %d more", more))
	}
	fmt.Fprintf(out, "%s  likewise %s\n", indent, strings.Join(seeds, " "))
}

func outcomes(s *scenarios.Summary) []string {
	var names []string
	for name := range s.Outcomes {
		names = append(names, name)
	}
	slices.Sort(names)
	return names
}

// progress is a line on a terminal that shows how far a command is. In a log, it is a new line each minute.
type progress struct {
	out      io.Writer // nil unless it is a terminal
	errs     io.Writer
	total    uint64
	within   time.Duration // after which the command ends, or 0
	started  time.Time
	shown    time.Time
	failures int // printed
}

func newProgress(out io.Writer, total uint64) *progress {
	now := time.Now()
	p := &progress{errs: out, total: total, started: now, shown: now}
	if isTerminal(out) {
		p.out = escape.Raw(out)
	}
	return p
}

func isTerminal(w io.Writer) bool {
	f, ok := escape.Raw(w).(*os.File)
	if !ok {
		return false
	}
	info, err := f.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0 && os.Getenv("TERM") != "dumb"
}

func (p *progress) elapsed() time.Duration { return time.Since(p.started) }

func (p *progress) show(s *scenarios.Summary) {
	p.total = max(p.total, s.To-s.From+1) // a proof replaces seeds that were not tested
	p.update(uint64(s.Done), fmt.Sprintf(", %d failed", s.Failed))
}

// update shows how many runs are done, and what they found.
func (p *progress) update(done uint64, found string) {
	every, format := 100*time.Millisecond, "\r\x1b[K%s runs, %.0f per second%s, %v left"
	if p.out == nil {
		every, format = time.Minute, "%s runs, %.0f per second%s, %v left\n"
	}
	if time.Since(p.shown) < every {
		return
	}
	p.shown = time.Now()
	rate := float64(done) / p.elapsed().Seconds()
	runs, left := fmt.Sprintf("%d of %d", done, p.total), float64(p.total-done)/rate
	if p.total == endless {
		runs = fmt.Sprint(done)
	}
	if p.within > 0 {
		left = min(left, max(p.within-p.elapsed(), 0).Seconds())
	}
	fmt.Fprintf(p.errs, format, runs, rate, found, time.Duration(math.Round(left))*time.Second)
}

// Write prints a note in place of the line.
func (p *progress) Write(note []byte) (int, error) {
	p.end()
	_, err := p.errs.Write(note)
	return len(note), err
}

// found prints a failure at once. In a log, short sweeps print theirs only at the end.
func (p *progress) found(r scenarios.Seed) {
	const long, most = time.Minute, 20
	if !r.Failed || p.out == nil && p.elapsed() < long || p.failures >= most {
		return
	}
	p.failures++
	p.end()
	fmt.Fprintf(p.errs, "seed %d, %s: %s\n  %s\n", r.Seed, r.Outcome, r.Reason, r.Command)
}

// status shows a text if the command has taken more than a second.
func (p *progress) status(text func() string) {
	const every = 100 * time.Millisecond
	if p.out == nil || p.elapsed() < time.Second || time.Since(p.shown) < every {
		return
	}
	p.shown = time.Now()
	fmt.Fprint(p.out, "\r\x1b[K"+escape.Line(text()))
}

func (p *progress) end() {
	if p.out != nil {
		fmt.Fprint(p.out, "\r\x1b[K")
	}
}
