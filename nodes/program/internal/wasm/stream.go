package wasm

import "github.com/orrery-sim/orrery/sim"

const (
	// mostWrite is how much of a write a socket takes at once.
	mostWrite = 64 << 10
	// segmentSize is what fits into an Ethernet frame with the headers of IP and TCP.
	segmentSize = 1448
	// localBuffer is the capacity of a connection within the machine, like that of package sim.
	localBuffer = 498_112
)

// A stream is an end of a connection.
type stream interface {
	waitable
	writer
	// peek returns the bytes that have arrived: all of them, or at least n. At the end of the stream there are none.
	peek(g *guest, n int) ([]byte, errno)
	consume(n int)
	closeWrite(g *guest)
	// close resets the connection if abort is true or if bytes are unread.
	close(g *guest, abort bool)
}

// tcpStream is a connection to another machine. Its messages are parts of the stream of bytes.
type tcpStream struct {
	c      *sim.Conn
	rest   []byte // received and not yet read
	ended  bool   // the program has read the end of the stream
	failed bool   // it has got the error of the connection, which Linux reports once
}

func (s *tcpStream) ready(write bool) bool {
	if write {
		return s.c.Writable()
	}
	return len(s.rest) > 0 || s.c.Readable()
}

func (s *tcpStream) peek(g *guest, n int) ([]byte, errno) {
	for len(s.rest) < n && s.c.Readable() {
		body, err := s.c.Recv(g.p)
		switch b, _ := body.([]byte); {
		case err != nil && len(s.rest) > 0:
			return s.rest, 0
		case err != nil && (s.failed || numberOf(err) == 0):
			s.ended = true
			return nil, 0
		case err != nil:
			s.failed = true
			return nil, numberOf(err)
		case len(s.rest) == 0:
			s.rest = b[:len(b):len(b)] // the sender's record of the message must not change
		default:
			s.rest = append(s.rest, b...)
		}
	}
	if len(s.rest) == 0 && n > 0 {
		return nil, eAgain
	}
	return s.rest, 0
}

func (s *tcpStream) consume(n int) { s.rest = s.rest[n:] }

// write sends half of the writes that need several segments as two messages, so the reader can get the first part alone. A
// message for each segment would make large writes slow to simulate.
func (s *tcpStream) write(g *guest, b []byte) (int, errno) {
	if !s.c.Writable() {
		return 0, eAgain
	}
	b = append([]byte(nil), b[:min(len(b), mostWrite)]...)
	cut := 0
	if borders := (len(b) - 1) / segmentSize; borders > 0 && g.random.Bool(0.5) {
		cut = (1 + g.random.IntN(borders)) * segmentSize
	}
	e := errno(0)
	if cut > 0 {
		if e = numberOf(s.c.Send(g.p, b[:cut:cut])); e == 0 && !s.c.Writable() {
			return cut, 0
		}
	}
	if e == 0 && len(b) > 0 {
		e = numberOf(s.c.Send(g.p, b[cut:]))
	}
	switch {
	case e == 0:
		return len(b), 0
	case s.ended || s.failed:
		return 0, ePipe
	}
	s.failed = e != ePipe
	return 0, e
}

func (s *tcpStream) closeWrite(g *guest) { s.c.CloseWrite(g.p) }

func (s *tcpStream) close(g *guest, abort bool) {
	if unread, _ := s.peek(g, 1); abort || len(unread) > 0 {
		s.c.Abort(g.p)
	} else {
		s.c.Close(g.p)
	}
}

// localStream is a connection within the machine.
type localStream struct {
	in, out *pipe
	peer    *localStream
	tcp     bool // the first write to a peer that has closed succeeds
	reset   bool // the next read or write fails
}

func localPair(tcp bool) (a, b *localStream) {
	there, back := &pipe{capacity: localBuffer}, &pipe{capacity: localBuffer}
	a, b = &localStream{in: back, out: there, tcp: tcp}, &localStream{in: there, out: back, tcp: tcp}
	a.peer, b.peer = b, a
	return a, b
}

func (s *localStream) ready(write bool) bool {
	if write {
		return s.out.writable()
	}
	return s.in.readable()
}

func (s *localStream) peek(*guest, int) ([]byte, errno) {
	if s.reset && len(s.in.data) == 0 {
		s.reset = false
		return nil, eConnReset
	}
	return s.in.peek()
}

func (s *localStream) consume(n int) { s.in.data = s.in.data[n:] }

func (s *localStream) write(g *guest, b []byte) (int, errno) {
	switch {
	case s.tcp && s.reset:
		s.reset = false
		return 0, eConnReset
	case s.tcp && s.out.noReader && !s.out.noWriter:
		s.out.noWriter = true
		return len(b), 0
	}
	return s.out.write(g, b)
}

func (s *localStream) closeWrite(*guest) { s.out.noWriter = true }

func (s *localStream) close(_ *guest, abort bool) {
	if abort && s.tcp || len(s.in.data) > 0 {
		s.peer.reset, s.in.noWriter = true, true
	}
	s.in.noReader, s.out.noWriter, s.in.data = true, true, nil
}
