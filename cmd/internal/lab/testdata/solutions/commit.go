package main

import (
	"slices"
	"time"
)

type step = [3]any

func keyOf(s step) int { return int(s[1].(float64)) }

// note is a message, and a record of the journal.
type note struct {
	Kind        string `json:",omitempty"`
	Call        callID
	Coordinator string       `json:",omitempty"`
	Steps       map[int]step `json:",omitempty"` // by their place in the transaction
	Yes         bool         `json:",omitempty"`
}

type transaction struct {
	request Message
	steps   []step
	asked   map[string]note // the owners that have not voted
	owners  []string
}

type shard struct {
	*Node
	lists    map[int][]any
	prepared map[callID]note
	finished map[callID]bool

	open      map[callID]*transaction
	committed map[callID]bool
}

func commit(n *Node) func(Message) {
	s := &shard{n, map[int][]any{}, map[callID]note{}, map[callID]bool{}, map[callID]*transaction{}, map[callID]bool{}}
	for _, record := range Recover[note](n) {
		s.apply(record)
	}
	return s.handle
}

func (s *shard) record(kind string, f note) {
	f.Kind = kind
	if bug != "forgets-"+kind {
		s.Save(f)
	}
	s.apply(f)
}

func (s *shard) apply(f note) {
	switch f.Kind {
	case "votes":
		s.prepared[f.Call] = f
		s.After(100*time.Millisecond, func() { s.inquire(f.Call, 1) })
	case "decisions":
		s.committed[f.Call] = true
	case "outcomes":
		for i := range 4 {
			if step, ok := s.prepared[f.Call].Steps[i]; ok && f.Yes && step[0] == "append" {
				s.lists[keyOf(step)] = append(s.lists[keyOf(step)], step[2])
			}
		}
		delete(s.prepared, f.Call)
		s.finished[f.Call] = true
	}
}

func (s *shard) inquire(call callID, tries int) {
	f, isPrepared := s.prepared[call]
	switch {
	case !isPrepared:
	case tries > 2 && bug == "aborts-alone":
		s.record("outcomes", note{Call: call})
	default:
		s.Send(f.Coordinator, "inquire", note{Call: call})
		s.After(100*time.Millisecond, func() { s.inquire(call, tries+1) })
	}
}

func (s *shard) handle(m Message) {
	if m.Type == "txn" {
		s.begin(m)
		return
	}
	var f note
	m.Decode(&f)
	switch _, isPrepared := s.prepared[f.Call]; {
	case m.Type == "prepare":
		s.Send(m.From, "vote", s.prepare(f))
	case m.Type == "vote":
		s.count(m.From, f)
	case m.Type == "inquire" && s.open[f.Call] == nil:
		s.Send(m.From, "outcome", note{Call: f.Call, Yes: s.committed[f.Call]})
	case m.Type == "outcome" && isPrepared:
		s.record("outcomes", f)
	}
}

func (s *shard) isLocked(f note) bool {
	for _, other := range s.prepared {
		for _, held := range other.Steps {
			for _, wanted := range f.Steps {
				if keyOf(held) == keyOf(wanted) && (bug != "locks-only-writes" || held[0] == "append" && wanted[0] == "append") {
					return true
				}
			}
		}
	}
	return false
}

func (s *shard) prepare(f note) note {
	if vote, isPrepared := s.prepared[f.Call]; isPrepared {
		return vote
	}
	if s.finished[f.Call] || s.isLocked(f) {
		return note{Call: f.Call}
	}
	own := map[int][]any{}
	for i := range 4 {
		step, ok := f.Steps[i]
		if ok && step[0] == "append" {
			own[keyOf(step)] = append(own[keyOf(step)], step[2])
		} else if ok {
			step[2] = slices.Concat(s.lists[keyOf(step)], own[keyOf(step)])
			f.Steps[i] = step
		}
	}
	f.Yes = true
	s.record("votes", f)
	return f
}

func (s *shard) begin(m Message) {
	var r struct{ Txn []step }
	m.Decode(&r)
	t := &transaction{request: m, steps: r.Txn, asked: map[string]note{}}
	for i, st := range r.Txn {
		owner := s.All[keyOf(st)%len(s.All)]
		if bug == "one-server" {
			owner = s.All[0]
		}
		if !slices.Contains(t.owners, owner) {
			t.owners = append(t.owners, owner)
			t.asked[owner] = note{Call: idOf(m), Coordinator: s.Name, Steps: map[int]step{}}
		}
		t.asked[owner].Steps[i] = st
	}
	s.open[idOf(m)] = t
	s.ask(t, 5)
}

func (s *shard) ask(t *transaction, tries int) {
	switch {
	case s.open[idOf(t.request)] == nil:
	case tries == 0:
		s.decide(t, false)
	default:
		for _, owner := range t.owners {
			if f, isAsked := t.asked[owner]; isAsked {
				s.Send(owner, "prepare", f)
			}
		}
		s.After(100*time.Millisecond, func() { s.ask(t, tries-1) })
	}
}

func (s *shard) count(owner string, vote note) {
	t := s.open[vote.Call]
	if t == nil {
		return
	}
	for i, step := range vote.Steps {
		t.steps[i] = step
	}
	if delete(t.asked, owner); !vote.Yes || len(t.asked) == 0 {
		s.decide(t, vote.Yes)
	}
}

func (s *shard) decide(t *transaction, commits bool) {
	call := idOf(t.request)
	delete(s.open, call)
	if commits {
		s.record("decisions", note{Call: call})
		s.Reply(t.request, Fields{"txn": t.steps})
	} else {
		s.Refuse(t.request, Conflict)
	}
	for _, owner := range t.owners {
		s.Send(owner, "outcome", note{Call: call, Yes: commits})
	}
}
