package program

import (
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/secret"
	"github.com/orrery-sim/orrery/internal/base/suggest"
	"github.com/orrery-sim/orrery/nodes/program/internal/deploy"
	"github.com/orrery-sim/orrery/nodes/program/maelstrom"
	"github.com/orrery-sim/orrery/scenarios"
)

// parser reads the fields of a scenario file that describe a program, and collects all errors.
type parser struct {
	*deployment
	deploy.Reader
}

func (r *parser) fail(n *yaml.Node, format string, args ...any) { r.Fail(n, format, args...) }

var fieldNames = slices.Concat(deploy.FieldNames, []string{
	"ready", "http", "users", "client", "maelstrom", "stubs", "prints", "panics", "metrics",
})

// read reads all fields, and builds the programs if they are correct.
func (r *parser) read(fields map[string]*yaml.Node, s *scenarios.System) {
	first := slices.IndexFunc(fieldNames, func(name string) bool { return fields[name] != nil })
	r.servers = r.Deployment(fields, fields[fieldNames[first]])
	r.servers.Extend(s)
	for _, name := range fieldNames {
		n := fields[name]
		if n == nil {
			continue
		}
		switch name {
		case "ready":
			r.ready = r.request(n, r.text(n, "ready", "a request such as GET :8080/health"))
		case "http":
			r.readHTTP(n, s)
		case "users":
			r.readUsers(n, s)
		case "stubs":
			r.readStubs(n, s)
		case "panics":
			r.readPanics(n)
		case "client":
			r.readDriver(n, s)
		case "metrics":
			r.readMetrics(n)
		case "prints":
			r.readPrints(n)
		case "maelstrom":
			r.readMaelstrom(n, s)
		}
	}
	r.CheckPlaceholders(r.servers, s)
	r.checkClients(fields, s)
	r.AddPromises(r.servers, s)
	if len(r.Errors) == 0 {
		r.build(fields, s)
	}
	r.Errors = secret.In(r.Errors, r.servers.Secrets.Mask, "Node")
}

// checkClients finds fields about the clients that contradict each other.
func (r *parser) checkClients(fields map[string]*yaml.Node, s *scenarios.System) {
	switch {
	case fields["client"] != nil:
		for _, name := range []string{"http", "users", "ready", "maelstrom"} {
			if fields[name] != nil {
				r.fail(fields[name], "a program has the field %q or the field client, not both", name)
			}
		}
	case fields["maelstrom"] != nil:
		if s.Worlds.Nodes != nil {
			r.fail(fields["replicas"], "replicas: expected one number, because the workloads of Maelstrom depend on it")
		}
		for _, name := range []string{"http", "users", "stubs", "ready", "programs", "compose"} {
			if fields[name] != nil {
				r.fail(fields[name], "a program has the field %q or the field maelstrom, not both", name)
			}
		}
	case fields["http"] != nil && fields["users"] != nil:
		r.fail(fields["users"], `a program has the field "http" or the field users, not both`)
	case fields["http"] == nil && fields["users"] == nil && fields["ready"] != nil:
		r.fail(fields["ready"], "ready: only the clients of the fields http and users wait for this request")
	}
}

func (r *parser) build(fields map[string]*yaml.Node, s *scenarios.System) {
	if !r.Prepare(r.servers) {
		return
	}
	for _, k := range r.servers.Kinds {
		if !r.Build(k) {
			return
		}
		if fields["http"] != nil && r.servers.IsFront(k) && !k.Program.HasNetwork() {
			const expected = "expected a Go package that uses package net. Other programs can have the field maelstrom"
			r.fail(fields["http"], "%s has no server: %s", k.Program.Path, expected)
		}
	}
	kinds := r.servers.Kinds
	if r.driver != nil {
		if kinds = append(slices.Clip(kinds), r.driver.Kind); !r.Build(r.driver.Kind) {
			return
		}
	}
	deploy.Identify(s, kinds...)
	r.servers.IdentifyInstalled(s)
}

// readMaelstrom comes after the number of replicas, because each is a target of the clients.
func (r *parser) readMaelstrom(n *yaml.Node, s *scenarios.System) {
	var err error
	if r.maelstrom, err = maelstrom.Find(n.Value); err != nil {
		r.fail(n, "%v", err)
		return
	}
	r.maelstrom.Extend(s)
	numberServers(s)
}

func (r *parser) text(n *yaml.Node, field, expected string) string {
	if n.Kind != yaml.ScalarNode || n.Value == "" {
		r.fail(n, "%s: expected %s", field, expected)
	}
	return n.Value
}

// alternatives returns the items of a list, or else the value itself.
func alternatives(n *yaml.Node) []*yaml.Node {
	if n.Kind == yaml.SequenceNode && len(n.Content) > 0 {
		return n.Content
	}
	return []*yaml.Node{n}
}

// operations of the built-in workloads that HTTP requests can stand for.
var operations = []struct {
	workload string
	names    []string
}{
	{"register", []string{"read", "write"}},
	{"counter", []string{"read", "add-and-get"}},
	{"set", []string{"read", "add"}},
	{"queue", []string{"enqueue", "dequeue"}},
	{"request", []string{"get", "post"}},
}

func (r *parser) readHTTP(n *yaml.Node, s *scenarios.System) {
	const refused = "refused"
	if n.Kind != yaml.MappingNode {
		r.fail(n, "http: expected a mapping, such as {read: GET :8080/kv/{key}}")
		return
	}
	known, headers := []string{refused, "headers"}, []pair(nil)
	for _, w := range operations {
		known = append(known, w.names...)
	}
	for i := 0; i+1 < len(n.Content); i += 2 {
		key, value := n.Content[i], n.Content[i+1]
		switch {
		case !slices.Contains(known, key.Value):
			r.fail(key, "http: there is no operation %q%s", key.Value, suggest.Hint(key.Value, known))
		case key.Value == refused:
			if value.Decode(&r.refused) != nil {
				r.fail(value, "http: expected a list of statuses, such as [409, 503]")
			}
		case key.Value == "headers":
			headers = r.headers(value)
		default:
			r.http[key.Value] = r.readOperation(value)
			if r.http[key.Value].none != nil && key.Value != "read" && key.Value != "dequeue" {
				r.fail(value, "none: it only applies to the operations read and dequeue")
			}
		}
	}
	for _, name := range r.operations() {
		r.http[name].headers = slices.Concat(headers, r.http[name].headers)
	}
	var choices []string
	for _, w := range operations {
		if !slices.ContainsFunc(w.names, func(name string) bool { return r.http[name] == nil }) {
			s.Workloads = append(s.Workloads, w.workload)
		}
		choices = append(choices, fmt.Sprintf("%s (%s)", w.workload, strings.Join(w.names, ", ")))
	}
	if len(s.Workloads) == 0 {
		r.fail(n, "http: expected all operations of a workload: %s", strings.Join(choices, ", "))
	}
}

var operationFields = []string{"request", "headers", "value", "none"}

// readOperation reads the request for an operation: a line, or a mapping with more.
func (r *parser) readOperation(n *yaml.Node) *request {
	if n.Kind != yaml.MappingNode {
		return r.request(n, n.Value)
	}
	fields := r.Fields(n, "an operation", operationFields...)
	if fields["request"] == nil {
		r.fail(n, `field "request" is missing, such as GET :8080/kv/{key}`)
		return &request{}
	}
	request := r.request(fields["request"], fields["request"].Value)
	if headers := fields["headers"]; headers != nil {
		request.headers = r.headers(headers)
	}
	if path := fields["value"]; path != nil {
		request.value = r.text(path, "value", "a JSON path, such as order.total")
	}
	if none := fields["none"]; none != nil {
		for _, item := range alternatives(none) {
			if item.Kind != yaml.ScalarNode {
				r.fail(item, `none: expected a text or a list of texts, in quotes if one begins with a brace, such as ["", "{}"]`)
			}
			request.none = append(request.none, item.Value)
		}
	}
	return request
}
