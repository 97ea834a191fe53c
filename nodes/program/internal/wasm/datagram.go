package wasm

import (
	"strconv"

	"github.com/orrery-sim/orrery/sim"
)

const (
	dnsPort = 53
	// longestDatagram is what fits into an IPv4 packet with the headers of IP and UDP.
	longestDatagram = 65535 - 20 - 8
	// mostDatagrams wait in a socket. Further ones are dropped.
	mostDatagrams = 256
)

// datagram is the body of a message to a port such as udp53.
type datagram struct {
	data []byte
	from endpoint
}

func (d datagram) Size() int { return len(d.data) }

// receiveFromOthers lets a bound socket receive the datagrams of other machines.
func (s *socket) receiveFromOthers(g *guest) {
	s.port = g.p.Listen("udp" + strconv.Itoa(int(s.local.port)))
	s.port.Handle(g.p, func(_ *sim.Proc, m sim.Message) {
		if body, ok := m.Body.(datagram); ok {
			s.deliver(g, body)
		}
	})
}

func (s *socket) deliver(g *guest, d datagram) {
	if len(s.received) < mostDatagrams && (s.remote == endpoint{} || s.remote == d.from) {
		s.received = append(s.received, d)
		g.changed.Signal()
	}
}

// nextDatagram returns the first datagram that waits.
func (s *socket) nextDatagram(peek bool) (datagram, errno) {
	if e := s.takeError(); e != 0 {
		return datagram{}, e
	}
	if len(s.received) == 0 {
		return datagram{}, eAgain
	}
	first := s.received[0]
	if !peek {
		s.received = s.received[1:]
	}
	return first, 0
}

func (s *socket) sendDatagram(g *guest, b []byte, to endpoint) errno {
	switch {
	case to == endpoint{}:
		return eDestAddrReq
	case s.family == familyUnix:
		other, e := g.unixSocket(to.path, false)
		if e == 0 {
			other.deliver(g, datagram{append([]byte(nil), b...), s.local})
		}
		return e
	case len(b) > longestDatagram:
		return eMsgSize
	}
	n := g.nodeAt(to.ip)
	if n == nil {
		return eHostUnreach
	}
	if e := s.takeError(); e != 0 {
		return e
	}
	s.bindAnyPort(g, ip{})
	d := datagram{append([]byte(nil), b...), s.local}
	if d.from.ip.isAny() {
		d.from.ip = g.sourceFor(to.ip)
	}
	if n != g.p.Node() {
		g.p.Send(n.Name()+":udp"+strconv.Itoa(int(to.port)), d)
		return 0
	}
	switch other := g.boundTo(to, false); {
	case other != nil:
		other.deliver(g, d)
	case to.port == dnsPort:
		if answer := noSuchName(b); answer != nil {
			s.deliver(g, datagram{answer, to})
		}
	case s.remote == to:
		s.err = eConnRefused
	}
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
