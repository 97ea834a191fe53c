package scenarios

import (
	"cmp"
	"fmt"

	"github.com/orrery-sim/orrery/sim"
)

// defaultMaxWaiting keeps the queues of a run below 1 GB.
const defaultMaxWaiting = 200_000

func (o *Options) maxWaiting() int { return cmp.Or(o.MaxWaiting, defaultMaxWaiting) }

// adviseOnQueue adds the remedies to the outcome of a run that has reached [Options.MaxWaiting].
func (r *Run) adviseOnQueue(out sim.Outcome) sim.Outcome {
	if out.Status == sim.Unknown && out.Node != "" {
		out.Reason += fmt.Sprintf("; bound the queue, lower the load, or raise --max-waiting (now %d)", r.Options.maxWaiting())
	}
	return out
}
