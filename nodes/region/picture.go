package region

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
)

// shapes shows the orders that each region has, and which region sells.
func shapes(sc *scenarios.Cluster, follows scenarios.Subject) []picture.Shape {
	c := of(sc)
	var logs picture.Logs
	for i, writer := range c.writers() {
		orders := picture.Log{Name: "orders"}
		if c.Prepared == active {
			orders.Name = "orders of " + writer
		}
		for _, name := range c.names {
			if s := c.servers[name]; s != nil {
				orders.Copies = append(orders.Copies, s.picture(s.logs[i], follows))
			}
		}
		logs = append(logs, orders)
	}
	var regions picture.Groups
	for _, name := range c.names {
		regions = append(regions, c.group(name))
	}
	return []picture.Shape{logs, regions}
}

func (s *server) picture(l *log, follows scenarios.Subject) picture.Copy {
	own := picture.Copy{Node: s.name, Note: "stands by", Last: uint64(len(l.orders)), Committed: uint64(len(l.orders))}
	if own.Leads = l.writer() == s.name && s.around.World().Lookup(s.name).Up(); own.Leads {
		own.Note = "sells"
	} else if l.writer() == s.name {
		own.Note = ""
	}
	for _, e := range l.epochs {
		own.Terms = append(own.Terms, picture.Term{Number: uint64(e.Number), First: uint64(e.Begin + 1)})
	}
	if id := cmp.Or(follows.Value, follows.Name); id != "" {
		own.Followed = uint64(slices.IndexFunc(l.orders, func(o Order) bool { return o.ID == id }) + 1)
	}
	return own
}

// group returns a region with its shop. The version is the epoch that it knows.
func (c *cluster) group(name string) picture.Group {
	region, s := picture.Group{Node: name}, c.servers[name]
	if s == nil {
		return region
	}
	if c.around.World().Lookup(c.directory).Field("sends customers to") == name || c.Prepared == active {
		region.Note = "gets the customers"
	}
	other := c.servers[s.other]
	for i, l := range s.logs {
		shop := picture.Member{Name: "shop", Version: newest(l.epochs).Number, Note: fmt.Sprint(len(l.orders), " orders")}
		if shop.Idle = l.writer() != name; shop.Idle {
			shop.Name = "standby"
		} else if other != nil && len(l.orders) > len(other.logs[i].orders) {
			shop.Note += fmt.Sprint(", ", len(l.orders)-len(other.logs[i].orders), " not copied")
		}
		region.Members = append(region.Members, shop)
	}
	return region
}
