package deploy

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/internal/base/inputs"
	"github.com/orrery-sim/orrery/scenarios"
)

func TestInputs(t *testing.T) {
	files := map[string]string{
		"compose.yaml": `include: [sub/compose.yaml]
services:
  api:
    extends: {file: base.yml, service: any}
    env_file: [api.env, {path: optional.env, required: false}]
    volumes: ["./mounted:/m", "./absent:/a"]`,
		"base.yml": "services: {any: {build: app}}", "api.env": "", "mounted/deep/a": "", "server.conf": "a",
		"app/Dockerfile":   "FROM scratch\nCOPY static/*.css /\nCMD [\"app\"]",
		"sub/compose.yaml": "services: {db: {image: postgres, environment: [POSTGRES_PASSWORD], volumes: ['./a.sql:/a.sql']}}",
		"sub/.env":         "POSTGRES_PASSWORD=x", "sub/a.sql": "",
	}
	inProject(t, files)
	identity := func() string {
		d, _, problems := read("x.yaml", "compose: .\nprograms: {api: {files: {/etc/a: ./server.conf}}}")
		if problems != "" {
			t.Fatal(problems)
		}
		s := &scenarios.System{}
		d.Installed = nil // they are not prepared
		d.IdentifyInstalled(s)
		return s.Code
	}
	var before string
	noted := inputs.Record(func() { before = identity() })
	want := strings.Fields(".env compose.override.yaml optional.env absent mounted/deep app/static")
	for name := range files {
		want = append(want, name)
	}
	for _, name := range want {
		if !noted.Has(name) {
			t.Errorf("%s is not an input", name)
		}
	}
	if err := os.WriteFile("app/Dockerfile", []byte(files["app/Dockerfile"]+"\nRUN make"), 0o600); err != nil {
		t.Fatal(err)
	}
	if identity() == before {
		t.Error("another Dockerfile has the same identity")
	}
}

func TestInputsOutside(t *testing.T) {
	for _, c := range []struct{ compose, want string }{
		{"services: {api: {build: app, env_file: ../a.env}}", "../a.env"},
		{"services: {api: {build: app, env_file: TOP/a.env}}", "../a.env"},
		{"services: {api: {build: app, env_file: link.env}}", "../a.env"},
		{"services: {api: {extends: {file: ../a.yaml, service: b}}}", "../a.yaml"},
		{"include: [../a.yaml]", "../a.yaml"},
		{"services: {api: {build: ../app}}", "../app"},
		{"services: {api: {build: app}}", ""},
	} {
		inProject(t, map[string]string{
			"a.env": "A=b", "a.yaml": "services: {b: {build: project/app}}", "project/go.mod": "", "project/app/main.go": "package main",
		})
		top, err := os.Getwd()
		if err != nil {
			t.Fatal(err)
		}
		t.Chdir("project")
		if err := os.Symlink("../a.env", "link.env"); err != nil {
			t.Skip(err)
		}
		if err := os.WriteFile("compose.yaml", []byte(strings.Replace(c.compose, "TOP", filepath.ToSlash(top), 1)), 0o600); err != nil {
			t.Fatal(err)
		}
		d, _, problems := read("x.yaml", "compose: compose.yaml")
		if _, got, _ := strings.Cut(strings.Join(d.Notes, ""), "outside of the repository: "); got != c.want || problems != "" {
			t.Errorf("%s: the notes are %q, expected %q\n%s", c.compose, d.Notes, c.want, problems)
		}
	}
}

func TestErrorsShowNoValues(t *testing.T) {
	for _, c := range []struct{ service, variables string }{
		{"ports: ['${TOKEN}']", "TOKEN=not-for-others"},
		{"scale: '${TOKEN}'", "TOKEN=not-for-others"},
		{"scale: 1", "TOKEN='not-for-others"},
	} {
		inProject(t, map[string]string{"compose.yaml": "services: {api: {build: app, " + c.service + "}}", ".env": c.variables})
		if _, _, problems := read("x.yaml", "compose: ."); problems == "" || strings.Contains(problems, "not-for") {
			t.Errorf("%s: %q", c.service, problems)
		}
	}
}
