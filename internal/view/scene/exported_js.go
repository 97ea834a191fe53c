package scene

import "github.com/orrery-sim/orrery/scenarios"

// watchExports returns nil. A browser runs no programs, so its simulator need not carry a decoder of OTLP.
func watchExports(*scenarios.Run) joiner { return nil }
