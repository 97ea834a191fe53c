package bank

import (
	"fmt"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// violate records the first violation of a check, and moments that explain it.
func (c *cluster) violate(p *sim.Proc, check string, found scenarios.Result, moments ...scenarios.Earlier) {
	if _, known := c.violated[check]; known {
		return
	}
	found.Event = p.World().Events()
	for _, m := range moments {
		found.Moments = append(found.Moments, scenarios.Moment(m))
	}
	c.violated[check] = found
}

// judge returns a check that fails if violate was called.
func judge(check string) func(r *scenarios.Run) scenarios.Result {
	return func(r *scenarios.Run) scenarios.Result {
		if found, known := of(r.Cluster).violated[check]; known {
			return found
		}
		return scenarios.Result{Verdict: checker.OK}
	}
}

// asks is called when a customer is about to ask for a payment.
func (s *session) asks(p *sim.Proc, m Pay) {
	if first, again := s.asked[m.Reference]; again && first != m.ID {
		s.around.Breach(p, "%s gets no answer about payment %s, and asks for it again with a new ID", p.Node().Name(), number(m.Reference))
	}
	s.asked[m.Reference] = m.ID
}

// number returns the number of a payment, which no other has.
func number(reference checker.Value) string {
	details, _ := reference.Elems()
	return details[len(details)-1].String()
}

// end is how a transfer has ended first, seen from outside.
type end struct {
	Transfer
	at scenarios.Earlier
}

// observe compares a change that is durable with the earlier ones of all banks.
func (s *site) observe(p *sim.Proc, t Transfer) {
	if t.State == Pending {
		return
	}
	now := end{t, scenarios.Now(p, fmt.Sprintf("marks %v as %v", t, t.State))}
	first, known := s.ended[t.ID]
	if known {
		p.Chance("settled")
	}
	if !known {
		s.ended[t.ID] = now
	} else if (first.State == Posted) != (t.State == Posted) {
		s.violate(p, "settled", scenarios.Violated("%s marks %d from %s to %s as %v, and %s has marked the same payment as %v at %v",
			s.name, t.Amount, t.Debit, t.Credit, t.State, first.at.Who, first.State, first.at))
	}
	if s.owner(t.Debit) != s.bank {
		return
	}
	switch t.State {
	case Voided:
		s.counts.Declined++
	case Expired:
		s.counts.Expired++
	case Posted:
		s.counts.Payments++
		if first, known := s.made[t.Reference]; !known {
			s.made[t.Reference] = now
		} else if first.ID != t.ID {
			s.violate(p, "once", scenarios.Violated("%s makes payment %s again, %v; it has already made it at %v", s.name, number(t.Reference), t, first.at))
		}
	}
}

// watchLimit looks at the account of the payer after a new transfer.
func (s *site) watchLimit(p *sim.Proc, t Transfer, checked scenarios.Earlier) {
	p.Chance("limit")
	if owes := -s.balance(t.Debit); owes > s.Overdraft {
		s.violate(p, "limit", scenarios.Violated("%s lets %s owe %d, and the limit is %d: another payment came between the check and the debit",
			s.name, t.Debit, owes, s.Overdraft), checked, s.debited[t.Debit])
	}
	s.debited[t.Debit] = scenarios.Now(p, fmt.Sprintf("takes %v", t))
}

// once judges whether each acknowledged payment exists at the end, and no payment was made twice.
func once(r *scenarios.Run) scenarios.Result {
	lost, paid := lost(r)
	if twice := judge("once")(r); twice.Verdict != checker.OK || len(lost) == 0 {
		return twice.Counted(paid, "acknowledged payment")
	}
	return scenarios.ViolatedBy(lost[0], "%d of %d acknowledged payments are gone", len(lost), paid)
}

// lost returns the payments that were acknowledged and that the payer's bank does not have at the end, and the number of
// all that were acknowledged.
func lost(r *scenarios.Run) (lost []checker.Operation, acknowledged int) {
	c, posted := of(r.Cluster), map[checker.Value]bool{}
	for i, b := range c.banks {
		s := c.sites[b]
		if standby := c.sites[c.standbys[i]]; standby.serving == standby.name {
			s = standby
		}
		for _, t := range s.transfers { // order-free: a set
			if t.State == Posted && s.owner(t.Debit) == b {
				posted[t.Reference] = true
			}
		}
	}
	for _, op := range r.Workload.Ops() {
		if op.Output == checker.Bool(true) {
			acknowledged++
			if !posted[op.Input] {
				lost = append(lost, op)
			}
		}
	}
	return lost, acknowledged
}
