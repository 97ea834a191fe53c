package chain

import (
	"fmt"

	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// attack is the attacker of Nakamoto, section 11: one payment after the other, it tries to take its coin back.
func (c *cluster) attack(p *sim.Proc) {
	n := c.open(p, c.attacker, c.names[:1])
	random := p.Rand("proof of work")
	for number := 1; ; number++ {
		p.Sleep(c.work(random, c.Attacker)) // it pays when it has found a block, and keeps that secret
		n.doubleSpend(p, random, fmt.Sprint("A", number))
	}
}

func (n *node) doubleSpend(p *sim.Proc, random *sim.Rand, coin string) {
	const hopeless = -10 // blocks behind the others
	goods, fork, confirmed := Payment{coin, "shop"}, n.head, false
	secret := []Block{n.mine(random, fork, Payment{coin, n.name})}
	n.accept(p, goods)
	paid := scenarios.Now(p, "pays coin "+coin+" to shop, and secretly mines a chain in which it keeps that coin")
	next := p.Elapsed() + n.work(random, n.Attacker)
	for lead := 0; !confirmed || lead > hopeless; {
		if !n.changed.WaitTimeout(p, next-p.Elapsed()) {
			secret = append(secret, n.mine(random, secret[len(secret)-1]))
			next = p.Elapsed() + n.work(random, n.Attacker)
		}
		if !confirmed {
			if shop, _ := sim.Call[kit.Answer](p, n.peers[0], Pay{goods}, n.Timeout); shop.Status == kit.Done {
				confirmed = true
				n.counts.Reversed.Of++
			}
		}
		if lead = len(secret) - (n.head.Height - fork.Height); confirmed && lead > 0 {
			n.counts.Reversed.Part++
			text := fmt.Sprintf("publishes its secret branch of %d blocks, which is longer than the public one of %d", len(secret), len(secret)-lead)
			n.around.Remark(scenarios.Subject{Value: coin}, paid, scenarios.Now(p, text))
			for _, b := range secret {
				n.publish(p, b)
			}
			return
		}
	}
}
