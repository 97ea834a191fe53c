package main

import (
	"cmp"
	"time"
)

type versioned struct {
	Key, Value int
	Number     int64 // 0 has no value
	Writer     callID
}

func (a versioned) isAfter(b versioned) bool {
	return cmp.Or(cmp.Compare(a.Number, b.Number), cmp.Compare(a.Writer.Client, b.Writer.Client), cmp.Compare(a.Writer.ID, b.Writer.ID)) > 0
}

func quorum(n *Node) func(Message) {
	type message struct {
		Call     callID
		Phase    int
		Register versioned
	}
	type round struct {
		message
		newest   versioned
		answered map[string]bool
		then     func(newest versioned)
	}
	registers, rounds := map[int]versioned{}, map[callID]*round{}
	for _, r := range Recover[versioned](n) {
		registers[r.Key] = r
	}
	keep := func(r versioned) versioned {
		if r.isAfter(registers[r.Key]) {
			if registers[r.Key] = r; bug != "keeps-in-memory" {
				n.Save(r)
			}
		}
		return registers[r.Key]
	}
	// ask offers a register to a majority, and passes on the newest one that these nodes then have.
	ask := func(m message, then func(versioned)) {
		r := &round{m, keep(m.Register), map[string]bool{n.Name: true}, then}
		rounds[m.Call] = r
		var send func(tries int)
		send = func(tries int) {
			if rounds[m.Call] != r || tries == 0 {
				return
			}
			for _, to := range n.Others {
				if !r.answered[to] {
					n.Send(to, "offer", m)
				}
			}
			n.After(50*time.Millisecond, func() { send(tries - 1) })
		}
		send(40)
	}
	serve := func(m Message) {
		var r struct{ Key, Value int }
		m.Decode(&r)
		ask(message{idOf(m), 1, versioned{Key: r.Key}}, func(newest versioned) {
			answer := func(versioned) { n.Reply(m, Fields{"value": newest.Value}) }
			if m.Type == "write" {
				newest, answer = versioned{r.Key, r.Value, newest.Number + 1, idOf(m)}, func(versioned) { n.Reply(m, nil) }
				if bug == "trusts-clocks" {
					newest.Number = time.Now().UnixNano()
				}
			}
			switch {
			case newest.Number == 0:
				n.Refuse(m, NoSuchKey)
			case m.Type == "read" && bug == "skips-write-back":
				answer(newest)
			default:
				ask(message{idOf(m), 2, newest}, answer)
			}
		})
	}
	majority := len(n.All)/2 + 1
	if bug == "waits-for-all" {
		majority = len(n.All)
	}
	return func(m Message) {
		var f message
		switch m.Type {
		case "offer":
			m.Decode(&f)
			f.Register = keep(f.Register)
			n.Send(m.From, "have", f)
		case "have":
			m.Decode(&f)
			r := rounds[f.Call]
			if r == nil || r.Phase != f.Phase {
				return
			}
			if r.answered[m.From] = true; f.Register.isAfter(r.newest) {
				r.newest = f.Register
			}
			if len(r.answered) >= majority {
				delete(rounds, f.Call)
				r.then(r.newest)
			}
		default:
			serve(m)
		}
	}
}
