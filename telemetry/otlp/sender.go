package otlp

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/orrery-sim/orrery/internal/base/escape"
)

// signal is one kind of telemetry.
type signal struct {
	name   string // in paths and variables
	items  string
	method string // of gRPC
}

var (
	traceSignal  = signal{"traces", "spans", "/opentelemetry.proto.collector.trace.v1.TraceService/Export"}
	metricSignal = signal{"metrics", "data points", "/opentelemetry.proto.collector.metrics.v1.MetricsService/Export"}
	logSignal    = signal{"logs", "log records", "/opentelemetry.proto.collector.logs.v1.LogsService/Export"}
)

// transport carries encoded requests over HTTP or gRPC.
type transport interface {
	// export returns a *temporary error if the specification allows another attempt.
	export(ctx context.Context, request []byte) (partial, error)
	close()
}

// partial is the answer to an accepted request. A message without rejected items is a warning.
type partial struct {
	rejected int64
	message  string
}

// temporary is an error after which a request may be repeated.
type temporary struct {
	error
	after       time.Duration // the wait that the collector asks for, or 0
	unreachable bool
}

// sender sends one signal as the OTLP specification says in "Failures", "Throttling" and "Partial Success". The SDK's
// exporters cannot be used: they add their own times, or change the order.
type sender struct {
	ctx       context.Context
	address   string // without its password
	signal    signal
	transport transport
	timeout   time.Duration // of one attempt
	notes     func(string)  // or nil

	reached bool // the collector has answered
	slowed  bool // it has refused a request for a while
	lost    partial
	warned  bool
}

type notesKey struct{}

// WithNotes returns a context for [Dial], [DialLogs] and [SendMetrics]. The function receives the collector's warnings, the
// reason for the first retry, and the number of items that it rejected. Without notes, rejected items are an error at the end.
func WithNotes(ctx context.Context, note func(text string)) context.Context {
	return context.WithValue(ctx, notesKey{}, note)
}

// connect returns a sender for a URL, see [Dial].
func connect(ctx context.Context, address string, of signal) (*sender, error) {
	to, err := newEndpoint(address, of)
	if err != nil {
		return nil, err
	}
	s := &sender{ctx: ctx, address: escape.Address(address), signal: of, timeout: to.timeout}
	s.notes, _ = ctx.Value(notesKey{}).(func(string))
	if !to.grpc {
		s.transport = newHTTP(to, of)
	} else if s.transport, err = newGRPC(to, of); err != nil {
		return nil, fmt.Errorf("collector %s: %w", s.address, err)
	}
	return s, nil
}

const (
	firstBackoff   = 50 * time.Millisecond
	longestBackoff = 5 * time.Second
	longestRetry   = 2 * time.Minute // all waits for one request
	firstContact   = 3               // attempts before a collector that has never answered counts as absent
)

// send sends a request, and repeats it after temporary errors.
func (s *sender) send(request interface{ MarshalProto() ([]byte, error) }) error {
	body, err := request.MarshalProto()
	if err != nil {
		return err
	}
	start, backoff := time.Now(), firstBackoff
	for attempt := 1; ; attempt++ {
		err := s.attempt(body)
		var again *temporary
		if !errors.As(err, &again) || s.ctx.Err() != nil {
			return err
		}
		s.reached = s.reached || !again.unreachable
		if !s.reached && attempt == firstContact {
			return err
		}
		wait := max(again.after, backoff/2+rand.N(backoff))
		if wait > longestRetry-time.Since(start) {
			return fmt.Errorf("%w; gave up after attempt %d, because the next one is not due within %v", err, attempt, longestRetry)
		}
		if s.reached && !s.slowed {
			s.slowed = true
			s.note("%v; trying again, for up to %v per request", err, longestRetry)
		}
		select {
		case <-s.ctx.Done():
			return s.ctx.Err()
		case <-time.After(wait):
		}
		backoff = min(2*backoff, longestBackoff)
	}
}

// attempt sends a request once. The specification forbids repeating one that succeeded in part.
func (s *sender) attempt(body []byte) error {
	ctx := s.ctx
	if s.timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, s.timeout)
		defer cancel()
	}
	answer, err := s.transport.export(ctx, body)
	if err != nil {
		return err
	}
	s.reached = true
	if answer.rejected > 0 {
		s.lost = partial{s.lost.rejected + answer.rejected, answer.message}
	} else if answer.message != "" && !s.warned {
		s.warned = true
		s.note("warning about %s: %s", s.signal.name, answer.message)
	}
	return nil
}

func (s *sender) note(format string, args ...any) {
	if s.notes != nil {
		s.notes(fmt.Sprintf("collector %s: ", s.address) + fmt.Sprintf(format, args...))
	}
}

// close closes the connection, reports rejected items, and adds the URL and a hint to the error.
func (s *sender) close(err error) error {
	s.transport.close()
	var lost error
	if s.lost.rejected > 0 {
		lost = fmt.Errorf("collector %s: rejected %d of the %s: %s", s.address, s.lost.rejected, s.signal.items, s.lost.message)
	}
	if lost != nil && s.notes != nil {
		s.notes(lost.Error())
		lost = nil
	}
	if err == nil {
		return lost
	}
	hint := "check that the collector is running and that this is its OTLP port"
	switch {
	case errors.Is(err, errCredentials):
		hint = "pass the collector's key in OTEL_EXPORTER_OTLP_HEADERS, as name=value"
	case errors.Is(err, errCertificate):
		hint = "name the certificate of the collector's authority in OTEL_EXPORTER_OTLP_CERTIFICATE"
	case s.signal != traceSignal:
		hint += ", and that it accepts " + s.signal.name + " (Jaeger accepts only traces)"
	}
	return errors.Join(lost, fmt.Errorf("collector %s: %w\nhint: %s", s.address, err, hint))
}

var (
	errCredentials = errors.New("not authorized")
	errCertificate = errors.New("not trusted")
)
