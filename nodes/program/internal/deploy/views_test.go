package deploy

import (
	"cmp"
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/importer"
)

// inProject makes a new folder with some files the current one. It has a Go program in the folder app.
func inProject(t *testing.T, files map[string]string) {
	t.Helper()
	t.Chdir(t.TempDir())
	tree := fstest.MapFS{"app/main.go": {Data: []byte("package main")}}
	for name, text := range files {
		tree[name] = &fstest.MapFile{Data: []byte(text)}
	}
	if err := os.CopyFS(".", tree); err != nil {
		t.Fatal(err)
	}
}

// The expected services are those that the package cli of compose-go selects.
func TestModelAndRealRunAgree(t *testing.T) {
	const (
		api      = "services:\n  api: {build: ./app}\n"
		profiled = api + "  worker: {build: ./app, profiles: [full]}\n  seed: {build: ./app, profiles: [other]}"
		three    = "services: {api: {scale: 3}}"
	)
	type files = map[string]string
	for name, c := range map[string]struct {
		files             files
		path, shell, want string
		note              string // of both
	}{
		"no profile": {files: files{"compose.yaml": profiled}, want: "map[api:1]", note: "only with COMPOSE_PROFILES=full"},
		"a profile in .env": {
			files: files{"compose.yaml": profiled, ".env": "COMPOSE_PROFILES=full"}, path: "compose.yaml", want: "map[api:1 worker:1]",
		},
		"all profiles": {files: files{"compose.yaml": profiled, ".env": "COMPOSE_PROFILES=*"}, want: "map[api:1 seed:1 worker:1]"},
		"a profile of the shell": {
			files: files{"compose.yaml": profiled, ".env": "COMPOSE_PROFILES=full"}, shell: "COMPOSE_PROFILES=other",
			want: "map[api:1 seed:1]", note: "COMPOSE_PROFILES=other comes from your shell",
		},
		"another variable of the shell": {
			files: files{"compose.yaml": "services: {api: {build: ./app, scale: '${COPIES:-2}'}}"}, shell: "COPIES=5",
			want: "map[api:2]", note: "do not count here, only those of .env: COPIES",
		},
		"an override": {files: files{"compose.yaml": api, "docker-compose.override.yml": three}, want: "map[api:3]"},
		"an override of a named file": {
			files: files{"compose.yaml": api, "compose.override.yaml": three}, path: "compose.yaml",
			want: "map[api:1]", note: "compose.override.yaml is not read",
		},
		"an empty override": {files: files{"compose.yaml": api, "compose.override.yaml": "# nothing"}, want: "map[api:1]"},
		"an override that resets": {
			files: files{"compose.yaml": profiled, "compose.override.yaml": "services: {seed: {profiles: !reset []}, api: !reset null}"},
			want:  "map[seed:1]",
		},
		"two main files": {
			files: files{"docker-compose.yaml": api, "docker-compose.yml": "services: {web: {build: ./app}}"}, want: "map[web:1]",
		},
		"COMPOSE_FILE": {
			files: files{"compose.yaml": api, "b.yaml": three, ".env": "COMPOSE_PATH_SEPARATOR=,\nCOMPOSE_FILE=compose.yaml,b.yaml"},
			want:  "map[api:3]",
		},
		"COMPOSE_FILE elsewhere": {
			files: files{"ops/a.yaml": "services: {api: {build: ../app, scale: $N}}", ".env": "N=2\nCOMPOSE_FILE=ops/a.yaml"}, want: "map[api:2]",
		},
		"another name":     {files: files{"stack.yml": api}, want: "map[api:1]"},
		"the first format": {files: files{"a.yml": "api: {build: ./app}\nweb: {build: ./app}"}, path: "a.yml", want: "map[api:1 web:1]"},
		"include and extends": {
			files: files{
				"compose.yaml":     "include: [sub/compose.yaml]\nservices: {api: {extends: {file: base.yml, service: any}}}",
				"base.yml":         "services: {any: {build: ./app, scale: 2}}",
				"sub/compose.yaml": "services: {web: {build: ../app, scale: $N}, idle: {build: ../app, scale: 0}}", "sub/.env": "N=4",
			},
			want: "map[api:2 web:4]",
		},
	} {
		t.Run(name, func(t *testing.T) {
			inProject(t, c.files)
			if variable, value, ok := strings.Cut(c.shell, "="); ok {
				t.Setenv(variable, value)
			}
			path := cmp.Or(c.path, ".")
			modelled, draft := replicasOfModel(t, path)
			d, _, problems := read("x.yaml", "compose: "+path)
			started := map[string]int{}
			for _, k := range d.Kinds {
				started[k.Name] = k.Replicas
			}
			if fmt.Sprint(modelled) != c.want || fmt.Sprint(started) != c.want || problems != "" {
				t.Errorf("the model has %v, and the real run %v, expected %s\n%s", modelled, started, c.want, problems)
			}
			if notes := strings.Join(d.Notes, "\n"); !strings.Contains(draft, c.note) || !strings.Contains(notes, c.note) {
				t.Errorf("expected %q in\n%s\nand in\n%s", c.note, draft, notes)
			}
		})
	}
}

func replicasOfModel(t *testing.T, path string) (replicas map[string]int, draft string) {
	t.Helper()
	text, err := importer.Files(path)
	if err != nil {
		t.Fatal(err)
	}
	var model struct {
		Services map[string]struct{ Replicas int }
	}
	if err := yaml.Unmarshal(text, &model); err != nil {
		t.Fatal(err)
	}
	replicas = map[string]int{}
	for name, s := range model.Services {
		replicas[name] = s.Replicas
	}
	return replicas, string(text)
}

func TestVariablesThatDouble(t *testing.T) {
	doubling := func(line string) (text string) {
		for i := range 40 {
			text += fmt.Sprintf(line+"\n", i+1, i)
		}
		return text
	}
	const service = "services: {api: {build: ./app%s}}"
	variables := "V0=ab\n" + doubling("V%d=${V%d}${V%[2]d}")
	for name, files := range map[string]map[string]string{
		".env":     {".env": variables, "compose.yaml": fmt.Sprintf(service, "")},
		"env_file": {"a.env": variables, "compose.yaml": fmt.Sprintf(service, ", env_file: a.env")},
		"include":  {"b/.env": variables, "b/a.yaml": "services: {}", "compose.yaml": "include: [b/a.yaml]\n" + fmt.Sprintf(service, "")},
		"one text": {
			".env": "V=" + strings.Repeat("v", 10000), "compose.yaml": fmt.Sprintf(service, ", command: "+strings.Repeat("$V", 20)),
		},
		"Dockerfile": {
			"app/Dockerfile": "FROM scratch\nENV V0=ab\n" + doubling("ENV V%d=$V%d$V%[2]d"), "compose.yaml": fmt.Sprintf(service, ""),
		},
	} {
		t.Run(name, func(t *testing.T) {
			const want = "more than the limit of 1 MiB"
			inProject(t, files)
			if _, _, problems := read("x.yaml", "compose: compose.yaml"); !strings.Contains(problems, want) {
				t.Errorf("the real run: %.200s", problems)
			}
			if _, err := importer.Files("compose.yaml"); name != "Dockerfile" && !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("the model: %.200v", err)
			}
		})
	}
}
