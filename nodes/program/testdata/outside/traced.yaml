scenario: traced
program: ./traced
env: {PROTOCOL: grpc, OTEL_EXPORTER_OTLP_ENDPOINT: "http://jaeger:4317", OTEL_EXPORTER_OTLP_COMPRESSION: gzip}
date: 2026-03-29
http: {get: "POST :8080/charge", post: "POST :8080/charge"}
workload: {clients: 3, every: 30ms}
run: 1s
settle: 1s
