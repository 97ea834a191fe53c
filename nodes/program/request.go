package program

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/tidwall/gjson"
	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/suggest"
	"github.com/orrery-sim/orrery/nodes/program/internal/deploy"
	"github.com/orrery-sim/orrery/sim"
)

// request is an HTTP request as the scenario file describes it. Its target, body and headers can have placeholders.
type request struct {
	method  string
	kind    string // of the servers that get it; "" means those of the field front
	target  string // the port and the path, such as :8080/kv/{key}
	body    string
	headers []pair
	value   string   // the JSON path of the value in the answer; "" is the whole answer
	none    []string // answers or values that mean: there is no value
}

// pair is an entry of a mapping in the file.
type pair struct{ name, value string }

var (
	requestForm = regexp.MustCompile(`(?s)^([A-Z]+) ([\w.-]*)(:\d+/\S*)(?: (.*))?$`)
	headerName  = regexp.MustCompile("^[\\w!#$%&'*+.^`|~-]+$")
	variable    = regexp.MustCompile(`\{[A-Za-z][\w-]*\}`)
)

func (r *parser) request(n *yaml.Node, text string) *request {
	m := requestForm.FindStringSubmatch(text)
	if m == nil {
		const expected = "a method, a port with a path, and perhaps a body, such as PUT :8080/kv/{key} {value}"
		r.fail(n, "%q is not a request: expected %s", text, expected)
		return &request{}
	}
	var kinds []string
	for _, k := range r.servers.Kinds {
		kinds = append(kinds, k.Name)
	}
	if m[2] != "" && !slices.Contains(kinds, m[2]) {
		r.fail(n, "%q is no name in the field programs%s", m[2], suggest.Hint(m[2], kinds))
	}
	return &request{method: m[1], kind: m[2], target: m[3], body: m[4]}
}

// pairs reads a mapping of texts.
func (r *parser) pairs(n *yaml.Node, field, example string) (list []pair) {
	if n.Kind != yaml.MappingNode {
		r.fail(n, "%s: expected a mapping, such as %s", field, example)
		return nil
	}
	for i := 0; i+1 < len(n.Content); i += 2 {
		key, value := n.Content[i], n.Content[i+1]
		switch {
		case value.Kind != yaml.ScalarNode:
			r.fail(value, "%s: expected a text, in quotes if it begins with a brace, as in %s", field, example)
		case slices.ContainsFunc(list, func(p pair) bool { return p.name == key.Value }):
			r.fail(key, "%s is given twice", key.Value)
		}
		list = append(list, pair{key.Value, value.Value})
	}
	return list
}

func (r *parser) headers(n *yaml.Node) []pair {
	list := r.pairs(n, "headers", `{Idempotency-Key: "{unique}"}`)
	for _, h := range list {
		if !headerName.MatchString(h.name) {
			r.fail(n, "headers: %q is no name of a header", h.name)
		}
	}
	return list
}

// port returns the port of a request, such as :8080.
func (r *request) port() string {
	port, _, _ := strings.Cut(r.target, "/")
	return port
}

// servers returns the servers that can get the request.
func (r *request) servers(running *deploy.Running) []string {
	if r.kind == "" {
		return running.FrontServers()
	}
	return running.ServersOf(r.kind)
}

// fill replaces the placeholders that have a value, and keeps all other text in braces.
func fill(text string, values map[string]string, escape func(string) string) string {
	return variable.ReplaceAllStringFunc(text, func(found string) string {
		if value, ok := values[strings.Trim(found, "{}")]; ok {
			return escape(value)
		}
		return found
	})
}

func verbatim(text string) string { return text }

// inURL escapes a value for a path and for a query.
func inURL(text string) string { return strings.ReplaceAll(url.QueryEscape(text), "+", "%20") }

// fillBody fills a body, and reports whether that gives a JSON object or list. Values are then escaped inside its texts.
func fillBody(text string, values map[string]string) (body string, isJSON bool) {
	var filled strings.Builder
	at, quoted, escaped := 0, false, false
	for _, place := range variable.FindAllStringIndex(text, -1) {
		for ; at < place[0]; at++ {
			if text[at] == '"' && !escaped {
				quoted = !quoted
			}
			escaped = text[at] == '\\' && !escaped
			filled.WriteByte(text[at])
		}
		escape := verbatim
		if quoted {
			escape = inJSON
		}
		filled.WriteString(fill(text[at:place[1]], values, escape))
		at = place[1]
	}
	body = filled.String() + text[at:]
	if parsed := gjson.Parse(body); gjson.Valid(body) && (parsed.IsObject() || parsed.IsArray()) {
		return body, true
	}
	return fill(text, values, verbatim), false
}

// inJSON escapes a value for its place between quotes.
func inJSON(text string) string {
	quoted, err := json.Marshal(text)
	if err != nil {
		panic(fmt.Sprintf("program: %v", err)) // any string has a form in JSON
	}
	return string(quoted[1 : len(quoted)-1])
}

// send sends the request to a server, with values for its placeholders.
func (r *request) send(p *sim.Proc, client *HTTP, server string, values map[string]string, timeout time.Duration) (int, string, error) {
	body, isJSON := fillBody(r.body, values)
	out, err := http.NewRequest(r.method, "http://"+server+fill(r.target, values, inURL), strings.NewReader(body))
	if err != nil {
		return 0, "", fmt.Errorf("%w: %w", ErrNotSent, err)
	}
	if isJSON {
		out.Header.Set("Content-Type", "application/json")
	}
	if parent := deploy.TraceParent(p, server); parent != "" {
		out.Header.Set("Traceparent", parent)
	}
	for _, h := range r.headers {
		out.Header.Set(h.name, fill(h.value, values, verbatim))
	}
	if host := out.Header.Get("Host"); host != "" {
		out.Host = host
	}
	if client.plant != nil {
		return client.plant.send(p, client, filled{r, values, out}, timeout)
	}
	return client.exchange(p, out, timeout)
}
