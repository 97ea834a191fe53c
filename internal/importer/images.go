package importer

import (
	"path"
	"regexp"
	"slices"
	"strconv"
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

var (
	databases = regexp.MustCompile(`^(redis|valkey|keydb|memcached|postgres(ql)?|postgis|timescaledb|pgvector|mysql|mariadb|mssql|` +
		`mongo(db)?|documentdb|dynamodb|couchdb|cassandra|scylla|cockroach(db)?|clickhouse|elasticsearch|opensearch|etcd|db)\d*$`)
	// databaseTools are the words in the names of programs that only use a database.
	databaseTools = regexp.MustCompile(`^(commander|express|exporter|admin|ui|dashboards?|insight|operator|proxy|client|backup|` +
		`migrat.*|init|seed|app|api|web|service)$`)
)

// isDatabase reports whether a word in the name of an image names a database, as in redis-stack or user-db.
func isDatabase(image string) bool {
	words := notInName.Split(strings.ToLower(imageName(image)), -1)
	if slices.Equal(words, []string{"server"}) { // such as mssql/server
		words = []string{path.Base(path.Dir(image))}
	}
	return slices.ContainsFunc(words, databases.MatchString) && !slices.ContainsFunc(words, databaseTools.MatchString)
}

// store makes a unit a database if its image is one.
func (u *unit) store(image string, replicas int) bool {
	if !isDatabase(image) {
		return false
	}
	u.is = "database"
	if u.set("replicas", strconv.Itoa(max(1, replicas)), ""); replicas < 2 {
		u.set("ack", "async", "there is no replica to wait for")
	}
	return true
}
