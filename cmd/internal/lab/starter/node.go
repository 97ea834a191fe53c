package main

// This file connects your code to the network, the clock and the disk. It is the same in all labs, and needs no changes.

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"
)

// Node is one server of the cluster.
type Node struct {
	Name   string   // such as n0
	All    []string // the names of all nodes
	Others []string // the same without this node

	turn    sync.Mutex // held by the handler or the timer that runs
	journal *os.File
}

// Message is a request of a client, or a message of another node. It can be stored, and sent as a field of another message.
type Message struct {
	From string // a client such as c1, or a node
	Type string
	ID   int // of a request; From and ID together are never used again
	Body json.RawMessage
}

// Decode fills a struct with the fields of the message.
func (m Message) Decode(fields any) { must(json.Unmarshal(m.Body, fields)) }

// Fields is a short way to write the fields of a message, as in Fields{"value": 3}. A struct works too.
type Fields map[string]any

// Code is the reason for a refusal. A request that is refused must have no effect, now or later.
type Code int

// The reasons that clients understand.
const (
	NotSupported Code = 10
	Unavailable  Code = 11 // in labs 2 to 4, the client then tries another node
	NoSuchKey    Code = 20
	OtherValue   Code = 22 // cas has found another value, or none
	Conflict     Code = 30 // the transaction is aborted
)

// Send sends a message to a node, also to this one. The network can lose, repeat and reorder it. Fields can be nil.
func (n *Node) Send(to, kind string, fields any) { n.send(to, Fields{"type": kind}, fields) }

// Reply answers the request of a client, whichever node has received it. Only the first answer counts.
func (n *Node) Reply(request Message, fields any) {
	n.send(request.From, Fields{"type": request.Type + "_ok", "in_reply_to": request.ID}, fields)
}

// Refuse answers the request of a client with an error.
func (n *Node) Refuse(request Message, code Code) {
	if !slices.Contains(n.All, request.From) {
		n.send(request.From, Fields{"type": "error", "in_reply_to": request.ID}, Fields{"code": code})
	}
}

func (n *Node) send(to string, header Fields, fields any) {
	body := encode(header)
	if rest := encode(fields); len(rest) > len("null") { // join the two objects
		body = slices.Concat(body[:len(body)-1], []byte(","), rest[1:])
	}
	_, err := fmt.Printf("{\"src\":%q,\"dest\":%q,\"body\":%s}\n", n.Name, to, body)
	must(err)
}

// After calls f once, after some time. A crash ends all timers.
func (n *Node) After(d time.Duration, f func()) {
	time.AfterFunc(d, func() {
		n.turn.Lock()
		defer n.turn.Unlock()
		f()
	})
}

// Every calls f again and again.
func (n *Node) Every(d time.Duration, f func()) {
	n.After(d, func() {
		f()
		n.Every(d, f)
	})
}

// Log prints a line, which the player shows among the events of this node.
func (n *Node) Log(format string, args ...any) { fmt.Fprintf(os.Stderr, format+"\n", args...) }

// Recover opens the journal of the node, and returns the records that were saved before the last crash, oldest first.
func Recover[Record any](n *Node) (records []Record) {
	const path = "/journal"
	file, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE|os.O_APPEND, 0o600)
	must(err)
	folder, err := os.Open("/")
	must(err)
	must(folder.Sync())
	must(folder.Close())
	content, err := os.ReadFile(path)
	must(err)
	whole := 0
	for line := range bytes.Lines(content) {
		var record Record
		if !bytes.HasSuffix(line, []byte("\n")) || json.Unmarshal(line, &record) != nil {
			break // a crash has interrupted Save
		}
		records, whole = append(records, record), whole+len(line)
	}
	must(file.Truncate(int64(whole)))
	must(file.Sync())
	n.journal = file
	return records
}

// Save adds a record to the journal. When it returns, the record survives a crash. Call Recover first.
func (n *Node) Save(record any) {
	if n.journal == nil {
		panic("Save needs the journal: call Recover at the start")
	}
	_, err := n.journal.Write(append(encode(record), '\n'))
	must(err)
	must(n.journal.Sync())
}

// Run reads the messages of this node. They are lines of JSON, as in Maelstrom.
func Run(start func(*Node) (handle func(Message))) {
	n, in := &Node{}, bufio.NewReader(os.Stdin)
	var handle func(Message)
	for {
		line, err := in.ReadString('\n')
		if strings.TrimSpace(line) == "" && err != nil {
			return
		}
		m := parse(line)
		n.turn.Lock()
		if handle != nil {
			handle(m)
		} else {
			n.introduce(m)
			handle = start(n)
		}
		n.turn.Unlock()
	}
}

func parse(line string) Message {
	var outer struct {
		Src  string
		Body json.RawMessage
	}
	var inner struct {
		Type string
		ID   int `json:"msg_id"`
	}
	must(json.Unmarshal([]byte(line), &outer))
	must(json.Unmarshal(outer.Body, &inner))
	return Message{From: outer.Src, Type: inner.Type, ID: inner.ID, Body: outer.Body}
}

// introduce reads the first message, which has the names of the nodes.
func (n *Node) introduce(m Message) {
	var names struct {
		Own string   `json:"node_id"`
		All []string `json:"node_ids"`
	}
	m.Decode(&names)
	n.Name, n.All = names.Own, names.All
	n.Others = slices.DeleteFunc(slices.Clone(n.All), func(name string) bool { return name == n.Name })
	n.Reply(m, nil)
}

func encode(value any) []byte {
	text, err := json.Marshal(value)
	must(err)
	return text
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
