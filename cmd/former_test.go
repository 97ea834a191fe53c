package cmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestFormerFlagsAndKeys(t *testing.T) {
	page := filepath.Join(t.TempDir(), "report.html")
	for line, want := range map[string]string{
		"run service/calm --until 1s --knob balance=ewma --report " + page: "amplification",
		"run echo/restarts --mutant unsynced --json":                       `"around"`,
		"run cache/calm --until 1s --json":                                 `"age-max"`,
		"tui --no-hints --help":                                            "--theme",
		"list tiers":                                                       "paused-app",
		"explain service":                                                  "health-fall",
	} {
		if _, out, errs := orrery(strings.Fields(line)...); !strings.Contains(out, want) {
			t.Errorf("%s does not print %s:\n%s%s", line, want, out, errs)
		}
	}
	if _, err := os.Stat(page); err != nil {
		t.Error(err)
	}
}
