package shard

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/picture"
)

// move is the way of some rows: their shards before and after the growth, as indexes of names.
type move struct{ from, to int }

// shapes shows the rows of each shard. Those that move to the same new shard are one piece.
func shapes(sc *scenarios.Cluster, follows scenarios.Subject) []picture.Shape {
	c := sc.State().(*cluster)
	var p picture.Placement
	if len(c.servers) < len(c.names) {
		return []picture.Shape{p}
	}
	rows, lacking := c.moves()
	for _, name := range c.names {
		h := picture.Holder{Node: name}
		if c.requests > 0 {
			h.Note = fmt.Sprintf("%d%% load", 100*c.load[name]/c.requests)
		}
		p.Holders = append(p.Holders, h)
	}
	for _, m := range slices.SortedFunc(maps.Keys(rows), func(a, b move) int { return cmp.Or(a.from-b.from, a.to-b.to) }) {
		p.Pieces = append(p.Pieces, picture.Piece{
			Name: fmt.Sprint(rows[m], " rows"), Size: rows[m], Followed: follows.Name != "" && c.moveOf(follows.Name) == m,
		})
		for i, name := range c.names {
			p.Holders[i].Has = append(p.Holders[i].Has, c.servers[name].holding(i, m, lacking[m]))
		}
	}
	return []picture.Shape{p}
}

func (c *cluster) moveOf(key string) move {
	from := slices.Index(c.names, c.place(key, Route{1, c.Shards}))
	if c.Grow == 0 {
		return move{from, from}
	}
	return move{from, slices.Index(c.names, c.place(key, Route{2, len(c.names)}))}
}

// moves counts the rows of each move, and finds the moves whose new shard lacks a version.
func (c *cluster) moves() (rows map[move]int, lacking map[move]bool) {
	rows, lacking = map[move]int{}, map[move]bool{}
	for i, name := range c.names {
		for key, row := range c.servers[name].rows { // order-free: counts
			m := c.moveOf(key)
			if _, old := c.servers[c.names[m.from]].rows[key]; i == m.from || !old {
				rows[m]++
				lacking[m] = lacking[m] || c.servers[c.names[m.to]].rows[key].Version < row.Version
			}
		}
	}
	return rows, lacking
}

// holding returns what the server, which has an index, has of the rows of a move.
func (s *server) holding(index int, m move, lacking bool) picture.Holding {
	opened := s.route.Version > 1
	switch {
	case index == m.from && (m.from == m.to || !opened):
		return picture.Owner
	case index != m.to || !opened && s.next.Version == 0:
		return picture.Absent
	case lacking:
		return picture.Behind
	case opened:
		return picture.Owner
	}
	return picture.Replica
}
