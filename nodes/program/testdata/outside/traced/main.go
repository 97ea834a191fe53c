// Command traced exports two spans for each request, with the SDK of OpenTelemetry.
package main

import (
	"context"
	"log"
	"net/http"
	"os"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracegrpc"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracehttp"
	"go.opentelemetry.io/otel/propagation"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/trace"
)

func main() {
	client := otlptracegrpc.NewClient()
	if os.Getenv("PROTOCOL") == "http" {
		client = otlptracehttp.NewClient()
	}
	exporter, err := otlptrace.New(context.Background(), client)
	if err != nil {
		log.Fatal(err)
	}
	tracer := sdk.NewTracerProvider(sdk.WithBatcher(exporter)).Tracer("payments")
	http.HandleFunc("/", func(_ http.ResponseWriter, r *http.Request) {
		ctx := propagation.TraceContext{}.Extract(r.Context(), propagation.HeaderCarrier(r.Header))
		ctx, request := tracer.Start(ctx, "POST /charge", trace.WithSpanKind(trace.SpanKindServer))
		defer request.End()
		_, charge := tracer.Start(ctx, "charge the card", trace.WithAttributes(attribute.Int("cents", 250)))
		defer charge.End()
		time.Sleep(20 * time.Millisecond)
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}
