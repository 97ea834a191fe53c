package web

import (
	"context"
	"time"

	"github.com/orrery-sim/orrery/internal/scene"
	"github.com/orrery-sim/orrery/sim/record"
)

// trayQuery asks for the messages that are pending at a time. Moves lie closer together than the microseconds of a record.
type trayQuery struct {
	At time.Duration `json:"at_ns"`
}

// moveQuery asks for the fault that delivers, holds or drops a message.
type moveQuery struct {
	At   time.Duration `json:"at_ns"`
	Move scene.Move    `json:"move"`
	ID   uint64        `json:"id"`
}

type moment struct {
	At      time.Duration `json:"at_ns"`
	Pending []pending     `json:"pending"`
	States  []*nodeState  `json:"states"`            // nil for clients
	Next    time.Duration `json:"next_ns,omitempty"` // when the next message is sent
}

type pending struct {
	ID    uint64       `json:"id"`
	From  int          `json:"from"`
	To    int          `json:"to"`
	Name  string       `json:"name"`
	Text  string       `json:"text"`
	Sent  int64        `json:"sent"`
	Due   int64        `json:"due"` // 0 if it does not arrive
	Held  bool         `json:"held"`
	Lost  bool         `json:"lost"` // its stream will send it again
	Moves []scene.Move `json:"moves"`
}

type nodeState struct {
	Condition int            `json:"condition"`
	Fields    map[string]any `json:"fields"`
}

type moved struct {
	Fault string        `json:"fault"`
	At    time.Duration `json:"at_ns"`
}

func (r *recorder) tray(at time.Duration) (*moment, error) {
	rec, err := r.around(at)
	if err != nil {
		return nil, err
	}
	m := &moment{At: at, Pending: []pending{}}
	if next, found := scene.NextSend(rec, at); found {
		m.Next = next
	}
	for _, p := range scene.Tray(rec, r.run.Schedule(), at) {
		if message, found := rec.Message(p.ID); found && label(message.Body) != "" {
			p.Name = label(message.Body) // as in the picture
		}
		if at >= r.run.Scenario.Run {
			p.Moves = nil // the faults have ended
		}
		m.Pending = append(m.Pending, pending{
			ID: p.ID, From: r.index(p.From), To: r.index(p.To), Name: p.Name, Text: p.Text, Sent: micros(p.Sent), Due: micros(p.Due),
			Held: p.Held, Lost: p.Lost, Moves: append([]scene.Move{}, p.Moves...),
		})
	}
	for i, s := range rec.At(rec.ByTime(at)).States {
		m.States = append(m.States, nil)
		if s == nil || r.Nodes()[i].Client {
			continue
		}
		names, values := fieldsOf(s, at)
		m.States[i] = &nodeState{conditionOf(s), map[string]any{}}
		for k, name := range names {
			m.States[i].Fields[name] = values[k]
		}
	}
	return m, nil
}

func (r *recorder) move(q moveQuery) (*moved, error) {
	rec, err := r.around(q.At)
	if err != nil {
		return nil, err
	}
	fault, err := scene.Intervene(rec, r.run.Schedule(), q.At, q.Move, q.ID)
	if err != nil {
		return nil, err
	}
	return &moved{fault.String(), fault.At}, nil
}

// around returns a record that has the events around a time.
func (r *recorder) around(at time.Duration) (*record.Run, error) {
	rec, err := r.complete()
	if err != nil {
		return nil, err
	}
	return rec, scene.Await(context.Background(), rec, at)
}

// saved returns a scenario that repeats the run, and expects its outcome.
func (r *recorder) saved() string {
	s := r.run.Saved()
	s.Expect, s.Check = r.outcome, ""
	return string(s.YAML())
}
