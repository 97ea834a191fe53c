package sim

import (
	"fmt"
	"slices"
)

// Unsimulated records that code has asked for something that the simulation lacks, such as "the system call clone".
// Reports name it. Recording is no event, so it does not change the run.
func (w *World) Unsimulated(what string) {
	if !slices.Contains(w.unsimulated, what) {
		w.unsimulated = append(w.unsimulated, what)
	}
}

// Lacked returns the texts of [World.Unsimulated], in the order of their first use.
func (w *World) Lacked() []string { return slices.Clone(w.unsimulated) }

// GiveUp ends the run as [Unknown], because the simulation cannot show what would happen next.
func (w *World) GiveUp(format string, args ...any) {
	o := Outcome{Status: Unknown, Reason: fmt.Sprintf(format, args...)}
	if p := w.running; p != nil {
		o.Proc = p.name
	}
	w.end(o)
}
