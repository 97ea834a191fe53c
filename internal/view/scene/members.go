package scene

import (
	"strconv"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// member is a node, and its place in the scene.
type member struct {
	name    string
	service string
	client  bool
	helper  bool
	states  []State
}

// watched is a node while the run goes on.
type watched struct {
	*sim.Node
	index           int
	service         string
	helper          bool
	used, available time.Duration // CPU time until the last interval ended
}

// serviceOf returns the service of a node: its label "service", if it has one. Else it helps the service with whose
// name its own begins, as the monitor db-m1 helps db. Other nodes belong together if only their numbers differ.
func serviceOf(n *sim.Node, system string) (service string, helper bool) {
	if n.Client() {
		return Users, false
	}
	if service = n.Label("service"); service == "" {
		for _, other := range n.World().Nodes() {
			if s := other.Label("service"); len(s) > len(service) && strings.HasPrefix(n.Name(), s+"-") {
				service, helper = s, true
			}
		}
	}
	if service == "" {
		service = strings.TrimRight(n.Name(), "0123456789-")
		if service == "" || service == "n" { // the default names
			service = system
		}
	}
	if service == Users {
		service += " (servers)"
	}
	return service, helper
}

// wordOf returns the state of a node that is found, rather than seen to change.
func wordOf(n *sim.Node) Word {
	switch {
	case n.Up() && n.Paused():
		return Paused
	case n.Up() && n.Terminating():
		return Stopping
	case n.Up():
		return Running
	case n.Incarnation() == 0:
		return NotStarted
	}
	return Crashed
}

// wordAfter returns the state in which an event leaves its node.
func wordAfter(e *sim.Event, n *sim.Node) Word {
	switch {
	case e.Kind == sim.KindPause:
		return Paused
	case e.Kind == sim.KindSignal, e.Kind == sim.KindResume && n.Terminating():
		return Stopping
	case e.Kind != sim.KindCrash:
		return Running
	case n.Incarnation() == 0:
		return NotStarted
	case e.Text == "":
		return Crashed
	case e.Text == sim.EndExited:
		return Stopped
	case e.Text == string(OutOfMemory):
		return OutOfMemory
	}
	return Killed
}

// queueOf returns the longest queue of a node. A system shows a queue of its own as the field "waiting".
func queueOf(n *sim.Node) (length int) {
	if !n.Up() {
		return 0
	}
	length = max(n.WorkQueue(), n.InboxQueue(), n.Disk().Queue())
	defer func() { _ = recover() }() // fields come from the code of a system; the record shows their panic
	if waiting, err := strconv.Atoi(n.Field("waiting")); err == nil {
		length = max(length, waiting)
	}
	return length
}

// leading are the roles of servers that lead.
var leading = []string{"leader", "primary", "master", "coordinator", "controller"}

// LeadingRole returns the role in which a server leads, or "". A system shows it as the field role, or as a field that is true.
func LeadingRole(s *record.State) string {
	for _, role := range leading {
		if s.Field("role") == role || s.Field(role) == "true" {
			return role
		}
	}
	return ""
}
