package scenarios

import "github.com/orrery-sim/orrery/sim"

// Breach is the moment at which a server broke a rule of its protocol, as seen from outside. A breach is no verdict:
// the checks say whether it did harm. If one of them fails, the story tells the breach behind the failure.
type Breach struct {
	Moment
	Earlier []Moment // to which the text refers
	About   Subject  // the operation or key that its arguments name; zero if none
}

// Breach records that a process broke a rule. The text names the rule and both facts that contradict each
// other, as a sentence without its full stop. The story also has the moment of every
// [Earlier] among the arguments, which it reads as those of [Violated].
func (c *Cluster) Breach(p *sim.Proc, format string, args ...any) {
	if c.around != nil {
		c.around.Breach(p, format, args...)
		return
	}
	const most = 10_000 // one mutant can break a rule with every message
	if len(c.breaches) == most {
		c.breaches = append([]Breach(nil), c.breaches[most/2:]...)
	}
	b := Breach{Moment: Moment(Now(p, "").Saying(format, args...))}
	for _, v := range args {
		if earlier, ok := v.(Earlier); ok {
			b.Earlier = append(b.Earlier, Moment(earlier))
		}
	}
	c.breaches = append(c.breaches, b)
}

// Breaches returns the latest breaches of the run, in the order of their events.
func (r *Report) Breaches() []Breach { return r.breaches }
