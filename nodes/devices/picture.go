package devices

import (
	"strconv"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
)

// shapes shows the devices without a session, and the queue of each gateway. A full bar stands for all devices.
func shapes(sc *scenarios.Cluster, _ scenarios.Subject) []picture.Shape {
	c := of(sc)
	waiting := func(name string, n int) picture.Member {
		return picture.Member{Name: name, Note: strconv.Itoa(n), Backlog: float64(n) / float64(max(len(c.fleet.devices), 1))}
	}
	gateways := picture.Group{Name: "gateways"}
	for _, name := range c.names {
		n, gateway := sc.World().Lookup(name), picture.Group{Node: name}
		if queue, err := strconv.Atoi(n.Field("waiting")); err == nil {
			gateway.Members = []picture.Member{{Name: "sessions", Note: n.Field("sessions")}, waiting("queue", queue)}
		}
		gateways.Groups = append(gateways.Groups, gateway)
	}
	return []picture.Shape{picture.Groups{{Node: c.city, Members: []picture.Member{waiting("offline", c.fleet.offline)}}, gateways}}
}
