package wasm

import (
	"os"
	"path/filepath"
	"testing"
)

// A stored program is out of date after any change that could give another program, and after no other.
func TestStoredInputs(t *testing.T) {
	dir := t.TempDir()
	put := func(name, text string) {
		if err := write(filepath.Join(dir, filepath.FromSlash(name)), []byte(text)); err != nil {
			t.Fatal(err)
		}
	}
	put("app/go.mod", "module app\ngo 1.26\nrequire (\nlib v1.0.0\nother v1.0.0\n)\nreplace lib => ../lib\nreplace other => ../other\n")
	put("app/main.go", "package main\nimport _ \"lib\"\nfunc main() {}\n")
	put("lib/go.mod", "module lib\ngo 1.26\n")
	put("lib/lib.go", "package lib\nimport \"embed\"\n//go:embed pages\nvar pages embed.FS\n")
	put("lib/pages/a/index.html", "a")
	put("other/go.mod", "module other\ngo 1.26\n")
	b, _, err := newBuild(filepath.Join(dir, "app"), "app", nil)
	if err != nil {
		t.Fatal(err)
	}
	packages, err := b.list(".")
	if err != nil {
		t.Fatal(err)
	}
	s := stored{code: []byte("\x00asm\n")}
	if s.Inputs, err = b.inputsOf(packages); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(dir, "stored")
	for _, c := range []struct {
		name    string
		changes bool
	}{
		{"app/main.go", true}, {"app/more.go", true}, {"app/go.mod", true}, {"app/go.sum", true}, {"app/vendor/modules.txt", true},
		{"lib/lib.go", true}, {"lib/pages/a/index.html", true}, {"lib/pages/a/new.html", true}, {"other/go.mod", true},
		{"app/main_test.go", false}, {"app/run.html", false}, {"app/unused/x.go", false},
	} {
		s.InputsDigest = s.Inputs.digest()
		if err := s.write(file); err != nil {
			t.Fatal(err)
		}
		put(c.name, "b")
		if _, isCurrent := readStored(file); isCurrent == c.changes {
			t.Errorf("after a change of %s, the program is current: %v", c.name, isCurrent)
		}
	}
	whole, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	put("stored", string(whole[:len(whole)-1]))
	if _, isCurrent := readStored(file); isCurrent {
		t.Error("a truncated program is current")
	}
}
