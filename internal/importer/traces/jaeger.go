package traces

import "cmp"

// The format is that of Jaeger's query API and of "Download JSON" in its UI.

type jaegerSpan struct {
	TraceID, SpanID, ParentSpanID string
	OperationName                 string
	References                    []struct{ RefType, TraceID, SpanID string }
	StartTime, Duration           scalar
	Tags                          jaegerTags
	ProcessID                     string
	Process                       *jaegerProcess
}

type jaegerProcess struct {
	ServiceName string
	Tags        jaegerTags
}

type jaegerTags []struct {
	Key   string
	Value scalar
}

func (tags jaegerTags) attributes() attributes {
	a := make(attributes, len(tags))
	for _, tag := range tags {
		a[tag.Key] = tag.Value
	}
	return a
}

// jaeger reads an answer of the API, a list of traces or one trace.
func (r *Reader) jaeger(s *stream) error {
	var processes map[string]jaegerProcess
	members := map[string][]int{} // the spans of each process, which can be described after them
	readSpan := func() error {
		var in jaegerSpan
		if err := s.decode(&in); err != nil {
			return err
		}
		members[in.ProcessID] = append(members[in.ProcessID], len(r.spans))
		return r.add(in.TraceID, r.jaegerSpan(&in))
	}
	field := func(key string) error {
		switch key {
		case "data":
			return r.jaeger(s)
		case "spans":
			return s.list(readSpan)
		case "processes":
			return s.decode(&processes)
		}
		return s.skip()
	}
	done := func() {
		for id, p := range processes { // order-free: nothing depends on the order of the table of names
			service, instance := r.names.add(p.ServiceName), r.names.add(p.Tags.attributes().instance())
			for _, i := range members[id] {
				r.spans[i].service, r.spans[i].instance = service, instance
			}
		}
	}
	return s.walk(func() error { return r.jaeger(s) }, field, done)
}

func (r *Reader) jaegerSpan(in *jaegerSpan) span {
	a := in.Tags.attributes()
	s := span{
		id: hashID(in.SpanID), parent: hashID(in.ParentSpanID), start: micros(in.StartTime), length: micros(cmp.Or(in.Duration, "0")),
		kind: kinds[a.first("span.kind")], failed: a["error"] == "true", sampled: sampledByState(a.first("w3c.tracestate")),
	}
	var follows uint64
	for _, ref := range in.References {
		switch {
		case ref.TraceID != "" && hashID(ref.TraceID) != hashID(in.TraceID): // a link to another trace
		case ref.RefType == "FOLLOWS_FROM":
			follows = hashID(ref.SpanID)
		default:
			s.parent = cmp.Or(s.parent, hashID(ref.SpanID))
		}
	}
	if s.parent == 0 && follows != 0 {
		s.parent, s.kind = follows, consumer
	}
	if p := in.Process; p != nil {
		s.service, s.instance = r.names.add(p.ServiceName), r.names.add(p.Tags.attributes().instance())
	}
	r.describeSpan(&s, in.OperationName, a)
	return s
}
