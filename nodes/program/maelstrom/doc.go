// Package maelstrom runs the workloads of Maelstrom, the workbench of the Gossip Glomers challenges, in the
// simulation. Programs read messages from their standard input and write them to their standard output, one
// JSON object per line:
//
//	{"src": "c1", "dest": "n2", "body": {"type": "echo", "msg_id": 1, "echo": "hello"}}
//	{"src": "n2", "dest": "c1", "body": {"type": "echo_ok", "in_reply_to": 1, "echo": "hello"}}
//
// At each start, a program first gets the message init, with its name and the names of all nodes. For the workload
// broadcast, the message topology follows. Requests of clients wait until the program has answered these.
// Answers must fit Maelstrom's schemas, and can come from any node.
//
// A message between programs is lost if a fault separates them. Clients always reach the programs, as in
// Maelstrom. Programs can also send messages to the services lin-kv, seq-kv, lww-kv and lin-tso.
//
// The workloads whose names begin with lab- belong to orrery lab. They have no services.
//
// Maelstrom's documents define the protocol, the workloads and the services: https://github.com/jepsen-io/maelstrom
package maelstrom
