package collector

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"strings"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"

	"github.com/orrery-sim/orrery/internal/base/inventory"
)

// The server of package grpc needs goroutines, so this file answers unary calls frame by frame. See RFC 9113, and the document
// "gRPC over HTTP2".

// messagePrefix is the size of a flag for compression and a length.
const messagePrefix = 5

type call struct {
	path string
	body []byte
}

type grpcConn struct {
	*http2.Framer
	calls   map[uint32]*call // by stream
	receive func(inventory.Export)
}

func serveGRPC(in *bufio.Reader, conn io.Writer, receive func(inventory.Export)) error {
	const tableSize, largestFrame = 4096, 16 << 10 // the defaults of HTTP/2
	if _, err := in.Discard(len(http2.ClientPreface)); err != nil {
		return err
	}
	out := bufio.NewWriter(conn)
	c := &grpcConn{http2.NewFramer(out, in), map[uint32]*call{}, receive}
	c.ReadMetaHeaders = hpack.NewDecoder(tableSize, nil)
	c.SetMaxReadFrameSize(largestFrame)
	err := c.WriteSettings(http2.Setting{ID: http2.SettingInitialWindowSize, Val: mostBytes})
	for err == nil {
		if err := out.Flush(); err != nil {
			return err
		}
		var frame http2.Frame
		if frame, err = c.ReadFrame(); err == nil {
			err = c.handle(frame)
		}
	}
	return err
}

func (c *grpcConn) handle(frame http2.Frame) error {
	switch f := frame.(type) {
	case *http2.SettingsFrame:
		if !f.IsAck() {
			return c.WriteSettingsAck()
		}
	case *http2.PingFrame:
		if !f.IsAck() {
			return c.WritePing(true, f.Data)
		}
	case *http2.MetaHeadersFrame:
		c.calls[f.StreamID] = &call{path: f.PseudoValue("path")}
	case *http2.RSTStreamFrame:
		delete(c.calls, f.StreamID)
	case *http2.DataFrame:
		return c.data(f)
	}
	return nil
}

func (c *grpcConn) data(f *http2.DataFrame) error {
	if f.Length > 0 {
		if err := c.WriteWindowUpdate(0, f.Length); err != nil {
			return err
		}
	}
	open := c.calls[f.StreamID]
	if open == nil {
		return nil
	}
	if open.body = append(open.body, f.Data()...); len(open.body) > mostBytes {
		return errors.New("the request is too large")
	}
	if !f.StreamEnded() {
		return nil
	}
	delete(c.calls, f.StreamID)
	if strings.HasSuffix(open.path, ".TraceService/Export") && len(open.body) >= messagePrefix {
		c.receive(inventory.Export{Body: open.body[messagePrefix:], Gzip: open.body[0] != 0})
	}
	return errors.Join(
		c.headers(f.StreamID, false, hpack.HeaderField{Name: ":status", Value: "200"},
			hpack.HeaderField{Name: "content-type", Value: "application/grpc"}),
		c.WriteData(f.StreamID, false, make([]byte, messagePrefix)), // an empty message means success
		c.headers(f.StreamID, true, hpack.HeaderField{Name: "grpc-status", Value: "0"}))
}

func (c *grpcConn) headers(stream uint32, last bool, fields ...hpack.HeaderField) error {
	var block bytes.Buffer
	encoder := hpack.NewEncoder(&block)
	for _, field := range fields {
		field.Sensitive = true // keeps it out of the table, which this encoder does not share with earlier ones
		if err := encoder.WriteField(field); err != nil {
			return err
		}
	}
	return c.WriteHeaders(http2.HeadersFrameParam{StreamID: stream, BlockFragment: block.Bytes(), EndHeaders: true, EndStream: last})
}
