package deploy

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

// composed reads the fields of a scenario beside a Compose file with the Go service api and some others.
func composed(t *testing.T, services, fields string) (*Deployment, string) {
	t.Helper()
	t.Chdir(t.TempDir())
	files := fstest.MapFS{}
	for name, text := range map[string]string{
		"compose.yaml": "services:\n  api: {build: api, ports: ['80'], environment: {A: '{x}', B: b}}\n  " + services,
		"api/main.go":  "package main", "web/Dockerfile": "FROM node", "init/2.sql": "two", "init/10.sql": "ten", "init/README": "",
		"init.sh": "", "redis.conf": "# comment\n\nmaxmemory  1mb\n",
	} {
		files[name] = &fstest.MapFile{Data: []byte(text)}
	}
	if err := os.CopyFS(".", files); err != nil {
		t.Fatal(err)
	}
	d, _, problems := read("x.yaml", "compose: compose.yaml\n"+fields)
	return d, problems
}

const database = "db: {image: postgres, environment: {POSTGRES_PASSWORD: x}"

func TestComposeMistakes(t *testing.T) {
	for _, c := range []struct{ services, fields, want string }{
		{"queue: {image: 'rabbitmq:3'}", "", "compose.yaml:3: queue: the image rabbitmq:3 cannot run here"},
		{"web: {build: web}", "", "web: it is not a Go program"},
		{"all: {build: api}", "", "the name all has a meaning of its own"},
		{"db: {image: postgres}", "", "POSTGRES_PASSWORD is empty"},
		{database + ", scale: 2}", "", "cannot connect to each other"},
		{database + ", command: psql}", "", `its command has "psql"`},
		{database + ", volumes: ['./init.sh:/docker-entrypoint-initdb.d/a.sh']}", "", "a.sh needs another program"},
		{database + ", volumes: ['./none:/docker-entrypoint-initdb.d']}", "", "there is no none"},
		{database + "}", "programs: {db: {env: {A: b}}}", "db is an installed server"},
		{database + "}", "always: {a: {bd: SELECT 1}}", `unknown field of a promise "bd"`},
		{database + "}", "always: {a: {db: SELECT 1, rows: -1}}", "rows: expected the number"},
		{"cache: {image: redis, command: redis-server /etc/redis.conf}", "", "expected a mounted file"},
		{"cache: {image: redis}", "finally: {a: SELECT 1}", "SQL needs PostgreSQL"},
		{"", "programs: {apo: none}", `starts no service "apo", did you mean "api"?`},
		{"", "programs: {api: none}", "no service of the Compose file is a Go program"},
		{"api1: {build: api}", "programs: {api: {replicas: 2}}", "two machines would have the name api1"},
		{"", "env: {A: b}", "with the field compose, this belongs to a service"},
	} {
		if _, problems := composed(t, c.services, c.fields); !strings.Contains(problems, c.want) || strings.Count(problems, "hint:") > 1 {
			t.Errorf("%s %s\ngot  %s\nwant %s", c.services, c.fields, problems, c.want)
		}
	}
}

func TestCompose(t *testing.T) {
	d, problems := composed(t, `db:
    image: postgres:16
    command: postgres -c max_connections=20 -cwork_mem=1MB --port=6000
    environment: {POSTGRES_USER: u, POSTGRES_PASSWORD: p}
    volumes: ["./init:/docker-entrypoint-initdb.d"]
  cache: {image: "redis:7.2", command: [redis-server, /r.conf, --save, "", --requirepass, a b], volumes: ["./redis.conf:/r.conf"]}
  jaeger: {image: jaegertracing/all-in-one}
  queue: {image: apache/kafka}
  web: {build: web}`, `programs: {api: {env: {B: "{name}"}, args: [-v]}, web: none, queue: {program: ./kafka}, extra: {program: ./extra}}
always: {No stock is negative!: "SELECT 1;"}`)
	if problems != "" {
		t.Fatal(problems)
	}
	api := d.kind("api")
	for _, c := range [][2]any{
		{d.kindNames(), "[api queue extra]"},
		{[]any{api.Program.Path, api.Args, api.Env, d.Front}, "[./api [-v] [{A [{x}] true true} {B [{name}] false false}] [api]]"},
		{d.Installed[0].Spec, `{Redis 7.2 [{maxmemory 1mb} {save ""} {requirepass "a b"}]    []}`},
		{d.Installed[1].Spec, "{PostgreSQL 16 [{max_connections 20} {work_mem 1MB} {port 6000}] u p u [{10.sql ten} {2.sql two}]}"},
		{strings.Join(d.Notes, "; "), "jaeger does not run; queue runs ./kafka in place of the image apache/kafka; web does not run"},
		{[]string{d.Promises[0].Check, d.Promises[0].Server, d.Promises[0].SQL}, "[no-stock-is-negative db SELECT 1]"},
	} {
		if got := fmt.Sprint(c[0]); got != c[1] {
			t.Errorf("got  %s\nwant %s", got, c[1])
		}
	}
}
