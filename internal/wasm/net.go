package wasm

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

const (
	// connectTimeout is how long Linux tries to open a connection (tcp_syn_retries is 6).
	connectTimeout = 127 * time.Second
	// firstPort and lastPort are Linux's range of ports for connections and servers that choose none.
	firstPort, lastPort = 32768, 60999
	// mostWrite is how much of a write the socket takes at once.
	mostWrite = 64 << 10
	dnsPort   = 53
)

// ip is an address in 16 bytes. The nodes of a world have the addresses 10.0.0.1, 10.0.0.2 and so on, in
// the order in which they were added.
type ip [16]byte

// endpoint is an address as the program's net package passes it.
type endpoint struct {
	ip   ip
	port uint16
}

func v4(a, b, c, d byte) ip { return ip{10: 0xff, 11: 0xff, 12: a, 13: b, 14: c, 15: d} }

func (a ip) String() string { return fmt.Sprintf("%d.%d.%d.%d", a[12], a[13], a[14], a[15]) }

func (a ip) isAny() bool      { return a == ip{} || a == v4(0, 0, 0, 0) }
func (a ip) isLoopback() bool { return a == ip{15: 1} || a == v4(127, a[13], a[14], a[15]) }

// number returns the address of the node with an index in World.Nodes.
func number(i int) ip {
	i++
	return v4(10, byte(i>>16), byte(i>>8), byte(i))
}

func ipOf(n *sim.Node) ip {
	for i, other := range n.World().Nodes() {
		if other == n {
			return number(i)
		}
	}
	return ip{}
}

// nodeAt returns the node with an address, or nil.
func (g *guest) nodeAt(a ip) *sim.Node {
	if a.isAny() || a.isLoopback() {
		return g.p.Node()
	}
	i := int(a[13])<<16 | int(a[14])<<8 | int(a[15]) - 1
	if nodes := g.p.World().Nodes(); i >= 0 && i < len(nodes) && a == number(i) {
		return nodes[i]
	}
	return nil
}

// systemFile returns the content of a file that tells programs about names.
func (g *guest) systemFile(name string) (content string, ok bool) {
	switch name {
	case "etc/hosts":
		var s strings.Builder
		s.WriteString("127.0.0.1 localhost\n")
		for i, n := range g.p.World().Nodes() {
			fmt.Fprintf(&s, "%s %s\n", number(i), n.Name())
		}
		for _, h := range g.options.Hosts {
			fmt.Fprintf(&s, "%s %s\n", ipOf(g.p.World().Lookup(h.Node)), h.Name)
		}
		return s.String(), true
	case "etc/nsswitch.conf":
		return "hosts: files\n", true
	case "etc/hostname":
		return g.p.Node().Name() + "\n", true
	}
	return "", false
}

func (g *guest) endpointAt(address uint64) endpoint {
	b := g.at(address, 20)
	return endpoint{ip(b), uint16(order.Uint32(b[16:]))}
}

func (g *guest) putEndpoint(address uint64, e endpoint) {
	if address != 0 {
		b := g.at(address, 20)
		copy(b, e.ip[:])
		order.PutUint32(b[16:], uint32(e.port))
	}
}

// freePort returns a port on which this program does not listen.
func (g *guest) freePort() uint16 {
	for {
		if g.port++; g.port > lastPort {
			g.port = firstPort
		}
		if !g.isBound(g.port, true) && !g.isBound(g.port, false) {
			return g.port
		}
	}
}

func (g *guest) isBound(port uint16, stream bool) bool {
	for _, f := range g.files { // order-free: it looks for any
		l, isListener := f.(*listener)
		d, isDatagrams := f.(*datagrams)
		if stream && isListener && l.local.port == port || !stream && isDatagrams && d.local.port == port {
			return true
		}
	}
	return false
}

// conn is an end of a TCP connection.
type conn struct {
	c             *sim.Conn // nil until it is open
	dial          sim.Task
	state         errno // eInProgress, 0, or why it could not be opened
	rest          []byte
	local, remote endpoint
}

func (c *conn) ready(write bool) bool {
	switch {
	case c.state != 0:
		return c.state != eInProgress
	case write:
		return c.c.Writable()
	}
	return len(c.rest) > 0 || c.c.Readable()
}

func (c *conn) read(g *guest, b []byte) (int, errno) {
	if c.state != 0 {
		return 0, eNotConn
	}
	if len(c.rest) == 0 {
		if !c.c.Readable() {
			return 0, eAgain
		}
		body, err := c.c.Recv(g.p)
		if err != nil {
			return 0, numberOf(err)
		}
		c.rest, _ = body.([]byte)
	}
	n := copy(b, c.rest)
	c.rest = c.rest[n:]
	return n, 0
}

func (c *conn) write(g *guest, b []byte) (int, errno) {
	switch {
	case c.state != 0:
		return 0, eNotConn
	case !c.c.Writable():
		return 0, eAgain
	}
	b = append([]byte(nil), b[:min(len(b), mostWrite)]...)
	if err := c.c.Send(g.p, b); err != nil {
		return 0, numberOf(err)
	}
	return len(b), 0
}

func (c *conn) close(g *guest) {
	if c.c != nil {
		c.c.Close(g.p)
	} else {
		c.dial.Kill()
	}
}

func (g *guest) connect(to endpoint) (*conn, errno) {
	n := g.nodeAt(to.ip)
	if n == nil {
		return nil, eHostUnreach
	}
	c := &conn{state: eInProgress, local: endpoint{ipOf(g.p.Node()), g.freePort()}, remote: to}
	c.dial = g.p.Go("connect", func(p *sim.Proc) {
		opened, err := p.Dial(n.Name()+":"+strconv.Itoa(int(to.port)), connectTimeout)
		if err == nil {
			c.c = opened
			opened.Watch(p, &g.changed)
		}
		c.state = numberOf(err)
		g.changed.Signal()
	})
	return c, 0
}

// listener is a port that accepts connections.
type listener struct {
	port  *sim.Port
	local endpoint
}

func (l *listener) ready(write bool) bool { return !write && l.port.Backlog() > 0 }
func (l *listener) close(g *guest)        { l.port.Close(g.p) }

func (g *guest) listen(local endpoint) *listener {
	l := &listener{g.p.Listen(strconv.Itoa(int(local.port))), local}
	l.port.Watch(g.p, &g.changed)
	return l
}

func (g *guest) sockAccept(a []uint64) errno {
	l, ok := g.files[uint32(a[0])].(*listener)
	if !ok {
		return eInval
	}
	c, err := l.port.AcceptTimeout(g.p, 0)
	if err != nil {
		return eAgain
	}
	c.Watch(g.p, &g.changed)
	peer := g.p.World().Lookup(c.Peer())
	// The simulator does not know the port of the peer, so the machine invents one.
	g.put32(a[2], g.open(&conn{c: c, local: endpoint{ipOf(g.p.Node()), l.local.port}, remote: endpoint{ipOf(peer), g.freePort()}}))
	return 0
}

// datagrams is a UDP socket.
type datagrams struct {
	port     *sim.Port
	local    endpoint
	remote   endpoint // zero if it is not connected
	received []datagram
}

// datagram is the body of a message to a port such as udp53.
type datagram struct {
	data []byte
	from endpoint
}

func (d datagram) Size() int { return len(d.data) }

func (d *datagrams) ready(write bool) bool { return write || len(d.received) > 0 }
func (d *datagrams) close(g *guest)        { d.port.Close(g.p) }

func (g *guest) bind(local, remote endpoint) *datagrams {
	const buffered = 256
	d := &datagrams{port: g.p.Listen("udp" + strconv.Itoa(int(local.port))), local: local, remote: remote}
	d.port.Handle(g.p, func(_ *sim.Proc, m sim.Message) {
		if body, ok := m.Body.(datagram); ok && len(d.received) < buffered && (remote == endpoint{} || remote == body.from) {
			d.received = append(d.received, body)
			g.changed.Signal()
		}
	})
	return d
}

func (d *datagrams) read(g *guest, b []byte) (int, errno) {
	n, _, e := d.next(b)
	return n, e
}

func (d *datagrams) next(b []byte) (int, endpoint, errno) {
	if len(d.received) == 0 {
		return 0, endpoint{}, eAgain
	}
	first := d.received[0]
	d.received = d.received[1:]
	return copy(b, first.data), first.from, 0
}

func (d *datagrams) write(g *guest, b []byte) (int, errno) { return len(b), d.send(g, b, d.remote) }

func (d *datagrams) send(g *guest, b []byte, to endpoint) errno {
	if to.port == dnsPort && to.ip.isLoopback() {
		if answer := noSuchName(b); answer != nil {
			d.received = append(d.received, datagram{answer, to})
		}
		return 0
	}
	n := g.nodeAt(to.ip)
	if n == nil {
		return eHostUnreach
	}
	from := endpoint{ipOf(g.p.Node()), d.local.port}
	if to.ip.isLoopback() {
		from.ip = to.ip
	}
	g.p.Send(n.Name()+":udp"+strconv.Itoa(int(to.port)), datagram{append([]byte(nil), b...), from})
	return 0
}

// noSuchName answers a DNS query: names that are not in /etc/hosts do not exist (RFC 1035, section 4.1).
// Without an answer, programs would wait for 10 s.
func noSuchName(query []byte) []byte {
	end := 12
	for end < len(query) && query[end] != 0 {
		end += int(query[end]) + 1
	}
	if end += 5; end > len(query) {
		return nil
	}
	answer := append([]byte(nil), query[:end]...)
	answer[2] |= 0x80    // this is a response
	answer[3] = 0x80 | 3 // NXDOMAIN
	clear(answer[6:12])  // no records
	return answer
}

func (g *guest) sockOpen(a []uint64) errno {
	stream, local := a[0] == 1, g.endpointAt(a[1])
	var remote endpoint
	if a[2] != 0 {
		remote = g.endpointAt(a[2])
	}
	if !local.ip.isAny() && g.nodeAt(local.ip) != g.p.Node() {
		return eAddrNotAvail
	}
	if stream && a[2] != 0 {
		c, e := g.connect(remote)
		if e == 0 {
			g.put32(a[3], g.open(c))
		}
		return e
	}
	if local.port == 0 {
		local.port = g.freePort()
	} else if g.isBound(local.port, stream) {
		return eAddrInUse
	}
	if stream {
		g.put32(a[3], g.open(g.listen(local)))
	} else {
		g.put32(a[3], g.open(g.bind(local, remote)))
	}
	return 0
}

// sockState returns the addresses of a socket, and the state of its connection.
func (g *guest) sockState(a []uint64) errno {
	switch f := g.files[uint32(a[0])].(type) {
	case *conn:
		g.putEndpoint(a[1], f.local)
		g.putEndpoint(a[2], f.remote)
		return f.state
	case *listener:
		g.putEndpoint(a[1], f.local)
	case *datagrams:
		g.putEndpoint(a[1], f.local)
		g.putEndpoint(a[2], f.remote)
	default:
		return eBadf
	}
	return 0
}

func (g *guest) sockShutdown(a []uint64) errno {
	const writes = 2
	c, ok := g.files[uint32(a[0])].(*conn)
	if !ok || c.c == nil {
		return eNotConn
	}
	if a[1]&writes != 0 {
		c.c.CloseWrite(g.p)
	}
	return 0
}

func (g *guest) sockSendto(a []uint64) errno {
	d, ok := g.files[uint32(a[0])].(*datagrams)
	if !ok {
		return eBadf
	}
	return d.send(g, g.at(a[1], a[2]), g.endpointAt(a[3]))
}

func (g *guest) sockRecvfrom(a []uint64) errno {
	d, ok := g.files[uint32(a[0])].(*datagrams)
	if !ok {
		return eBadf
	}
	n, from, e := d.next(g.at(a[1], a[2]))
	if e == 0 {
		g.putEndpoint(a[3], from)
		g.put32(a[4], uint32(n))
	}
	return e
}
