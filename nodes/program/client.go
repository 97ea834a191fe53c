package program

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// Stream is a connection to a program, for Go code that runs inside the simulation, such as clients.
// It is an [io.ReadWriteCloser].
type Stream struct {
	p    *sim.Proc
	conn *sim.Conn
	rest []byte
	end  time.Duration
}

// Dial connects to a port of a program, such as "n1:8080". Reads fail with [sim.ErrTimeout] after the
// timeout, which begins now.
func Dial(p *sim.Proc, to string, timeout time.Duration) (*Stream, error) {
	end := p.Elapsed() + timeout
	c, err := p.Dial(to, timeout)
	if err != nil {
		return nil, err
	}
	return &Stream{p: p, conn: c, end: end}, nil
}

// Read blocks until data arrives.
func (s *Stream) Read(b []byte) (int, error) {
	for len(s.rest) == 0 {
		body, err := s.conn.RecvTimeout(s.p, s.end-s.p.Elapsed())
		if err != nil {
			return 0, err
		}
		s.rest, _ = body.([]byte)
	}
	n := copy(b, s.rest)
	s.rest = s.rest[n:]
	return n, nil
}

// Write sends data. It blocks while the program does not read.
func (s *Stream) Write(b []byte) (int, error) {
	if err := s.conn.Send(s.p, append([]byte(nil), b...)); err != nil {
		return 0, err
	}
	return len(b), nil
}

// Close closes the connection.
func (s *Stream) Close() error {
	s.conn.Close(s.p)
	return nil
}

// HTTP is an HTTP client for code that runs inside the simulation. It keeps one connection to each server.
// The zero HTTP is ready to use.
type HTTP struct {
	open  map[string]*httpConn
	plant *requestPlant // nil except in the runs of a control
}

type httpConn struct {
	*Stream
	in *bufio.Reader
}

// ErrNotSent means that a request was not sent, so the server has not executed it.
var ErrNotSent = errors.New("the request was not sent")

// Do sends a request, such as PUT http://n1:8080/kv/x, and returns the status and the body of the answer.
// The timeout is that of the whole request. It does not follow redirects.
func (h *HTTP) Do(p *sim.Proc, method, url, body string, timeout time.Duration) (status int, answer string, err error) {
	request, err := http.NewRequest(method, url, strings.NewReader(body))
	if err != nil {
		return 0, "", fmt.Errorf("%w: %w", ErrNotSent, err)
	}
	return h.exchange(p, request, timeout)
}

func (h *HTTP) exchange(p *sim.Proc, request *http.Request, timeout time.Duration) (status int, answer string, err error) {
	to := request.URL.Host
	if request.URL.Port() == "" {
		to += ":80"
	}
	c := h.open[to]
	delete(h.open, to) // unless the answer is complete
	end := p.Elapsed() + timeout
	if c == nil || c.conn.Readable() { // the server has closed it
		s, err := Dial(p, to, timeout)
		if err != nil {
			return 0, "", fmt.Errorf("%w: %w", ErrNotSent, err)
		}
		c = &httpConn{s, bufio.NewReader(s)}
	}
	c.p, c.end = p, end
	var out strings.Builder
	if err := request.Write(&out); err != nil {
		return 0, "", fmt.Errorf("%w: %w", ErrNotSent, err)
	}
	if _, err = io.WriteString(c, out.String()); err == nil {
		var response *http.Response
		if response, err = finalResponse(c.in, request); err == nil {
			var all []byte
			all, err = io.ReadAll(response.Body)
			status, answer = response.StatusCode, string(all)
			if err == nil && !response.Close {
				if h.open == nil {
					h.open = map[string]*httpConn{}
				}
				h.open[to] = c
				return status, answer, nil
			}
		}
	}
	c.Close()
	return status, answer, err
}

// finalResponse skips answers that only announce another one, such as 103 Early Hints.
func finalResponse(in *bufio.Reader, request *http.Request) (*http.Response, error) {
	for {
		response, err := http.ReadResponse(in, request)
		if err != nil || response.StatusCode/100 != 1 || response.StatusCode == http.StatusSwitchingProtocols {
			return response, err
		}
	}
}
