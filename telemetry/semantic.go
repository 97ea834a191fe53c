package telemetry

import (
	"strconv"
	"strings"

	"go.opentelemetry.io/otel/attribute"
	semconv "go.opentelemetry.io/otel/semconv/v1.43.0"
	"go.opentelemetry.io/otel/trace"

	"github.com/orrery-sim/orrery/sim/record"
)

// SchemaURL is the version of OpenTelemetry's semantic conventions that names and attributes follow.
const SchemaURL = semconv.SchemaURL

// Keys of attributes without a semantic convention.
const (
	kindKey      = "orrery.kind"      // see record.SpanKind
	EventKey     = "orrery.event"     // the number of the first event
	ProcessKey   = "orrery.process"   // the process that started the span
	operationKey = "orrery.operation" // with its arguments
	NodeKey      = "orrery.node"      // for formats without resources
	ScenarioKey  = "orrery.scenario"
	SeedKey      = "orrery.seed"
	ownPrefix    = "orrery." // prefix of the attributes that the process set
	system       = "orrery"
)

// HostID is the attribute host.id of all nodes, because all spans have the times of one clock. Between hosts with different
// IDs, Jaeger takes a span that ends after its parent for clock skew. The work that a one-way message causes always does.
const HostID = system

// Attributes describes a node, or the system if node is "".
func (r *Run) Attributes(node string) []attribute.KeyValue {
	res := r.Resource(node)
	list := []attribute.KeyValue{semconv.ServiceName(res.Service)}
	if res.Instance != "" {
		list = append(list, semconv.ServiceInstanceID(res.Instance), semconv.HostName(res.Instance), semconv.HostID(HostID))
	}
	if res.Version != "" {
		list = append(list, semconv.ServiceVersion(res.Version))
	}
	if res.Zone != "" {
		list = append(list, semconv.CloudAvailabilityZone(res.Zone))
	}
	return append(list, attribute.String(ScenarioKey, r.Scenario), attribute.Int64(SeedKey, int64(r.Seed)))
}

// Span is a span as the semantic conventions describe it.
type Span struct {
	Name       string // one of few, so that tools can group by it: write, not write k2 1003
	Kind       trace.SpanKind
	Attributes []attribute.KeyValue
}

// Span returns the description of a span for tools.
func (r *Run) Span(s *record.Span) Span {
	if s.Kind == record.SpanProgram {
		return programSpan(s)
	}
	verb, object, _ := strings.Cut(s.Name, " ")
	d := Span{Name: s.Name, Kind: trace.SpanKindInternal, Attributes: []attribute.KeyValue{
		attribute.String(kindKey, s.Kind.String()), attribute.Int64(EventKey, int64(s.StartEvent)),
	}}
	add := func(list ...attribute.KeyValue) { d.Attributes = append(d.Attributes, list...) }
	if s.Proc != "" {
		add(attribute.String(ProcessKey, s.Proc))
	}
	to := r.Resource(s.Peer)
	switch tcp := tcpName(s.Name); {
	case s.Peer != "" && tcp != "":
		d.Name = tcp
		add(semconv.NetworkTransportTCP, semconv.NetworkPeerAddress(s.Peer))
	case s.Kind == record.SpanOperation, s.Kind == record.SpanSection:
		d.Name = verb
		add(attribute.String(operationKey, s.Name))
	case s.Kind == record.SpanDisk:
		d.Name = verb
		add(semconv.FileName(object))
	case s.Kind == record.SpanCall:
		d.Kind = trace.SpanKindClient
		switch {
		case strings.HasPrefix(object, "/"):
			d.Name = verb
			add(semconv.HTTPRequestMethodKey.String(verb), semconv.URLPath(object))
		case to.Database:
			add(semconv.DBSystemNameKey.String(to.Service), semconv.DBOperationName(s.Name))
		default:
			d.Name = method(to.Service, s.Name)
			add(semconv.RPCSystemNameKey.String(system), semconv.RPCMethod(d.Name))
		}
		add(semconv.ServerAddress(s.Peer), semconv.ServicePeerName(to.Service))
	case s.Kind == record.SpanServe:
		d.Kind = trace.SpanKindServer
		if strings.HasPrefix(object, "/") {
			d.Name = verb
			add(semconv.HTTPRequestMethodKey.String(verb), semconv.URLPath(object), semconv.URLScheme("http"))
		} else {
			d.Name = method(r.Resource(s.Node).Service, s.Name)
			add(semconv.RPCSystemNameKey.String(system), semconv.RPCMethod(d.Name))
		}
		add(semconv.ClientAddress(s.Peer))
	case s.Kind == record.SpanMessage:
		d.Kind = trace.SpanKindProducer
		add(semconv.MessagingSystemKey.String(system), semconv.MessagingOperationName(s.Name), semconv.MessagingOperationTypeSend, semconv.MessagingDestinationName(s.Peer))
	}
	for _, a := range s.Attributes {
		if code, err := strconv.Atoi(a.Value); a.Name == record.StatusField && err == nil {
			add(semconv.HTTPResponseStatusCode(code))
			continue
		}
		add(attribute.String(ownPrefix+a.Name, a.Value))
	}
	if s.Error != "" {
		add(semconv.ErrorTypeKey.String(s.Error))
	}
	return d
}

// programSpan describes a span with the names that its program has chosen.
func programSpan(s *record.Span) Span {
	d := Span{Name: s.Name, Attributes: []attribute.KeyValue{attribute.String(kindKey, s.Kind.String())}}
	for _, a := range s.Attributes {
		number, notNumber := strconv.ParseInt(a.Value, 10, 64)
		switch text, notQuoted := strconv.Unquote(a.Value); {
		case a.Name == "span.kind" && notNumber == nil:
			d.Kind = trace.SpanKind(number)
		case notNumber == nil:
			d.Attributes = append(d.Attributes, attribute.Int64(a.Name, number))
		case notQuoted == nil:
			d.Attributes = append(d.Attributes, attribute.String(a.Name, text))
		}
	}
	d.Kind = trace.ValidateSpanKind(d.Kind)
	return d
}

// tcpName returns the name of a span about a connection, or "" for other spans. Real programs use connections.
func tcpName(name string) string {
	switch {
	case name == "connection", name == "closing", name == "reset", name == "bytes":
		return name
	case name != "" && strings.Contains("12345", name[:1]): // the status of an HTTP answer
		return "answer"
	}
	return ""
}

// method returns the full name of a method, such as stock/count. The requests of an application have the
// name of the service already.
func method(service, name string) string {
	return service + "/" + strings.TrimPrefix(name, service+".")
}
