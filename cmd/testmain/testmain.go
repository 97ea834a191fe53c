// Package testmain gives the tests of a package the storyteller, the player and the shrinker. Write this
// beside tests that use package simtest:
//
//	func TestMain(m *testing.M) { testmain.Run(m) }
//
// Then a failing seed begins with its story, -sim.play opens it in the player, and -sim.shrink reduces its
// faults. [Sweep] does the same for a scenario file, and needs no TestMain.
package testmain

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/shrink"
	"github.com/orrery-sim/orrery/scenarios/story"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
	"github.com/orrery-sim/orrery/sim/simtest"
	"github.com/orrery-sim/orrery/tui"
	"github.com/orrery-sim/orrery/tui/play"
)

// Run runs the tests and exits.
func Run(m *testing.M) {
	simtest.Use(simtest.Tools{Play: playCase, Shrink: shrinkCase, Tell: tellCase})
	os.Exit(m.Run())
}

// driver lets a scenario drive an attempt.
type driver struct{ *simtest.Attempt }

func (d driver) World() *sim.World        { return d.Attempt.World }
func (d driver) Faults() *faults.Plan     { return d.Attempt.Plan }
func (d driver) Ops() []checker.Operation { return d.Attempt.Ops() }

func scenario(c *simtest.Case) *scenarios.Scenario {
	driven := &scenarios.Driven{
		Name: c.Name, Command: c.Command, Seed: c.Seed, Faults: c.Faults, Length: c.End,
		Start: func(seed uint64, own faults.Schedule) (scenarios.Driver, error) {
			a, err := c.Start(seed, own)
			if err != nil {
				return nil, err
			}
			return driver{a}, nil
		},
	}
	return driven.Scenario()
}

// tellCase returns the story of a failing seed.
func tellCase(c *simtest.Case) (string, error) {
	tape := record.New(record.Options{})
	o := scenarios.Options{Seed: c.Seed, Observe: func(r *scenarios.Run) { tape.Watch(r.World) }}
	run, err := scenarios.NewRun(scenario(c), o)
	if err != nil {
		return "", err
	}
	defer run.Close()
	report := run.Execute(nil)
	tape.Finish()
	if len(c.Wrong) > 0 {
		judged := &report.Checks[0]
		judged.Operations, judged.Event, report.Event = c.Wrong, c.Wrong[0].ReturnEvent, c.Wrong[0].ReturnEvent
	}
	if told := story.Of(tape, report); told != nil {
		return told.String(), nil
	}
	return "", nil
}

// playCase opens the run in the player, at the first wrong answer or at the end. go test keeps
// standard input for itself, so the player opens the terminal.
func playCase(c *simtest.Case) error {
	return open(&play.Script{Scenario: scenario(c), Seed: c.Seed}, c.At)
}

func open(script *play.Script, at time.Duration) error {
	keyboard, screen, err := tea.OpenTTY() // on Windows, these are two files
	if err != nil {
		return fmt.Errorf("-sim.play needs a terminal: %w", err)
	}
	defer keyboard.Close()
	defer screen.Close()
	m, err := tui.New(tui.Config{Dir: ".", At: at.String(), Script: script})
	if err != nil {
		return err
	}
	if err := tui.Run(context.Background(), m, keyboard, screen); err != nil && !errors.Is(err, tea.ErrInterrupted) {
		return err
	}
	return nil
}

// shrinkCase prints the command that fails with as few faults as possible.
func shrinkCase(c *simtest.Case) error {
	if !c.Failed {
		return fmt.Errorf("seed %d passes: there is nothing to shrink\nhint: find a failing seed with -sim.sweep", c.Seed)
	}
	if len(c.Faults) == 0 {
		return errors.New("the test has no storm, so there are no faults to leave out")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	s := scenario(c)
	r, err := shrink.Run(ctx, shrink.Config{Scenario: s, Options: scenarios.Options{Seed: c.Seed}})
	if err != nil {
		return err
	}
	report, err := scenarios.Execute(context.Background(), r.Scenario, scenarios.Options{Seed: r.Scenario.DefaultSeed()})
	if err != nil {
		return err
	}
	fmt.Printf("%d faults, reduced to %d in %d runs:\n%s%s\nreproduce: %s\n",
		len(c.Faults), len(r.Scenario.Faults), r.Runs, r.Scenario.Faults, report.Reason, report.Command)
	return nil
}
