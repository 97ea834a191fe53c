package wasm

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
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
)

// A socket is for TCP, UDP or the Unix domain.
type socket struct {
	family        uint16
	isStream      bool
	local, remote endpoint
	inode         uint64 // of the file of a bound Unix socket
	options       map[option]int32
	err           errno     // that the program has not got yet
	port          *sim.Port // on which other machines reach it, or nil

	listens bool
	backlog []*socket // connections from this machine

	dialing  bool
	dial     sim.Task
	stream   stream // nil until it is connected
	readShut bool

	received []datagram
}

func (s *socket) ready(write bool) bool {
	switch {
	case s.err != 0:
		return true
	case !s.isStream:
		return write || len(s.received) > 0
	case s.listens:
		return !write && (len(s.backlog) > 0 || s.port != nil && s.port.Backlog() > 0)
	case s.stream == nil:
		return !s.dialing
	}
	return s.stream.ready(write) || !write && s.readShut
}

func (s *socket) takeError() errno {
	e := s.err
	s.err = 0
	return e
}

func (s *socket) read(g *guest, b []byte) (int, errno) {
	n, _, e := s.receive(g, b, false)
	return min(n, len(b)), e
}

// receive returns the length of a datagram even if it does not fit into b.
func (s *socket) receive(g *guest, b []byte, peek bool) (int, endpoint, errno) {
	if !s.isStream {
		d, e := s.nextDatagram(peek)
		copy(b, d.data)
		return len(d.data), d.from, e
	}
	if s.stream == nil {
		return 0, endpoint{}, s.notConnected(eNotConn)
	}
	data, e := s.stream.peek(g, len(b))
	if e == eAgain && s.readShut {
		e = 0
	}
	n := copy(b, data)
	if !peek {
		s.stream.consume(n)
	}
	return n, s.remote, e
}

func (s *socket) write(g *guest, b []byte) (int, errno) { return s.send(g, b, s.remote) }

func (s *socket) send(g *guest, b []byte, to endpoint) (int, errno) {
	switch {
	case !s.isStream:
		if e := s.sendDatagram(g, b, to); e != 0 {
			return 0, e
		}
		return len(b), 0
	case s.stream == nil:
		return 0, s.notConnected(ePipe)
	}
	return s.stream.write(g, b)
}

func (s *socket) notConnected(otherwise errno) errno {
	if s.dialing {
		return eAgain
	}
	return cmp.Or(s.takeError(), otherwise)
}

func (s *socket) close(g *guest) {
	g.sockets = slices.DeleteFunc(g.sockets, func(other *socket) bool { return other == s })
	if s.dialing {
		s.dial.Kill()
	}
	if s.stream != nil {
		s.stream.close(g, s.options[optionLinger] != 0 && s.options[lingerSeconds] == 0)
	}
	for _, waiting := range s.backlog {
		waiting.stream.close(g, true)
	}
	if s.port != nil {
		s.port.Close(g.p)
	}
}

// freePort returns a port to which no socket is bound.
func (g *guest) freePort() uint16 {
	for range lastPort - firstPort {
		if g.port++; g.port > lastPort {
			g.port = firstPort
		}
		if !slices.ContainsFunc(g.sockets, func(s *socket) bool { return s.local.port == g.port }) {
			return g.port
		}
	}
	panic(eAddrInUse)
}

// takes reports whether a bound socket gets what is sent to an address of this machine.
func (s *socket) takes(a ip) bool {
	switch {
	case !s.local.ip.isAny():
		return s.local.ip == a
	case a.isV4():
		return s.options[optionV6Only] == 0
	}
	return s.family == familyIPv6
}

// boundTo returns the socket that listens or receives at an address of this machine, or nil.
func (g *guest) boundTo(to endpoint, isStream bool) *socket {
	for _, s := range g.sockets {
		if s.family != familyUnix && s.local.port == to.port && s.isStream == isStream && s.listens == isStream && s.takes(to.ip) {
			return s
		}
	}
	return nil
}

// unixSocket is boundTo for the Unix domain.
func (g *guest) unixSocket(path string, isStream bool) (*socket, errno) {
	inode := hash(path)
	if !strings.HasPrefix(path, "\x00") {
		inode = g.status(g.existing(g.resolve(g.cwd, path, true))).Number
	}
	for _, s := range g.sockets {
		if s.inode == inode && s.isStream == isStream && s.listens == isStream {
			return s, 0
		}
	}
	return nil, eConnRefused
}

// public reports whether other machines can reach a bound socket.
func (s *socket) public(g *guest) bool { return s.family != familyUnix && s.takes(ipOf(g.p.Node())) }

func (s *socket) bind(g *guest, at endpoint) errno {
	switch {
	case slices.Contains(g.sockets, s):
		return eInval
	case s.family == familyUnix:
		must(s.bindPath(g, at.path))
	case g.nodeAt(at.ip) != g.p.Node():
		return eAddrNotAvail
	case at.port == 0:
		at.port = g.freePort()
	default:
		must(s.checkFree(g, at))
	}
	s.local, g.sockets = at, append(g.sockets, s)
	if !s.isStream && s.public(g) {
		s.receiveFromOthers(g)
	}
	return 0
}

func (s *socket) checkFree(g *guest, at endpoint) errno {
	wanted := socket{family: s.family, local: at, options: s.options}
	for _, other := range g.sockets {
		if other.family == familyUnix || other.isStream != s.isStream || other.local.port != at.port {
			continue
		}
		for _, a := range []ip{at.ip, other.local.ip, v4(127, 0, 0, 1)} {
			switch {
			case !wanted.takes(a) || !other.takes(a):
			case s.options[optionReusePort] != 0 && other.options[optionReusePort] != 0:
				return g.lack("two sockets on one port (SO_REUSEPORT)", eAddrInUse)
			default:
				return eAddrInUse
			}
		}
	}
	return 0
}

func (s *socket) bindPath(g *guest, path string) errno {
	if strings.HasPrefix(path, "\x00") || path == "" {
		s.inode = hash(path)
		if path != "" && slices.ContainsFunc(g.sockets, func(other *socket) bool { return other.inode == s.inode }) {
			return eAddrInUse
		}
		return 0
	}
	name := g.resolve(g.cwd, path, false)
	if g.find(name) != nil {
		return eAddrInUse
	}
	s.inode = g.create(name, modeSocket|0o777, "").Inode().Number
	return 0
}

// bindAnyPort binds a socket that the program has not bound.
func (s *socket) bindAnyPort(g *guest, a ip) {
	if s.local.port == 0 && s.family != familyUnix {
		must(s.bind(g, endpoint{ip: a}))
	}
}

func (s *socket) listen(g *guest) errno {
	if !s.isStream || s.stream != nil {
		return eNotSup
	}
	s.bindAnyPort(g, ip{})
	if !s.listens && s.public(g) {
		if g.options.Listening != nil {
			g.options.Listening(g.p, strconv.Itoa(int(s.local.port)))
		}
		s.port = g.p.Listen(strconv.Itoa(int(s.local.port)))
		s.port.Watch(g.p, &g.changed)
		g.hasListened = true
	}
	s.listens = true
	return 0
}

// accepted returns the server's end of a new connection.
func (s *socket) accepted(c stream, local, remote endpoint) *socket {
	return &socket{family: s.family, isStream: true, stream: c, local: local, remote: remote, options: maps.Clone(s.options)}
}

func (s *socket) accept(g *guest) (*socket, errno) {
	switch {
	case !s.listens:
		return nil, eInval
	case !s.ready(false):
		return nil, eAgain
	case len(s.backlog) > 0:
		first := s.backlog[0]
		s.backlog = s.backlog[1:]
		return first, 0
	}
	c := s.port.Accept(g.p)
	c.Watch(g.p, &g.changed)
	// The simulator does not know the port of the peer, so the machine invents one.
	remote := endpoint{ip: ipOf(g.p.World().Lookup(c.Peer())), port: g.freePort()}
	opened := s.accepted(&tcpStream{c: c}, endpoint{ip: ipOf(g.p.Node()), port: s.local.port}, remote)
	opened.keepAlive(g.p)
	return opened, 0
}

func (s *socket) connect(g *guest, to endpoint) errno {
	switch {
	case s.dialing:
		return eAlready
	case s.stream != nil:
		return eIsConn
	case s.family == familyUnix:
		server, e := g.unixSocket(to.path, s.isStream)
		if e == 0 {
			s.connectWithin(server, server.local)
		}
		return e
	case to.ip == ip{}:
		to.ip = ip{15: 1}
	case to.ip.isAny():
		to.ip = v4(127, 0, 0, 1)
	}
	n := g.nodeAt(to.ip)
	if n == nil {
		return eHostUnreach
	}
	if s.local.ip.isLoopback() && n != g.p.Node() {
		return eInval
	}
	if !s.isStream {
		s.bindAnyPort(g, g.sourceFor(to.ip))
		s.remote = to
		return 0
	}
	if s.local.ip.isAny() {
		s.local.ip = g.sourceFor(to.ip)
	}
	if s.local.port == 0 {
		s.local.port = g.freePort()
	}
	if n != g.p.Node() {
		return s.startDial(g, n, to)
	}
	if server := g.boundTo(to, true); server != nil {
		s.connectWithin(server, to)
		return 0
	}
	if g.boundTo(endpoint{ip: ipOf(n), port: to.port}, true) != nil {
		return eConnRefused
	}
	return s.startDial(g, n, to) // Go code for the simulation may listen on this node
}

func (s *socket) connectWithin(server *socket, to endpoint) {
	if s.remote = to; s.isStream {
		near, far := localPair(s.family != familyUnix)
		s.stream, server.backlog = near, append(server.backlog, server.accepted(far, to, s.local))
	}
}

func (s *socket) startDial(g *guest, n *sim.Node, to endpoint) errno {
	s.dialing, s.remote = true, to
	s.dial = g.p.Go("connect", func(p *sim.Proc) {
		c, err := p.Dial(n.Name()+":"+strconv.Itoa(int(to.port)), connectTimeout)
		if err == nil {
			s.stream = &tcpStream{c: c}
			c.Watch(p, &g.changed)
			s.keepAlive(p)
		}
		s.dialing, s.err = false, numberOf(err)
		g.changed.Signal()
	})
	return eInProgress
}

// listening returns the ports on which the program accepts connections.
func (g *guest) listening() string {
	var ports []string
	for _, s := range slices.SortedFunc(slices.Values(g.sockets), func(a, b *socket) int { return cmp.Compare(a.local.port, b.local.port) }) {
		switch {
		case !s.listens || s.family == familyUnix:
		case s.port != nil:
			ports = append(ports, fmt.Sprint(s.local.port))
		default:
			ports = append(ports, fmt.Sprintf("localhost:%d (other nodes cannot reach it; listen on :%[1]d)", s.local.port))
		}
	}
	return cmp.Or(strings.Join(ports, " "), "no port")
}
