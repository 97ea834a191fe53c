package former_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/internal/dev/effort"
)

// TestCodeOfUsers runs the Go code that 89b856e gave its users in another module: the example of
// its chapter 10, the output of orrery new, and two tests that its player saved. The folder 35ea562 has the
// output of orrery new and a saved test of that release.
func TestCodeOfUsers(t *testing.T) {
	if !effort.All() {
		t.Skip("it links several programs: only with ORRERY_TESTS=all")
	}
	const ours = "github.com/orrery-sim/orrery"
	dir, root := t.TempDir(), must(filepath.Abs("../../.."))
	if err := os.CopyFS(dir, os.DirFS("testdata")); err != nil {
		t.Fatal(err)
	}
	read := func(name string) string { return string(must(os.ReadFile(filepath.Join(root, name)))) }
	module := strings.Replace(read("go.mod"), ours, "example.com/user", 1) +
		"\nrequire " + ours + " v0.0.0\nreplace " + ours + " => " + root + "\n"
	for name, text := range map[string]string{"go.mod": module, "go.sum": read("go.sum")} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	test := func(args ...string) ([]byte, error) {
		c := exec.Command("go", append([]string{"test", "-vet=off"}, args...)...)
		c.Dir, c.Env = dir, append(os.Environ(), "GOPROXY=off")
		return c.CombinedOutput()
	}
	if out, err := test("./35ea562/..."); err != nil {
		t.Errorf("%v:\n%s", err, out)
	}
	if out, err := test("-skip=Example", "./counter", "./mine"); err != nil {
		t.Errorf("%v:\n%s", err, out)
	}

	// Since 35ea562, a power loss resets the next call. The example needs the line that docs/project/upgrading.md gives.
	example := filepath.Join(dir, "mine/mine_test.go")
	mended := strings.Replace(string(must(os.ReadFile(example))), "server.Restart()", "server.Kill(); server.Restart()", 1)
	if err := os.WriteFile(example, []byte(mended), 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := test("-run=Example", "./mine"); err != nil {
		t.Errorf("%v:\n%s", err, out)
	}

	// A saved test checks the outcome, and only then a hash. All hashes moved with 35ea562.
	out, _ := test("./played")
	if moved := regexp.MustCompile(`hash \w{16}, expected \w{16}: another run`).FindAll(out, -1); len(moved) != 2 {
		t.Errorf("the saved tests fail before they compare their hashes:\n%s", out)
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
