//go:build !js

package cmd

import (
	"errors"
	"fmt"
	"io"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/internal/base/escape"
	"github.com/orrery-sim/orrery/internal/base/textfile"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/telemetry/spacetime"
	"github.com/orrery-sim/orrery/web"
)

// runFiles are the files that describe a run.
type runFiles struct {
	player, history, picture, spacetime, shiviz, window string
}

func (r *runFiles) register(c *cobra.Command) {
	flagGroup(c, "Files about the run", func(f *pflag.FlagSet) {
		f.StringVar(&r.player, "player", "", "`FILE` write an HTML page that plays the run, and has the whole report")
		f.StringVar(&r.history, "history", "", "`FILE` write all client operations, as .jsonl or .edn")
		f.StringVar(&r.picture, "picture", "", "`FILE` write an HTML picture of the operations that violate linearizability")
		f.StringVar(&r.spacetime, "spacetime", "", "`FILE` write an SVG space-time diagram of all messages")
		f.StringVar(&r.shiviz, "shiviz", "", "`FILE` write a log with vector clocks for ShiViz")
		f.StringVar(&r.window, "window", "", "`TIMES` what --spacetime and --shiviz show, such as 4.9s-5.4s (default: around the first violation or fault)")
	})
}

// check says what is wrong with the flags, before the run.
func (r *runFiles) check() error {
	if r.window == "" {
		return nil
	}
	if r.spacetime == "" && r.shiviz == "" {
		return errors.New("--window needs --spacetime or --shiviz")
	}
	if _, err := spacetime.ParseWindow(r.window); err != nil {
		return fmt.Errorf("--window %w", err)
	}
	return nil
}

// write writes the files after a run.
func (r *runFiles) write(s *scenarios.Scenario, o scenarios.Options, rep *scenarios.Report) error {
	var err error
	if r.history != "" {
		write := checker.WriteJSONL
		if textfile.Ext(r.history) == ".edn" {
			write = checker.WriteEDN
		}
		err = writeFile(r.history, func(w io.Writer) error { return write(escape.NewWriter(w), rep.History()) })
	}
	if r.picture != "" {
		err = errors.Join(err, writeFile(r.picture, rep.WritePicture))
	}
	if r.player != "" {
		err = errors.Join(err, r.writePlayer(s, o, rep))
	}
	if r.spacetime != "" || r.shiviz != "" {
		err = errors.Join(err, r.draw(s, o, rep))
	}
	return err
}

// writePlayer repeats the run to record it.
func (r *runFiles) writePlayer(s *scenarios.Scenario, o scenarios.Options, rep *scenarios.Report) error {
	o.Observe = nil
	run, err := web.Recorded(s, o)
	if err != nil {
		return err
	}
	if again := run.End.Report; again.Hash != rep.Hash {
		return fmt.Errorf("the system is not deterministic: the run has the hash %s, and its repetition %s", rep.Hash, again.Hash)
	}
	return writeFile(r.player, func(w io.Writer) error { return run.WriteRun(w, s) })
}

// draw repeats the run to draw the part that its report shows to matter.
func (r *runFiles) draw(s *scenarios.Scenario, o scenarios.Options, rep *scenarios.Report) error {
	window := spacetime.Around(rep)
	if r.window != "" {
		window, _ = spacetime.ParseWindow(r.window)
		if window.From >= rep.At {
			return fmt.Errorf("--window %s: the run ended at %v", r.window, rep.At)
		}
		window.To = min(window.To, rep.At)
	}
	var recorder *spacetime.Recorder
	o.Observe = func(run *scenarios.Run) { recorder = spacetime.Watch(run, window) }
	if err := repeat(s, o, rep); err != nil {
		return err
	}
	recording := recorder.Recording()
	var err error
	if r.spacetime != "" {
		err = writeFile(r.spacetime, func(w io.Writer) error {
			_, err := io.WriteString(escape.NewWriter(w), recording.SVG(spacetime.Of(rep)))
			return err
		})
	}
	if r.shiviz != "" {
		err = errors.Join(err, writeFile(r.shiviz, func(w io.Writer) error { return recording.WriteShiViz(escape.NewWriter(w)) }))
	}
	return err
}

// repeat runs a scenario again, up to the event at which the first run ended.
func repeat(s *scenarios.Scenario, o scenarios.Options, r *scenarios.Report) error {
	run, err := scenarios.NewRun(s, o)
	if err != nil {
		return err
	}
	defer run.Close()
	run.Execute(func() bool { return run.World.Events() >= r.Events })
	return r.CheckRepeat(run.World)
}
