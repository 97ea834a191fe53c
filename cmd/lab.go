//go:build !js

package cmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/orrery-sim/orrery/cmd/internal/lab"
	"github.com/orrery-sim/orrery/internal/base/escape"
	"github.com/orrery-sim/orrery/internal/base/local"
	"github.com/orrery-sim/orrery/sim"
)

func (p program) labCommand() *cobra.Command {
	var test, serve bool
	var seed uint64
	class := &lab.Class{}
	c := &cobra.Command{
		Use:   "lab [NAME] [FOLDER]",
		Short: "build a distributed system yourself, with tests and points",
		Long: `Without a name, list the labs. With a name, write the handout, the starter code and the tests of that
lab into a new folder. --test runs the tests of the solution in a folder, and explains the smallest failure.

--grade tests a folder that has a folder for each student, on seeds that nobody knows. It writes a CSV
file, and for each student the feedback and a page that replays the smallest failure. A second run keeps
the test results of unchanged submissions.`,
		Example: p.examples(
			example{"lab calls", "begin the first lab in the folder calls"},
			example{"lab --test", "test the solution in this folder"},
			example{"lab calls --grade handed-in", "grade a class"},
		),
		Args: cobra.MaximumNArgs(2),
		RunE: func(c *cobra.Command, args []string) (err error) {
			switch {
			case serve:
				return lab.Serve(c.Context(), p.systems, c.InOrStdin(), escape.Raw(c.OutOrStdout()))
			case test && (len(args) > 1 || class.Submissions != ""):
				return errors.New("--test takes at most a folder\nhint: orrery lab --test calls")
			case test:
				return p.testLab(c, append(args, ".")[0], seed)
			case class.Submissions != "" && len(args) != 1:
				return errors.New("--grade needs the name of the lab\nhint: orrery lab calls --grade handed-in")
			case len(args) == 0:
				p.listLabs(c.OutOrStdout())
				return nil
			}
			if class.Lab, err = lab.Find(args[0]); err != nil {
				return err
			}
			if class.Submissions != "" {
				return p.gradeLab(c, class)
			}
			return p.writeLab(c.OutOrStdout(), class.Lab, append(args, class.Lab.Name)[1])
		},
	}
	c.Flags().BoolVar(&test, "test", false, "test the solution in FOLDER, or in the current folder")
	c.Flags().Uint64Var(&seed, "seed", 1, fmt.Sprintf("`N` the first of the %d seeds that --test runs", lab.Seeds))
	c.Flags().StringVar(&class.Submissions, "grade", "", "`FOLDER` grade the submissions of a class")
	c.Flags().StringVarP(&class.Results, "output", "o", "grades", "`FOLDER` where --grade writes")
	registerWorkers(c, &class.Workers)
	c.Flags().BoolVar(&serve, "worker", false, "grade one submission for another process")
	c.Flags().Lookup("worker").Hidden = true
	return c
}

func (p program) listLabs(out io.Writer) {
	for i, l := range lab.All {
		fmt.Fprintf(out, "%3d  %-8s %s\n", i+1, l.Name, l.Title)
	}
	fmt.Fprintf(out, "\nTo begin: %s lab %s\n", p.name, lab.All[0].Name)
}

func (p program) writeLab(out io.Writer, l *lab.Lab, dir string) error {
	if err := l.Write(dir); err != nil {
		return err
	}
	fmt.Fprintf(out, "%s: %d tests, %d points.\nRead %s, and write your solution into %s.\nTest it: %s lab --test %s\n",
		l.Title, len(l.Tests), l.Points(), filepath.Join(dir, "README.md"), filepath.Join(dir, "main.go"), p.name, dir)
	return nil
}

func (p program) testLab(c *cobra.Command, dir string, seed uint64) error {
	l, err := lab.In(dir)
	if err != nil {
		return err
	}
	out, bar := c.OutOrStdout(), newProgress(c.ErrOrStderr(), 0)
	j := &lab.Judge{Systems: p.systems, Lab: l, FirstSeed: seed, Program: p.name}
	j.Status = func(text string) { bar.status(func() string { return text }) }
	j.Each = func(r lab.Result) {
		bar.end()
		fmt.Fprint(out, r.Line())
	}
	g, err := j.Grade(c.Context(), dir)
	bar.end()
	switch {
	case c.Context().Err() != nil:
		return ended(c, sim.Unknown.ExitCode(), errors.New("interrupted"))
	case err != nil:
		return err
	case g.Failure == nil:
		fmt.Fprint(out, g.Summary())
		return nil
	}
	command := p.name
	if filepath.Clean(dir) != "." {
		command = fmt.Sprintf("cd %s && %s", dir, p.name)
	}
	fmt.Fprintf(out, "%sWatch it: %s tui %s\n", g.Summary(), command, lab.ScenarioFile)
	return ended(c, sim.Violated.ExitCode(), g.Failure.Save(dir))
}

func (p program) gradeLab(c *cobra.Command, class *lab.Class) error {
	if _, err := exec.LookPath("go"); err != nil {
		return errors.New("submissions are built with Go, and there is no program go here\nhint: install Go from https://go.dev/dl")
	}
	if class.Workers == 0 {
		class.Workers = local.Cores()
	}
	class.Isolated = func(ctx context.Context, t lab.Task) (*lab.Mark, error) {
		if !p.alone {
			return t.Do(ctx, p.systems)
		}
		return lab.InProcess(ctx, t, "lab", "--worker")
	}
	out := c.OutOrStdout()
	class.Each = func(m *lab.Mark, done, all int, isKept bool) {
		kept := map[bool]string{true: "  (unchanged)"}[isKept]
		fmt.Fprintf(out, "%3d of %d  %3d points  %s%s\n", done, all, m.Points(), escape.Line(m.Student), kept)
	}
	err := class.Grade(c.Context())
	if c.Context().Err() != nil {
		return ended(c, sim.Unknown.ExitCode(), errors.New("interrupted; the same command goes on from here"))
	}
	if err == nil {
		fmt.Fprintf(out, "wrote %s, and a folder for each student in %s\n",
			filepath.Join(class.Results, lab.Sheet), filepath.Join(class.Results, "students"))
	}
	return err
}
