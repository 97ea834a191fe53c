package vet

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// TestMain lets go vet use the test program as its tool.
func TestMain(m *testing.M) {
	Serve()
	os.Exit(m.Run())
}

// TestAnalyzer compares the findings of go vet with the comments of a file: `BAD text` expects a
// finding that begins with the text, and a line without BAD expects none.
func TestAnalyzer(t *testing.T) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	const file = "testdata/lock/lock.go"
	out, err := exec.Command("go", "vet", "-vettool="+self, "./testdata/lock").CombinedOutput()
	if err == nil {
		t.Error("go vet succeeds")
	}
	source, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for i, line := range strings.Split(string(source), "\n") {
		_, want, isBad := strings.Cut(line, "// BAD ")
		_, rest, isFound := strings.Cut(string(out), fmt.Sprintf("%s:%d:", file, i+1))
		_, found, _ := strings.Cut(rest, ": ")
		if isBad != isFound || !strings.HasPrefix(found, want) {
			found, _, _ = strings.Cut(found, "\n")
			t.Errorf("%s:%d: %s\nfound: %q", file, i+1, strings.TrimSpace(line), found)
		}
	}
	if t.Failed() {
		t.Logf("%s", out)
	}
}
