package cmd

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/internal/dev/golden"
)

// TestTraces writes failed operations in each format.
func TestTraces(t *testing.T) {
	for _, form := range []string{"otlp", "jaeger", "zipkin"} {
		name := filepath.Join(t.TempDir(), "run."+form+".json")
		line := "run echo/restarts --seed 1 --until 5s --sample failed,0.05 --traces " + name
		if code, _, errs := orrery(strings.Fields(line)...); code != 0 || errs != "" {
			t.Errorf("%s: exit code %d, errors %q", form, code, errs)
		}
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		if !json.Valid(text) && form != "otlp" { // of which each line is a document
			t.Errorf("%s: not JSON", form)
		}
		golden.Check(t, string(text), "testdata/traces-"+form+".golden")
	}
}

// TestTracesOfAViolation exports the trace of a violation, which is known only after the
// run.
func TestTracesOfAViolation(t *testing.T) {
	if testing.Short() {
		t.Skip("the race detector sees nothing new in one goroutine")
	}
	name := filepath.Join(t.TempDir(), "run.zipkin.json")
	code, out, errs := orrery("run", "raft/local-reads", "--seed", "2", "--traces", name, "--sample", "violation")
	if code != 0 || errs != "" || !strings.Contains(out, "violated") {
		t.Fatalf("exit code %d: %s", code, errs)
	}
	text, err := os.ReadFile(name)
	var spans []struct {
		TraceID, Name string
		LocalEndpoint struct{ ServiceName string }
	}
	if err != nil || json.Unmarshal(text, &spans) != nil || len(spans) == 0 {
		t.Fatalf("%v: %s", err, text)
	}
	for _, s := range spans {
		if s.TraceID != spans[0].TraceID && s.LocalEndpoint.ServiceName != "faults" {
			t.Errorf("there is more than one trace: %s", text)
		}
	}
}

// TestUnsentTraces fails if traces cannot be sent or written, and still prints the report.
func TestUnsentTraces(t *testing.T) {
	dir := t.TempDir()
	refusing := httptest.NewServer(http.NotFoundHandler())
	defer refusing.Close()
	for _, flags := range []string{"--otlp " + refusing.URL, "--traces " + dir + "/none/a.otlp.json", "--otlp nowhere"} {
		code, out, errs := orrery(append(strings.Fields("run echo/calm --traces "+dir+"/a.jaeger.json"), strings.Fields(flags)...)...)
		if code != failed || !strings.Contains(out, "\nok\nhash ") || !strings.HasPrefix(errs, "orrery: ") {
			t.Errorf("%s: exit code %d, errors %q", flags, code, errs)
		}
		if entries, _ := os.ReadDir(dir); len(entries) != 0 {
			t.Errorf("%s: it leaves %v", flags, entries)
		}
	}
}

// TestTraceOfASavedRun uses the seed in the file.
func TestTraceOfASavedRun(t *testing.T) {
	const saved = "../nodes/raft/testdata/fail/reads-without-quorum.yaml"
	code, out, errs := orrery("trace", saved, "--why", "violation")
	if code != 0 || !strings.Contains(out, "seed 4, ") || !strings.Contains(out, "linearizable, violated") {
		t.Errorf("exit code %d, errors %q: %s", code, errs, out)
	}
}
