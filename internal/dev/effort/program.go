package effort

import (
	"os"
	"os/exec"
	"testing"
)

// Program returns the path of a real program that a test needs, and that a Debian package has. Without the program,
// the test is skipped. In CI, the gate has installed it, so there the test fails.
func Program(t testing.TB, name, debian string) string {
	t.Helper()
	path, err := exec.LookPath(name)
	if err != nil {
		Missing(t, "there is no "+name+" here: apt-get install "+debian)
	}
	return path
}

// Missing ends a test that lacks something which the gate installs. The test is skipped, or fails if
// ORRERY_PROGRAMS is "required".
func Missing(t testing.TB, reason string) {
	t.Helper()
	if os.Getenv("ORRERY_PROGRAMS") == "required" {
		t.Fatal(reason)
	}
	t.Skip(reason)
}
