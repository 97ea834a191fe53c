package files

import (
	"fmt"
	"slices"

	"github.com/orrery-sim/orrery/nodes/files/crush"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
)

// shapes shows the disks of each placement group, as the monitor has them. The first group has the names of the files.
func shapes(sc *scenarios.Cluster, follows scenarios.Subject) []picture.Shape {
	c := of(sc)
	p := picture.Placement{Pieces: make([]picture.Piece, 1+c.Groups)}
	for i := range p.Pieces {
		p.Pieces[i].Name = fmt.Sprint("g", i)
	}
	for _, name := range c.disks {
		p.Holders = append(p.Holders, picture.Holder{Node: name, Has: make([]picture.Holding, len(p.Pieces))})
	}
	if c.newest == nil {
		return []picture.Shape{p}
	}
	for i, g := range c.wanted().Groups {
		for _, disk := range g.Members {
			if disk != crush.Hole {
				p.Holders[disk].Has[i] = picture.Lost
			}
		}
	}
	for i, g := range c.newest.Groups {
		for _, disk := range g.Members {
			if disk != crush.Hole && c.servers[c.disks[disk]] != nil {
				p.Holders[disk].Has[i] = c.servers[c.disks[disk]].holding(i, g)
			}
		}
	}
	for _, name := range c.disks {
		if s := c.servers[name]; s != nil && s.leads[0] != nil && s.leads[0].names != nil {
			if object, exists := s.leads[0].names.Files[follows.Name]; exists && s.leads[0].Since == c.newest.Groups[0].Since {
				p.Pieces[c.group(object)].Followed = true
			}
		}
	}
	return []picture.Shape{p}
}

// wanted returns the map as it would be if the disks that are down, but not out, came back.
func (c *cluster) wanted() *Map {
	m := &Map{Disks: slices.Clone(c.newest.Disks), Groups: make([]Group, len(c.newest.Groups))}
	for i := range m.Disks {
		m.Disks[i].Start = 1
	}
	c.place(m, m)
	return m
}

func (s *server) holding(index int, g Group) picture.Holding {
	for _, chunk := range s.parts[index].Chunks { // order-free: any of them
		if chunk.Index < 0 {
			return picture.Behind
		}
	}
	if g.primary() == s.id {
		return picture.Owner
	}
	return picture.Replica
}
