package traces

import (
	"cmp"
	"strings"
	"time"
)

// The format is "JSON Protobuf Encoding" of the OTLP specification. The Collector's file exporter writes one request on
// each line. Tempo calls the list "batches", and version 3 of Jaeger's API wraps it in "result".

type otlpSpan struct {
	TraceID, SpanID, ParentSpanID, TraceState, Name string
	Kind, StartTimeUnixNano, EndTimeUnixNano        scalar
	Attributes                                      otlpAttributes
	Status                                          struct{ Code scalar }
}

type otlpAttributes []struct {
	Key   string
	Value struct{ StringValue, IntValue, DoubleValue scalar }
}

func (list otlpAttributes) attributes() attributes {
	a := make(attributes, len(list))
	for _, item := range list {
		a[item.Key] = cmp.Or(item.Value.StringValue, item.Value.IntValue, item.Value.DoubleValue)
	}
	return a
}

var otlpKinds = map[scalar]kind{"2": server, "3": client, "4": producer, "5": consumer}

// otlp reads any level of a request, down to the spans of one resource.
func (r *Reader) otlp(s *stream) error {
	first := len(r.spans)
	var resource *struct{ Attributes otlpAttributes }
	readSpan := func() error {
		var in otlpSpan
		if err := s.decode(&in); err != nil {
			return err
		}
		return r.add(in.TraceID, r.otlpSpan(&in))
	}
	field := func(key string) error {
		switch key {
		case "result", "trace", "resourceSpans", "batches", "scopeSpans", "instrumentationLibrarySpans":
			return r.otlp(s)
		case "spans":
			return s.list(readSpan)
		case "resource":
			return s.decode(&resource)
		}
		return s.skip()
	}
	done := func() {
		if resource == nil {
			return
		}
		a := resource.Attributes.attributes()
		service, instance := r.names.add(a.first("service.name")), r.names.add(a.instance())
		for i := first; i < len(r.spans); i++ {
			r.spans[i].service, r.spans[i].instance = service, instance
		}
	}
	return s.walk(func() error { return r.otlp(s) }, field, done)
}

func (r *Reader) otlpSpan(in *otlpSpan) span {
	start, end := time.Duration(in.StartTimeUnixNano.integer()), time.Duration(in.EndTimeUnixNano.integer())
	s := span{
		id: hashID(in.SpanID), parent: hashID(in.ParentSpanID), start: start, length: end - start,
		kind:    cmp.Or(otlpKinds[in.Kind], kinds[strings.ToLower(strings.TrimPrefix(string(in.Kind), "SPAN_KIND_"))]),
		failed:  in.Status.Code == "2" || in.Status.Code == "STATUS_CODE_ERROR",
		sampled: sampledByState(in.TraceState),
	}
	r.describeSpan(&s, in.Name, in.Attributes.attributes())
	return s
}
