package scenarios

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/dev/golden"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

// TestParse reads a file with every field.
func TestParse(t *testing.T) {
	text, err := os.ReadFile("testdata/full.yaml")
	if err != nil {
		t.Fatal(err)
	}
	got, err := Parse("testdata/full.yaml", text, toys.find)
	if err != nil {
		t.Fatal(err)
	}
	want := &Scenario{
		Name: "full", Shows: "Every field.", Tags: []string{"stale read", "split brain"}, System: toy, Nodes: 3, Knobs: Values{"delay": "2ms", "loud": "true"},
		Labels: []Label{{"n1", "zone", "a"}, {"n1", "tier", "db"}, {"c2", "zone", "b"}},
		Link:   sim.Link{Latency: sim.Constant(3 * time.Millisecond), Bandwidth: 1000000, Loss: 0.1, Duplicate: 0.2, Reorder: 0.3, Corrupt: 0.4},
		Workload: workload.Spec{Kind: "cas-register", Clients: 2, Keys: 5, Every: 10 * time.Millisecond, Rate: 100, Reads: 0.25,
			Zipf: 1, Timeout: 2 * time.Second},
		Faults: got.Faults, Checks: []string{"linearizable", "positive", "objectives"}, Run: 4 * time.Second, Settle: 2 * time.Second,
		Expect: sim.Unknown, File: "testdata/full.yaml",
		Storm: &faults.Storm{
			Budget: faults.Budget{
				Down: faults.MinorityServers, PowerLoss: faults.AllServers, Recover: 500 * time.Millisecond,
				Loss: faults.Amount{Unit: faults.Percent, N: 200_000}, Delay: 100 * time.Millisecond,
				Bandwidth: faults.Amount{Unit: faults.Rate, N: 64_000}, Slow: faults.Amount{Unit: faults.Factor, N: 20_000},
				Drift: faults.Amount{Unit: faults.PPM, N: 50_000_000}, Jump: 2 * time.Second, Disk: 2,
			},
			Families: []string{"partition", "power", "clock"}, Roles: []string{"leader"},
			MinFaults: 1, MaxFaults: 8, MinDuration: 200 * time.Millisecond, MaxDuration: time.Second,
		},
		Objectives: []Objective{
			{Metric: "p", Percent: 95, Comparison: "<", Bound: 5e8, During: Part{Name: PartFaults}},
			{Metric: "failed", Comparison: "<=", Bound: 0.01, During: Part{From: time.Second, To: 2 * time.Second}},
		},
	}
	if got.Places = nil; !reflect.DeepEqual(got, want) {
		t.Errorf("read %+v\nexpected %+v", got, want)
	}
	const lines = "at 1s for 500ms: crash n1; at 1s every 1s: pause n2 for 100ms; at 3s: isolate leader; at 3.5s for 100ms: hold message 8112"
	var written []string
	for _, f := range got.Faults {
		written = append(written, f.String())
	}
	if strings.Join(written, "; ") != lines {
		t.Errorf("faults are %q", written)
	}
}

func TestDefaults(t *testing.T) {
	s, err := Parse("x.yaml", []byte("scenario: x\nsystem: toy\n"), toys.find)
	if err != nil {
		t.Fatal(err)
	}
	if s.Nodes != 1 || s.Run != 30*time.Second || s.Settle != 5*time.Second || s.Link != DefaultLink ||
		!reflect.DeepEqual(s.Workload, workload.Defaults) || !reflect.DeepEqual(s.Checks, []string{"linearizable", "progress", "positive"}) || s.Expect != sim.OK {
		t.Errorf("defaults are %+v", s)
	}
}

// TestDefaultWorkload is one that the system supports.
func TestDefaultWorkload(t *testing.T) {
	s, err := Parse("x.yaml", []byte("scenario: x\nsystem: requests\nworkload: {clients: 2}\n"), Catalog{requests}.find)
	if err != nil || s.Workload.Kind != "request" || s.Workload.Clients != 2 {
		t.Errorf("%+v, %v", s, err)
	}
}

// TestYAMLErrors lists the errors of broken files, each with its place.
func TestYAMLErrors(t *testing.T) {
	files, err := filepath.Glob("testdata/broken/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatal("no broken files", err)
	}
	place := regexp.MustCompile(`^([^:]+):(\d+):(\d+): `)
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			s, err := Parse("f.yaml", text, Catalog{toy, requests}.find)
			if err == nil {
				_, err = NewRun(s, Options{Seed: 1})
			}
			if err == nil {
				t.Fatal("no error")
			}
			lines := strings.Split(string(text), "\n")
			var b strings.Builder
			for _, e := range unjoin(err) {
				fmt.Fprintf(&b, "%v\n", e)
				var name string
				var line, column int
				if m := place.FindStringSubmatch(e.Error()); m == nil {
					t.Errorf("no place: %v", e)
				} else if fmt.Sscan(strings.Join(m[1:], " "), &name, &line, &column); line <= len(lines) && column <= len(lines[line-1]) {
					fmt.Fprintf(&b, "    here: %s\n", lines[line-1][column-1:])
				}
			}
			golden.Check(t, b.String(), strings.TrimSuffix(file, ".yaml")+".golden")
		})
	}
}

func TestReadFaults(t *testing.T) {
	path := filepath.Join(t.TempDir(), "faults")
	write := func(text string) {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("# two\n\n  - at 1s: crash n1\r\nevery 5s: pause n1 for 1s")
	s, err := ReadFaults(path)
	if err != nil || len(s.Faults) != 2 || s.Faults[0].String() != "at 1s: crash n1" || s.Places[1] != path+":4" {
		t.Errorf("read %v, %v", s, err)
	}
	write("at 1s: crahs n1\nat 1s: crash n1\nat x: crash n1\n\x00\xff")
	_, err = ReadFaults(path)
	for _, want := range []string{path + ":1: ", path + ":3: ", path + ":4: ", `"at 1s: crash n1"`} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("no %q in: %v", want, err)
		}
	}
	if _, err := ReadFaults(path + ".none"); !os.IsNotExist(err) {
		t.Error(err)
	}
}

// TestLoad finds scenarios by name and by path, and suggests names.
func TestLoad(t *testing.T) {
	path := filepath.Join(t.TempDir(), "mine.yaml")
	if err := os.WriteFile(path, []byte(calm), 0o600); err != nil {
		t.Fatal(err)
	}
	if s, err := toys.Load(path); err != nil || s.File != path || s.FullName() != "toy/calm" {
		t.Errorf("%+v, %v", s, err)
	}
	if s, err := toys.Load("toy/calm"); err != nil || s.File != "" {
		t.Errorf("%+v, %v", s, err)
	}
	for name, want := range map[string]string{
		"toy/clam":  `unknown toy scenario "clam", did you mean "calm"?`,
		"toi/calm":  `unknown system "toi", did you mean "toy"?`,
		"zebra/x":   `unknown system "zebra", expected one of toy`,
		"toy":       "toy is a system, expected one of its scenarios:\ntoy/calm   Nothing breaks.\ntoy/other  ",
		"toi":       "unknown scenario \"toi\", did you mean \"toy\"?\nhint: orrery list shows all scenarios",
		"calm":      `unknown scenario "calm", did you mean "toy/calm"?`,
		"toycalm":   "unknown scenario \"toycalm\", did you mean \"toy/calm\"?\nhint: orrery list shows all scenarios",
		"":          "unknown scenario \"\"\nhint: orrery list shows all scenarios",
		"toy/../x":  `unknown toy scenario "../x", expected one of calm, other`,
		"toy/other": `toy/other.yaml: the scenario is named "calm", expected the name of its file`,
		"none.yaml": "open none.yaml: no such file or directory",
	} {
		if _, err := toys.Load(name); err == nil || err.Error() != want {
			t.Errorf("%q: %v\nexpected %s", name, err, want)
		}
	}
	if _, err := (Catalog{{Name: "bare"}}).Load("bare/calm"); err == nil {
		t.Error("a system without scenarios has one")
	}
}

func TestClaim(t *testing.T) {
	doc := DocText(fstest.MapFS{"doc.go": {Data: []byte("// Package toy is registers. More.\n//\n//\tcode\npackage toy\n")}})
	if doc != "Package toy is registers. More.\n\n\tcode\n" {
		t.Errorf("the text is %q", doc)
	}
	if got := (&System{Name: "toy", Doc: doc}).Claim(); got != "registers." {
		t.Errorf("the claim is %q", got)
	}
	if got := toy.Claim(); got != "registers on one server." {
		t.Errorf("the claim is %q", got)
	}
}

// FuzzParse reads any bytes without a panic. It can write every scenario that it accepts, and runs it or says
// what is wrong in its faults.
func FuzzParse(f *testing.F) {
	files, _ := filepath.Glob("testdata/*.yaml")
	broken, _ := filepath.Glob("testdata/broken/*.yaml")
	for _, file := range append(files, broken...) {
		text, err := os.ReadFile(file)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		s, err := Parse("x.yaml", text, toys.find)
		if err == nil {
			var r *Run
			if r, err = NewRun(s, Options{Seed: 1}); err == nil {
				defer r.Close()
				r.Start()
			}
		}
		for _, e := range unjoin(err) {
			if !strings.HasPrefix(e.Error(), "x.yaml:") {
				t.Errorf("no place: %v", e)
			}
		}
		if s == nil {
			return
		}
		again, err := Parse("x.yaml", s.YAML(), toys.find)
		if err != nil {
			t.Fatalf("it is written as\n%s\nwhich is wrong: %v", s.YAML(), err)
		}
		if again.Places = s.Places; !reflect.DeepEqual(again, s) {
			t.Fatalf("it is written as\n%s\nwhich is read as %+v, not %+v", s.YAML(), again, s)
		}
	})
}
