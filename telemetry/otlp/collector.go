package otlp

import (
	"context"

	"go.opentelemetry.io/collector/pdata/ptrace/ptraceotlp"

	"github.com/orrery-sim/orrery/sim/record"
	"github.com/orrery-sim/orrery/telemetry"
)

// Collector sends spans to a collector, such as Jaeger or the OpenTelemetry Collector.
type Collector struct {
	sender  *sender
	run     telemetry.Run
	waiting []*record.Span
	err     error
}

// Dial returns a collector for a URL: http://host:4318 or https:// for OTLP over HTTP, grpc://host:4317 or grpcs://
// for gRPC. It does not connect yet: errors appear with the first batch.
//
// A path in the URL comes before /v1/traces. The variables OTEL_EXPORTER_OTLP_HEADERS, _CERTIFICATE, _CLIENT_CERTIFICATE,
// _CLIENT_KEY, _COMPRESSION and _TIMEOUT apply. A request that the collector cannot take for now is repeated.
func Dial(ctx context.Context, address string, run telemetry.Run) (*Collector, error) {
	s, err := connect(ctx, address, traceSignal)
	if err != nil {
		return nil, err
	}
	return &Collector{sender: s, run: run}, nil
}

// batch is the number of spans or log records per request.
const batch = 512

// Write adds the spans of one trace, and sends a batch when there are enough. After an error it
// does nothing; Close returns the error.
func (c *Collector) Write(spans []*record.Span) {
	for _, s := range spans {
		if c.err != nil {
			return
		}
		if c.waiting = append(c.waiting, s); len(c.waiting) == batch {
			c.flush()
		}
	}
}

func (c *Collector) flush() {
	c.err = c.sender.send(ptraceotlp.NewExportRequestFromTraces(Traces(&c.run, c.waiting)))
	c.waiting = c.waiting[:0]
}

// Close sends the remaining spans and returns the first error.
func (c *Collector) Close() error {
	if c.err == nil && len(c.waiting) > 0 {
		c.flush()
	}
	return c.sender.close(c.err)
}
