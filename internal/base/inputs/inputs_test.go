package inputs

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// The go command hashes the paths in the log of a test, if they begin inside the test's module.
func TestCacheOfGoTest(t *testing.T) {
	const variable = "ORRERY_TEST_INPUTS"
	if folder := os.Getenv(variable); folder != "" {
		Note(filepath.Join(folder, "missing"))
		if err := NoteLater(func() ([]string, error) { return []string{folder}, nil }); err != nil {
			t.Fatal(err)
		}
		return
	}
	folder := t.TempDir()
	log := filepath.Join(folder, "log")
	c := exec.Command(os.Args[0], "-test.run=^TestCacheOfGoTest$", "-test.testlogfile="+log)
	c.Env = append(os.Environ(), variable+"="+folder)
	if out, err := c.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	text, err := os.ReadFile(log)
	if err != nil {
		t.Fatal(err)
	}
	way, err := filepath.Rel(resolvedTestFolder(), folder)
	if err != nil {
		t.Skip(err)
	}
	path := testFolder + string(filepath.Separator) + way
	for _, want := range []string{"stat " + path + string(filepath.Separator) + "missing\n", "open " + path + "\n"} {
		if !strings.Contains(string(text), want) {
			t.Errorf("the log lacks %q:\n%s", want, text)
		}
	}
}
