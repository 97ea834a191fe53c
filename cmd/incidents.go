//go:build !js

package cmd

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/telemetry/incidents"
)

func (p program) incidentsCommand() *cobra.Command {
	s := settings{program: p}
	var count int
	var dir string
	causes := incidents.Causes
	c := &cobra.Command{
		Use:   "incidents SCENARIO",
		Short: "write labelled incidents, to compare tools that find root causes",
		Long: `Write incidents as data: traces, metrics and logs of a run with one fault, the same without the
fault, and a label with the cause, its time and its effect on clients. Faults that clients hardly notice
are left out. Faults of the scenario and of --fault are background noise: they are in both runs.`,
		Example: p.examples(
			example{"incidents app/four-tiers --count 100 --output data", ""},
			example{"incidents raft/calm --cause 'disk slow 50x leader' --fault 'at 0s: loss 1% all'", "one cause, with noise"},
		),
		Args:              p.scenario,
		ValidArgsFunction: p.scenarioNames,
		RunE: func(c *cobra.Command, args []string) error {
			scenario, o, err := s.loadSeed(c, args[0])
			if err != nil {
				return err
			}
			if count < 1 {
				return fmt.Errorf("--count %d: expected 1 or more", count)
			}
			for _, cause := range causes {
				_, err := faults.ParseStep(cause)
				if err == nil {
					_, err = faults.Parse("at 0s for 1s: " + cause)
				}
				if err != nil {
					return fmt.Errorf("--cause %q: %w", cause, err)
				}
			}
			if err := os.MkdirAll(dir, 0o755); err != nil {
				return err
			}
			reader := filepath.Join(dir, incidents.ReaderName)
			if text, err := os.ReadFile(reader); err == nil && !strings.HasPrefix(string(text), `"""Reads labelled incidents`) {
				return fmt.Errorf("%s exists already, and Orrery did not write it\nhint: choose another folder", reader)
			}
			out, written := c.OutOrStdout(), 0
			const patience = 50 // seeds without an effect, one after the other
			for tried := 0; written < count; o.Seed++ {
				name := filepath.Join(dir, fmt.Sprintf("%s-%d", strings.ReplaceAll(scenario.FullName(), "/", "-"), o.Seed))
				label, err := incidents.Write(c.Context(), scenario, o, causes, name)
				switch {
				case errors.Is(err, incidents.ErrNoEffect):
					if tried++; tried == patience {
						return fmt.Errorf("clients hardly noticed the faults of the last %d seeds\nhint: choose stronger faults with --cause", tried)
					}
					continue
				case err != nil:
					return err
				}
				if written == 0 {
					if err := writeFile(reader, incidents.WriteReader); err != nil {
						return err
					}
				}
				written, tried = written+1, 0
				fmt.Fprintf(out, "%s: %s from %.2fs to %.2fs, %.0f%% of the operations bad instead of %.0f%%\n", name, label.Cause.Fault,
					label.Cause.From, label.Cause.To, 100*label.Effect.Bad, 100*label.Effect.Without)
			}
			fmt.Fprintf(out, "To grade the baseline: python3 %s %s\n", reader, dir)
			return nil
		},
	}
	s.registerSeed(c)
	s.registerChanges(c)
	c.Flags().IntVar(&count, "count", 10, "`N` how many incidents to write")
	c.Flags().StringVarP(&dir, "output", "o", "incidents", "`DIR` where to write them")
	c.Flags().StringArrayVar(&causes, "cause", causes, "`ACTION` what can break, such as \"crash random 1\"; can be repeated")
	return c
}
