// Command spans answers HTTP requests, and exports a span for each. It does both by hand, because the libraries take long to build.
package main

import (
	"bufio"
	"fmt"
	"log"
	"net"
	"os"
	"strings"
	"time"
)

const export = `{"resourceSpans": [{"scopeSpans": [{"scope": {"name": "go.opentelemetry.io/otel/exporters/otlp/otlptrace"}, "spans": [
	{"traceId": "%s", "parentSpanId": "%s", "spanId": "%016x", "name": "charge the card", "kind": 2, "startTimeUnixNano": "%d",
	"endTimeUnixNano": "%d", "attributes": [{"key": "cents", "value": {"intValue": "250"}}, {"key": "id", "value": {"stringValue": "7"}}]}
]}]}]}`

func main() {
	if _, err := os.Stat("/started"); err == nil {
		fmt.Println("only after a restart")
	} else if err := os.WriteFile("/started", nil, 0o644); err == nil {
		fmt.Println("only before it")
	}
	l, err := net.Listen("tcp", ":"+os.Getenv("PORT"))
	for err == nil {
		var conn net.Conn
		if conn, err = l.Accept(); err == nil {
			go serve(conn)
		}
	}
	log.Fatal(err, "never")
}

func serve(conn net.Conn) {
	var parent []string
	for lines := bufio.NewScanner(conn); lines.Scan(); {
		if header, ok := strings.CutPrefix(lines.Text(), "Traceparent: "); ok {
			parent = strings.Split(header, "-")
		}
		if lines.Text() != "" {
			continue
		}
		start := time.Now()
		time.Sleep(20 * time.Millisecond)
		body := fmt.Sprintf(export, parent[1], parent[2], start.UnixNano(), start.UnixNano(), time.Now().UnixNano())
		_, _ = fmt.Fprint(conn, "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n") // the next scan fails too
		if collector, err := net.Dial("tcp", "jaeger:4318"); err == nil {
			const form = "POST /v1/traces HTTP/1.1\r\nHost: jaeger\r\nContent-Type: application/json\r\nContent-Length: %d\r\n\r\n%s"
			_, _ = fmt.Fprintf(collector, form, len(body), body) // the test counts the spans
		}
	}
}
