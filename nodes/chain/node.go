package chain

import (
	"fmt"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// node keeps all blocks that it has heard of. Its chain ends with the block head.
type node struct {
	*cluster
	name    string
	peers   []string
	blocks  map[uint64]Block
	orphans map[uint64][]Block // by parent, which is missing
	head    Block
	spent   map[string]entry // the payments in the chain, by coin
	waiting []Payment        // for a block
	journal *kit.Journal[Block]
	changed sim.Cond
}

type entry struct {
	Payment
	height int
}

func (c *cluster) boot(name string, peers []string) func(p *sim.Proc) {
	return func(p *sim.Proc) {
		n := c.open(p, name, peers)
		random := p.Rand("proof of work")
		for {
			p.Sleep(c.work(random, (1-c.Attacker)/float64(len(c.names))))
			n.publish(p, n.mine(random, n.head, n.waiting...))
		}
	}
}

// mine returns a new block.
func (n *node) mine(random *sim.Rand, parent Block, payments ...Payment) Block {
	return Block{random.Uint64(), parent.ID, parent.Height + 1, n.name, slices.Clone(payments)}
}

func (n *node) publish(p *sim.Proc, b Block) {
	n.counts.Blocks++
	n.found[b.ID] = scenarios.Now(p, fmt.Sprint("finds block ", b.Height))
	n.add(p, b)
}

// work returns the time until a share of all computers finds a block. That does not depend on when they began.
func (c *cluster) work(random *sim.Rand, share float64) time.Duration {
	return time.Duration(random.ExpFloat64() * float64(c.Interval) / share)
}

// open starts a node that follows the others.
func (c *cluster) open(p *sim.Proc, name string, peers []string) *node {
	n := &node{
		cluster: c, name: name, peers: peers, blocks: map[uint64]Block{0: {}}, orphans: map[uint64][]Block{}, spent: map[string]entry{},
	}
	n.journal = kit.OpenJournal(p, "blocks", func(b Block) { n.extend(p, b) })
	c.nodes[name] = n
	p.Show(func() []sim.Field {
		return kit.Fields("height", n.head.Height, "tip", n.head.ID%1000, "waiting", len(n.waiting))
	})
	p.Serve(n.serve)
	n.announce(p)
	return n
}

func (n *node) announce(p *sim.Proc) {
	for _, to := range n.peers {
		p.Send(to, Tip{n.head.ID, n.head.Height})
	}
}

func (n *node) serve(p *sim.Proc, request sim.Message) (any, error) {
	switch m := request.Body.(type) {
	case Tip:
		if _, known := n.blocks[m.ID]; !known {
			p.Send(request.From, Get{m.ID})
		} else if m.Height < n.head.Height {
			p.Send(request.From, Tip{n.head.ID, n.head.Height})
		}
	case Get:
		if b, known := n.blocks[m.ID]; known {
			p.Send(request.From, b)
		}
	case Block:
		n.receive(p, m, request.From)
	case Payment:
		n.accept(p, m)
	case Pay:
		n.accept(p, m.Payment)
		if n.confirmations(m.Payment) < n.Confirmations {
			return kit.Answer{Status: kit.Unsure}, nil
		}
		n.watchConfirmed(p, m.Payment)
		return kit.Answer{Status: kit.Done}, nil
	case Balance:
		return kit.Answer{Status: kit.Done, Value: checker.Int(n.balance(m.Of))}, nil
	default:
		return nil, sim.ErrRefused
	}
	return nil, nil
}

// accept remembers a payment for the next block, and tells others. It ignores a second payment of a coin.
func (n *node) accept(p *sim.Proc, m Payment) {
	if n.wait(m) {
		for _, to := range n.peers {
			p.Send(to, m)
		}
	}
}

func (n *node) wait(m Payment) bool {
	_, spent := n.spent[m.Coin]
	if spent || slices.ContainsFunc(n.waiting, func(other Payment) bool { return other.Coin == m.Coin }) {
		return false
	}
	n.waiting = append(n.waiting, m)
	return true
}

// confirmations returns the number of blocks in the chain from that with the payment on.
func (n *node) confirmations(m Payment) int {
	if e := n.spent[m.Coin]; e.Payment == m {
		return n.head.Height - e.height + 1
	}
	return 0
}

// balance returns the number of coins that somebody has got with enough confirmations.
func (n *node) balance(of string) (coins int64) {
	for _, e := range n.spent { // order-free: a count
		if e.To == of && n.confirmations(e.Payment) >= n.Confirmations {
			coins++
		}
	}
	return coins
}

// receive verifies a block. If its parent is missing, it asks for that.
func (n *node) receive(p *sim.Proc, b Block, from string) {
	if _, known := n.blocks[b.ID]; known {
		return
	}
	p.Work(n.Verify)
	if _, known := n.blocks[b.Parent]; !known {
		n.orphans[b.Parent] = append(n.orphans[b.Parent], b)
		p.Send(from, Get{b.Parent})
		return
	}
	n.add(p, b)
}

// add stores a block whose parent is known, and announces it if it is the new end of the chain.
func (n *node) add(p *sim.Proc, b Block) {
	if _, known := n.blocks[b.ID]; known {
		return // since it was verified
	}
	n.delays += p.World().Now() - n.found[b.ID].At
	n.arrivals++
	n.extend(p, b)
	n.chooses(p, b)
	n.journal.Append(b)
	n.journal.Sync(p)
	if n.head.ID == b.ID {
		n.announce(p)
	}
	next := n.orphans[b.ID]
	delete(n.orphans, b.ID)
	for _, b := range next {
		n.add(p, b)
	}
}

// extend adds a block. The longest chain counts, and of several, the first (Nakamoto, section 5).
func (n *node) extend(p *sim.Proc, b Block) {
	n.blocks[b.ID] = b
	if b.Height <= n.head.Height || n.Stubborn && b.Parent != n.head.ID {
		return
	}
	old, added, removed := n.head, []Block{}, []Block{}
	for n.head = b; old.ID != b.ID; {
		if b.Height > old.Height {
			added, b = append(added, b), n.blocks[b.Parent]
		} else {
			for _, m := range old.Payments {
				delete(n.spent, m.Coin)
			}
			removed, old = append(removed, old), n.blocks[old.Parent]
		}
	}
	for _, b := range slices.Backward(added) {
		for _, m := range b.Payments {
			n.spent[m.Coin] = entry{m, b.Height}
		}
	}
	for _, b := range slices.Backward(removed) {
		for _, m := range b.Payments {
			if !n.Forgetful {
				n.wait(m) // for a block of the new chain, unless that has spent the coin
			}
		}
	}
	n.waiting = slices.DeleteFunc(n.waiting, func(m Payment) bool { _, spent := n.spent[m.Coin]; return spent })
	if n.journal != nil && n.name != n.attacker { // without a journal, it restarts, and has dropped them before
		n.watchRemoved(p, removed)
		n.watchFork(p, removed)
	}
	n.counts.Reorganised = max(n.counts.Reorganised, len(removed))
	n.changed.Broadcast()
}
