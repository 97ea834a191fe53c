package importer

import (
	"strings"
	"testing"
)

func TestCompose(t *testing.T) {
	const db = "\n  db: {image: postgres, ports: ['5432:5432']}"
	for name, c := range map[string]struct {
		files map[string]string
		path  string
		want  []string
	}{
		"variables, env_file and profiles": {
			map[string]string{
				".env": "\ufeffCOPIES=\"3\"\r\nCOMPOSE_PROFILES=full # all\r\n", "web.env": "DB_HOST=db\nKEY=secret",
				"compose.yaml": `services:
  web: {image: x, env_file: [web.env, gone.env], cpus: "1.5", deploy: {replicas: "${COPIES}"}, volumes: ["${DATA}:/data"]}
  db: {image: postgres, profiles: [full], environment: {PASSWORD: "${PASSWORD:?set it}"}}
  seed: {image: x, profiles: [other]}`,
			}, "compose.yaml",
			[]string{"Calls: web -> db.", "replicas: 3", "compose.yaml:2: the variables of gone.env", "compose.yaml:2: volumes",
				"compose.yaml:4: seed: it starts only with COMPOSE_PROFILES=other", "count as empty: PASSWORD", "cpu-limit: 1500m"},
		},
		"an override, and another file": {
			map[string]string{
				"compose.yaml": "services:\n  web: {image: x, scale: 2}" + db, "compose.live.yaml": "services: {web: {scale: 9}}",
				"compose.override.yaml": "services:\n  web:\n    scale: 4\n    command: [web, --db, 'db:5432']\n    mem_limit: 1g",
			}, "",
			[]string{"replicas: 4", "web -> db", "compose.override.yaml:5: mem_limit", "compose.live.yaml:1: another Compose file", "!db.read: "},
		},
		"include, extends and other names": {
			map[string]string{
				"compose.yaml":    "include: [data/stores.yml]\nservices:\n  web: {extends: {file: base.yml, service: any}}",
				"base.yml":        "services: {any: {image: x, restart: always, environment: [DB_HOST=main_db]}}",
				"data/stores.yml": "services: {db: {image: postgres, container_name: main_db}}",
			}, "compose.yaml",
			[]string{"Calls: web -> db.", "compose.yaml:3: restart", "!extends"},
		},
		"a migration": {
			map[string]string{"compose.yaml": `services:
  migrate: {image: x, depends_on: [db]}
  web: {image: x, depends_on: {migrate: {condition: service_completed_successfully}}}` + db}, "",
			[]string{"compose.yaml:2: migrate: it ends before others start", "stores, which no file names: db", "No call was found"},
		},
		"a load generator": {
			map[string]string{"compose.yaml": `services:
  load: {image: x, environment: [A_HOST=flags, B_HOST=hotels, USERS=5]}
  flags: {image: x}
  hotels: {image: example/hotel-collector, links: ['db:main']}` + db}, "",
			[]string{"hotels.serve: 5 users", "hotels -> db"},
		},
		"the first version": {map[string]string{"a.yml": "web: {build: ., links: [db]}\ndb: {image: redis}"}, "a.yml", []string{"web -> db"}},
		"an include that loops": {
			map[string]string{"compose.yaml": "include: [b.yaml]\nservices: {a: {image: x}}", "b.yaml": "include: [compose.yaml]"},
			"compose.yaml", []string{"compose.yaml:1: include cycle"},
		},
		"a wrong field": {
			map[string]string{"compose.yaml": "services:\n  a:\n    image: x\n    ports: 80"}, "compose.yaml",
			[]string{"compose.yaml:4: services.a.ports must be"},
		},
		"a wrong variable": {
			map[string]string{"compose.yaml": "services:\n  a:\n    image: x\n    environment: {KEY: 'secret${'}"}, "compose.yaml",
			[]string{"compose.yaml:4: ", "hint: write $$"},
		},
	} {
		t.Run(name, func(t *testing.T) { checkFolder(t, c.files, c.path, c.want...) })
	}
}

// A page hands over files, and the importer opens no others.
func TestComposeInMemory(t *testing.T) {
	draft, err := Texts(nil, map[string][]byte{
		".env":    []byte("COPIES=3"),
		"web.env": []byte("DB_HOST=db"),
		"compose.yaml": []byte(`include: [testdata/compose.yaml]
services:
  shop: {image: x, scale: $COPIES, env_file: web.env, extends: {file: testdata/compose.yaml, service: web}}
  db: {image: redis}`),
	})
	for _, want := range []string{"Calls: shop -> db.\n", "replicas: 3", "compose.yaml:1: include", "compose.yaml:3: extends"} {
		if !strings.Contains(string(draft), want) {
			t.Errorf("%v: expected %q in\n%s", err, want, draft)
		}
	}
}
