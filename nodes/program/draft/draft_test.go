package draft

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	_ "github.com/orrery-sim/orrery/nodes/systest" // for its flag -systest.seeds
)

// Each source leads to fields of the draft.
func TestScenario(t *testing.T) {
	for _, c := range []struct{ name, source, want string }{
		{"routes with methods", `
import "example.com/shop/api"
var peers = flag.String("peers", "", "addresses of the others")
var id = flag.Int("id", 1, "number of this server")
func main() {
	http.HandleFunc("GET /ready", nil)
	http.HandleFunc("GET /items/{name}", nil)
	http.HandleFunc("POST /items/{name}", nil)
	http.ListenAndServe(":7000", nil)
	os.Getenv("LEVEL")
}`, `scenario: server
format: 1
program: ./server
replicas: 3
args: [-peers, "{all:7000}", -id, "{number}"]
# env: {LEVEL: "", PORT: ""}
restart: on-failure
ready: GET :7000/ready
http:
  read: GET :7000/items/{key}
  write: POST :7000/items/{key} {value}
`},
		{"routes of a router", `
func main() { r.Get("/kv/:key", nil); r.Put("/kv/:key", nil); r.Run("localhost:81") }`, `
replicas: 1
restart: on-failure
http:
  read: GET :81/kv/{key}
  write: PUT :81/kv/{key} {value}
`},
		{"one route", `
func main() { http.Handle("/hello", nil) }`, `
http:
  get: GET :8080/hello
  post: POST :8080/hello
`},
		{"Maelstrom", `
import _ "github.com/jepsen-io/maelstrom/demo/go"
type body struct { Delta int ` + "`json:\"delta\"`" + ` }
func main() { n.Handle("read", nil); n.Handle("add", nil); ask("cas") }`, `
maelstrom: g-counter
replicas: 3
storm: {dense: true, budget: {down: all}, families: [partition]}
`},
	} {
		t.Chdir(t.TempDir())
		for name, text := range map[string]string{
			"go.mod":         "module example.com/shop\n",
			"api/api.go":     "package api\nvar port = os.Getenv(\"PORT\")\n",
			"server/main.go": "package main\n" + c.source,
		} {
			if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		text, err := Scenario("server")
		if err != nil {
			t.Errorf("%s: %v", c.name, err)
		}
		var got strings.Builder
		for line := range strings.Lines(string(text)) {
			field, _, _ := strings.Cut(line, "  #") // comments stand two spaces away
			got.WriteString(strings.TrimRight(field, " \n") + "\n")
		}
		if !strings.Contains(got.String(), c.want) {
			t.Errorf("%s: the draft is\n%s\nwant\n%s", c.name, got.String(), c.want)
		}
	}
	if text, err := Scenario(t.TempDir()); text != nil || err != nil {
		t.Errorf("an empty folder gives %q, %v", text, err)
	}
}
