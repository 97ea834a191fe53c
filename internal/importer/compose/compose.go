// Package compose reads Compose files and their Dockerfiles, and tells what each service would run: a Go package,
// PostgreSQL or Redis, with which arguments, variables and files. It starts nothing, and needs no Docker.
package compose

import (
	"path"
	"regexp"
	"strings"
	"time"
)

// Project is the services that docker compose up would start, sorted by name.
type Project struct {
	Services []*Service
	Root     string // its repository, or else its Go module; mounts must be inside
	Facts

	variables []variable
}

// Service is a service together with its image.
type Service struct {
	Name  string
	Place string // file and line
	Image string // for a service with build, the image on which its last stage is based
	Built bool

	// Package is the folder of the main package. Without one, Problem says why.
	Package string
	Tags    []string
	Problem error

	Args     []string // after the name of the program
	ArgsErr  error    // if a shell would compute them
	Env      map[string]string
	Folder   string // in which the program starts
	Files    map[string]string
	Replicas int
	Hosts    []string          // further names
	After    map[string]string // the conditions of depends_on, by service
	Ports    []uint32          // that are published, as the container sees them

	RestartOnSuccess, RestartOnFailure bool
	RestartAfter                       time.Duration

	LeftOut []string // settings that do not apply in the simulation

	command string   // with its entry point, as the file has it
	secrets []string // the contents of the field secrets
}

// The conditions of depends_on, besides service_started.
const (
	Healthy   = "service_healthy"
	Completed = "service_completed_successfully"
)

// ImageName returns the name of the image without its registry and tag, such as postgres or bitnami/redis.
func (s *Service) ImageName() string {
	name, _ := splitImage(s.Image)
	return name
}

// Version returns the number at the start of the image's tag, such as 7.2 for redis:7.2-alpine, or "".
func (s *Service) Version() string {
	_, tag := splitImage(s.Image)
	return versionForm.FindString(tag)
}

var versionForm = regexp.MustCompile(`^\d+(\.\d+)*`)

func splitImage(image string) (name, tag string) {
	image, _, _ = strings.Cut(image, "@")
	folder, last := path.Split(image)
	last, tag, _ = strings.Cut(last, ":")
	if registry, rest, _ := strings.Cut(folder, "/"); strings.ContainsAny(registry, ".:") {
		folder = rest
	}
	if strings.HasSuffix(folder, "library/") {
		folder = ""
	}
	return folder + last, tag
}

// IsPostgres reports whether the service runs the official image of PostgreSQL.
func (s *Service) IsPostgres() bool { return s.Package == "" && s.ImageName() == "postgres" }

// IsRedis reports whether the service runs the official image of Redis or of its fork Valkey.
func (s *Service) IsRedis() bool {
	return s.Package == "" && (s.ImageName() == "redis" || s.ImageName() == "valkey/valkey")
}

var observer = regexp.MustCompile(`otel|opentelemetry|jaeger|prometheus|grafana|zipkin|exporter|adminer|pgadmin|pgweb|` +
	`redisinsight|redis-commander|swagger|kafka-ui|kafdrop|akhq|redpandadata/console`)

// IsObserver reports whether the service only shows what others do, so that the application works without it.
func (s *Service) IsObserver() bool { return !s.Built && observer.MatchString(s.ImageName()) }

var collector = regexp.MustCompile(`otel|opentelemetry|jaeger|grafana/(tempo|alloy|agent)`)

// IsCollector reports whether the service is an observer that receives spans.
func (s *Service) IsCollector() bool { return !s.Built && collector.MatchString(s.ImageName()) }
