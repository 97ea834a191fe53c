package devices

import "github.com/orrery-sim/orrery/checker"

// Connect asks a gateway for a session.
type Connect struct{ Device, Attempt int }

// Accepted says that a device has a session.
type Accepted struct {
	Device, Attempt int

	start uint64 // of the gateway, as in the answer to a [Beat]: a late message can be from before a restart
}

// Full says that a gateway has refused a device.
type Full Connect

// Beat asks a gateway whether it has lost its sessions. The answer is a number that changes with every start.
type Beat struct{}

// Switch is a customer's command to a device. The answer is true.
type Switch struct {
	Device  int
	Command checker.Value
}
