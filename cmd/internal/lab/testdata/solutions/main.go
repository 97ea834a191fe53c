// The solutions of all labs. The variable LAB chooses one, and BUG a typical mistake. Tests add node.go of the starter code.
package main

import "os"

var bug = os.Getenv("BUG")

func main() {
	solutions := map[string]func(*Node) func(Message){
		"": calls, "calls": calls, "backup": backup, "quorum": quorum, "log": replicatedLog, "commit": commit,
	}
	switch bug {
	case "answers-nothing":
		Run(func(*Node) func(Message) { return func(Message) {} })
	case "starter":
		Run(start)
	default:
		Run(solutions[os.Getenv("LAB")])
	}
}

// callID identifies a request.
type callID struct {
	Client string
	ID     int
}

func idOf(m Message) callID { return callID{m.From, m.ID} }

// store is the key-value store of labs 2 and 4.
type store map[int]int

// apply carries out a request, and returns the function that answers it.
func (s store) apply(n *Node, m Message) (answer func()) {
	var r struct{ Key, Value, From, To int }
	m.Decode(&r)
	value, exists := s[r.Key]
	switch {
	case m.Type == "read" && !exists:
		return func() { n.Refuse(m, NoSuchKey) }
	case m.Type == "read":
		return func() { n.Reply(m, Fields{"value": value}) }
	case m.Type == "write":
		s[r.Key] = r.Value
	case exists && value == r.From:
		s[r.Key] = r.To
	default:
		return func() { n.Refuse(m, OtherValue) }
	}
	return func() { n.Reply(m, nil) }
}
