package importer

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// deployment returns a Deployment and its Service. The fields belong to its container.
func deployment(name, namespace string, replicas int, fields string) string {
	return fmt.Sprintf(`apiVersion: apps/v1
kind: Deployment
metadata: {name: %[1]s, namespace: "%[2]s"}
spec:
  replicas: %[3]d
  template:
    metadata: {labels: {app: %[1]s}}
    spec: {containers: [{image: x, %[4]s}]}
---
apiVersion: v1
kind: Service
metadata: {name: %[1]s, namespace: "%[2]s"}
spec: {selector: {app: %[1]s}}
---
`, name, namespace, replicas, fields)
}

const addresses = `{apiVersion: v1, kind: ConfigMap, metadata: {name: addresses}, data: {API_ADDR: "api:80"}}`

func TestFolders(t *testing.T) {
	api, web := deployment("api", "", 2, ""), deployment("web", "", 1, "envFrom: [{configMapRef: {name: addresses}}]")
	for name, c := range map[string]struct {
		files map[string]string
		want  []string
	}{
		"subfolders and a ConfigMap": {
			map[string]string{"web/web.yaml": web, "api/deep/api.yaml": api, "z.yaml": addresses, ".git/x.yaml": api},
			[]string{"Calls: web -> api.\nusers:"},
		},
		"one key of a ConfigMap": {
			map[string]string{"a.yaml": deployment("web", "", 1,
				"env: [{name: X, valueFrom: {configMapKeyRef: {name: addresses, key: API_ADDR}}}]") + api + addresses},
			[]string{"Calls: web -> api."},
		},
		"a missing ConfigMap": {
			map[string]string{"a.yaml": web + api},
			[]string{"No call was found, so failures cannot spread", "Left out: 1 thing", "the ConfigMap addresses, which no file has"},
		},
		"arguments": {
			map[string]string{"a.yaml": api + deployment("cache", "", 1, "") +
				deployment("web", "", 1, `command: [web, --cache-host, cache], args: ["--backend=http://api/v1", --config=/etc/api]`)},
			[]string{"Calls: web -> cache, api.\nusers:"},
		},
		"namespaces": {
			map[string]string{"a.yaml": deployment("api", "live", 5, "") + deployment("api", "trial", 1, "") +
				deployment("near", "trial", 1, "env: [{name: API_HOST, value: api}]") +
				deployment("far", "trial", 1, "env: [{name: API_HOST, value: api.live.svc.cluster.local}]")},
			[]string{"Calls: near -> api-trial; far -> api.", "  api:\n    replicas: 5", "  api-trial:\n    replicas: 1"},
		},
		"an address outside": {
			map[string]string{"a.yaml": deployment("web", "", 1, `env: [{name: DB_URL, value: "postgres://ann:secret@secret.example.com/x"}]`)},
			[]string{"addresses of web that name no service here: the variable DB_URL"},
		},
		"a kustomization that loops": {
			map[string]string{"kustomization.yaml": "resources: [a]", "a/kustomization.yaml": "resources: [..]"},
			[]string{"its kustomization includes itself"},
		},
		"a chart": {map[string]string{"Chart.yaml": "name: x", "templates/a.yaml": api}, []string{"is a Helm chart\nhint: helm template"}},
		"a template": {
			map[string]string{"a.yaml": "apiVersion: v1\nmetadata:\n  name: {{ .Release.Name }}"},
			[]string{"a.yaml:3:9: a template of Helm"},
		},
		"a program": {map[string]string{"main.go": "package main", "deploy/api.yaml": api}, []string{"nothing"}},
	} {
		t.Run(name, func(t *testing.T) { checkFolder(t, c.files, "", c.want...) })
	}
}

// checkFolder imports a path in a folder with some files. The draft or the error must have each wanted text, except those
// that begin with !, and never the word secret.
func checkFolder(t *testing.T, files map[string]string, path string, want ...string) {
	t.Helper()
	dir := t.TempDir()
	for file, text := range files {
		path := filepath.Join(dir, file)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	text, err := Files(filepath.Join(dir, path))
	got := string(text)
	if err != nil {
		got = err.Error()
	} else if text == nil {
		got = "nothing"
	}
	got = strings.ReplaceAll(got, dir+string(filepath.Separator), "")
	for _, want := range append(want, "!secret") {
		if part, isAbsent := strings.CutPrefix(want, "!"); strings.Contains(got, part) == isAbsent {
			t.Errorf("expected %q in\n%s", want, got)
		}
	}
}

func TestAddresses(t *testing.T) {
	for variable, isCall := range map[string]bool{
		"DB_HOST: db":                             true,
		"STORE_SERVICE: db":                       true,
		"DSN: host=db port=5432 password=secret":  true,
		"DSN: ann:secret@tcp(db:3306)/shop":       true,
		"DSN: Server=db;Password=secret":          true,
		"DSN: jdbc:postgresql://db/shop":          true,
		"PEERS: other:1,db:2":                     true,
		"DB_URL: pg://db.shop":                    true,
		"DB_URL: pg://db.shop.svc.cluster.local.": true,
		"DB_URL: pg://db-0.db.shop.svc:5432":      true,
		"DB_URL: pg://$(NAME):5432":               true,
		"DB_URL: https://db.stripe.com/secret":    false,
		"DB_URL: https://db.io":                   false,
		"DB_URL: file://db":                       false,
		"DB_NAME: db":                             false,
		"SERVICE_NAME: db":                        false,
		"ALLOWED_HOSTS: db":                       false,
	} {
		name, value, _ := strings.Cut(variable, ": ")
		web := deployment("web", "shop", 1, fmt.Sprintf("env: [{name: NAME, value: db}, {name: %s, value: %q}]", name, value))
		want := map[bool]string{true: "Calls: web -> db.", false: "No call was found"}[isCall]
		t.Run(name, func(t *testing.T) {
			checkFolder(t, map[string]string{"a.yaml": web + deployment("db", "shop", 1, "")}, "", want)
		})
	}
}

func TestAutoscalerAboveTheLimit(t *testing.T) {
	const autoscaler = `---
{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web, namespace: a},
 spec: {scaleTargetRef: {kind: Deployment, name: web}, minReplicas: 1001, maxReplicas: 2000}}`
	files := map[string]string{"web.yaml": deployment("web", "a", 1, "") + "\n" + autoscaler}
	checkFolder(t, files, "web.yaml", "the model has at most 1000 replicas")
}
