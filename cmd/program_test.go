package cmd

import (
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"
)

// TestPackageArgument starts programs with go run from several folders.
func TestPackageArgument(t *testing.T) {
	root := t.TempDir()
	inside := filepath.Join(root, "cmd", "lock")
	if err := os.MkdirAll(inside, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(root, "go.mod"), []byte("// mine\nmodule example.com/mine\n\ngo 1.26\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	const mine, orrery = "example.com/mine", "github.com/orrery-sim/orrery"
	for _, c := range []struct{ pkg, module, version, dir, want string }{
		{mine, mine, "(devel)", root, "."},
		{mine, mine, "(devel)", inside, "../.."},
		{mine + "/cmd/lock", mine, "(devel)", root, "./cmd/lock"},
		{mine + "/cmd/lock", mine, "(devel)", inside, "."},
		{"command-line-arguments", "", "", root, "."},
		{orrery + "/cmd/orrery", orrery, "v1.2.0", root, orrery + "/cmd/orrery"},
		{orrery + "/cmd/orrery", orrery, "v1.2.0", t.TempDir(), orrery + "/cmd/orrery@v1.2.0"},
	} {
		info := &debug.BuildInfo{Path: c.pkg, Main: debug.Module{Path: c.module, Version: c.version}}
		if got := packageArgument(info, c.dir); got != c.want {
			t.Errorf("%s in %s: %q, expected %q", c.pkg, c.dir, got, c.want)
		}
	}
}

func TestIsTemporary(t *testing.T) {
	const hash = "d3b9ede9a2176631ac6e9c1ba2120a22c51f00ebfd8716f59e2651d053a50b63"
	for path, want := range map[string]bool{
		"/tmp/go-build2672612279/b001/exe/orrery":     true,
		"/opt/.cache/go-build/d3/" + hash + "-d/lock": true,
		"/opt/cache/d3/" + hash + "-d/lock":           true,
		"/usr/local/bin/orrery":                       false,
		"/opt/go/bin/orrery":                          false,
	} {
		if got := isTemporary(path); got != want {
			t.Errorf("%s: %v", path, got)
		}
	}
}

// TestRenamed checks that help and hints name the program as it was started.
func TestRenamed(t *testing.T) {
	for _, name := range []string{"go run .", "go run ./cmd/orrery", "$x/lock"} {
		p := program{systems: installed.systems, name: name}
		for _, line := range []string{"run", "rnu", "sweep --help", "explain zebra", "trace echo/calm --why x", "run echo/calm --until 1s"} {
			text := prints(p, shellWords(line))
			if rest := strings.ReplaceAll(text, name+" ", ""); rest == text || strings.Contains(rest, "orrery ") {
				t.Errorf("%s %s prints\n%s", name, line, text)
			}
		}
	}
}
