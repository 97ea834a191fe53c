// Package main is your solution of the lab. README.md has the task, and node.go the functions that you can use.
package main

func main() { Run(start) }

// start is called when the node starts, and again after each crash. It returns the handler of all messages.
// Handlers and timers never run at the same time, so your state needs no lock.
func start(n *Node) func(Message) {
	// Your state goes here.
	return func(m Message) {
		switch m.Type {
		// Add a case for each request of the handout, and for the messages between your nodes.
		default:
			n.Refuse(m, NotSupported)
		}
	}
}
