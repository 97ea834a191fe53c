package training

import "github.com/orrery-sim/orrery/scenarios"

// worlds are the settings that a dense storm draws. The promises hold for all valid settings.
var worlds = scenarios.Worlds{
	Nodes: []int{2, 3, 4},
}
