package shape

import (
	"cmp"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/words"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim/record"
)

// Moment is what every picture shows besides its shape: the faults after an event, and what the story follows.
type Moment struct {
	view         *record.View
	index        map[string]int // of the nodes
	cut          map[string]bool
	links        string // the faults of the network, in words
	follows      scenarios.Subject
	transactions []*Transaction
}

// NewMoment returns the moment of a view. The transactions are those that lanes can show.
func NewMoment(v *record.View, follows scenarios.Subject, transactions []*Transaction) *Moment {
	m := &Moment{view: v, index: map[string]int{}, cut: map[string]bool{}, follows: follows, transactions: transactions}
	for i, n := range v.Nodes {
		m.index[n.Name] = i
	}
	if cut, from := m.cover(func(l record.LinkState) bool { return l.Cuts > 0 }); len(cut) > 0 {
		for _, name := range cut {
			m.cut[name] = true
		}
		if m.links = "cut links at " + few(cut); m.apart(cut, from) {
			m.links = few(cut) + " cut off from " + few(from)
		}
	} else if slow, _ := m.cover(func(record.LinkState) bool { return true }); len(slow) > 0 {
		m.links = "slow or lossy links at " + few(slow)
	}
	return m
}

// cover returns few nodes of which each faulty link has one at an end, and the other ends. Of a partition, the first
// list is the smaller side.
func (m *Moment) cover(faulty func(record.LinkState) bool) (near, far []string) {
	var links []record.Pair
	for pair, state := range m.view.Links {
		if faulty(state) && pair.From >= 0 && pair.To >= 0 {
			links = append(links, pair)
		}
	}
	chosen, touched := map[int]bool{}, map[int]bool{}
	for len(links) > 0 {
		counts := make([]int, len(m.view.Nodes))
		for _, l := range links {
			counts[l.From]++
			counts[l.To]++
			touched[l.From], touched[l.To] = true, true
		}
		best := 0
		for i, n := range counts {
			if n > counts[best] {
				best = i
			}
		}
		chosen[best] = true
		links = slices.DeleteFunc(links, func(l record.Pair) bool { return l.From == best || l.To == best })
	}
	for i, n := range m.view.Nodes {
		if chosen[i] {
			near = append(near, n.Name)
		} else if touched[i] {
			far = append(far, n.Name)
		}
	}
	return near, far
}

// apart reports whether no node of one side can exchange messages with one of the other.
func (m *Moment) apart(side, other []string) bool {
	for _, a := range side {
		for _, b := range other {
			there, back := record.Pair{From: m.index[a], To: m.index[b]}, record.Pair{From: m.index[b], To: m.index[a]}
			if m.view.Links[there].Cuts+m.view.Links[back].Cuts == 0 {
				return false
			}
		}
	}
	return true
}

// few joins some names, and counts the rest.
func few(names []string) string {
	const most = 4
	if len(names) > most {
		return strings.Join(names[:most-1], " ") + " and " + words.Grouped(len(names)-most+1) + " more"
	}
	return strings.Join(names, " ")
}

func (m *Moment) state(name string) State {
	i, known := m.index[name]
	if !known {
		return Absent
	}
	switch s := m.view.States[i]; {
	case m.view.Nodes[i].Client:
		return Client
	case s == nil || !s.Up && s.Incarnation == 0:
		return Absent
	case !s.Up:
		return Down
	case s.Paused:
		return Paused
	}
	return ""
}

// trouble returns a word for what is wrong with a server, or "".
func (m *Moment) trouble(name string) string {
	if state := m.state(name); state == Down || state == Paused {
		return string(state)
	} else if m.cut[name] {
		return "cut off"
	}
	return ""
}

// subject names what the story follows.
func (m *Moment) subject() string { return cmp.Or(m.follows.Name, m.follows.Value, "followed") }
