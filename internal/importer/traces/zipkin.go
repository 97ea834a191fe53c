package traces

import (
	"cmp"
	"strings"
)

// zipkinSpan is a span of Zipkin's API, version 2.
type zipkinSpan struct {
	traceID, id, parentID, name, kind string
	timestamp, duration               scalar
	local, remote                     struct{ ServiceName, IPv4, IPv6 string }
	tags                              attributes
}

// zipkin reads a span, a list of spans or a list of traces.
func (r *Reader) zipkin(s *stream) error {
	var in zipkinSpan
	var full error
	field := func(key string) error {
		if target := in.field(key); target != nil {
			return s.decode(target)
		}
		return s.skip()
	}
	done := func() { full = r.add(in.traceID, r.zipkinSpan(&in)) }
	return cmp.Or(s.walk(func() error { return r.zipkin(s) }, field, done), full)
}

// field returns the place for the value of a key, or nil.
func (in *zipkinSpan) field(key string) any {
	switch key {
	case "traceId":
		return &in.traceID
	case "id":
		return &in.id
	case "parentId":
		return &in.parentID
	case "name":
		return &in.name
	case "kind":
		return &in.kind
	case "timestamp":
		return &in.timestamp
	case "duration":
		return &in.duration
	case "localEndpoint":
		return &in.local
	case "remoteEndpoint":
		return &in.remote
	case "tags":
		return &in.tags
	}
	return nil
}

func (r *Reader) zipkinSpan(in *zipkinSpan) span {
	_, failed := in.tags["error"] // its value is the message, which can be empty
	s := span{
		id: hashID(in.id), parent: hashID(in.parentID), start: micros(in.timestamp), length: micros(cmp.Or(in.duration, "0")),
		service: r.names.add(in.local.ServiceName), instance: r.names.add(cmp.Or(in.tags.instance(), in.local.IPv4, in.local.IPv6)),
		kind: kinds[strings.ToLower(in.kind)], failed: failed,
	}
	r.describeSpan(&s, in.name, in.tags)
	if s.peer == 0 && (s.kind == client || s.kind == producer) {
		s.peer = r.names.add(in.remote.ServiceName)
	}
	return s
}
