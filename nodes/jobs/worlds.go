package jobs

import (
	"time"

	"github.com/orrery-sim/orrery/scenarios"
)

// worlds are the settings that a dense storm draws. The promises hold as long as the pipeline keeps up.
var worlds = scenarios.Worlds{
	Nodes: []int{2, 3, 4},
	// A round makes many calls in a row. On slower links, it takes longer than the check processed waits.
	Latencies: []time.Duration{2 * time.Millisecond, 5 * time.Millisecond},
}
