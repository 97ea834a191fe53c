package bank

import (
	"fmt"
	"time"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
)

// State is how far a transfer is. Only a pending transfer can change its state.
type State int

// The states.
const (
	Unknown State = iota
	Pending       // the money is reserved
	Posted
	Voided // it was cancelled, or refused from the beginning
	Expired
)

var states = []string{"unknown", "pending", "posted", "voided", "expired"}

// String returns the name.
func (s State) String() string { return states[s] }

// Transfer moves money from one account to another. Each customer has an account, and each other bank.
type Transfer struct {
	ID            uint64
	Reference     checker.Value
	Debit, Credit string
	Amount        int
	State         State
}

// Subject returns the account that pays, for stories.
func (t Transfer) Subject() scenarios.Subject { return scenarios.Subject{Name: t.Debit} }

// String returns a text such as "20 from k1 to k2".
func (t Transfer) String() string {
	return fmt.Sprintf("%d from %s to %s", t.Amount, t.Debit, t.Credit)
}

// Account has the sums of all transfers that took money out (debits) and brought money in (credits).
type Account struct{ DebitsPending, DebitsPosted, CreditsPending, CreditsPosted int }

// ledger is the state of a bank. It is a function of the changes that were applied.
type ledger struct {
	accounts  map[string]Account
	transfers map[uint64]Transfer
	pending   map[uint64]time.Duration // since when
}

// balance returns the money of an account without what is reserved. It is negative if the account is overdrawn.
func (l *ledger) balance(account string) int {
	a := l.accounts[account]
	return a.CreditsPosted - a.DebitsPosted - a.DebitsPending
}

// apply carries out a change: a new transfer, or a new state of a pending one.
func (l *ledger) apply(t Transfer, now time.Duration) {
	if l.transfers[t.ID].State == Pending {
		l.add(t, -t.Amount, 0)
		delete(l.pending, t.ID)
	}
	switch t.State {
	case Pending:
		l.add(t, t.Amount, 0)
		l.pending[t.ID] = now
	case Posted:
		l.add(t, 0, t.Amount)
	}
	l.transfers[t.ID] = t
}

func (l *ledger) add(t Transfer, pending, posted int) {
	debit := l.accounts[t.Debit]
	debit.DebitsPending += pending
	debit.DebitsPosted += posted
	l.accounts[t.Debit] = debit
	credit := l.accounts[t.Credit]
	credit.CreditsPending += pending
	credit.CreditsPosted += posted
	l.accounts[t.Credit] = credit
}
