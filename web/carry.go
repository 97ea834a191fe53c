package web

import (
	"fmt"
	"slices"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/base/textfile/yamledit"
	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/scenarios"
)

// carry asks which moves with single messages survive a change of a run.
type carry struct {
	Before Ask `json:"before"`
	After  Ask `json:"after"`
}

// carried is the changed run without the moves that could hit other messages. It is empty if all moves stay.
type carried struct {
	Faults []string `json:"faults,omitempty"` // those of the ask that stay
	Text   string   `json:"text,omitempty"`   // if the scenario has lost moves; they stay as comments
	Note   string   `json:"note,omitempty"`
}

func (q *carry) over(systems scenarios.Catalog) (c carried, err error) {
	var before, after scene.Plan
	if before.Scenario, before.Options, err = q.Before.load(systems); err != nil {
		return c, err
	}
	if after.Scenario, after.Options, err = q.After.load(systems); err != nil {
		return c, err
	}
	moves := slices.DeleteFunc(scene.Displaced(before, after), func(f faults.Fault) bool { return !scene.Has(after.Moves(), f) })
	if len(moves) == 0 {
		return c, nil
	}
	isDisplaced := func(text string) bool {
		f, err := faults.Parse(text)
		return err == nil && scene.Has(moves, f)
	}
	c.Faults, c.Note = slices.DeleteFunc(slices.Clone(q.After.Faults), isDisplaced), scene.LeftOut(len(moves))+"."
	if !slices.ContainsFunc(moves, func(f faults.Fault) bool { return scene.Has(after.Scenario.Faults, f) }) {
		return c, nil
	}
	if c.Text, err = q.After.source(after.Scenario); err == nil {
		c.Text, err = yamledit.CommentOut(c.Text, "faults", c.Note, isDisplaced)
	}
	if err != nil {
		return c, fmt.Errorf("after this change, %q could hit another message, so remove it: %w", moves[0].String(), err)
	}
	return c, nil
}
