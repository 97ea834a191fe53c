package scenarios

import (
	"fmt"
	"slices"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/base/words"
)

// A move drops, delivers or holds one message. Up to release 0.3, it named the message by the number of an event. That
// number means another event after any change of the run.

// MoveNotes returns the notes of the report about moves with single messages: those that were not applied, and those
// that may have hit another message than the one that was meant.
func (r *Report) MoveNotes() []string { return r.moveNotes }

// noteMoves adds the notes about moves. It comes after the hash and the hits.
func (r *Run) noteMoves(rep *Report) {
	saved := r.Scenario.identity.hash
	isSavedRun := saved != "" && saved == rep.Hash
	for _, f := range r.faults {
		moves := f.Moves()
		if len(moves) == 0 {
			continue
		}
		if i := slices.IndexFunc(rep.Hits, func(h faults.Hit) bool { return h.Fault == f.String() }); i >= 0 {
			rep.moveNotes = append(rep.moveNotes, withCount(rep.Hits[i].Skipped)...)
		}
		for _, move := range moves {
			sent, isMoved := r.Faults.Moved(move)
			if move.Message != (faults.Message{}) || !isMoved || isSavedRun {
				continue
			}
			risk := "a number can mean another message after any change"
			if saved != "" && r.Options.Until == 0 {
				risk = "this is not the saved run, so it may have meant another message"
			}
			rep.moveNotes = append(rep.moveNotes, fmt.Sprintf("%s hit the %s: %s", move, sent.Message, risk))
		}
	}
	rep.Notes = append(rep.Notes, rep.moveNotes...)
}

// withCount returns the first of some notes, with the number of the others.
func withCount(notes []string) []string {
	if len(notes) < 2 {
		return notes
	}
	return []string{fmt.Sprintf("%s (and %s)", notes[0], words.Count(len(notes)-1, "more time"))}
}

// nameMessages replaces the numbers in moves by the messages that they have hit in this run, and reports whether there
// were any. The run stays the same, except for its hash, which covers the texts of faults. A move that is part of a
// larger fault keeps its number, because the random choices of a fault depend on its text.
func (r *Run) nameMessages(schedule faults.Schedule) (changed bool) {
	for i, f := range schedule {
		move, isAction := f.Step.(faults.Action)
		if !isAction || len(f.Moves()) == 0 || move.Message != (faults.Message{}) || f.Every > 0 {
			continue
		}
		if sent, ok := r.Faults.Moved(move); ok && sent.Message.Nth > 0 {
			schedule[i].Step = faults.Action{Name: move.Name, Message: sent.Message}
			changed = true
		}
	}
	return changed
}
