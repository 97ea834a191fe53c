package serve

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// A draft builds in a module without dependencies, and speaks the protocol before anybody has filled it in.
func TestDraftRuns(t *testing.T) {
	if testing.Short() {
		t.Skip("it runs the Go compiler")
	}
	dir := filepath.Join(t.TempDir(), "client")
	if err := Draft(dir); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "go.mod"), []byte("module example.com/client\n\ngo 1.21\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	c := exec.Command("go", "run", ".", "n1:1")
	c.Dir, c.Stdin = dir, strings.NewReader(`{"id":7,"f":"write","key":"k0","value":1,"timeout":1000000000}`+"\n")
	out, err := c.Output()
	const want = `{"type":"ready"}` + "\n" + `{"error":"not done: the client does not know write yet","id":7,"type":"fail"}` + "\n"
	if err != nil || string(out) != want {
		t.Errorf("the draft printed\n%swant\n%s%v", out, want, err)
	}
	if err := Draft(dir); err == nil {
		t.Error("a second draft has overwritten the first")
	}
}

func TestExamplesHaveTheSameLoop(t *testing.T) {
	if copied, err := os.ReadFile("../../../docs/servers/loop/serve.go"); err != nil || string(copied) != loop {
		t.Errorf("docs/servers/loop/serve.go is not a copy of loop/serve.go: %v", err)
	}
}
