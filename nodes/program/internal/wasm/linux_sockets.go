package wasm

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// This file has the system calls of Linux about sockets.

const (
	typeStream, typeDatagrams = 1, 2

	messagePeek, messageTruncated, messageNoWait = 0x2, 0x20, 0x40
)

// An option of a socket has a level and a name.
type option struct{ level, name int32 }

var (
	optionType      = option{1, 3}
	optionError     = option{1, 4}
	optionKeepAlive = option{1, 9}
	optionLinger    = option{1, 13}
	lingerSeconds   = option{-1, 13} // the second field of that option
	optionReusePort = option{1, 15}
	optionListens   = option{1, 30}
	optionFamily    = option{1, 39}
	optionIdle      = option{6, 4}
	optionInterval  = option{6, 5}
	optionCount     = option{6, 6}
	optionV6Only    = option{41, 26}

	optionUserTimeout = option{6, 18}
)

// defaultOptions are the options that programs can read before they set them, with the defaults of Linux. Those without a name
// here change only the speed of a connection.
var defaultOptions = map[option]int32{
	optionKeepAlive: 0, optionIdle: 7200, optionInterval: 75, optionCount: 9, optionLinger: 0, optionReusePort: 0, optionV6Only: 0,
	{1, 2}: 0, {1, 6}: 0, {1, 7}: 212992, {1, 8}: 212992, // SO_REUSEADDR, SO_BROADCAST, SO_SNDBUF, SO_RCVBUF
	{6, 1}: 0, {6, 3}: 0, {6, 9}: 0, {6, 12}: 1, {6, 23}: 0, // TCP_NODELAY, TCP_CORK, TCP_DEFER_ACCEPT, TCP_QUICKACK, TCP_FASTOPEN
	{0, 1}: 0, {0, 2}: 64, // IP_TOS, IP_TTL
}

func (o option) String() string {
	if o == optionUserTimeout {
		return "the socket option TCP_USER_TIMEOUT"
	}
	return fmt.Sprintf("the socket option %d of level %d", o.name, o.level)
}

func (g *guest) socket(fd uint64) *socket {
	s, ok := g.file(fd).(*socket)
	if !ok {
		panic(eNotSock)
	}
	return s
}

func (g *guest) newSocket(family, kind, protocol uint64) *socket {
	const tcp, udp, multipath = 6, 17, 262
	switch kind &= 0xf; {
	case family != familyUnix && family != familyIPv4 && family != familyIPv6:
		panic(g.lack(fmt.Sprintf("sockets of the family %d", family), eAfNoSupport))
	case protocol == multipath: // Go's listeners try it first
		panic(eProtoNoSup)
	case kind != typeStream && kind != typeDatagrams, protocol != 0 && protocol != tcp && protocol != udp:
		panic(g.lack(fmt.Sprintf("sockets of the type %d with the protocol %d", kind, protocol), eProtoNoSup))
	}
	return &socket{family: uint16(family), isStream: kind == typeStream, options: map[option]int32{}}
}

func (g *guest) sysSocket(a arguments) (uint64, errno) {
	return uint64(g.openWith(g.newSocket(a[0], a[1], a[2]), a[1])), 0
}

func (g *guest) sysSocketpair(a arguments) errno {
	one, other := g.newSocket(a[0], a[1], a[2]), g.newSocket(a[0], a[1], a[2])
	if a[0] != familyUnix {
		return eNotSup
	}
	if !one.isStream {
		return g.lack("socketpair for datagrams", eNotSup)
	}
	one.stream, other.stream = localPair(false)
	g.put32(a[3], g.openWith(one, a[1]))
	g.put32(a[3]+4, g.openWith(other, a[1]))
	return 0
}

func (g *guest) sysBind(a arguments) errno   { return g.socket(a[0]).bind(g, g.endpointAt(a[1], a[2])) }
func (g *guest) sysListen(a arguments) errno { return g.socket(a[0]).listen(g) }

func (g *guest) sysAccept(a arguments) (uint64, errno) {
	s, e := g.socket(a[0]).accept(g)
	if e != 0 {
		return 0, e
	}
	g.putEndpoint(a[1], a[2], s.family, s.remote)
	return uint64(g.openWith(s, a[3])), 0
}

func (g *guest) sysConnect(a arguments) (uint64, errno) {
	s := g.socket(a[0])
	if e := s.connect(g, g.endpointAt(a[1], a[2])); e != eInProgress || !g.blocking[s] {
		return 0, e
	}
	return g.block(func() bool { return !s.dialing }, func() (uint64, errno) { return 0, s.takeError() })
}

func (g *guest) sysShutdown(a arguments) errno {
	const reads, writes, both = 0, 1, 2
	s := g.socket(a[0])
	switch {
	case a[1] > both:
		return eInval
	case s.stream == nil:
		return eNotConn
	case a[1] != reads:
		s.stream.closeWrite(g)
	}
	s.readShut = s.readShut || a[1] != writes
	return 0
}

func (g *guest) sysGetsockname(a arguments) errno {
	s := g.socket(a[0])
	g.putEndpoint(a[1], a[2], s.family, s.local)
	return 0
}

func (g *guest) sysGetpeername(a arguments) errno {
	s := g.socket(a[0])
	if s.stream == nil && (s.isStream || s.remote == endpoint{}) {
		return eNotConn
	}
	g.putEndpoint(a[1], a[2], s.family, s.remote)
	return 0
}

// sysSetsockopt accepts all options, as Linux would. The report names those that have no effect here.
func (g *guest) sysSetsockopt(a arguments) errno {
	s, o := g.socket(a[0]), option{int32(a[1]), int32(a[2])}
	var b [8]byte
	copy(b[:], g.at(a[3], a[4]))
	value := int32(order.Uint32(b[:]))
	isTime := slices.Contains([]option{optionIdle, optionInterval, optionCount}, o)
	if _, known := defaultOptions[o]; !known {
		g.p.World().Unsimulated(o.String())
	} else if isTime && value < 1 {
		return eInval
	}
	if s.options[o] = value; o == optionLinger {
		s.options[lingerSeconds] = int32(order.Uint32(b[4:]))
	}
	if isTime || o == optionKeepAlive {
		s.keepAlive(g.p)
	}
	return 0
}

// keepAlive passes the options to the connection.
func (s *socket) keepAlive(p *sim.Proc) {
	c, ok := s.stream.(*tcpStream)
	if !ok {
		return
	}
	value := func(o option) int { return int(cmp.Or(s.options[o], defaultOptions[o])) }
	count := 0
	if value(optionKeepAlive) != 0 {
		count = value(optionCount)
	}
	c.c.KeepAlive(p, time.Duration(value(optionIdle))*time.Second, time.Duration(value(optionInterval))*time.Second, count)
}

func (g *guest) sysGetsockopt(a arguments) errno {
	s, o := g.socket(a[0]), option{int32(a[1]), int32(a[2])}
	value, known := s.options[o]
	switch {
	case o == optionError:
		value = int32(linuxErrors[s.takeError()])
	case o == optionFamily:
		value = int32(s.family)
	case o == optionType && s.isStream, o == optionListens && s.listens:
		value = 1
	case o == optionType:
		value = typeDatagrams
	case o == optionListens, known:
	default:
		if value, known = defaultOptions[o]; !known {
			return g.lack(o.String(), eNotSup)
		}
	}
	b := order.AppendUint32(nil, uint32(value))
	if o == optionLinger {
		b = order.AppendUint32(b, uint32(s.options[lingerSeconds]))
	}
	g.put32(a[4], uint32(copy(g.at(a[3], uint64(order.Uint32(g.at(a[4], 4)))), b)))
	return 0
}

// blocksUnlessFlag is [blocks] for a call whose argument with an index can have MSG_DONTWAIT.
func blocksUnlessFlag(index int, write bool, do linuxAction) linuxAction {
	blocking := blocks(write, do)
	return func(g *guest, a arguments) (uint64, errno) {
		if a[index]&messageNoWait != 0 {
			return do(g, a)
		}
		return blocking(g, a)
	}
}

func (g *guest) sendTo(fd uint64, b []byte, address, size uint64) (uint64, errno) {
	s := g.socket(fd)
	to := s.remote
	if address != 0 {
		to = g.endpointAt(address, size)
	}
	n, e := s.send(g, b, to)
	return uint64(n), e
}

func (g *guest) sysSendto(a arguments) (uint64, errno) {
	return g.sendTo(a[0], g.at(a[1], a[2]), a[4], a[5])
}

// Offsets in a struct msghdr.
const (
	headerName, headerNameSize     = 0, 8
	headerVector, headerCount      = 16, 24
	headerControlSize, headerFlags = 40, 48
)

func (g *guest) messageParts(header uint64) [][]byte {
	return vector(g, g.get64(header+headerVector), g.get64(header+headerCount))
}

func (g *guest) sysSendmsg(a arguments) (uint64, errno) {
	if g.get64(a[1]+headerControlSize) != 0 {
		return 0, g.lack("control messages of sendmsg", eNotSup)
	}
	return g.sendTo(a[0], joined(g.messageParts(a[1])), g.get64(a[1]+headerName), uint64(uint32(g.get64(a[1]+headerNameSize))))
}

func (g *guest) sysRecvfrom(a arguments) (uint64, errno) {
	s := g.socket(a[0])
	n, from, e := s.receive(g, g.at(a[1], a[2]), a[3]&messagePeek != 0)
	if e == 0 && !s.isStream {
		g.putEndpoint(a[4], a[5], s.family, from)
	}
	return min(uint64(n), a[2]), e
}

func (g *guest) sysRecvmsg(a arguments) (uint64, errno) {
	s, parts := g.socket(a[0]), g.messageParts(a[1])
	b := joined(parts)
	n, from, e := s.receive(g, b, a[2]&messagePeek != 0)
	if e != 0 {
		return 0, e
	}
	flags := uint32(0)
	if n > len(b) {
		n, flags = len(b), messageTruncated
	}
	scatter(parts, b[:n])
	if !s.isStream {
		g.putEndpoint(g.get64(a[1]+headerName), a[1]+headerNameSize, s.family, from)
	}
	g.put64(a[1]+headerControlSize, 0)
	g.put32(a[1]+headerFlags, flags)
	return uint64(n), 0
}
