package chaosmesh

import (
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/base/textfile/yamlfile"
)

// http reads an HTTPChaos. The path of a request is its name.
func (r *reader) http(spec *yaml.Node) *experiment {
	x := &experiment{spec: spec}
	var s scope
	var target string
	var port, delay, change *yaml.Node
	abort := false
	requests := "*"
	const one = "simulated requests have only a name"
	r.mapping(spec, "an HTTPChaos", r.nodeFields(x, &s, fields{
		"target": func(v *yaml.Node) { target = r.oneOf(v, "Request", "Response") },
		"port":   func(v *yaml.Node) { port = v; r.count(v) },
		"path":   func(v *yaml.Node) { requests = r.path(v) },
		"abort":  func(v *yaml.Node) { abort = v.Value == "true" },
		"delay":  func(v *yaml.Node) { delay = v },
		"replace": func(v *yaml.Node) {
			if r.changes(v, "replace") {
				change = v
			}
		},
		"patch": func(v *yaml.Node) {
			if r.changes(v, "patch") {
				change = v
			}
		},
		"method":           r.ignored("method is ignored: " + one),
		"request_headers":  r.ignored("request_headers are ignored: " + one),
		"response_headers": r.ignored("response_headers are ignored: " + one),
		"code":             r.ignored("code is ignored: answers with any status are affected"),
		"tls":              r.ignored("tls is ignored: simulated requests are not encrypted"),
	}))
	switch {
	case target == "":
		r.missing(spec, "target")
	case port == nil:
		r.missing(spec, "port")
	}
	var list []faults.Action
	if delay != nil {
		if d := r.durationOrZero(delay); d > 0 {
			list = append(list, action("request delay", amountOf(d)))
		}
	}
	if change != nil && target == "Response" {
		r.note(change, "callers take the changed answer for an error: their connection is closed")
	} else if change != nil {
		r.note(change, "the program does not understand the changed request: its connection is closed")
	}
	if abort || change != nil {
		name := map[string]string{"Request": "request abort", "Response": "reply abort"}[target]
		list = append(list, action(name))
	}
	for i := range list {
		list[i].Word = requests
	}
	if len(list) == 0 && delay == nil {
		r.note(spec, "the experiment has no effect here")
	}
	x.step = on(nodes(r.term(&s, spec)), list...)
	return x
}

// path returns the names of the requests with a path: /stock/count is stock.count, and / is any.
func (r *reader) path(v *yaml.Node) string {
	path, ok := r.scalar(v, "a path such as /stock/count")
	path, _, _ = strings.Cut(path, "?")
	name := strings.ReplaceAll(strings.Trim(path, "/"), "/", ".")
	switch {
	case !ok || name == "":
		return "*"
	case !faults.IsName(name):
		r.fail(v, "%q cannot be the name of a request, because it has another meaning in a fault", name)
	}
	return name
}

// changes reads replace or patch, and reports whether the program or the caller notices the change.
func (r *reader) changes(n *yaml.Node, name string) (noticed bool) {
	notice := func(*yaml.Node) { noticed = true }
	f := fields{
		"body":    notice,
		"queries": r.ignored("queries are ignored: simulated requests have only a name"),
		"headers": r.ignored("headers are ignored: simulated requests have only a name"),
	}
	if name == "replace" {
		f["path"], f["method"] = notice, notice
		f["code"] = func(v *yaml.Node) {
			const firstError = 400
			if code, err := strconv.Atoi(v.Value); err != nil {
				r.fail(v, "%s, expected a status such as 503", yamlfile.Describe(v))
			} else if noticed = noticed || code >= firstError; code < firstError {
				r.note(v, "code %d is ignored: it reports no error", code)
			}
		}
	}
	r.mapping(n, name, f)
	return noticed
}

// block reads a BlockChaos.
func (r *reader) block(spec *yaml.Node) *experiment {
	x := &experiment{spec: spec}
	var s scope
	var name string
	var latency faults.Amount
	r.mapping(spec, "a BlockChaos", r.nodeFields(x, &s, fields{
		"action":     func(v *yaml.Node) { name = r.oneOf(v, "delay") },
		"volumeName": r.ignored("volumeName is ignored: a node has one disk"),
		"delay": func(v *yaml.Node) {
			r.mapping(v, "delay", fields{
				"latency":     func(v *yaml.Node) { latency = amountOf(r.durationOrZero(v)) },
				"jitter":      r.ignored("jitter is ignored: all disk operations have the same delay"),
				"correlation": r.correlation,
			})
		},
	}))
	if name == "" {
		r.missing(spec, "action")
	}
	if latency.N == 0 {
		r.note(spec, "the experiment has no effect: it has no latency")
		return x
	}
	x.step = on(nodes(r.term(&s, spec)), action("disk delay", latency, hundredPercent))
	return x
}

// dns reads a DNSChaos.
func (r *reader) dns(spec *yaml.Node) *experiment {
	x := &experiment{spec: spec}
	var s scope
	var patterns *yaml.Node
	var names faults.Selection
	r.mapping(spec, "a DNSChaos", r.nodeFields(x, &s, fields{
		"action": func(v *yaml.Node) {
			if r.oneOf(v, "error", "random") == "random" {
				r.note(v, "action random: lookups fail, because simulated nodes have no addresses")
			}
		},
		"patterns": func(v *yaml.Node) {
			patterns = v
			for _, p := range r.list(v) {
				if name := r.host(p); name != "" {
					names = append(names, faults.Term{Name: name})
				}
			}
		},
	}))
	target := nodes(r.term(&s, spec))
	if patterns != nil {
		if names == nil {
			r.note(patterns, "the experiment has no effect: the names belong to no simulated node")
			return x
		}
		target = faults.Target{Groups: []faults.Selection{target.Groups[0], names}, Sep: "->"}
	}
	x.step = on(target, action("lookup-failure"))
	return x
}

// host returns the node or service with a domain name, or "" if it is outside of the cluster.
func (r *reader) host(v *yaml.Node) string {
	name, domain, _ := strings.Cut(v.Value, ".")
	parts := strings.Split(domain, ".")
	if domain != "" && !slices.Contains(parts, "svc") {
		r.note(v, "%s is ignored: a simulated cluster has no outside", v.Value)
		return ""
	}
	if !r.isName(v, name) {
		return ""
	}
	return name
}
