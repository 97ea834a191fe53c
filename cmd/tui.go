//go:build !js

package cmd

import (
	"errors"
	"fmt"
	"os"
	"strings"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/term"
	"github.com/spf13/cobra"

	"github.com/orrery-sim/orrery/internal/base/escape"
	"github.com/orrery-sim/orrery/internal/view/course"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/tui"
	"github.com/orrery-sim/orrery/tui/draw"
	"github.com/orrery-sim/orrery/tui/play"
)

// interrupted is the exit code of the player after a signal, as in shells.
const interrupted = 130

// playing is the player with its flags.
type playing struct {
	settings
	at    string
	theme string
}

func (p program) tuiCommand() *cobra.Command {
	player := playing{settings: settings{program: p}}
	c := &cobra.Command{
		Use:   "tui [SCENARIO]",
		Short: "explore a run in the terminal: step back and forth, break things, ask why",
		Long: `Explore a run in the terminal: what happened, told in sentences; the numbers of each service, down to a
trace; the same run with another fault; and every event. Without a scenario, choose one in the gallery.
In the player, ? shows the keys, and e opens the scenario in $EDITOR. Each change of its file gives a new run.

You can undo your own changes, and save the run as a scenario file and a Go test.`,
		Example: p.examples(
			example{"tui raft/leader-crash --at 6.2s", ""},
		),
		Args: func(c *cobra.Command, args []string) error {
			if len(args) == 0 {
				return nil
			}
			return p.scenario(c, args)
		},
		ValidArgsFunction: p.scenarioNames,
		RunE:              player.run,
	}
	c.Flags().StringVar(&player.at, "at", "", "`WHEN` begin at a time such as 6.2s, or at an event number")
	player.registerSeed(c)
	player.registerChanges(c)
	player.registerTheme(c)
	return c
}

func (p *playing) registerTheme(c *cobra.Command) {
	c.Flags().StringVar(&p.theme, "theme", "", "`NAME` the colours: "+strings.Join(themeNames(), ", ")+" (default: dark or light, like the terminal)")
}

func themeNames() []string {
	var names []string
	for _, t := range draw.Themes {
		names = append(names, t.Name)
	}
	return names
}

func (p *playing) run(c *cobra.Command, args []string) error {
	config, err := p.config(c, args)
	if err != nil {
		return err
	}
	if err := terminal(c); err != nil {
		return err
	}
	m, err := tui.New(config)
	if err != nil {
		return err
	}
	return runPlayer(c, m)
}

func runPlayer(c *cobra.Command, m *tui.Model) error {
	err := tui.Run(c.Context(), m, os.Stdin, os.Stdout)
	switch {
	case err == nil:
		return nil
	case errors.Is(err, tea.ErrProgramPanic):
		fmt.Fprintf(c.ErrOrStderr(), "orrery: a bug in Orrery itself: %v\n", err)
		return exit(sim.Crashed.ExitCode())
	case errors.Is(err, tea.ErrProgramKilled):
		return exit(interrupted)
	}
	return err
}

// config returns the configuration of the player. Errors appear before the screen changes.
func (p *playing) config(c *cobra.Command, args []string) (tui.Config, error) {
	config := tui.Config{Catalog: p.systems, At: p.at, Dir: ".", Program: p.name, Progress: course.ProgressPath()}
	switch {
	case p.theme != "":
		t, err := draw.ThemeNamed(p.theme)
		if err != nil {
			return config, fmt.Errorf("--theme: %w", err)
		}
		config.Theme = t
	case !speaksUnicode():
		config.Theme, _ = draw.ThemeNamed("ascii")
	case os.Getenv("NO_COLOR") != "":
		config.Theme, _ = draw.ThemeNamed("mono")
	}
	if len(args) == 0 {
		if p.at != "" {
			return config, errors.New("--at needs a scenario, such as orrery tui raft/calm --at 6.2s")
		}
		return config, nil
	}
	scenario, o, err := p.loadSeed(c, args[0])
	if err != nil && !strings.Contains(err.Error(), "hint:") {
		err = fmt.Errorf("%w\nhint: orrery tui, without a name, lists all scenarios", err)
	}
	if err != nil {
		return config, err
	}
	config.Script = &play.Script{
		Scenario: scenario, Seed: o.Seed, Knobs: o.Knobs, Mutant: o.Mutant, Labels: o.Labels, For: o.For, Acts: o.Faults, Program: o.Program,
		MaxWaiting: o.MaxWaiting,
	}
	return config, config.Script.Check()
}

// terminal says why the player cannot run here.
func terminal(c *cobra.Command) error {
	const hint = "\nhint: orrery run prints a report instead"
	for i, stream := range []any{c.OutOrStdout(), c.InOrStdin()} {
		if w, ok := stream.(*checkedWriter); ok {
			stream = escape.Raw(w.Writer)
		}
		if f, ok := stream.(*os.File); !ok || !term.IsTerminal(f.Fd()) {
			return fmt.Errorf("the player needs a terminal, but standard %s is none%s", []string{"output", "input"}[i], hint)
		}
	}
	if os.Getenv("TERM") == "dumb" {
		return errors.New("the player needs a terminal that can move its cursor, not TERM=dumb" + hint)
	}
	return nil
}

// speaksUnicode reports whether the locale allows more than ASCII.
func speaksUnicode() bool {
	for _, name := range []string{"LC_ALL", "LC_CTYPE", "LANG"} {
		if v := strings.ToLower(os.Getenv(name)); v != "" {
			return strings.Contains(v, "utf-8") || strings.Contains(v, "utf8")
		}
	}
	return true
}
