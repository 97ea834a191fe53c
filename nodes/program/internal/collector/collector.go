// Package collector receives OpenTelemetry's protocol OTLP on a simulated node, over gRPC and over HTTP. It accepts every request,
// and passes exports of spans on without decoding them.
package collector

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"strings"

	"golang.org/x/net/http2"

	"github.com/orrery-sim/orrery/internal/base/inventory"
	"github.com/orrery-sim/orrery/sim"
)

// ports are the defaults of OTLP for gRPC and for HTTP. Each takes both protocols here.
var ports = []string{"4317", "4318"}

// mostBytes is the size of the largest request.
const mostBytes = 32 << 20

// Collector listens on one node, until that goes down.
type Collector struct {
	receive   func(*sim.Proc, inventory.Export)
	listeners map[string]listener // by port
}

type listener struct {
	port *sim.Port
	task sim.Task
}

// Start starts a collector on the node of a process.
func Start(p *sim.Proc, receive func(*sim.Proc, inventory.Export)) *Collector {
	c := &Collector{receive, map[string]listener{}}
	for _, name := range ports {
		port := p.Listen(name)
		c.listeners[name] = listener{port, p.Go("collector", func(p *sim.Proc) {
			for {
				conn := port.Accept(p)
				p.Go("collect", func(p *sim.Proc) {
					_ = c.serve(p, &stream{p: p, conn: conn}) // an exporter logs why its connection has ended
					conn.Close(p)
				})
			}
		})}
	}
	return c
}

// Vacate closes a port of the collector, for a program that wants it.
func (c *Collector) Vacate(p *sim.Proc, port string) {
	if l, open := c.listeners[port]; open {
		l.task.Kill()
		l.port.Close(p)
		delete(c.listeners, port)
	}
}

func (c *Collector) serve(p *sim.Proc, conn io.ReadWriter) error {
	in := bufio.NewReader(conn)
	receive := func(e inventory.Export) { c.receive(p, e) }
	const tlsHandshake = 0x16
	switch start, err := in.Peek(len("PRI ")); {
	case err != nil:
		return err
	case start[0] == tlsHandshake:
		p.Log("the collector speaks no TLS: give the exporter an address with http://")
		return nil
	case strings.HasPrefix(http2.ClientPreface, string(start)):
		return serveGRPC(in, conn, receive)
	}
	return serveHTTP(in, conn, receive)
}

func serveHTTP(in *bufio.Reader, out io.Writer, receive func(inventory.Export)) error {
	for {
		request, err := http.ReadRequest(in)
		if err != nil {
			return err
		}
		body, err := io.ReadAll(http.MaxBytesReader(nil, request.Body, mostBytes))
		if err != nil {
			return err
		}
		isJSON := strings.HasPrefix(request.Header.Get("Content-Type"), "application/json")
		if path := request.URL.Path; request.Method == http.MethodPost && path != "/v1/metrics" && path != "/v1/logs" {
			receive(inventory.Export{Body: body, JSON: isJSON, Gzip: request.Header.Get("Content-Encoding") == "gzip"})
		}
		kind, answer := "x-protobuf", ""
		if isJSON {
			kind, answer = "json", "{}"
		}
		const form = "HTTP/1.1 200 OK\r\nContent-Type: application/%s\r\nContent-Length: %d\r\n\r\n%s"
		if _, err := fmt.Fprintf(out, form, kind, len(answer), answer); err != nil {
			return err
		}
	}
}

// stream makes a connection an [io.ReadWriter].
type stream struct {
	p    *sim.Proc
	conn *sim.Conn
	rest []byte
}

func (s *stream) Read(b []byte) (int, error) {
	for len(s.rest) == 0 {
		body, err := s.conn.Recv(s.p)
		if err != nil {
			return 0, err
		}
		s.rest, _ = body.([]byte)
	}
	n := copy(b, s.rest)
	s.rest = s.rest[n:]
	return n, nil
}

func (s *stream) Write(b []byte) (int, error) {
	if err := s.conn.Send(s.p, append([]byte(nil), b...)); err != nil {
		return 0, err
	}
	return len(b), nil
}
