package faults

import "slices"

// Some states need a series of commands, such as a cluster that has shrunk. Other seeds give few commands, and their faults
// seldom meet the instant at which one takes effect. Seeds of maintenance give commands all the time, and interrupt
// a server only when it logs a line.

// mishaps are the interruptions that follow a logged line. Each can keep the news from the other servers.
var mishaps = []interruption{
	{"partition", awhile, mayIsolate, stopNode("isolate"), nil},
	{"partition", awhile, mayIsolate, blockOutgoing("cut"), nil},
	{"crash", blink, mayTakeDown, stopNode("crash"), nil},
}

// mayMaintain reports whether the world allows different commands, so that their order matters.
func (d *denseStorm) mayMaintain() bool {
	return d.Families == nil && slices.ContainsFunc(d.Commands, func(name string) bool { return name != d.Commands[0] })
}

func (d *denseStorm) isMaintenance() bool { return len(d.mishaps) > 0 }

// drawMaintenance makes the storm one of maintenance, if its budget allows any mishap.
func (d *denseStorm) drawMaintenance() {
	if d.mishaps = d.allowedOf(mishaps); d.isMaintenance() {
		d.interruptions = []*interruption{{"operator", blink, mayCommand, giveCommand, nil}}
		d.rate, d.aimed, d.brief = 2, 0, 0.9
	}
}

// noteLogged lets a mishap follow most lines, before the messages that the server has just sent arrive.
func (d *denseStorm) noteLogged(o occurrence) {
	d.appoint(d.world.Now(), func() {
		if d.world.Now() >= d.restUntil && d.world.Lookup(o.node).Up() && d.rand.Bool(0.75) {
			d.strike(o, When{At: d.soon(0)}, d.mishaps)
		}
	})
}
