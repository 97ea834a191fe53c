package program

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/locate"
	"github.com/orrery-sim/orrery/internal/suggest"
	"github.com/orrery-sim/orrery/nodes/program/maelstrom"
	"github.com/orrery-sim/orrery/scenarios"
)

// parser reads the fields of a scenario file that describe a program, and collects all errors.
type parser struct {
	*deployment
	file     string
	errors   []scenarios.Finding
	warnings []scenarios.Finding
}

func (r *parser) fail(n *yaml.Node, format string, args ...any) {
	r.errors = append(r.errors, scenarios.Finding{Node: n, Text: fmt.Sprintf(format, args...)})
}

const mostReplicas = 100

var fieldNames = []string{"program", "replicas", "args", "env", "restart", "ready", "http", "maelstrom", "prints"}

// read reads all fields, and builds the program if they are correct.
func (r *parser) read(fields map[string]*yaml.Node, s *scenarios.System) {
	var program string
	var any *yaml.Node
	for _, name := range fieldNames {
		n := fields[name]
		if n == nil {
			continue
		}
		any = n
		switch name {
		case "program":
			program = r.text(n, "program", "the path of a main package, such as ./cmd/server, or of a WebAssembly file")
		case "replicas":
			r.readReplicas(n, s)
		case "args":
			r.readArgs(n)
		case "env":
			r.readEnv(n, s)
		case "restart":
			r.readRestart(n)
		case "ready":
			r.ready = r.request(n, r.text(n, "ready", "a request such as GET :8080/health"))
		case "http":
			r.readHTTP(n, s)
		case "prints":
			r.readPrints(n)
		case "maelstrom":
			r.readMaelstrom(n, s)
		}
	}
	switch {
	case fields["program"] == nil:
		r.fail(any, `field "program" is missing, a program needs it`)
	case fields["http"] == nil && fields["maelstrom"] == nil:
		r.fail(any, `field "http" is missing, a program needs it, or the field "maelstrom"`)
	case fields["maelstrom"] != nil:
		if s.Worlds.Nodes != nil {
			r.fail(fields["replicas"], "replicas: expected one number, because the workloads of Maelstrom depend on it")
		}
		for _, name := range []string{"http", "ready"} {
			if fields[name] != nil {
				r.fail(fields[name], "a program has the field %q or the field maelstrom, not both", name)
			}
		}
	}
	if len(r.errors) > 0 {
		return
	}
	program, hidden := locate.Program(program, r.file)
	if hidden != "" {
		text := fmt.Sprintf("the program is %s in the current folder, not %s beside this file", program, hidden)
		r.warnings = append(r.warnings, scenarios.Finding{Node: fields["program"], Text: text})
	}
	var err error
	if r.Program, err = Build(".", program); err != nil {
		r.fail(fields["program"], "%v", err)
	} else if fields["http"] != nil && !r.code.HasNetwork() {
		r.fail(fields["http"], "%s has no server: expected a Go package that uses package net. Other programs can have the field maelstrom", program)
	} else {
		s.Code = r.code.Digest
	}
}

// readMaelstrom comes after the number of replicas, because each is a target of the clients.
func (r *parser) readMaelstrom(n *yaml.Node, s *scenarios.System) {
	var err error
	if r.maelstrom, err = maelstrom.Find(n.Value); err != nil {
		r.fail(n, "%v", err)
		return
	}
	r.maelstrom.Extend(s)
}

func (r *parser) text(n *yaml.Node, field, expected string) string {
	if n.Kind != yaml.ScalarNode || n.Value == "" {
		r.fail(n, "%s: expected %s", field, expected)
	}
	return n.Value
}

func (r *parser) readArgs(n *yaml.Node) {
	if n.Kind != yaml.SequenceNode {
		r.fail(n, "args: expected a list, such as [-port, 8080]")
		return
	}
	for _, arg := range n.Content {
		r.args = append(r.args, r.template(arg))
	}
}

// alternatives returns the items of a list, or else the value itself. Dense storms draw among them.
func alternatives(n *yaml.Node) []*yaml.Node {
	if n.Kind == yaml.SequenceNode && len(n.Content) > 0 {
		return n.Content
	}
	return []*yaml.Node{n}
}

func (r *parser) readReplicas(n *yaml.Node, s *scenarios.System) {
	var sizes []int
	for _, item := range alternatives(n) {
		size := s.Nodes
		if item.Decode(&size) != nil || size < 1 || size > mostReplicas {
			r.fail(item, "replicas: expected a number from 1 to %d", mostReplicas)
		}
		sizes = append(sizes, size)
	}
	s.Nodes, s.MinNodes = sizes[0], slices.Min(sizes)
	if len(sizes) > 1 {
		s.Worlds.Nodes = sizes
	}
}

// readEnv makes a knob of each variable, so that runs can be compared by their values.
func (r *parser) readEnv(n *yaml.Node, s *scenarios.System) {
	if n.Kind != yaml.MappingNode {
		r.fail(n, "env: expected a mapping, such as {LOG_LEVEL: info}")
		return
	}
	for i := 0; i+1 < len(n.Content); i += 2 {
		var draw []string
		for _, item := range alternatives(n.Content[i+1]) {
			draw = append(draw, r.template(item))
		}
		name, value := n.Content[i].Value, draw[0]
		if len(draw) == 1 {
			draw = nil
		}
		if slices.Contains(r.env, name) {
			r.fail(n.Content[i], "%s is given twice", name)
			continue
		}
		r.env = append(r.env, name)
		s.Knobs = append(s.Knobs, scenarios.Knob{
			Name: name, Default: value, Draw: draw, Help: "variable in the environment of the program",
			Text: func(string) error { return nil },
		})
	}
}

func (r *parser) readRestart(n *yaml.Node) {
	policies := []string{"no", string(OnFailure), string(Always)}
	policy, after, timed := strings.Cut(n.Value, " ")
	switch {
	case !slices.Contains(policies, policy):
		r.fail(n, "restart: %q is not one of %s%s", policy, strings.Join(policies, ", "), suggest.Hint(policy, policies))
	case policy != "no":
		r.options.Restart = Restart(policy)
	}
	if timed {
		d, err := time.ParseDuration(after)
		if err != nil || d <= 0 {
			r.fail(n, "restart: %q is not a time such as 1s", after)
		}
		r.options.RestartAfter = d
	}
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
	known := []string{refused}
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
		default:
			r.http[key.Value] = r.request(value, value.Value)
		}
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

var requestForm = regexp.MustCompile(`^([A-Z]+) (:\d+/\S*)(?: (.*))?$`)

func (r *parser) request(n *yaml.Node, text string) *request {
	m := requestForm.FindStringSubmatch(text)
	if m == nil {
		r.fail(n, "%q is not a request: expected a method, a port with a path, and perhaps a body, such as PUT :8080/kv/{key} {value}", text)
		return &request{}
	}
	return &request{m[1], m[2], m[3]}
}

// port returns the port of a request, such as :8080.
func (r *request) port() string {
	port, _, _ := strings.Cut(r.target, "/")
	return port
}

var placeholder = regexp.MustCompile(`\{([a-z]+)(:\d+)?\}`)

var placeholders = []string{"name", "number", "others", "all"}

// template checks a text with placeholders.
func (r *parser) template(n *yaml.Node) string {
	for _, m := range placeholder.FindAllStringSubmatch(n.Value, -1) {
		if !slices.Contains(placeholders, m[1]) {
			r.fail(n, "there is no placeholder %s, only {name}, {number}, {others} and {all}%s", m[0], suggest.Hint(m[1], placeholders))
		}
	}
	return n.Value
}

// expand replaces {name} by the name of a server, {number} by its number from 1, and {others:8080} and {all:8080}
// by lists such as n2:8080,n3:8080.
func expand(text, name string, servers []string) string {
	return placeholder.ReplaceAllStringFunc(text, func(found string) string {
		m := placeholder.FindStringSubmatch(found)
		if !slices.Contains(placeholders, m[1]) {
			return found
		}
		if m[1] == "number" {
			return strconv.Itoa(slices.Index(servers, name)+1) + m[2]
		}
		var list []string
		for _, server := range servers {
			if m[1] == "all" || (server == name) == (m[1] == "name") {
				list = append(list, server+m[2])
			}
		}
		return strings.Join(list, ",")
	})
}
