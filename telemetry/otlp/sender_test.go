package otlp_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"go.opentelemetry.io/collector/pdata/ptrace"
	"go.opentelemetry.io/collector/pdata/ptrace/ptraceotlp"
	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim/record"
	"github.com/orrery-sim/orrery/telemetry"
	"github.com/orrery-sim/orrery/telemetry/logs"
	"github.com/orrery-sim/orrery/telemetry/metrics"
	"github.com/orrery-sim/orrery/telemetry/otlp"
)

func serveHTTP(t *testing.T, handle http.HandlerFunc) string {
	server := httptest.NewServer(handle)
	t.Cleanup(server.Close)
	return server.URL
}

// serveGRPC starts a collector of spans. A request reaches it unless check returns an error.
func serveGRPC(t *testing.T, r *receiver, check func(context.Context) error, options ...grpc.ServerOption) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	intercept := func(ctx context.Context, request any, _ *grpc.UnaryServerInfo, next grpc.UnaryHandler) (any, error) {
		if err := check(ctx); err != nil {
			return nil, err
		}
		return next(ctx, request)
	}
	server := grpc.NewServer(append(options, grpc.UnaryInterceptor(intercept))...)
	ptraceotlp.RegisterGRPCServer(server, r)
	go func() { _ = server.Serve(listener) }() // until Stop
	t.Cleanup(server.Stop)
	return listener.Addr().String()
}

// sendSpans sends spans that fill some requests.
func sendSpans(ctx context.Context, url string, requests int) error {
	c, err := otlp.Dial(ctx, url, telemetry.Run{})
	if err != nil {
		return err
	}
	for id := range uint64(requests * 512) {
		c.Write([]*record.Span{{ID: id + 1, Trace: id + 1, Node: "n1"}})
	}
	return c.Close()
}

func TestEveryThirdRequestIsRefused(t *testing.T) {
	t.Run("http", func(t *testing.T) {
		r := &receiver{got: ptrace.NewTraces()}
		var count atomic.Int64
		send(t, serveHTTP(t, func(w http.ResponseWriter, request *http.Request) {
			n := count.Add(1)
			if n%3 != 1 {
				r.ServeHTTP(w, request)
			} else if code := []int{429, 0, 503, 502, 504}[n/3%5]; code != 0 {
				w.WriteHeader(code)
			} else {
				panic(http.ErrAbortHandler)
			}
		}), r)
		if count.Load() < 8 {
			t.Errorf("%d requests meet too few refusals", count.Load())
		}
	})
	t.Run("grpc", func(t *testing.T) {
		r := &receiver{got: ptrace.NewTraces()}
		var count atomic.Int64
		send(t, "grpc://"+serveGRPC(t, r, func(context.Context) error {
			if count.Add(1)%3 == 1 {
				return status.Error(codes.Unavailable, "busy")
			}
			return nil
		}), r)
	})
}

// TestLongWait asks for waits beyond the sender's limit, which shows that it reads them.
func TestLongWait(t *testing.T) {
	var urls []string
	for _, after := range []string{"3600", "99999999999999999999", "Fri, 31 Dec 2199 23:59:59 GMT"} {
		urls = append(urls, serveHTTP(t, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Retry-After", after)
			w.WriteHeader(http.StatusTooManyRequests)
		}))
	}
	full, err := status.New(codes.ResourceExhausted, "full").WithDetails(&errdetails.RetryInfo{RetryDelay: durationpb.New(time.Hour)})
	if err != nil {
		t.Fatal(err)
	}
	for _, url := range append(urls, "grpc://"+serveGRPC(t, nil, func(context.Context) error { return full.Err() })) {
		if err := sendSpans(t.Context(), url, 1); err == nil || !strings.Contains(err.Error(), "gave up after attempt 1,") {
			t.Errorf("%s: %v", url, err)
		}
	}
}

func TestInterruptedWait(t *testing.T) {
	url := serveHTTP(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Retry-After", "100")
		w.WriteHeader(http.StatusServiceUnavailable)
	})
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	if err := sendSpans(otlp.WithNotes(ctx, func(string) { cancel() }), url, 1); err == nil || !strings.Contains(err.Error(), "canceled") {
		t.Errorf("the error is %v", err)
	}
}

// TestFinalRefusals expects one attempt, the collector's reason, and no password.
func TestFinalRefusals(t *testing.T) {
	reason, err := proto.Marshal(status.New(codes.InvalidArgument, "too old").Proto())
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		code               int
		format, body, want string
	}{
		{400, "application/x-protobuf", string(reason), "400 Bad Request: too old"},
		{500, "text/plain", "broken\nmore", "500 Internal Server Error: broken\nhint"},
		{401, "", "", "OTEL_EXPORTER_OTLP_HEADERS"},
		{302, "", "", "302 Found"},
		{200, "text/html", "<p>Log in", "a web page"},
	} {
		var count atomic.Int64
		url := serveHTTP(t, func(w http.ResponseWriter, r *http.Request) {
			if _, password, _ := r.BasicAuth(); password == "secret" {
				count.Add(1)
			}
			w.Header().Set("Content-Type", c.format)
			w.Header().Set("Location", "/login")
			w.WriteHeader(c.code)
			_, _ = io.WriteString(w, c.body) // the sender's error shows it
		})
		err := sendSpans(t.Context(), strings.Replace(url, "//", "//ann:secret@", 1)+"?key=secret", 2)
		if err == nil || !strings.Contains(err.Error(), c.want) || strings.Contains(err.Error(), "secret") || count.Load() != 1 {
			t.Errorf("%d: %d attempts, %v", c.code, count.Load(), err)
		}
	}
	url := "grpc://" + serveGRPC(t, nil, func(context.Context) error { return status.Error(codes.ResourceExhausted, "too large") })
	if err := sendSpans(t.Context(), url, 1); err == nil || !strings.Contains(err.Error(), "too large\nhint") {
		t.Errorf("gRPC: %v", err)
	}
}

func TestPartialSuccess(t *testing.T) {
	for rejected, want := range []string{"warning about traces: old", "rejected 3 of the spans: old"} {
		var count atomic.Int64
		url := serveHTTP(t, func(w http.ResponseWriter, _ *http.Request) {
			count.Add(1)
			answer := ptraceotlp.NewExportResponse()
			answer.PartialSuccess().SetRejectedSpans(int64(rejected))
			answer.PartialSuccess().SetErrorMessage("old")
			text, _ := answer.MarshalProto()
			w.Header().Set("Content-Type", "application/x-protobuf")
			_, _ = w.Write(text) // the notes show it
		})
		var notes []string
		err := sendSpans(otlp.WithNotes(t.Context(), func(text string) { notes = append(notes, text) }), url, 3)
		if err != nil || count.Load() != 3 || len(notes) != 1 || !strings.HasSuffix(notes[0], want) {
			t.Errorf("%d requests, notes %q, %v", count.Load(), notes, err)
		}
		if err := sendSpans(t.Context(), url, 3); (err != nil) != (rejected > 0) {
			t.Errorf("without notes, %d rejected: %v", rejected, err)
		}
	}
}

func TestPathsAndHeaders(t *testing.T) {
	t.Setenv("OTEL_EXPORTER_OTLP_HEADERS", "x-key = a%2Cb+c=, other=1")
	t.Setenv("OTEL_EXPORTER_OTLP_LOGS_HEADERS", "x-key=logs")
	var m *metrics.Meter
	watched(t, func(r *scenarios.Run) { m = metrics.Watch(r, 10*time.Second) }, func(r *scenarios.Report) { m.Finish(r) })
	for path, base := range map[string]string{"": "", "/": "", "/otlp": "/otlp", "/otlp/v1/traces": "/otlp", "/v1/logs/": ""} {
		seen := make(chan string, 100)
		url := serveHTTP(t, func(_ http.ResponseWriter, r *http.Request) { seen <- r.URL.Path + " " + r.Header.Get("x-key") }) + path
		c, err := otlp.DialLogs(t.Context(), url, telemetry.Run{})
		if err != nil {
			t.Fatal(err)
		}
		c.Write(&logs.Record{Node: "n1"})
		for _, err := range []error{sendSpans(t.Context(), url, 1), otlp.SendMetrics(t.Context(), url, m), c.Close()} {
			if err != nil {
				t.Fatal(err)
			}
		}
		var got []string
		for len(seen) > 0 {
			got = append(got, <-seen)
		}
		want := []string{base + "/v1/traces a,b+c=", base + "/v1/metrics a,b+c=", base + "/v1/logs logs"}
		if got = slices.Compact(got); !slices.Equal(got, want) {
			t.Errorf("%q: the requests are %q, expected %q", path, got, want)
		}
	}
}

func TestBadVariables(t *testing.T) {
	url := serveHTTP(t, func(http.ResponseWriter, *http.Request) {})
	for name, value := range map[string]string{
		"HEADERS": "secret", "TRACES_HEADERS": "a=secret%0A", "TIMEOUT": "5s", "COMPRESSION": "zip",
		"CERTIFICATE": "sender_test.go", "CLIENT_KEY": "missing.pem",
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("OTEL_EXPORTER_OTLP_"+name, value)
			if err := sendSpans(t.Context(), url, 1); err == nil || !strings.Contains(err.Error(), name) || strings.Contains(err.Error(), "secret") {
				t.Errorf("the error is %v", err)
			}
		})
	}
}

// TestMutualTLS also sends compressed requests, and a header over gRPC.
func TestMutualTLS(t *testing.T) {
	r := &receiver{got: ptrace.NewTraces()}
	web := httptest.NewUnstartedServer(r)
	web.TLS = &tls.Config{ClientAuth: tls.RequireAnyClientCert}
	web.StartTLS()
	defer web.Close()
	security := grpc.Creds(credentials.NewTLS(&tls.Config{Certificates: web.TLS.Certificates, ClientAuth: tls.RequireAnyClientCert}))
	urls := []string{web.URL, "grpcs://" + serveGRPC(t, r, func(ctx context.Context) error {
		if !slices.Equal(metadata.ValueFromIncomingContext(ctx, "x-key"), []string{"k"}) {
			return status.Error(codes.Unauthenticated, "no key")
		}
		return nil
	}, security)}
	for _, url := range urls {
		if err := sendSpans(t.Context(), url, 1); err == nil || !strings.Contains(err.Error(), "OTEL_EXPORTER_OTLP_CERTIFICATE") {
			t.Errorf("%s without certificates: %v", url, err)
		}
	}
	key, err := x509.MarshalPKCS8PrivateKey(web.TLS.Certificates[0].PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "both.pem")
	text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: web.Certificate().Raw})
	if err := os.WriteFile(file, append(text, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})...), 0o600); err != nil {
		t.Fatal(err)
	}
	for name, value := range map[string]string{
		"CERTIFICATE": file, "CLIENT_CERTIFICATE": file, "CLIENT_KEY": file, "COMPRESSION": "gzip", "HEADERS": "X-Key=k",
	} {
		t.Setenv("OTEL_EXPORTER_OTLP_"+name, value)
	}
	for _, url := range urls {
		if err := sendSpans(t.Context(), url, 1); err != nil {
			t.Error(err)
		}
	}
	if r.got.SpanCount() != 2*512 {
		t.Errorf("%d spans arrived, expected %d", r.got.SpanCount(), 2*512)
	}
}

// TestOneClock guards against Jaeger's warning of clock skew. Its adjuster compares a span with its parent only if their
// resources differ in the first of host.id, host.ip and host.name, or have none.
func TestOneClock(t *testing.T) {
	spans := []*record.Span{{ID: 1, Trace: 1, Node: "n1"}, {ID: 2, Parent: 1, Trace: 1, Node: "n2"}}
	var hosts []any
	for _, rs := range otlp.Traces(&telemetry.Run{}, spans).ResourceSpans().All() {
		hosts = append(hosts, rs.Resource().Attributes().AsRaw()["host.id"])
	}
	if len(hosts) != 2 || hosts[0] == nil || hosts[0] != hosts[1] {
		t.Errorf("the hosts are %v, expected the same twice", hosts)
	}
}
