package maelstrom

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/orrery-sim/orrery/internal/suggest"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// Protocol is the name of the check that fails if a program does not follow the protocol.
const Protocol = "protocol"

// host is the client that sends init and topology.
const host = "c0"

// message is a line of the protocol.
type message struct {
	Src  string `json:"src"`
	Dest string `json:"dest"`
	Body fields `json:"body"`
}

// fields are those of a body, as JSON.
type fields map[string]json.RawMessage

// number returns a field that is a whole number, or -1.
func (f fields) number(name string) int {
	n, err := strconv.Atoi(string(f[name]))
	if err != nil {
		return -1
	}
	return n
}

func (f fields) text(name string) string {
	var s string
	if json.Unmarshal(f[name], &s) != nil {
		return ""
	}
	return s
}

// packet is a message on the simulated network.
type packet struct{ line string }

func (l packet) parse() (m message, err error) {
	err = json.Unmarshal([]byte(l.line), &m)
	return m, err
}

// TraceName implements [sim.TraceName]: it is the type in the body.
func (l packet) TraceName() string {
	m, err := l.parse()
	if kind := m.Body.text("type"); err == nil && kind != "" {
		return kind
	}
	return "message"
}

// String returns the rest of the body.
func (l packet) String() string {
	m, err := l.parse()
	if err != nil {
		return l.line
	}
	delete(m.Body, "type")
	text, err := json.Marshal(m.Body)
	if err != nil {
		return l.line
	}
	return string(text)
}

// encode returns a message as a line. It panics if JSON cannot represent a value in the body.
func encode(src, dest string, body map[string]any) packet {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(struct {
		Src  string         `json:"src"`
		Dest string         `json:"dest"`
		Body map[string]any `json:"body"`
	}{src, dest, body}); err != nil {
		panic(fmt.Sprintf("maelstrom: %v", err))
	}
	return packet{strings.TrimSpace(b.String())}
}

// Network connects the programs, clients and services of a run.
type Network struct {
	*scenarios.Cluster
	workload *Workload
	asked    map[string]int // number of requests that each client has sent
	sessions int            // number of clients that have connected
	between  int            // number of messages between programs, and to services
}

// Node is a program in the network.
type Node struct {
	network *Network
	name    string
	deliver func(line string)
	started bool
	held    []packet                // messages that arrived before it has started
	open    map[request]sim.Message // requests of clients that it has not answered
}

type request struct {
	client string
	id     int
}

// Join connects the program that boots on the node of p. The function deliver puts a line into its standard
// input.
func (n *Network) Join(p *sim.Proc, deliver func(line string)) *Node {
	node := &Node{network: n, name: p.Node().Name(), deliver: deliver, open: map[request]sim.Message{}}
	p.Handle(node.receive)
	node.sendFromHost(map[string]any{"type": "init", "msg_id": 1, "node_id": node.name, "node_ids": n.Servers()})
	return node
}

func (n *Node) sendFromHost(body map[string]any) { n.deliver(encode(host, n.name, body).line) }

func (n *Node) receive(_ *sim.Proc, m sim.Message) {
	line := m.Body.(packet)
	if m.IsCall() {
		asked, err := line.parse()
		if err != nil {
			panic(fmt.Sprintf("maelstrom: %v", err)) // a client has written it
		}
		n.open[request{asked.Src, asked.Body.number("msg_id")}] = m
	}
	if n.started {
		n.deliver(line.line)
	} else {
		n.held = append(n.held, line)
	}
}

// Print sends a line that the program has written to its standard output.
func (n *Node) Print(p *sim.Proc, line string) {
	p.Chance(Protocol)
	m, err := packet{line}.parse()
	if err != nil || m.Dest == "" || m.Body == nil {
		const most = 80
		if len(line) > most {
			line = line[:most] + ".."
		}
		p.Fail(Protocol, "%s printed %q: expected a message, which is a JSON object with src, dest and body; print logs to the standard error", n.name, line)
		return
	}
	to, world := p.World().Lookup(m.Dest), p.World()
	switch {
	case m.Dest == host && m.Body.text("type") == "error":
		p.Fail(Protocol, "%s cannot start: it answered %s", n.name, line)
	case m.Dest == host:
		n.start(m.Body)
	case to == nil && services[m.Dest] != nil:
		world.Node(m.Dest, services[m.Dest]) // when it is first needed
		fallthrough
	case to != nil && !to.Client():
		n.network.between++
		p.Send(m.Dest, packet{line})
	case to != nil:
		id := request{m.Dest, m.Body.number("in_reply_to")}
		if asked, ok := n.open[id]; ok { // otherwise it has an answer, or the program has restarted since
			delete(n.open, id)
			p.Reply(asked, packet{line}, nil)
		}
	default:
		known := slices.Concat(n.network.Servers(), serviceNames)
		p.Fail(Protocol, "%s sent a message to %q, which does not exist%s", n.name, m.Dest, suggest.Hint(m.Dest, known))
	}
}

// start continues after an answer to the host: with the topology if the workload has one, then with all
// messages that have waited.
func (n *Node) start(answer fields) {
	if answer.text("type") == "init_ok" && n.network.workload.topology {
		n.sendFromHost(map[string]any{"type": "topology", "msg_id": 2, "topology": grid(n.network.Servers())})
		return
	}
	n.started = true
	for _, line := range n.held {
		n.deliver(line.line)
	}
	n.held = nil
}

// grid returns the neighbors of each node in a square that has as many columns as rows, or one more.
func grid(nodes []string) map[string][]string {
	columns := 1
	for columns*columns < len(nodes) {
		columns++
	}
	neighbors := map[string][]string{}
	for i, name := range nodes {
		neighbors[name] = []string{}
		for _, other := range []struct {
			at     int
			exists bool
		}{{i - columns, true}, {i - 1, i%columns > 0}, {i + 1, (i+1)%columns > 0}, {i + columns, true}} {
			if other.exists && other.at >= 0 && other.at < len(nodes) {
				neighbors[name] = append(neighbors[name], nodes[other.at])
			}
		}
	}
	return neighbors
}
