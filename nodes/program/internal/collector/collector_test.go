package collector

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"

	"github.com/orrery-sim/orrery/internal/base/inventory"
	_ "github.com/orrery-sim/orrery/nodes/systest" // for its flag -systest.seeds
)

// calls returns what a client of gRPC sends for one call of each service, with a compressed message in two frames.
func calls(t testing.TB, services ...string) []byte {
	out := bytes.NewBufferString(http2.ClientPreface)
	c := &grpcConn{Framer: http2.NewFramer(out, nil)}
	err := errors.Join(c.WriteSettings(), c.WritePing(false, [8]byte{}))
	for i, service := range services {
		stream, path := uint32(2*i+1), "/opentelemetry.proto.collector.v1."+service+"/Export"
		err = errors.Join(err, c.headers(stream, false, hpack.HeaderField{Name: ":path", Value: path}),
			c.WriteData(stream, false, []byte("\x01\x00\x00\x00\x05sp")), c.WriteData(stream, true, []byte("ans")))
	}
	if err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func TestGRPC(t *testing.T) {
	var out bytes.Buffer
	var got []string
	err := serveGRPC(bufio.NewReader(bytes.NewReader(calls(t, "MetricsService", "TraceService"))), &out, func(e inventory.Export) {
		got = append(got, fmt.Sprint(string(e.Body), " ", e.Gzip))
	})
	answers := http2.NewFramer(nil, &out)
	answers.ReadMetaHeaders = hpack.NewDecoder(4096, nil)
	for frame, err := answers.ReadFrame(); err == nil; frame, err = answers.ReadFrame() {
		if h, ok := frame.(*http2.MetaHeadersFrame); ok && h.StreamEnded() {
			got = append(got, fmt.Sprint(h.StreamID, " ", h.Fields[0].Name, "=", h.Fields[0].Value))
		}
	}
	if want := "spans true, 1 grpc-status=0, 3 grpc-status=0"; !errors.Is(err, io.EOF) || strings.Join(got, ", ") != want {
		t.Errorf("got %q and %v, want %s", got, err, want)
	}
}

const posts = "POST /v1/metrics HTTP/1.1\r\nContent-Length: 1\r\n\r\nx" +
	"POST /v1/traces HTTP/1.1\r\nContent-Encoding: gzip\r\nTransfer-Encoding: chunked\r\n\r\n5\r\nspans\r\n0\r\n\r\n"

func TestHTTP(t *testing.T) {
	var out strings.Builder
	got := ""
	err := serveHTTP(bufio.NewReader(strings.NewReader(posts)), &out, func(e inventory.Export) { got += fmt.Sprint(string(e.Body), e.Gzip) })
	if !errors.Is(err, io.EOF) || got != "spanstrue" || strings.Count(out.String(), "200 OK") != 2 {
		t.Errorf("got %s and %v, with the answers\n%s", got, err, &out)
	}
}

func FuzzGRPC(f *testing.F) {
	f.Add(calls(f, "TraceService"))
	f.Fuzz(func(t *testing.T, sent []byte) {
		err := serveGRPC(bufio.NewReader(bytes.NewReader(sent)), io.Discard, func(e inventory.Export) {
			if len(e.Body) > len(sent) {
				t.Errorf("an export has %d of %d bytes", len(e.Body), len(sent))
			}
		})
		if err == nil {
			t.Error("the connection has no end")
		}
	})
}
