package sim

import "maps"

// Chance counts one chance of the named check to fail. Call it where the code decides whether to
// call [World.Fail]. Reports show the count beside the verdict, and a check without a chance as not
// tested. Counting is no event, so it does not change the run.
func (w *World) Chance(check string) {
	if w.chances == nil {
		w.chances = map[string]int{}
	}
	w.chances[check]++
}

// Chance is [World.Chance] for a check that calls [Proc.Fail].
func (p *Proc) Chance(check string) {
	if !p.mustBeRunning().crashed() {
		p.w.Chance(check)
	}
}

// Chances returns the counts of [World.Chance], by check, and those of each [Assertion].
func (w *World) Chances() map[string]int { return maps.Clone(w.chances) }
