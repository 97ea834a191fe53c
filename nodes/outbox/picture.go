package outbox

import (
	"strconv"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
)

// shapes shows the changes of the database, and how many of them the relay and the index lack.
func shapes(sc *scenarios.Cluster, follows scenarios.Subject) []picture.Shape {
	c := of(sc)
	changes := picture.Copy{Node: c.database, Leads: true, Last: uint64(len(c.db.log)), Committed: uint64(c.db.durable)}
	for i, change := range c.db.log {
		if change.Key == follows.Name && (follows.Value == "" || change.Value.String() == follows.Value) {
			changes.Followed = uint64(i + 1)
		}
	}
	log := picture.Log{Name: "changes", Copies: []picture.Copy{changes}}
	if c.Way == outbox {
		log.Readers = append(log.Readers, picture.Reader{Node: c.relay, Position: uint64(len(c.db.sent))})
	} else if position, err := strconv.ParseUint(sc.World().Lookup(c.relay).Field("position"), 10, 64); err == nil && c.Way != dualWrite {
		log.Readers = append(log.Readers, picture.Reader{Node: c.relay, Position: position})
	}
	log.Readers = append(log.Readers, picture.Reader{Node: c.index, Position: uint64(len(c.follower.effects))})
	return []picture.Shape{picture.Logs{log}}
}
