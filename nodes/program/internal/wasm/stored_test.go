package wasm

import (
	"path/filepath"
	"testing"
)

// A stored program is out of date after any change that could give another program, and after no other.
func TestStoredInputs(t *testing.T) {
	dir := t.TempDir()
	put := func(name, text string) { writeFile(t, filepath.Join(dir, name), text) }
	put("app/go.mod", "module app\ngo 1.26\nrequire (\nlib v1.0.0\nother v1.0.0\n)\nreplace lib => ../lib\nreplace other => ../other\n")
	put("app/main.go", "package main\nimport _ \"lib\"\nfunc main() {}\n")
	put("lib/go.mod", "module lib\ngo 1.26\n")
	put("lib/lib.go", "package lib\nimport \"embed\"\n//go:embed pages\nvar pages embed.FS\n")
	put("lib/pages/a/index.html", "a")
	put("other/go.mod", "module other\ngo 1.26\n")
	b, err := newBuild(requestFor(t, filepath.Join(dir, "app")))
	if err != nil {
		t.Fatal(err)
	}
	packages, err := b.list(".")
	if err != nil {
		t.Fatal(err)
	}
	s := stored{}
	if s.Inputs, err = b.inputsOf(packages); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name    string
		changes bool
	}{
		{"app/main.go", true}, {"app/more.go", true}, {"app/go.mod", true}, {"app/go.sum", true}, {"app/vendor/modules.txt", true},
		{"lib/lib.go", true}, {"lib/pages/a/index.html", true}, {"lib/pages/a/new.html", true}, {"other/go.mod", true},
		{"app/main_test.go", false}, {"app/run.html", false}, {"app/unused/x.go", false},
	} {
		s.InputsDigest = s.Inputs.read().digest
		put(c.name, "b")
		if isCurrent := s.isCurrent(b.selected, nil); isCurrent == c.changes {
			t.Errorf("after a change of %s, the program is current: %v", c.name, isCurrent)
		}
	}
}
