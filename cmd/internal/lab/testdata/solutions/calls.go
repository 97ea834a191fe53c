package main

import "time"

func calls(n *Node) func(Message) {
	type addition struct {
		Call       callID
		Key, Value int
	}
	counters, answers := map[int]int{}, map[callID]int{}
	for _, a := range Recover[addition](n) {
		if counters[a.Key] = a.Value; bug != "forgets-answers" {
			answers[a.Call] = a.Value
		}
	}
	serve := func(m Message) int {
		var r struct{ Key, Delta int }
		m.Decode(&r)
		if m.Type == "read" {
			return counters[r.Key]
		}
		if value, isKnown := answers[idOf(m)]; isKnown && bug != "applies-retries" {
			return value
		}
		if bug == "remembers-last-call" {
			for id := range answers {
				if id.Client == m.From {
					delete(answers, id)
				}
			}
		}
		counters[r.Key] += r.Delta
		answers[idOf(m)] = counters[r.Key]
		n.Save(addition{idOf(m), r.Key, counters[r.Key]})
		return counters[r.Key]
	}
	open := map[callID]Message{}
	var call func(m Message)
	call = func(m Message) {
		if _, isOpen := open[idOf(m)]; isOpen {
			n.Send("n0", "call", Fields{"request": m})
			if bug != "never-retries" {
				n.After(50*time.Millisecond, func() { call(m) })
			}
		}
	}
	return func(m Message) {
		var f struct {
			Request Message
			Call    callID
			Value   int
		}
		switch m.Type {
		case "call":
			m.Decode(&f)
			n.Send(m.From, "result", Fields{"call": idOf(f.Request), "value": serve(f.Request)})
		case "result":
			m.Decode(&f)
			if request, isOpen := open[f.Call]; isOpen {
				delete(open, f.Call)
				n.Reply(request, Fields{"value": f.Value})
			}
		default:
			if n.Name == "n0" {
				n.Reply(m, Fields{"value": serve(m)})
				return
			}
			open[idOf(m)] = m
			call(m)
		}
	}
}
