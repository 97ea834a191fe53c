package bank

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/nodes/kit"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// site is one of the two sites of a bank. The primary has the name of the bank and serves it. The standby has a copy.
type site struct {
	*cluster
	ledger
	bank, name, other string // other is the other site of the bank
	serving           string // the site that serves, or "" if that is not known
	changes           []Transfer
	synced            int // number of changes that are on the disk here
	copied            int // number of changes that are on the disk of the standby
	seen              int // number of changes that were shown to the checks
	recovered         int // the incarnation of its node, once it has read its journals
	journal           *kit.Journal[Transfer]
	promotion         *kit.Journal[bool]
	changed           sim.Cond
	peers             map[string]*kit.Client // by bank
}

func (c *cluster) boot(bank, name, other string) func(p *sim.Proc) {
	return func(p *sim.Proc) {
		s := &site{
			cluster: c, bank: bank, name: name, other: other, peers: c.clients(p),
			ledger: ledger{map[string]Account{}, map[uint64]Transfer{}, map[uint64]time.Duration{}},
		}
		c.sites[name] = s
		if name != bank {
			s.serving = bank
		}
		s.journal = kit.OpenJournal(p, "changes", func(t Transfer) { s.keep(p, t) })
		s.promotion = kit.OpenJournal(p, "promotion", func(bool) { s.serving = name })
		s.synced, s.copied, s.seen = len(s.changes), len(s.changes), len(s.changes)
		s.recovered = p.Node().Incarnation()
		p.Show(func() []sim.Field {
			return kit.Fields("serves", s.serving == name, "transfers", len(s.transfers), "pending", len(s.pending))
		})
		p.Serve(func(p *sim.Proc, request sim.Message) (any, error) {
			p.Work(c.Work)
			if m, ok := request.Body.(Copy); ok {
				return s.receive(p, m)
			}
			return s.serve(p, request.Body)
		})
		if name == bank {
			p.Go("copy", s.copy)
		}
		p.Go("pending", s.resolve)
	}
}

func (s *site) serve(p *sim.Proc, request any) (a kit.Answer, err error) {
	if s.serving != s.name {
		return kit.Answer{Status: kit.Redirect, Leader: s.serving}, nil
	}
	a.Status = kit.Done
	switch m := request.(type) {
	case Pay:
		state := s.pay(p, m)
		if state <= Pending {
			a.Status = kit.Unsure
		}
		a.Value = checker.Bool(state == Posted)
	case Audit:
		a.Value = s.audit(p)
	case Credit:
		a.Value = checker.String(s.book(p, Transfer{m.ID, m.Reference, m.Bank, m.To, m.Amount, m.State}).String())
	case Ask:
		state := s.transfers[m.ID].State
		if state == Unknown {
			state = s.end(p, m.ID, Voided) // this bank has lost the payment, and must not accept it any more
		}
		a.Value = checker.String(state.String())
	default:
		return a, sim.ErrRefused
	}
	if !s.commit(p) {
		a = kit.Answer{Status: kit.Unsure, Leader: s.serving}
	}
	return a, nil
}

func (s *site) keep(p *sim.Proc, t Transfer) {
	s.apply(t, p.Elapsed())
	s.changes = append(s.changes, t)
}

// book carries out a new transfer, or changes the state of a pending one. It returns the state that the transfer then
// has, which nobody may learn before commit has returned.
func (s *site) book(p *sim.Proc, t Transfer) State {
	old := s.transfers[t.ID].State
	if old == t.State || old > Pending && !(s.PostsExpired && old == Expired && t.State == Posted) {
		return old
	}
	checked := scenarios.Now(p, "checks the balance of "+t.Debit)
	if old == Unknown && s.owner(t.Debit) == s.bank && s.balance(t.Debit)-t.Amount < -s.Overdraft {
		t.State = Voided
	}
	if s.ChecksApart {
		p.Sleep(s.Fsync) // the first transaction ends
	}
	s.keep(p, t)
	s.journal.Append(t)
	if old == Unknown && t.State != Voided && s.owner(t.Debit) == s.bank {
		s.watchLimit(p, t, checked)
	}
	return t.State
}

// end ends a pending transfer.
func (s *site) end(p *sim.Proc, id uint64, to State) State {
	t := s.transfers[id]
	t.ID, t.State = id, to
	return s.book(p, t)
}

// commit blocks until all changes so far are durable, with sync=true also on the standby. It returns false if the
// standby has taken over.
func (s *site) commit(p *sim.Proc) bool {
	n := len(s.changes)
	s.journal.Sync(p)
	s.synced = max(s.synced, n)
	s.changed.Broadcast()
	for s.Sync && s.name == s.bank && s.serving == s.name && s.copied < n {
		s.changed.Wait(p)
	}
	if s.serving != s.name {
		return false
	}
	for ; s.seen < n; s.seen++ {
		s.observe(p, s.changes[s.seen])
	}
	return true
}

// pay carries out a payment of a customer. It can run several times for one payment, also at the same time.
func (s *site) pay(p *sim.Proc, m Pay) State {
	payee := s.owner(m.To)
	if payee == s.bank {
		return s.book(p, Transfer{m.ID, m.Reference, m.From, m.To, m.Amount, Posted})
	}
	state := s.book(p, Transfer{m.ID, m.Reference, m.From, payee, m.Amount, Pending}) // if a crash undoes this, the payment is void
	if state != Pending {
		return state
	}
	switch s.ask(p, payee, Credit{s.bank, m, Pending}, s.Expiry) {
	case Unknown:
		return s.transfers[m.ID].State // it expires
	case Pending, Posted:
		state = s.end(p, m.ID, Posted)
	default:
		state = s.end(p, m.ID, Voided)
	}
	p.Go("settle", func(p *sim.Proc) {
		if s.commit(p) {
			s.ask(p, payee, Credit{s.bank, m, state}, s.Timeout)
		}
	})
	return state
}

// ask asks another bank for the state of a transfer. Without an answer, that is Unknown.
func (s *site) ask(p *sim.Proc, bank string, request any, timeout time.Duration) State {
	client := *s.peers[bank] // a copy, because other processes ask at the same time
	a, _ := client.Ask(p, request, timeout)
	s.peers[bank].Target = client.Target
	state, _ := a.Value.Text()
	return State(max(slices.Index(states, state), 0))
}

// audit adds up all accounts.
func (s *site) audit(p *sim.Proc) checker.Value {
	began, before := scenarios.Now(p, "begins to add up its accounts"), len(s.changes)
	debits, credits := 0, 0
	for _, name := range slices.Sorted(maps.Keys(s.accounts)) {
		if s.ReadsApart {
			p.Sleep(s.Work)
		}
		a := s.accounts[name]
		debits += a.DebitsPending + a.DebitsPosted
		credits += a.CreditsPending + a.CreditsPosted
	}
	if len(s.transfers) > 0 {
		p.Chance("balanced")
	}
	if debits != credits {
		found := scenarios.Violated("%s finds debits of %d and credits of %d", s.name, debits, credits)
		if before < len(s.changes) {
			found.Reason += fmt.Sprintf(": it moved %v while it read the accounts", s.changes[before])
			found.Mentions = append(found.Mentions, s.changes[before])
		}
		s.violate(p, "balanced", found, began)
	}
	return checker.List(checker.Int(int64(debits)), checker.Int(int64(credits)))
}

// resolve ends transfers that are pending for long. Those of payers here expire. For the others, it asks the payer's bank.
func (s *site) resolve(p *sim.Proc) {
	for {
		p.Sleep(s.Patience)
		for _, id := range slices.Sorted(maps.Keys(s.pending)) {
			since, pending := s.pending[id]
			if !pending || s.serving != s.name {
				continue
			}
			payer, waited := s.owner(s.transfers[id].Debit), p.Elapsed()-since
			if payer == s.bank && waited > s.Expiry {
				s.end(p, id, Expired)
			}
			if payer != s.bank && waited > s.Patience {
				if state := s.ask(p, payer, Ask{id}, s.Timeout); state > Pending {
					s.end(p, id, state)
				}
			}
		}
		s.commit(p)
	}
}
