package web

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/nodes/echo"
	"github.com/orrery-sim/orrery/scenarios"
)

func TestSiteReplacesOnlyItsFiles(t *testing.T) {
	page := func(alone bool) string {
		var b bytes.Buffer
		r := Recording{End: &End{Report: &scenarios.Report{}}}
		if err := r.write(&b, Catalog{}, alone); err != nil {
			t.Fatal(err)
		}
		return b.String()
	}
	for _, c := range []struct {
		name, text string
		allowed    bool
	}{
		{"index.html", page(false), true},
		{"index.html", page(true), false},
		{"index.html", "<!doctype html><title>Orrery: my notes</title>", false},
		{"engine.js", `orreryEngine("", "");`, true},
		{"engine.js", "start();", false},
		{"run0.js", "orreryRun({});", true},
		{"run0.js", "start();", false},
		{"other.js", "start();", true},
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, c.name), []byte(c.text), 0o600); err != nil {
			t.Fatal(err)
		}
		err := checkReplaced(dir, 1)
		if !c.allowed && c.name == "index.html" {
			err = WriteSite(t.Context(), dir, scenarios.Catalog{echo.System})
		}
		if c.allowed != (err == nil) || err != nil && !strings.Contains(err.Error(), c.name+" exists already") {
			t.Errorf("%s with %.40q: %v", c.name, c.text, err)
		}
	}
}
