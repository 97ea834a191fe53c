package maelstrom

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/internal/base/suggest"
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

	open map[request]sim.Message // requests of clients without an answer, which any node can give
}

// Node is a program in the network.
type Node struct {
	network *Network
	name    string
	deliver func(line string)
	awaited string        // the type of the answer that the host waits for, or "" once the program has started
	speaks  bool          // the program has printed a message, so it knows its name
	held    []sim.Message // messages that arrived too early
}

type request struct {
	client string
	id     int
}

// Join connects the program that boots on the node of p. The function deliver puts a line into its standard
// input.
func (n *Network) Join(p *sim.Proc, deliver func(line string)) *Node {
	node := &Node{network: n, name: p.Node().Name(), deliver: deliver, awaited: "init_ok"}
	p.Handle(node.receive)
	node.sendFromHost(map[string]any{"type": "init", "msg_id": 1, "node_id": node.name, "node_ids": n.Servers()})
	p.Go("init", node.awaitStart)
	return node
}

// awaitStart fails after the 10 s that Maelstrom's db.clj waits. It counts in steps, so that a pause of the node is only one.
func (n *Node) awaitStart(p *sim.Proc) {
	const patience, step = 10 * time.Second, 500 * time.Millisecond
	for waited := time.Duration(0); n.awaited != ""; waited += step {
		if waited == patience {
			p.Fail(Protocol, "%s has not answered with %s after %v", n.name, n.awaited, patience)
			return
		}
		p.Sleep(step)
	}
}

func (n *Node) sendFromHost(body map[string]any) { n.deliver(encode(host, n.name, body).line) }

func (n *Node) receive(_ *sim.Proc, m sim.Message) {
	line := m.Body.(packet)
	if m.IsCall() {
		asked, err := line.parse()
		if err != nil {
			panic(fmt.Sprintf("maelstrom: %v", err)) // a client has written it
		}
		n.network.open[request{asked.Src, asked.Body.number("msg_id")}] = m
	}
	n.held = append(n.held, m)
	n.release()
}

// release delivers the messages for which the program is ready. Clients wait until it has started. Others wait only for its first
// message, because its handler of init can ask a service or another node.
func (n *Node) release() {
	n.held = slices.DeleteFunc(n.held, func(m sim.Message) bool {
		ready := n.awaited == "" || n.speaks && !m.IsCall()
		if ready {
			n.deliver(m.Body.(packet).line)
		}
		return ready
	})
}

// Print sends a line that the program has written to its standard output.
func (n *Node) Print(p *sim.Proc, line string) {
	p.Chance(Protocol)
	m, err := packet{line}.parse()
	if err != nil || m.Src == "" || m.Dest == "" || m.Body == nil {
		const expected = "a message, which is a JSON object with src, dest and body; print logs to the standard error"
		p.Fail(Protocol, "%s printed %q: expected %s", n.name, clip(line), expected)
		return
	}
	if m.Src != host && p.World().Lookup(m.Src) == nil && services[m.Src] == nil {
		p.Fail(Protocol, "%s sent a message from %q, which does not exist", n.name, m.Src)
		return
	}
	n.speaks = true
	defer n.release()
	to, world := p.World().Lookup(m.Dest), p.World()
	switch {
	case m.Dest == host && m.Body.text("type") == "error":
		p.Fail(Protocol, "%s cannot start: it answered %s", n.name, line)
	case m.Dest == host:
		n.start(p, m.Body)
	case to == nil && n.network.workload.hasService(m.Dest):
		world.Node(m.Dest, services[m.Dest]) // when it is first needed
		fallthrough
	case to != nil && !to.Client():
		n.network.between++
		p.Send(m.Dest, packet{line})
	case to != nil:
		id := request{m.Dest, m.Body.number("in_reply_to")}
		if asked, ok := n.network.open[id]; ok { // otherwise it has an answer, or the client has given up
			delete(n.network.open, id)
			p.Reply(asked, packet{line}, nil)
		}
	case m.Dest == "n0":
		const hint = "in this run they begin at n1. To begin at n0 as in Maelstrom, name n0 in the file or set the knob first-node to n0"
		p.Fail(Protocol, "%s sent a message to n0, which is not one of the servers: %s", n.name, hint)
	default:
		known := slices.Concat(n.network.Servers(), n.network.workload.services())
		p.Fail(Protocol, "%s sent a message to %q, which does not exist%s", n.name, m.Dest, suggest.Hint(m.Dest, known))
	}
}

// clip shortens a line for an error.
func clip(line string) string {
	const most = 200
	if len(line) > most {
		return strings.ToValidUTF8(line[:most], "") + ".."
	}
	return line
}

// start continues after an answer to the host: with the topology, if the workload has one.
// Like Maelstrom, it ignores answers to other requests.
func (n *Node) start(p *sim.Proc, answer fields) {
	if n.awaited == "" || answer.number("in_reply_to") != map[string]int{"init_ok": 1, "topology_ok": 2}[n.awaited] {
		return
	}
	if kind := answer.text("type"); kind != n.awaited {
		p.Fail(Protocol, "%s answered %s with the type %q: expected %q", n.name, strings.TrimSuffix(n.awaited, "_ok"), kind, n.awaited)
		return
	}
	if n.awaited == "init_ok" && n.network.workload.topology {
		n.awaited = "topology_ok"
		n.sendFromHost(map[string]any{"type": "topology", "msg_id": 2, "topology": grid(n.network.Servers())})
		return
	}
	n.awaited = ""
}

// grid returns the neighbors of each node in a square that has as many columns as rows, or one more. Their order is
// that of grid-topology in Maelstrom.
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
		}{{i + columns, true}, {i - columns, true}, {i + 1, (i+1)%columns > 0}, {i - 1, i%columns > 0}} {
			if other.exists && other.at >= 0 && other.at < len(nodes) {
				neighbors[name] = append(neighbors[name], nodes[other.at])
			}
		}
	}
	return neighbors
}
