package scene

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/sim"
	"github.com/orrery-sim/orrery/sim/record"
)

// Move is what a person can do with a pending message.
type Move string

// The moves.
const (
	Deliver Move = "deliver" // now, before all other messages
	Hold    Move = "hold"    // until it is delivered or dropped, or the faults end
	Drop    Move = "drop"
)

// Pending is a message that was sent, and has not arrived.
type Pending struct {
	ID     uint64        `json:"id"` // the event that sent it
	From   string        `json:"from"`
	To     string        `json:"to"`
	Name   string        `json:"name"`
	Text   string        `json:"text"` // name and content
	Sent   time.Duration `json:"sent_ns"`
	Due    time.Duration `json:"due_ns"` // when it arrives if nobody touches it; 0 if it does not, as far as the record goes
	Answer bool          `json:"answer,omitempty"`
	Held   bool          `json:"held,omitempty"`
	Lost   bool          `json:"lost,omitempty"` // it was dropped, and its sender will send it again, as TCP does
	Moves  []Move        `json:"moves"`          // that are possible now

	message faults.Message
}

// Standstill is a run in which time stands still.
type Standstill struct {
	Record    *record.Run
	Faults    faults.Schedule // of the run; they tell which messages are held
	FaultsEnd time.Duration
	At        time.Duration // everything that happens at this time has happened
}

// Closed returns why no message can be moved any more, or nil.
func (s Standstill) Closed() error {
	if s.nextMicrosecond() < s.FaultsEnd {
		return nil
	}
	return fmt.Errorf("messages can only be moved before %v, when the faults end", s.FaultsEnd)
}

func (s Standstill) nextMicrosecond() time.Duration {
	return s.At.Truncate(time.Microsecond) + time.Microsecond
}

// Tray returns the pending messages, the oldest first.
func (s Standstill) Tray() []Pending {
	rec, at, closed := s.Record, s.At, s.Closed() != nil
	v := rec.At(rec.ByTime(at))
	tray := []Pending{}
	for _, m := range v.Flying {
		if m.From < 0 || m.To < 0 || m.From == m.To {
			continue
		}
		link := v.Links[record.Pair{From: m.From, To: m.To}]
		p := Pending{
			ID: m.Send, From: v.Nodes[m.From].Name, To: v.Nodes[m.To].Name, Name: record.Name(m.Body), Text: record.Describe(m.Body),
			Sent: m.Sent, Answer: m.Answer, Moves: []Move{},
		}
		p.message = faults.Message{Kind: p.Name, From: p.From, To: p.To, Nth: m.Nth}
		dropped := s.made(Drop, p)
		p.Held = link.Holds > 0 || s.made(Hold, p) > dropped
		if m.Fate == sim.KindDeliver {
			p.Due = m.Ended
		}
		if p.Lost = dropped > 0 && !resent(rec, m.Send, dropped, at); p.Lost || closed {
			tray = append(tray, p)
			continue
		}
		if receiver := v.States[m.To]; link.Cuts == 0 && receiver != nil && receiver.Up {
			p.Moves = append(p.Moves, Deliver)
		}
		if !p.Held {
			p.Moves = append(p.Moves, Hold)
		}
		p.Moves = append(p.Moves, Drop)
		tray = append(tray, p)
	}
	return tray
}

// resent reports whether a message was sent again in a period.
func resent(rec *record.Run, send uint64, from, to time.Duration) bool {
	var retries []uint64
	rec.Skim(rec.ByTime(from)+1, true, int(rec.ByTime(to)-rec.ByTime(from)), func(o record.Outline) bool {
		if o.Kind == sim.KindRetry {
			retries = append(retries, o.Number)
		}
		return true
	})
	return slices.ContainsFunc(retries, func(event uint64) bool { return rec.SendOf(event) == send })
}

// Action returns the action of the fault that makes a move with the message.
func (p Pending) Action(move Move) faults.Action {
	return faults.Action{Name: string(move) + " message", Message: p.message}
}

// made returns the latest time of a move with a message that is in force, or 0.
func (s Standstill) made(move Move, p Pending) (latest time.Duration) {
	for _, f := range s.Faults {
		a, _ := f.Step.(faults.Action)
		if a.Name == p.Action(move).Name && f.At <= s.At && (f.For == 0 || s.At < f.At+f.For) && s.means(f.At, a, p) {
			latest = max(latest, f.At, p.Sent, 1) // a move waits for its message
		}
	}
	return latest
}

// means reports whether a move that begins at a time acts on a message.
func (s Standstill) means(at time.Duration, move faults.Action, p Pending) bool {
	if len(move.Amounts) > 0 {
		return uint64(move.Amounts[0].N) == p.ID && p.Sent <= at
	}
	next := p.message
	next.Nth = 0
	if move.Message != next {
		return move.Message == p.message
	}
	first := uint64(0)
	s.Record.Scan(s.Record.ByTime(at-1)+1, true, func(e *sim.Event) bool {
		if e.Kind == sim.KindSend && e.Node == p.From && e.Peer == p.To && record.Name(e.Body) == p.Name {
			first = e.Number
		}
		return first == 0 && e.Number < p.ID
	})
	return first == p.ID
}

// Intervene returns the fault that makes a move with a message of the tray. The fault comes at most a microsecond
// after the standstill, and before the next event. Add it to the run's faults, run again, and go on at its time.
func (s Standstill) Intervene(move Move, id uint64) (faults.Fault, error) {
	rec, at := s.Record, s.At
	if err := s.Closed(); err != nil {
		return faults.Fault{}, err
	}
	if !slices.Contains([]Move{Deliver, Hold, Drop}, move) {
		return faults.Fault{}, fmt.Errorf("unknown move %q, expected deliver, hold or drop", move)
	}
	if !hasMoment(rec, at) {
		return faults.Fault{}, errors.New("the run is still being replayed to this moment; try again when it is there")
	}
	tray := s.Tray()
	i := slices.IndexFunc(tray, func(p Pending) bool { return p.ID == id })
	switch {
	case i < 0:
		return faults.Fault{}, fmt.Errorf("message %d is not pending at %v", id, at)
	case slices.Contains(tray[i].Moves, move):
	case tray[i].Lost:
		return faults.Fault{}, fmt.Errorf("message %d is lost until %s sends it again", id, tray[i].From)
	case move == Hold:
		return faults.Fault{}, fmt.Errorf("message %d is held already", id)
	default:
		return faults.Fault{}, fmt.Errorf("message %d cannot arrive now: %s is down, or the link to it is cut", id, tray[i].To)
	}
	when := s.nextMicrosecond()
	if next, found := rec.Event(rec.ByTime(at) + 1); found && next.At <= when {
		when = at + 1
	}
	return faults.Fault{When: faults.When{At: when}, Step: tray[i].Action(move)}, nil
}

// NextSend returns the first time after another at which a node sends a message to another node.
func NextSend(rec *record.Run, after time.Duration) (at time.Duration, found bool) {
	rec.Skim(rec.ByTime(after)+1, true, int(rec.Events()), func(o record.Outline) bool {
		at, found = o.At, o.Kind == sim.KindSend && o.Node != o.Peer && o.At > after
		return !found
	})
	return at, found
}

// LastSend returns the last time before another at which a node sends a message to another node, or 0.
func LastSend(rec *record.Run, before time.Duration) (at time.Duration) {
	rec.Skim(rec.ByTime(before), false, int(rec.Events()), func(o record.Outline) bool {
		if o.Kind == sim.KindSend && o.Node != o.Peer && o.At < before {
			at = o.At
		}
		return at == 0
	})
	return at
}
