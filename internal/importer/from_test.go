package importer

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/dev/golden"
)

func TestDrafts(t *testing.T) {
	files, err := filepath.Glob("testdata/*")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		if strings.HasSuffix(file, ".golden") || strings.HasSuffix(file, ".env") {
			continue
		}
		text, err := Files(file)
		if err != nil || text == nil {
			t.Errorf("%s: %v", file, err)
			continue
		}
		golden.Check(t, string(text), file+".golden")
	}
}

// No text crashes the readers, and each draft is a valid scenario file as far as its YAML goes.
func FuzzFiles(f *testing.F) {
	files, _ := filepath.Glob("testdata/*")
	for _, file := range files {
		if text, err := os.ReadFile(file); err == nil && !strings.HasSuffix(file, ".golden") {
			f.Add(filepath.Ext(file), string(text))
		}
	}
	f.Fuzz(func(t *testing.T, ending, text string) {
		path := filepath.Join(t.TempDir(), "a.yaml")
		if ending == ".conf" {
			path = strings.TrimSuffix(path, ".yaml") + ending
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		draft, err := Files(path)
		if err == nil && !isYAML(draft) {
			t.Errorf("the draft is no YAML:\n%s", draft)
		}
	})
}

func TestBadFiles(t *testing.T) {
	dir := t.TempDir()
	for name, c := range map[string]struct{ text, want string }{
		"d.yaml": {"apiVersion: apps/v1\nkind: Deployment\nspec: {replicas: many}", ":3: many, expected a number"},
		"e.yaml": {"apiVersion: v1\nkind: ConfigMap", ""},
		"f.yaml": {"a: [", ":1:1: did not find expected node content"},
		"g.yaml": {"apiVersion: v1\nkind: Pod\n---\nkind:\n\t- a", ":5:1: a tab in the indentation, expected spaces"},
		"i.yaml": {"dynamic_resources: {}", "!no service is left: i.yaml:1: dynamic_resources"},
		"h.yaml": {"services: {a: {image: [b]}}", ":1: services.a.image must be a string"},
	} {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(c.text), 0o600); err != nil {
			t.Fatal(err)
		}
		text, err := Files(path)
		if text != nil || (err == nil) != (c.want == "") || err != nil && !strings.HasPrefix(err.Error(), path+c.want) && !strings.HasPrefix("!"+err.Error(), c.want) {
			t.Errorf("%s: %q, %v\nexpected %s%s", c.text, text, err, path, c.want)
		}
	}
}

func isYAML(text []byte) bool { return yaml.Unmarshal(text, &yaml.Node{}) == nil }
