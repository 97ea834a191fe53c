package importer

import (
	"path"
	"regexp"
	"strings"
)

var (
	telemetry = regexp.MustCompile(`(^|[^a-z])otel|opentelemetry|jaeger|prometheus|grafana|zipkin|statsd|(^|-)exporter$|^collector$`)
	brokers   = regexp.MustCompile(`^(rabbitmq|(cp-)?kafka|kafka-native|redpanda|nats|nats-streaming|pulsar|activemq.*|eclipse-mosquitto)$`)
)

// imageName returns the last part of the name of an image, such as redis for docker.io/bitnami/redis:7.
func imageName(image string) string {
	image, _, _ = strings.Cut(image, "@")
	name, _, _ := strings.Cut(path.Base(image), ":")
	return name
}

// isTelemetry reports whether a service only watches the others.
func isTelemetry(name, image string) bool {
	maker := path.Base(path.Dir(image))
	return telemetry.MatchString(name) || telemetry.MatchString(imageName(image)) || maker == "jaegertracing" || maker == "grafana"
}

func isBroker(image string) bool { return brokers.MatchString(imageName(image)) }
