//go:build !js

package cmd

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"strings"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/base/crash"
	"github.com/orrery-sim/orrery/internal/base/suggest"
	"github.com/orrery-sim/orrery/sim"
)

func (p program) checkCommand() *cobra.Command {
	var o checkOptions
	c := &cobra.Command{
		Use:   "check FILE",
		Short: "check a history that another program recorded",
		Long: `Check whether a history of client operations is consistent: linearizable or, if the operations are
transactions, serializable. --check asks for another guarantee. The file holds JSON lines as written by
orrery run --history, or a history of Jepsen, as EDN, JSON or text. If FILE is -, JSON lines from
standard input are checked while they arrive. Exit codes: 0 ok, 1 violated, 2 unknown or not
tested, 64 error. A history is not tested if no read in it had to see a write.

Checks
` + checkList() + `

Models, for linearizable (by default, the operations in the file decide)
` + modelList(),
		Args: one("a history", "history.edn"),
		RunE: func(c *cobra.Command, args []string) error {
			if p.alone {
				debug.SetGCPercent(100) // unlike that of a run, the heap can be large
			}
			return o.judge(c, args[0])
		},
	}
	f := c.Flags()
	f.StringVar(&o.check, "check", "", "`NAME` what to check (default linearizable, or serializable for transactions)")
	f.StringVar(&o.model, "model", "", "`NAME` which answers are correct")
	f.StringVar(&o.initial, "initial", "", "`VALUE` held by every register or counter at first, or any (default nil)")
	f.StringVar(&o.keys, "keys", "auto", "`RULE` whether a Jepsen value [a b] means key a and value b: auto, always or never")
	f.IntVar(&o.steps, "steps", checker.DefaultSteps, "`N` give up after this many steps per key")
	f.BoolVar(&o.truncated, "truncated", false, "accept a file whose end is missing")
	f.BoolVar(&o.asJSON, "json", false, "print the result as JSON")
	f.StringVar(&o.picture, "picture", "", "`FILE` write an HTML picture of a violation")
	return c
}

type checkOptions struct {
	check, model, initial, keys, picture string
	steps                                int
	truncated, asJSON                    bool
}

func (o *checkOptions) judge(c *cobra.Command, path string) error {
	if o.check != "" {
		if _, err := checkNamed(o.check, checker.Model{}); err != nil {
			return err
		}
	}
	if o.model != "" {
		if _, err := checker.ModelNamed(o.model); err != nil {
			return err
		}
	}
	in, err := o.open(c, path)
	if err != nil {
		return err
	}
	defer in.Close()
	var history checker.History
	if !await(c.Context(), newProgress(c.ErrOrStderr(), 0), func() string { return "reading " + in.name }, func() {
		history, err = in.read(o.check == "" || o.check == checker.Linearizable{}.Name())
	}) {
		return interruptedWhile(c, "reading "+in.name)
	}
	if err != nil {
		return withFlag(err)
	}
	if o.check == "" {
		o.check = checker.CheckFor(history)
	}
	model, err := o.chooseModel(history)
	if err != nil {
		return err
	}
	check, err := checkNamed(o.check, model)
	if err != nil {
		return err
	}
	var latest atomic.Pointer[checker.Progress]
	limits := checker.Limits{Steps: o.steps, Context: c.Context(), Progress: func(p checker.Progress) { latest.Store(&p) }}
	bar := newProgress(c.ErrOrStderr(), 0)
	checking := func() string {
		status := fmt.Sprintf("checking for %v", bar.elapsed().Round(time.Second))
		if p := latest.Load(); p != nil {
			status += ": " + searchStatus(*p)
		}
		return status
	}
	var result checker.Result
	finished := await(c.Context(), bar, checking, func() {
		if !in.more {
			result = check.Check(history, limits)
			return
		}
		s := checker.Linearizable{Model: model}.Stream(limits)
		if err = s.Read(in, in.options); err == nil {
			result = s.Result()
		}
	})
	switch {
	case !finished || errors.Is(err, context.Canceled):
		doing := "checking " + in.name
		if p := latest.Load(); p != nil {
			doing += ": " + searchStatus(*p)
		}
		return interruptedWhile(c, doing)
	case err != nil:
		return withFlag(err)
	}
	if result.InitialFits != "" {
		result.Hint += ": add --initial " + shellWord(result.InitialFits)
	}
	return judged(c, result, o.asJSON, o.picture)
}

// withFlag adds the flag to the hint of an error.
func withFlag(err error) error {
	if e := new(checker.FormatError); errors.As(err, &e) && e.Truncated {
		return fmt.Errorf("%w: add --truncated", err)
	}
	return err
}

// await runs work and shows its status on a terminal. It returns false if work ignores the end of
// the context. The goroutine of work then continues until the program exits.
func await(ctx context.Context, bar *progress, status func() string, work func()) bool {
	const every, grace = 100 * time.Millisecond, 500 * time.Millisecond
	defer bar.end()
	done := make(chan struct{})
	var working crash.Group
	working.Go(func() {
		defer close(done)
		work()
	})
	tick := time.NewTicker(every)
	defer tick.Stop()
	canceled := ctx.Done()
	var late <-chan time.Time
	for {
		select {
		case <-done:
			working.Wait()
			return true
		case <-canceled:
			canceled, late = nil, time.After(grace)
		case <-late:
			return false
		case <-tick.C:
			bar.status(status)
		}
	}
}

func searchStatus(p checker.Progress) string {
	key := ""
	if p.Key != "" {
		key = fmt.Sprintf(" of key %.40q", p.Key)
	}
	return fmt.Sprintf("%d of %d operations%s explained, %d steps", p.Explained, p.Of, key, p.Steps)
}

func interruptedWhile(c *cobra.Command, doing string) error {
	fmt.Fprintf(c.ErrOrStderr(), "orrery: interrupted while %s\n", doing)
	return exit(sim.Unknown.ExitCode())
}

// chooseModel returns the model that the user named, or else the one for the operations.
func (o *checkOptions) chooseModel(h checker.History) (checker.Model, error) {
	var m checker.Model
	var err error
	switch {
	case o.model != "":
		m, err = checker.ModelNamed(o.model)
	case o.check == checker.Linearizable{}.Name():
		m, err = checker.ModelFor(h)
	}
	switch o.initial {
	case "":
		return m, err
	case "any":
		return m.StartingAnywhere(), err
	}
	v, wrong := checker.ParseValue(o.initial)
	if wrong != nil {
		return m, fmt.Errorf("--initial %s: %w", o.initial, wrong)
	}
	return m.StartingAt(v), err
}

// shellWord quotes a text for a command line if it needs that.
func shellWord(text string) string {
	if strings.ContainsAny(text, " \"'()[]{}#;$&|<>*?\\`") {
		return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
	}
	return text
}

// historyChecks are the checks that need nothing but a history.
func historyChecks(m checker.Model) []checker.Check {
	list := []checker.Check{checker.Linearizable{Model: m}}
	for _, s := range checker.Sessions {
		list = append(list, s)
	}
	for _, l := range checker.Levels() {
		list = append(list, checker.Isolation{Level: l})
	}
	for _, l := range checker.Levels() {
		if c := (checker.Isolation{Level: l, Sessions: true}); c.Name() != l.String() {
			list = append(list, c)
		}
	}
	return list
}

// sessionLevel is how the names of isolation levels begin that respect sessions.
const sessionLevel = "strong-session-"

func checkNamed(name string, m checker.Model) (checker.Check, error) {
	var names []string
	for _, c := range historyChecks(m) {
		if c.Name() == name {
			return c, nil
		}
		names = append(names, c.Name())
	}
	if hint := suggest.Hint(name, names); hint != "" {
		return nil, fmt.Errorf("unknown check %q%s", name, hint)
	}
	return nil, fmt.Errorf("unknown check %q, expected one of %s", name, strings.Join(names, ", "))
}

func checkList() string {
	var rows [][]string
	for _, c := range historyChecks(checker.Model{}) {
		if !strings.HasPrefix(c.Name(), sessionLevel) {
			rows = append(rows, []string{c.Name(), c.Doc()})
		}
	}
	return table(rows) + "\n  " + sessionLevel + "LEVEL also respects the order in which each client made its transactions"
}

func modelList() string {
	var rows [][]string
	for _, m := range checker.Models {
		rows = append(rows, []string{m.Name, m.Doc})
	}
	return table(rows)
}

func table(rows [][]string) string {
	var b strings.Builder
	writeRows(&b, rows)
	return strings.TrimRight(b.String(), "\n")
}

func keyRule(name string) (checker.KeyRule, error) {
	switch name {
	case "auto":
		return checker.KeysAuto, nil
	case "always":
		return checker.KeysAlways, nil
	case "never":
		return checker.KeysNever, nil
	}
	return 0, fmt.Errorf("--keys %s: expected auto, always or never", name)
}

// judged prints the result. The exit codes are the same as for runs.
func judged(c *cobra.Command, r checker.Result, asJSON bool, picture string) error {
	if r.Verdict == checker.OK && r.Evidence != "" && r.Chances == 0 {
		r.Verdict, r.Holds = checker.NotTested, nil
		r.Hint = "a store that loses data could give the same answers: record reads of what was written"
	}
	if asJSON {
		if err := writeJSON(c.OutOrStdout(), r); err != nil {
			return err
		}
	} else {
		const width = 100
		title, rest, _ := strings.Cut(r.Report(width), "\n")
		if r.Verdict == checker.OK || r.Verdict == checker.NotTested {
			title += "\nevidence: " + r.Evidence
		}
		fmt.Fprint(c.OutOrStdout(), title+"\n"+rest)
	}
	var err error
	switch {
	case picture != "" && r.Violation != nil:
		err = writeFile(picture, r.Violation.WriteHTML)
	case picture != "":
		fmt.Fprintf(c.ErrOrStderr(), "orrery: no violation, so %s is not written\n", picture)
	}
	switch r.Verdict {
	case checker.OK:
		return err
	case checker.Violated:
		return ended(c, sim.Violated.ExitCode(), err)
	}
	return ended(c, sim.Unknown.ExitCode(), err)
}
