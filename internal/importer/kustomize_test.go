package importer

import (
	"maps"
	"testing"
)

func kustomized(more map[string]string) map[string]string {
	files := map[string]string{
		"base/kustomization.yaml": "resources: [apps.yaml]\nconfigMapGenerator: [{name: addresses, literals: [MODE=fast]}]",
		"base/unlisted.yaml":      deployment("unlisted", "", 1, ""),
		"base/apps.yaml": deployment("api", "", 2, "name: main") + deployment("cache", "", 1, "name: main") +
			deployment("web", "", 1, "name: main, env: [{name: A_HOST, value: cache}], envFrom: [{configMapRef: {name: addresses}}]"),
	}
	maps.Copy(files, more)
	return files
}

func TestKustomize(t *testing.T) {
	const web = "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, "
	for name, c := range map[string]struct {
		fields string
		want   []string
	}{
		"nothing":  {"", []string{"Calls: web -> cache.\n", "!unlisted"}},
		"replicas": {"replicas: [{name: api, count: 9}]", []string{"  api:\n    replicas: 9"}},
		"a merge": {
			"patches: [{patch: '" + web + "spec: {template: {spec: {containers: [{name: main, env: [{name: B_HOST, value: api}]}]}}}}'}]",
			[]string{"Calls: web -> api, cache."},
		},
		"a merge in a file": {"patchesStrategicMerge: [seven.yaml]", []string{"  web:\n    replicas: 7"}},
		"a deletion":        {"patches: [{patch: '" + web + "$patch: delete}'}]", []string{"No call was found", "!web.serve"}},
		"operations": {
			`patches: [{target: {kind: Deployment, name: w.*}, patch: '[{op: replace, path: /spec/replicas, value: 6},
				{op: remove, path: /spec/template/spec/containers/0/env/0}]'}]`,
			[]string{"  web:\n    replicas: 6", "  api:\n    replicas: 2", "No call was found"},
		},
		"a component": {"components: [../big]", []string{"  web:\n    replicas: 8"}},
		"a generator": {
			"configMapGenerator: [{name: addresses, behavior: merge, envs: [live.env, gone.env]}]",
			[]string{"web -> api, cache", "gone.env"},
		},
		"an image":     {"images: [{name: x, newName: redis}]", []string{"is: database"}},
		"labels":       {"namespace: live\ncommonLabels: {tier: a}", []string{"namespace: live", "tier: a", "web -> cache"}},
		"a prefix":     {"namePrefix: live-", []string{"  live-web:", "addresses of live-web that name no service here", "!which no file has"}},
		"no target":    {"patches: [{target: {name: gone}, path: seven.yaml}]", []string{"kustomization.yaml:2: a patch, because no"}},
		"other fields": {"replacements: [{path: r.yaml}]", []string{"live/kustomization.yaml:2: replacements"}},
		"a remote base": {
			"bases: [https://example.com/more]",
			[]string{":2: a resource that is remote or missing; for all of it: kubectl"},
		},
	} {
		files := kustomized(map[string]string{
			"live/kustomization.yaml": "resources: [../base]\n" + c.fields,
			"live/seven.yaml":         web + "spec: {replicas: 7}}",
			"live/live.env":           "API_URL=http://api\nKEY=secret",
			"big/kustomization.yaml":  "kind: Component\nreplicas: [{name: web, count: 8}]",
		})
		t.Run(name, func(t *testing.T) { checkFolder(t, files, "live", c.want...) })
	}
}

func TestOverlays(t *testing.T) {
	files := kustomized(map[string]string{
		"overlays/dev/kustomization.yaml":  "resources: [../../base]\nreplicas: [{name: api, count: 3}]",
		"overlays/live/kustomization.yaml": "resources: [../../base]\nreplicas: [{name: api, count: 9}]",
	})
	checkFolder(t, files, "", "replicas: 3", "overlays/live: another overlay of the same base", "!defined again")
	checkFolder(t, files, "overlays/live/kustomization.yaml", "replicas: 9")
}

// No kustomization crashes the importer.
func FuzzKustomization(f *testing.F) {
	f.Add("resources: [base]\nnameSuffix: -a\npatches: [{target: {kind: .*}, patch: '[{op: add, path: /spec/a/-, value: 1}]'}]")
	f.Add("resources: [base]\npatches: [{target: {labelSelector: '!a'}, patch: '{spec: {ports: [{$patch: replace}]}}'}]")
	f.Fuzz(func(t *testing.T, text string) {
		files := map[string][]byte{"app/kustomization.yaml": []byte(text)}
		for name, text := range kustomized(nil) {
			files["app/"+name] = []byte(text)
		}
		if draft, err := Texts(nil, files); err == nil && draft != nil && !isYAML(draft) {
			t.Errorf("the draft is no YAML:\n%s", draft)
		}
	})
}
