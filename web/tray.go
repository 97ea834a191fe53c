package web

import (
	"context"
	"time"

	"github.com/orrery-sim/orrery/internal/view/scene"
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
	Closed  string        `json:"closed,omitempty"`  // why no message can be moved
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
	still, err := r.standstill(at)
	if err != nil {
		return nil, err
	}
	rec, m := still.Record, &moment{At: at, Pending: []pending{}}
	if err := still.Closed(); err != nil {
		m.Closed = err.Error()
	}
	if next, found := scene.NextSend(rec, at); found {
		m.Next = next
	}
	for _, p := range still.Tray() {
		if message, found := rec.Message(p.ID); found && label(message.Body) != "" {
			p.Name = label(message.Body) // as in the picture
		}
		m.Pending = append(m.Pending, pending{
			ID: p.ID, From: r.index(p.From), To: r.index(p.To), Name: p.Name, Text: p.Text, Sent: micros(p.Sent), Due: micros(p.Due),
			Held: p.Held, Lost: p.Lost, Moves: p.Moves,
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
	still, err := r.standstill(q.At)
	if err != nil {
		return nil, err
	}
	fault, err := still.Intervene(q.Move, q.ID)
	if err != nil {
		return nil, err
	}
	return &moved{fault.String(), fault.At}, nil
}

// standstill stops the time, in a record that has the events around it.
func (r *recorder) standstill(at time.Duration) (scene.Standstill, error) {
	rec, err := r.complete()
	if err == nil {
		err = scene.Await(context.Background(), rec, at)
	}
	return scene.Standstill{Record: rec, Faults: r.run.Schedule(), FaultsEnd: r.scene.FaultsEnd, At: at}, err
}

// saved returns a scenario that repeats the run, and expects its outcome.
func (r *recorder) saved() string {
	s := r.run.Saved()
	s.Expect, s.Check = r.outcome, ""
	return string(s.YAML())
}
