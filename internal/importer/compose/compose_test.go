package compose

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

const mainFile = "package main\n"

// project writes files into the folder app of a new folder, and makes that the current one.
func project(t testing.TB, files map[string]string) {
	t.Helper()
	top, tree := t.TempDir(), fstest.MapFS{"app/go.mod": {}, "outside": {Data: []byte("secret")}}
	for name, text := range files {
		tree["app/"+name] = &fstest.MapFile{Data: []byte(text)}
	}
	if err := os.CopyFS(top, tree); err != nil {
		t.Fatal(err)
	}
	t.Chdir(filepath.Join(top, "app"))
}

func load(t *testing.T, paths ...string) map[string]*Service {
	t.Helper()
	p, err := Load(paths...)
	if err != nil {
		t.Fatal(err)
	}
	byName := map[string]*Service{"unset": {Args: p.Unset}}
	for _, s := range p.Services {
		byName[s.Name] = s
	}
	return byName
}

// summary says what a service would run.
func summary(t *testing.T, s *Service) string {
	here, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	if s.ArgsErr != nil || s.Problem != nil {
		return fmt.Sprint(s.ArgsErr, s.Problem)
	}
	pkg := "." + filepath.ToSlash(strings.TrimPrefix(s.Package, here))
	return fmt.Sprint(pkg, " ", s.Tags, s.Args, " in ", s.Folder, " ", slices.Sorted(maps.Keys(s.Files)), s.Env)
}

func TestDockerfiles(t *testing.T) {
	for _, c := range []struct{ dockerfile, service, want string }{
		{`FROM golang:1.26 AS build
			WORKDIR /src
			# RUN go build ./cmd/worker
			COPY . .
			RUN --mount=type=cache,target=/cache CGO_ENABLED=0 go build -ldflags "-X main.v=$(git describe)" \
				-tags netgo,osusergo -o /out/api ./cmd/api && go build -o /out/worker ./cmd/worker
			FROM alpine
			WORKDIR /app
			ENV MODE=prod GREETING="hello world"
			COPY --from=build /out/ .
			COPY --from=build /src/migrations ./migrations/
			COPY --from=build /src/config/*.yml config/
			COPY config/a.yml /etc/renamed.yml
			CMD ["./api", "-v"]`, "",
			"./cmd/api [netgo osusergo] [-v] in /app [/app/config/a.yml /app/migrations/1.sql /etc/renamed.yml] " +
				"map[GREETING:hello world MODE:prod]"},
		{"FROM golang\nCOPY . .\nRUN go build ./cmd/api; go install ./cmd/worker\nCMD api", "command: worker -n 2",
			"./cmd/worker [] [-n 2] in /go [/go/config/a.yml /go/migrations/1.sql] map[]"},
		{"ARG NAME=api\nFROM scratch\nARG NAME\nCOPY cmd/${NAME} /s\nRUN cd /s && go build -o /x main.go\nENTRYPOINT [\"/x\"]\nCMD [\"serve\"]",
			"environment: {A: b}", "./cmd/api [] [serve] in  [] map[A:b]"},
		{"FROM scratch\nENV PORT 80\nRUN make\nCMD exec /bin/worker -port $PORT", "", "./cmd/worker [] [-port 80] in  [] map[PORT:80]"},
		{"FROM scratch\nCMD [\"go\", \"run\", \"./cmd/worker\", \"-x\"]", "", "./cmd/worker [] [-x] in  [] map[]"},
		{"FROM scratch\nENTRYPOINT [\"old\"]\nCMD [\"dropped\"]", "entrypoint: [api]", "./cmd/api [] [] in  [] map[]"},
		{"FROM scratch\nCMD [\"server\"]", "", "several main packages, and none is called server"},
		{"FROM scratch\nENTRYPOINT [\"./start.sh\"]", "", "it starts with a shell script"},
		{"FROM scratch\nCMD migrate up && api", "", "it starts with a shell script"},
		{"FROM node:22\nCMD [\"npm\", \"start\"]", "", "it is not a Go program"},
		{"RUN true", "", "has no FROM"},
	} {
		project(t, map[string]string{
			"compose.yaml": "services:\n  s:\n    build: .\n    " + c.service, "Dockerfile": c.dockerfile,
			"cmd/api/main.go": mainFile, "cmd/worker/main.go": mainFile, "migrations/1.sql": "", "config/a.yml": "",
			"README.md": "", "saved.yaml": "scenario: saved", ".git/config": "",
		})
		if got := summary(t, load(t, "compose.yaml")["s"]); !strings.Contains(got, c.want) {
			t.Errorf("%s\ngot  %s\nwant %s", c.dockerfile, got, c.want)
		}
	}
}

func TestIgnoredBuildOptionsAreNamed(t *testing.T) {
	for build, want := range map[string]string{
		`RUN GOFLAGS=-trimpath go build -ldflags "-s -w" .`: "[]",
		`RUN go build -ldflags "-s -X main.mode=fast" .`:    "[the values of -ldflags -X]",
		"RUN go build -modfile live.mod -overlay o.json .":  "[-modfile -overlay]",
		"RUN GOFLAGS=-tags=live go build .":                 "[the GOFLAGS of its Dockerfile]",
		"ENV GOFLAGS=-tags=live\nRUN go build .":            "[the GOFLAGS of its Dockerfile]",
	} {
		project(t, map[string]string{
			"compose.yaml": "services:\n  s: {build: .}\n  idle: {build: ., scale: 0}", "main.go": mainFile,
			"Dockerfile": "FROM golang\nCOPY . .\n" + build + "\nCMD [\"app\"]",
		})
		p, err := Load("compose.yaml")
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(p.Services[0].LeftOut); got != want || !slices.Contains(p.Notes, "idle does not run: it has no replicas") {
			t.Errorf("%s leaves out %s, expected %s; notes: %q", build, got, want, p.Notes)
		}
	}
}

func TestServices(t *testing.T) {
	t.Setenv("FROM_SHELL", "must not count")
	project(t, map[string]string{
		"api/main.go": mainFile, ".env": "PASSWORD=swordfish\n", "api.env": "A=file\nB=file\n", "init/1.sql": "SELECT 1", "data/PG_VERSION": "",
		"test.yaml": "services: {api: {environment: {B: second}}}", "other.env": "PASSWORD=other",
		"compose.yaml": `version: "3"
services:
  api:
    build: api
    env_file: api.env
    environment: {B: "${PASSWORD}", C: "${FROM_SHELL}", D: "${NONE:-d}", FROM_SHELL: }
    deploy: {replicas: 2, restart_policy: {condition: on-failure, delay: 3s}}
    ports: ["80:8080"]
    links: ["db:database"]
    secrets: [password]
    configs: [{source: inline, target: /etc/a.conf}]
    depends_on: {db: {condition: service_healthy}}
  db:
    image: docker.io/library/postgres:16.2-alpine
    container_name: pg
    networks: {default: {aliases: [primary]}}
    volumes: ["./init:/docker-entrypoint-initdb.d:ro", "./data:/var/lib/postgresql/data", "../outside:/a", "./link:/b", "./none:/c"]
  debug: {image: busybox, profiles: [debug]}
  off: {image: busybox, scale: 0}
secrets: {password: {environment: PASSWORD}}
configs: {inline: {content: "a = 1"}}
`})
	if err := os.Symlink("../outside", "link"); err != nil {
		t.Skip(err)
	}
	all, second := load(t, "compose.yaml"), load(t, "compose.yaml", "test.yaml", "other.env")
	api, db := all["api"], all["db"]
	for _, c := range [][2]any{
		{slices.Sorted(maps.Keys(all)), "[api db unset]"},
		{all["unset"].Args, "[FROM_SHELL]"},
		{api.Env, "map[A:file B:swordfish C: D:d]"},
		{api.Files, "map[/etc/a.conf:a = 1 /run/secrets/password:swordfish]"},
		{[]any{api.Place, api.Replicas, api.Ports, api.After}, "[compose.yaml:3 2 [8080] map[db:service_healthy]]"},
		{[]any{api.RestartOnSuccess, api.RestartOnFailure, api.RestartAfter}, "[false true 3s]"},
		{[]any{db.IsPostgres(), db.IsRedis(), db.Version(), db.Hosts}, "[true false 16.2 [database pg primary]]"},
		{db.Files, "map[/docker-entrypoint-initdb.d/1.sql:SELECT 1]"},
		{len(db.LeftOut), "3"},
		{[]string{second["api"].Env["B"], second["api"].Files["/run/secrets/password"]}, "[second other]"},
	} {
		if got := fmt.Sprint(c[0]); got != c[1] {
			t.Errorf("got %s, want %s", got, c[1])
		}
	}
}

func TestBadFiles(t *testing.T) {
	for text, want := range map[string]string{
		"services: {a: {image: x, enviroment: {}}}":                                  "enviroment",
		"services: {a: {image: x, depends_on: [b]}}":                                 `undefined service "b"`,
		"services: {a: {image: '${IMAGE:?set it}'}}":                                 "set it",
		"services:\n\ta: 1":                                                          "compose.yaml:2:",
		"services: {a: {image: x, secrets: [s]}}\nsecrets: {s: {external: true}}":    "compose.yaml:1: a: s is external",
		"services: {a: {image: x, depends_on: [b]}, b: {image: x, depends_on: [a]}}": "cycle",
		"": "compose.yaml",
	} {
		project(t, map[string]string{"compose.yaml": text})
		if _, err := Load("compose.yaml"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", text, err, want)
		}
	}
}

func FuzzDockerfile(f *testing.F) {
	f.Add("ARG A=1\nFROM golang AS b\nENV A B\nWORKDIR x\nCOPY --from=0 a b/\nRUN go build -o \nFROM b\nADD [\"a\"]\nCMD sh -c ''")
	project(f, map[string]string{"main.go": mainFile})
	context, err := os.Getwd()
	if err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, text string) {
		d := &dockerfile{context: context}
		s, err := d.read(text, "")
		if err != nil {
			return
		}
		_, _ = withoutShell(slices.Concat(s.entrypoint, s.command), s.env, new(allowance)) // it must not panic
		for _, m := range s.copies {
			if !strings.HasPrefix(m.from, context) {
				t.Errorf("it copies %s, which is outside of the context", m.from)
			}
		}
	})
}
