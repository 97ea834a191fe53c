package course

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
)

// price measures a scenario without a guarantee and with it.
type price struct {
	Title, Text string
	Scenario    string // "" is that of the repair
	Columns     []struct {
		Label string
		Knobs scenarios.Values
	}
	Rows []struct{ Label, Measure string }
}

const priceSeeds = 3

func (c *Course) showPrice(ctx context.Context, v *View, ch *chapter) error {
	p := &ch.Price
	v.Title, v.Text = "The price: "+p.Title, paragraphs(p.Text)
	text := p.Scenario
	if text == "" {
		text = ch.Fix.Scenario
	}
	s, err := c.parse(text)
	if err != nil {
		return err
	}
	v.Table = [][]string{{""}}
	for _, row := range p.Rows {
		v.Table = append(v.Table, []string{row.Label})
	}
	for _, column := range p.Columns {
		v.Table[0] = append(v.Table[0], column.Label)
		means := make([]scenarios.Measure, len(p.Rows))
		for seed := range uint64(priceSeeds) {
			report, err := scenarios.Execute(ctx, s, scenarios.Options{Seed: seed + 1, Knobs: column.Knobs})
			if err != nil {
				return err
			}
			all := slices.Concat(report.Totals(), report.Measures, ofClients(report.History()))
			for i, row := range p.Rows {
				at := slices.IndexFunc(all, func(m scenarios.Measure) bool { return m.Name == row.Measure })
				if at < 0 {
					return fmt.Errorf("the run has no measure %s", row.Measure)
				}
				means[i].Unit, means[i].Value = all[at].Unit, means[i].Value+all[at].Value/priceSeeds
			}
		}
		for i, mean := range means {
			if mean.Unit != scenarios.UnitTime && mean.Unit != scenarios.UnitShare {
				mean.Value = math.Round(mean.Value*10) / 10
			}
			v.Table[i+1] = append(v.Table[i+1], mean.Text())
		}
	}
	v.say("", "Each number is the mean of %d runs, which were made just now.", priceSeeds)
	v.Earns = []string{ch.key(priceStep)}
	return nil
}

// ofClients returns the measure available, and one such as read-p50 for each kind of operation.
func ofClients(h checker.History) []scenarios.Measure {
	took, succeeded := map[string][]time.Duration{}, 0
	for _, op := range h.Ops {
		if op.Outcome == checker.OutcomeOK {
			took[op.Op] = append(took[op.Op], time.Duration(op.Return-op.Call))
			succeeded++
		}
	}
	list := []scenarios.Measure{{Name: "available", Value: float64(succeeded) / float64(max(len(h.Ops), 1)), Unit: scenarios.UnitShare}}
	for name, times := range took {
		slices.Sort(times)
		list = append(list, scenarios.TimeMeasure(name+"-p50", "", times[len(times)/2]))
	}
	return list
}
