package checker

import (
	"io"
	"path/filepath"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/internal/dev/golden"
)

// TestCases checks the reports for histories from users. The model is chosen by the operations.
func TestCases(t *testing.T) {
	files, err := filepath.Glob("testdata/cases/*")
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}
	for _, file := range files {
		if strings.HasSuffix(file, ".report") {
			continue
		}
		h, err := ReadFile(file, ReadOptions{})
		if err != nil {
			t.Fatal(err)
		}
		var check Check = Isolation{Level: Serializable}
		if CheckFor(h) != check.Name() {
			m, err := ModelFor(h)
			if err != nil {
				t.Fatal(err)
			}
			check = Linearizable{m}
		}
		r := check.Check(h, Limits{})
		golden.Check(t, r.Report(100), file+".report")
		if r.Violation != nil && r.Violation.WriteHTML(io.Discard) != nil {
			t.Errorf("%s: no picture", file)
		}
	}
}

// TestReports checks the reports for the histories in testdata.
func TestReports(t *testing.T) {
	for _, test := range []struct{ file, model string }{
		{"stale-read.jsonl", "register"},
		{"lost-update.edn", "cas-register"},
		{"delivered-twice.log", "queue"},
		{"lost-element.edn", "set"},
		{"lost-element.edn", "lock"}, // the model does not fit the history
		{"broken.edn", "register"},
	} {
		m, err := ModelNamed(test.model)
		if err != nil {
			t.Fatal(err)
		}
		name := strings.TrimSuffix(test.file, filepath.Ext(test.file))
		h, err := ReadFile(filepath.Join("testdata", test.file), ReadOptions{Name: test.file})
		report := ""
		if err != nil {
			report = err.Error() + "\n"
		} else {
			report = Linearizable{m}.Check(h, Limits{}).Report(80)
		}
		golden.Check(t, report, filepath.Join("testdata", name+"."+test.model+".txt"))
	}
}
