package chain

import (
	"fmt"
	"slices"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// watchConfirmed remembers when a payment was first confirmed.
func (n *node) watchConfirmed(p *sim.Proc, m Payment) {
	if _, known := n.confirmed[m]; !known {
		p.Chance("final")
		n.confirmed[m] = scenarios.Now(p, fmt.Sprintf("confirms that coin %s belongs to %s", m.Coin, m.To))
	}
}

// watchRemoved finds confirmed payments that are no longer in the chain, and never will be.
func (n *node) watchRemoved(p *sim.Proc, removed []Block) {
	for _, b := range removed {
		for _, m := range b.Payments {
			since, confirmed := n.confirmed[m]
			if !confirmed || n.final.Verdict != checker.OK || n.spent[m.Coin].Payment == m || slices.Contains(n.waiting, m) {
				continue
			}
			n.final = scenarios.Violated("%s changes to a longer chain and forgets the payment of coin %s, which %s had confirmed at %v",
				n.name, scenarios.Subject{Value: m.Coin}, since.Who, since)
			if e, spent := n.spent[m.Coin]; spent {
				n.final = scenarios.Violated("%s changes to a longer chain, in which coin %s belongs to %s: %s had confirmed at %v that it belongs to %s",
					n.name, scenarios.Subject{Value: m.Coin}, e.To, since.Who, since, m.To)
			}
			n.final.Event = p.World().Events()
		}
	}
}

// watchFork makes the longest branch that a node drops the point of the run. The blocks are in descending order.
func (n *node) watchFork(p *sim.Proc, removed []Block) {
	if len(removed) <= max(n.counts.Reorganised, 1) {
		return
	}
	var about scenarios.Subject
	text := fmt.Sprintf("changes to a longer chain and drops these %d blocks", len(removed))
	for _, b := range slices.Backward(removed) {
		if len(b.Payments) > 0 {
			about = scenarios.Subject{Value: b.Payments[0].Coin}
			text += ", with the payment of coin " + about.Value
			break
		}
	}
	first := n.found[removed[len(removed)-1].ID]
	first.Text += fmt.Sprintf(", the first of a branch of %d", len(removed))
	n.around.Point(about, first, scenarios.Now(p, text))
}

// chooses is called when a node has seen a block, and may have changed to its chain.
func (n *node) chooses(p *sim.Proc, b Block) {
	if b.Height > n.head.Height {
		n.around.Breach(p, "%s knows a chain with %d blocks, and stays with its own, which has only %d", n.name, b.Height, n.head.Height)
	}
}

// agreement judges whether the chains of all nodes are equal, except for the newest blocks.
func agreement(r *scenarios.Run) scenarios.Result {
	c := of(r.Cluster)
	const newest = 6
	lowest := c.nodes[c.names[0]].head.Height
	for _, name := range c.names {
		lowest = min(lowest, c.nodes[name].head.Height)
	}
	at := max(lowest-newest, 0)
	for _, name := range c.names[1:] {
		one, other := c.nodes[c.names[0]], c.nodes[name]
		x, y := one.at(at), other.at(at)
		if x.ID == y.ID {
			continue
		}
		for x.Parent != y.Parent {
			x, y = one.blocks[x.Parent], other.blocks[y.Parent]
		}
		return scenarios.Violated("%s and %s disagree from block %d on: one is from %s at %v, the other from %s at %v",
			one.name, name, x.Height, x.Miner, c.found[x.ID], y.Miner, c.found[y.ID])
	}
	return scenarios.Result{Verdict: checker.OK}.Counted(at*(len(c.names)-1), "comparison of old blocks")
}

// at returns a block of the chain.
func (n *node) at(height int) Block {
	b := n.head
	for b.Height > height {
		b = n.blocks[b.Parent]
	}
	return b
}
