package scenarios

// Control is a known fault that a proof plants in a few extra runs, to learn whether the checks of its scenario notice it.
// A [Mutant] is a bug inside a system. A control stands at its boundary, so it needs no change of the code under test.
type Control struct {
	Name   string // such as lost-write; controls with different targets share it
	Fault  string // it ends the sentence "It would not have noticed ...", such as "a request that runs twice"
	Target string // the one request that it affects, or ""

	// Plant changes a run that has not begun. The returned function is called after the run.
	// Plant is nil if the control does not apply, and Skip then says why, in a clause.
	Plant func(r *Run) func() Planted
	Skip  string
}

// Planted says what a [Control] has done in one run. Its texts are clauses.
type Planted struct {
	Candidates int    // places at which it could have hit; without any, more runs are of no use
	Hits       int    // faults that took effect
	Harmless   int    // further faults that change nothing by their nature, such as a second PUT
	First      uint64 // no failure before this event is due to the control

	Note   string // why there is no hit, or why the hits could not show
	Unless string // why the system may have undone all the hits, or ""
}
