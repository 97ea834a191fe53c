//go:build !js

package cmd

import (
	"fmt"
	"slices"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/scenarios"
)

// numberedMoves returns a warning for commands that make many runs, if a move has only the number of an event.
func numberedMoves(s *scenarios.Scenario, o scenarios.Options) []string {
	for _, f := range slices.Concat(s.Faults, o.Faults) {
		for _, move := range f.Moves() {
			if move.Message == (faults.Message{}) {
				const text = "%q has only a number, which means another event with other seeds or settings\n" +
					"hint: open the file in the player and save it again, which writes sender, receiver and kind"
				return []string{fmt.Sprintf(text, move)}
			}
		}
	}
	return nil
}
