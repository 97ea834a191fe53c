package otlp_test

import (
	"fmt"
	"net"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"go.opentelemetry.io/collector/pdata/ptrace"
)

// TestOpenTelemetryCollector sends traces through a real OpenTelemetry Collector. [each] does the same with metrics and logs.
func TestOpenTelemetryCollector(t *testing.T) {
	r := &receiver{got: ptrace.NewTraces()}
	server := httptest.NewServer(r)
	defer server.Close()
	send(t, otelcol(t, server.URL), r)
}

// otelcol starts a real OpenTelemetry Collector, which forwards everything to a URL before it answers. It returns the
// Collector's own URL.
func otelcol(t *testing.T, to string) string {
	t.Helper()
	binary, err := exec.LookPath("otelcol")
	if err != nil {
		t.Skip("there is no otelcol here, see docs/guides/export-traces.md")
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	address := listener.Addr().String()
	listener.Close()
	config := filepath.Join(t.TempDir(), "otelcol.yaml")
	if err := os.WriteFile(config, fmt.Appendf(nil, `
receivers: {otlp: {protocols: {http: {endpoint: %q}}}}
exporters: {otlphttp: {endpoint: %q, sending_queue: {enabled: false}, retry_on_failure: {enabled: false}}}
service:
  telemetry: {metrics: {level: none}}
  pipelines:
    traces: {receivers: [otlp], exporters: [otlphttp]}
    metrics: {receivers: [otlp], exporters: [otlphttp]}
    logs: {receivers: [otlp], exporters: [otlphttp]}
`, address, to), 0o600); err != nil {
		t.Fatal(err)
	}
	collector := exec.CommandContext(t.Context(), binary, "--config", config)
	collector.Stderr = t.Output()
	if err := collector.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { collector.Wait() }) // the context, which has ended by then, kills it
	for range 300 {
		if c, err := net.Dial("tcp", address); err == nil {
			c.Close()
			return "http://" + address
		}
		time.Sleep(100 * time.Millisecond)
	}
	t.Fatal("the Collector does not listen within 30 s")
	return ""
}
