package kit

// chances counts the comparisons of the oracle that could have shown a broken invariant.
type chances struct {
	entries   int // that another log had before
	commits   int // that another server had committed before
	states    int // that another server had reached before
	elections int // after a commit
	restarts  int // after a promise
}

// chancesOf says for each invariant what a chance to break it is, and how many there were.
var chancesOf = []struct {
	Invariants
	chance string
	count  func(o *Oracle) int
}{
	{OneLeader, "election", func(o *Oracle) int { return len(o.leaders) }},
	{LogMatching, "comparison of entries", func(o *Oracle) int { return o.chances.entries }},
	{LeaderCompleteness, "election after a commit", func(o *Oracle) int { return o.chances.elections }},
	{SameCommits, "comparison of commits", func(o *Oracle) int { return o.chances.commits }},
	{SameState, "comparison of states", func(o *Oracle) int { return o.chances.states }},
	{Persistence, "restart after a promise", func(o *Oracle) int { return o.chances.restarts }},
	{Fenced, "failover", func(o *Oracle) int { return max(len(o.leaders)-1, 0) }},
	{AcknowledgedWrites, "acknowledged write", func(o *Oracle) int { return o.writes }},
	{CatchUp, "server", func(o *Oracle) int { return len(o.servers) }},
}

// chance describes one chance to break the invariants.
func (i Invariants) chance() string {
	for _, row := range chancesOf {
		if row.Invariants == i {
			return row.chance
		}
	}
	return "comparison between servers"
}

// count returns the number of chances to break one of the invariants.
func (o *Oracle) count(i Invariants) int {
	n := 0
	for _, row := range chancesOf {
		if row.Invariants&i != 0 {
			n += row.count(o)
		}
	}
	return n
}
