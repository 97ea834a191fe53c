package importer_test

import (
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/internal/importer"
	"github.com/orrery-sim/orrery/nodes/app"
	"github.com/orrery-sim/orrery/scenarios"
)

type files map[string]string

// draft returns the draft of some files, and fails if it is no valid scenario.
func (f files) draft(t *testing.T) (string, error) {
	t.Helper()
	contents := map[string][]byte{}
	for name, text := range f {
		contents[name] = []byte(text)
	}
	draft, err := importer.Texts(nil, contents)
	if draft != nil {
		find := func(string) (*scenarios.System, []string) { return app.System, []string{app.System.Name} }
		if _, err := scenarios.Parse("draft.yaml", draft, find); err != nil {
			t.Errorf("%v\n%s", err, draft)
		}
	}
	return string(draft), err
}

func (f files) with(name, text string) files {
	f = maps.Clone(f)
	f[name] = text
	return f
}

func server(location string) string { return "server { location / { " + location + " } }" }

func envoy(route, cluster string) string {
	return `static_resources:
  listeners: [{filter_chains: [{filters: [{name: envoy.http_connection_manager, config: {route_config: {virtual_hosts: [{routes: [
    ` + route + `]}]}}}]}]}]
  clusters: [{name: app, hosts: [{socket_address: {address: web}}], ` + cluster + `}]`
}

func istio(kind, spec string) string {
	return "---\napiVersion: networking.istio.io/v1\nkind: " + kind + "\nmetadata: {name: app}\nspec: " + spec + "\n"
}

// Each draft has some texts, and lacks those that begin with !.
func TestProxyDrafts(t *testing.T) {
	const (
		toApp = "{match: {prefix: /}, route: {cluster: app"
		pair  = "upstream pair { server web1:80; server web2:80 backup; }"
	)
	compose := files{"compose.yaml": `services:
  door: {image: door, ports: ["80:80"], depends_on: [web1]}
  web1: {image: web, ports: ["81:80"], environment: {DB_HOST: db}}
  web2: {image: web}
  db: {image: postgres}`}
	for name, c := range map[string]struct {
		files files
		want  []string
	}{
		"servers of Compose become replicas": {compose.with("nginx.conf", pair+server("proxy_pass http://pair;")), []string{
			"Calls: door -> pair; pair -> db.", "replicas: 2    # the services web1, web2", "weights: 1,0", "!web1.serve", "!pair.serve: ",
		}},
		"a template": {compose.with("site.conf.template", server("proxy_pass http://${WEB1_HOST}:80; proxy_read_timeout ${WAIT};")), []string{
			"door -> web1", "web1 is a guess from its name", "proxy_read_timeout: its value is a variable",
		}},
		"a store behind a stream": {compose.with("n.conf", "stream { server { proxy_pass db:5432; } }"), []string{
			"[100us, db.read]", "retries of a route to the store db",
		}},
		"a part that a container mounts": {
			files{"nginx.conf": "http { proxy_read_timeout 7s; include conf.d/*.conf; }", "site.conf": server("proxy_pass http://app;")},
			[]string{"timeout: 7s"},
		},
		"a part that nothing includes": {
			files{"nginx.conf": "http { " + server("proxy_pass http://app;") + " }", "old.conf": server("proxy_pass http://old;")},
			[]string{"old.conf:1: a configuration that nginx.conf does not include", "!old.serve"},
		},
		"a part before its main file": {
			files{"nginx.conf": "http { include a.conf; }", "a.conf": server("proxy_pass http://app;")}, []string{"!root2", "!Left out"},
		},
		"a file without an ending": {files{"default": server("proxy_pass http://127.0.0.1:3000;")}, []string{"backend3000.serve"}},
		"reserved names": {
			files{"a.conf": "server { location /replicas { proxy_pass http://all; } location /health { proxy_pass http://nginx; } }"},
			[]string{"replicas-path: [100us, all2.serve]", "health-path: [100us, nginx2.serve]"},
		},
		"a variable": {files{"a.conf": server("proxy_pass http://$backend;")}, []string{"only nginx knows the value of its variable"}},
		"no limit in all": {files{"e.yaml": envoy(toApp+", timeout: 0s, retry_policy: {retry_on: 5xx, per_try_timeout: 0.1s}}}", "")}, []string{
			"deadline: 0s", "timeout: 100ms", "!Left out",
		}},
		"unread fields": {files{"e.yaml": envoy(toApp+", idle_timeout: 1s}}, {direct_response: {body: s3cr3t}}", "lb_subset_config: {}")},
			[]string{"e.yaml:3: Envoy route_config.virtual_hosts.routes.route.idle_timeout", "direct_response", "e.yaml:4: Envoy cluster lb_subset"},
		},
		"other spellings": {files{"e.yaml": envoy(toApp+", retryPolicy: {retryOn: reset, numRetries: 4}}}", "healthChecks: {interval: 2s}")},
			[]string{"tries: 5", "probe: 2s", "!Left out"},
		},
		"only locations": {files{"a.conf": "location /a { proxy_pass http://app; }"}, []string{"a: [100us, app.serve]"}},
		"subsets without their rule": {files{"i.yaml": istio("VirtualService", `{hosts: [app], http: [{route: [
  {destination: {host: app, subset: a}, weight: 75}, {destination: {host: app, subset: b}, weight: 25}]}]}`)}, []string{
			"75% app-a.serve or app-b.serve",
		}},
		"no calls behind the proxy": {
			files{"compose.yaml": "services: {a: {image: a}, b: {image: b}}", "n.conf": server("proxy_pass http://a;")},
			[]string{"No call was found behind the proxy"},
		},
		"a hash without a policy": {files{"e.yaml": envoy(toApp+"}}", "lb_policy: RING_HASH")}, []string{"balance: random"}},
		"a header with a secret": {files{"i.yaml": istio("VirtualService", `{hosts: [app], http: [
  {match: [{headers: {x-key: {exact: s3cr3t}}}], route: [{destination: {host: app}}], timeout: 1s},
  {route: [{destination: {host: app}}], redirect: {uri: s3cr3t}}]}`)}, []string{
			"x-key: [100us, {call: app.serve, deadline: 1s}]", "app: [100us, app.serve]", "i.yaml:7: VirtualService route redirect",
		}},
		"an idle subset": {files{"i.yaml": istio("VirtualService", "{hosts: [app], http: [{route: [{destination: {host: app, subset: a}}]}]}") +
			istio("DestinationRule", `{host: app, trafficPolicy: {loadBalancer: {simple: RANDOM}, outlierDetection: {}},
  subsets: [{name: a, labels: {v: a}, trafficPolicy: {loadBalancer: {simple: ROUND_ROBIN}}}, {name: b, labels: {v: b}}]}`)}, []string{
			"balance: round-robin\n    outlier: 5", "balance: random\n    outlier: 5", "none is ever ejected", "!app-b.serve: ", "users of app-b",
		}},
		"a policy without routes": {files{"i.yaml": istio("DestinationRule", "{host: app, trafficPolicy: {outlierDetection: {}}}")}, []string{
			"gateway.app: 10/s", "proxy: istio",
		}},
	} {
		draft, err := c.files.draft(t)
		for _, want := range append(c.want, "!s3cr3t") {
			if text, isBad := strings.CutPrefix(want, "!"); err != nil || strings.Contains(draft, text) == isBad {
				t.Errorf("%s: expected %q: %v\n%s", name, want, err, draft)
			}
		}
	}
}

func TestBadProxyFiles(t *testing.T) {
	for _, c := range []struct {
		files files
		want  string
	}{
		{files{"a.conf": "http {\ninclude x/b.inc; }", "x/b.inc": "\n\ninclude a.conf;"}, "b.inc:3:1: the includes form a loop"},
		{files{"a.conf": "http {\nserver {}"}, "a.conf:2:1: the file ends within a block"},
		{files{"a.conf": "http {}\n}\nhttp {}"}, "a.conf:1:1: the next } after this directive closes no block"},
		{files{"a.conf": "http {}\nuser ann"}, "a.conf:2:1: the file ends within a directive"},
		{files{"a.conf": "http {\nroot /srv }"}, "a.conf:2:1: a directive ends here without a semicolon"},
		{files{"a.conf": "http {\nroot \"/srv; }"}, "a.conf:2:1: a text in quotes"},
		{files{"a.conf": "events {}"}, "a.conf: there is no server and no upstream"},
		{files{"a.conf": server("proxy_pass http://a;\nproxy_read_timeout 5sec;")}, `a.conf:2:1: proxy_read_timeout: "5sec", expected a time`},
		{files{"a.conf": server("proxy_pass http://a; proxy_next_upstream all;")}, `"all", expected error, timeout`},
		{files{"a.conf": server("proxy_pass\u00a0http://a;")}, "a.conf:1:1: a directive has"},
		{files{"a.conf": server("proxy_pass http://a\n proxy_read_timeout 5s;")}, "a.conf:1:1: proxy_pass has 3 arguments"},
		{files{"a.conf": server("root /srv\n proxy_pass http://a;")}, "a.conf:1:1: root has 3 arguments"},
		{files{"a.conf": "upstream a {\n{{range .}} server {{.Host}}; {{end}} }"}, "a.conf:2:1: a template"},
		{files{"e.yaml": envoy("{route: {cluster: app, timeout: soon}}", "")}, "e.yaml:3: expected a time"},
	} {
		if _, err := c.files.draft(t); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%v: %v, expected %s", c.files, err, c.want)
		}
	}
}

// Each draft of a proxy is a valid scenario.
func FuzzProxies(f *testing.F) {
	for _, name := range []string{"nginx.conf", "nginx/nginx.conf", "nginx/conf.d/shop.conf", "proxy.yaml", "mirror.yaml", "mesh.yaml"} {
		text, err := os.ReadFile(filepath.Join("testdata", name))
		if err != nil {
			f.Fatal(err)
		}
		f.Add(strings.HasSuffix(name, ".conf"), string(text))
	}
	f.Fuzz(func(t *testing.T, isNginx bool, text string) {
		name := map[bool]string{true: "a.conf", false: "a.yaml"}[isNginx]
		_, _ = files{name: text}.draft(t) // an error is a right answer
	})
}

func TestUsersWaitForAllDelays(t *testing.T) {
	delay := func(time string) string {
		return "{name: envoy.filters.http.fault, typed_config: {delay: {fixed_delay: " + time + ", percentage: {numerator: 100}}}}"
	}
	filters := "http_filters: [" + delay("20s") + ", " + delay("2s") + "], route_config:"
	config := strings.Replace(envoy("{match: {prefix: /}, route: {cluster: app}}", ""), "route_config:", filters, 1)
	path := filepath.Join(t.TempDir(), "envoy.yaml")
	if err := os.WriteFile(path, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	if text, err := importer.Files(path); err != nil || !strings.Contains(string(text), "workload: {timeout: 27s}") {
		t.Errorf("the users do not wait for both delays: %v\n%s", err, text)
	}
}
