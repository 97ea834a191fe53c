package chaosmesh_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/faults/chaosmesh"
	"github.com/orrery-sim/orrery/internal/dev/golden"
	_ "github.com/orrery-sim/orrery/internal/dev/steady" // for its rare garbage collections
	"github.com/orrery-sim/orrery/nodes"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// files returns the texts of the files that match a pattern, by name.
func files(t testing.TB, pattern string) map[string][]byte {
	t.Helper()
	paths, err := filepath.Glob(pattern)
	if err != nil || len(paths) < 5 {
		t.Fatal(paths, err)
	}
	texts := map[string][]byte{}
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		texts[filepath.Base(path)] = text
	}
	return texts
}

func sorted(texts map[string][]byte) []string { return slices.Sorted(maps.Keys(texts)) }

// TestRead shows the faults and notes of each document in testdata. The documents have the
// form of Chaos Mesh's own examples.
func TestRead(t *testing.T) {
	texts := files(t, "testdata/*.yaml")
	var b strings.Builder
	for _, name := range sorted(texts) {
		d, err := chaosmesh.Read(name, texts[name])
		if err != nil {
			t.Errorf("%v", err)
			continue
		}
		fmt.Fprintf(&b, "%s\n", name)
		for _, f := range d.Faults {
			fmt.Fprintf(&b, "    %s\n", f)
			if again, err := faults.Parse(f.String()); err != nil || !reflect.DeepEqual(again, f) {
				t.Errorf("%s: %q is read as %v (%v)", name, f, again, err)
			}
		}
		for _, n := range d.Notes {
			fmt.Fprintf(&b, "    note: %s\n", n)
		}
	}
	golden.Check(t, b.String(), "testdata/converted.txt")
}

// labels say which nodes the documents in testdata mean, as --label does.
var labels = []string{
	"app.kubernetes.io/component=storage: n1 n2 n3", "env=dev: n1", "env=prod: n2", "kubernetes.io/hostname=worker-1: n1 n2 n3",
	"topology.kubernetes.io/zone=a: n?", "team=storage: all",
}

// apply runs raft/calm with the documents in a file.
func apply(t *testing.T, path string, labels []string, until time.Duration) (*scenarios.FaultFile, *scenarios.Run, *scenarios.Report) {
	t.Helper()
	file, err := scenarios.ReadFaults(path)
	if err != nil {
		t.Fatal(err)
	}
	o := scenarios.Options{Seed: 1, Faults: file.Faults, For: max(file.Duration, 20*time.Second), Until: until}
	for _, text := range labels {
		list, err := scenarios.ParseLabel(text)
		if err != nil {
			t.Fatal(err)
		}
		o.Labels = append(o.Labels, list...)
	}
	sc, err := nodes.All.Load("raft/calm")
	if err != nil {
		t.Fatal(err)
	}
	run, err := scenarios.NewRun(sc, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(run.Close)
	return file, run, run.Execute(nil)
}

// TestRun applies every document to raft/calm. No fault may be skipped or crash the run.
func TestRun(t *testing.T) {
	texts := files(t, "testdata/*.yaml")
	for _, name := range sorted(texts) {
		t.Run(name, func(t *testing.T) {
			file, run, report := apply(t, filepath.Join("testdata", name), labels, 18*time.Second)
			done := map[string]bool{}
			for _, d := range run.Faults.Log() {
				if d.Skipped != "" {
					t.Errorf("%s", d)
				}
				done[d.Fault] = true
			}
			for _, f := range file.Faults {
				if !done[f.String()] {
					t.Errorf("%s never began", f)
				}
			}
			if st := report.Outcome(); st != sim.OK && st != sim.Unknown {
				t.Errorf("%v: %s", st, report.Reason)
			}
		})
	}
}

// TestEffect checks which nodes a document affects, and what users learn if it has no effect.
func TestEffect(t *testing.T) {
	for name, want := range map[string]string{
		"fixed-percent-30-of-5":       "kill n1 n5", // 1.5 nodes, rounded up
		"foreign-labels":              "kill n2",
		"not-in":                      "delay 10ms n2 n3 n4 n5 ->",
		"selectors":                   "kill n3 n4 n5",
		"stress-does-nothing":         "workers 100% n1 n2 n3 n4 n5 (197 processor jobs)",
		"time-chaos-does-nothing":     "did not read its wall clock",
		"io-latency-outlives-its-end": "end of disk delay 1m 100%",
		"http-patch":                  "reply abort write n1 n2 n3 n4 n5",
		"no-effect":                   "memory is ignored",
	} {
		t.Run(name, func(t *testing.T) {
			file, _, report := apply(t, filepath.Join("testdata", name+".yaml"), labels, 0)
			report.Notes = append(report.Notes, file.Notes...)
			var text strings.Builder
			if err := report.WriteText(&text); err != nil {
				t.Fatal(err)
			}
			if !strings.Contains(text.String(), want) || report.Outcome() != sim.OK {
				t.Errorf("expected ok and %q in\n%s", want, &text)
			}
		})
	}
}

// TestExamples applies the examples of Chaos Mesh. All labels that they select mean all servers.
func TestExamples(t *testing.T) {
	const name = "ORRERY_CHAOSMESH_EXAMPLES"
	dir := os.Getenv(name)
	if dir == "" {
		t.Skipf("NOT TESTED: no example of Chaos Mesh was read; set %s to the folder examples of its repository", name)
	}
	texts := files(t, filepath.Join(dir, "*.yaml"))
	selected := regexp.MustCompile(`"?(app[a-z./]*)"?: "?([a-z-]+)"?\n`)
	for _, name := range sorted(texts) {
		t.Run(name, func(t *testing.T) {
			if _, err := chaosmesh.Read(name, texts[name]); err != nil && strings.Contains(err.Error(), "has no meaning here") {
				t.Skip(err)
			}
			var labels []string
			for _, m := range selected.FindAllStringSubmatch(string(texts[name]), -1) {
				labels = append(labels, fmt.Sprintf("%s=%s: %s", m[1], m[2], map[bool]string{true: "n4 n5", false: "all"}[m[2] == "pool"]))
			}
			file, _, report := apply(t, filepath.Join(dir, name), labels, 0)
			if report.At < file.Duration || report.Outcome() == sim.Crashed {
				t.Errorf("%s at %v: %s", report.Outcome(), report.At, report.Reason)
			}
			t.Log(report.Outcome(), report.Reason, file.Faults)
		})
	}
}

// TestErrors shows all errors with the text at their place.
func TestErrors(t *testing.T) {
	texts := files(t, "testdata/broken/*.yaml")
	var b strings.Builder
	for _, name := range sorted(texts) {
		d, err := chaosmesh.Read(name, texts[name])
		if err == nil {
			t.Errorf("%s is read as %v", name, d)
			continue
		}
		lines := strings.Split(string(texts[name]), "\n")
		for text := range strings.SplitSeq(err.Error(), "\n") {
			fmt.Fprintf(&b, "%s\n", text)
			var line, column int
			if _, place, ok := strings.Cut(text, ":"); ok {
				if n, _ := fmt.Sscanf(place, "%d:%d:", &line, &column); n == 2 {
					fmt.Fprintf(&b, "    here: %s\n", lines[line-1][column-1:])
				}
			}
		}
	}
	golden.Check(t, b.String(), "testdata/errors.txt")
}

// TestIs distinguishes documents from lines of faults.
func TestIs(t *testing.T) {
	for text, want := range map[string]bool{
		"apiVersion: v1": true, "# a comment\n\n'apiVersion' : x": true, "kind: X\napiVersion: y\n": true, `{"apiVersion":"v1"}`: true,
		"at 5s: crash leader": false, "# apiVersion: x": false, "": false,
	} {
		if chaosmesh.Is([]byte(text)) != want {
			t.Errorf("%q: expected %v", text, want)
		}
	}
	for _, text := range []string{"", "---\n", "# nothing\n"} {
		if _, err := chaosmesh.Read("x.yaml", []byte(text)); err == nil || !strings.Contains(err.Error(), "x.yaml:1:1: the file has no experiment") {
			t.Errorf("%q: %v", text, err)
		}
	}
}

// TestManyTemplates reads a small workflow with 2^40 steps, which must fail quickly.
func TestManyTemplates(t *testing.T) {
	var b strings.Builder
	b.WriteString("apiVersion: chaos-mesh.org/v1alpha1\nkind: Workflow\nspec:\n  entry: t0\n  templates:\n")
	for i := range 40 {
		fmt.Fprintf(&b, "  - {name: t%d, templateType: Parallel, children: [t%d, t%d]}\n", i, i+1, i+1)
	}
	b.WriteString("  - {name: t40, templateType: Suspend, deadline: 1s}\n")
	if _, err := chaosmesh.Read("x.yaml", []byte(b.String())); err == nil || !strings.Contains(err.Error(), "more than 10000 steps") {
		t.Errorf("%v", err)
	}
}

// FuzzRead checks that no text crashes the reader, that every error has a place, and that every
// fault prints as a line that means the same.
func FuzzRead(f *testing.F) {
	for _, pattern := range []string{"testdata/*.yaml", "testdata/broken/*.yaml"} {
		for _, text := range files(f, pattern) {
			f.Add(text)
		}
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		d, err := chaosmesh.Read("f.yaml", text)
		if err != nil {
			if !strings.HasPrefix(err.Error(), "f.yaml:") {
				t.Fatalf("no place: %v", err)
			}
			return
		}
		for _, f := range d.Faults {
			if again, err := faults.Parse(f.String()); err != nil || !reflect.DeepEqual(again, f) {
				t.Fatalf("%q is read as %v (%v)", f, again, err)
			}
		}
	})
}
