package program

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/orrery-sim/orrery/scenarios"
)

var libraries = flag.Bool("libraries", false, "TestLibraries downloads, builds and runs the programs in docs/libraries, for five minutes")

// Each scenario ends as its file says, and those without a failure find the mutant of their program.
func TestLibraries(t *testing.T) {
	if !*libraries {
		t.Skip("without -libraries")
	}
	t.Chdir("../..")
	if _, err := exec.Command("go", "-C", "docs/libraries", "mod", "download").Output(); err != nil {
		t.Skip("the libraries cannot be downloaded: ", err)
	}
	files, err := filepath.Glob("docs/libraries/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatal("no scenarios: ", err)
	}
	mutants := map[string]scenarios.Values{"raft.yaml": {"SYNC": "no"}, "members.yaml": {"REJOIN": "no"}}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			s, err := parse(string(text))
			if err != nil {
				t.Fatal(err)
			}
			if report := execute(t, s, nil); !report.AsExpected() {
				t.Errorf("the run ended with %s: %s", report.Status, report.Reason)
			}
			if mutant := mutants[filepath.Base(file)]; mutant != nil && execute(t, s, mutant).AsExpected() {
				t.Errorf("the run with %v ended as if it were correct", mutant)
			}
		})
	}
}

func execute(t *testing.T, s *scenarios.Scenario, knobs scenarios.Values) *scenarios.Report {
	r, err := scenarios.NewRun(s, scenarios.Options{Seed: s.DefaultSeed(), Knobs: knobs})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	return r.Execute(nil)
}
