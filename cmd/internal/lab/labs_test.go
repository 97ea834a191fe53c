package lab

import (
	"flag"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/nodes/program"
	"github.com/orrery-sim/orrery/scenarios"
)

var firstSeed = flag.Uint64("first-seed", 1, "the first seed of TestSolutions")

var systems = scenarios.Catalog{program.System}

// needsBuilds skips a test that compiles programs, unless all tests run.
func needsBuilds(t testing.TB) {
	t.Helper()
	if _, err := exec.LookPath("go"); err != nil || !effort.All() {
		t.Skip("it builds programs: set ORRERY_TESTS=all")
	}
}

// solutions returns the source of all solutions, with the starter code as one of them.
func solutions(t testing.TB) map[string][]byte {
	t.Helper()
	starter := strings.Replace(string(embedded("starter/main.go")), "func main() { Run(start) }", "", 1)
	all := map[string][]byte{"node.go": embedded("starter/node.go"), "starter.go": []byte(starter)}
	paths, _ := filepath.Glob("testdata/solutions/*.go")
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		all[filepath.Base(path)] = text
	}
	return all
}

// mistakes has the test that each typical mistake must fail.
var mistakes = map[string]map[string]string{
	"calls": {"never-retries": "loss", "applies-retries": "loss", "remembers-last-call": "duplicates", "forgets-answers": "server-crashes"},
	"backup": {
		"waits-for-backup": "n1-fails", "never-takes-over": "n0-fails", "n0-always-leads": "turns", "answers-early": "last-words",
		"reads-unconfirmed": "last-words",
	},
	"quorum": {"waits-for-all": "partitions", "skips-write-back": "races", "trusts-clocks": "clocks", "keeps-in-memory": "power"},
	"log": {
		"reads-locally": "partitions", "answers-before-commit": "partitions", "votes-for-old-logs": "behind", "keeps-in-memory": "power",
	},
	"commit": {
		"one-server": "alone", "locks-only-writes": "conflicts", "aborts-alone": "loss", "forgets-votes": "crashes",
		"forgets-decisions": "crashes",
	},
}

func TestSolutions(t *testing.T) {
	needsBuilds(t)
	dir, source := t.TempDir(), solutions(t)
	source["go.mod"] = calls.goMod()
	if err := writeAll(dir, source); err != nil {
		t.Fatal(err)
	}
	for _, l := range All {
		for _, test := range l.Tests {
			t.Run(l.Name+"/"+test.Name, func(t *testing.T) {
				j := &Judge{Systems: systems, Lab: l, FirstSeed: *firstSeed, Status: func(string) {}}
				test.clients += "}\nenv: {LAB: " + l.Name + ", BUG: none"
				s, err := j.load(test, dir)
				if err != nil {
					t.Fatal(err)
				}
				bugs := []string{"none", "starter", "answers-nothing"}
				for _, bug := range slices.Sorted(maps.Keys(mistakes[l.Name])) {
					if mistakes[l.Name][bug] == test.Name {
						bugs = append(bugs, bug)
					}
				}
				for _, bug := range bugs {
					s.Knobs["BUG"] = bug
					switch f, err := j.firstFailure(t.Context(), s); {
					case err != nil:
						t.Fatal(err)
					case f == nil && bug != "none":
						t.Errorf("%s gets the points", bug)
					case f != nil && bug == "none":
						t.Errorf("the solution fails with seed %d: %s", f.Report.Seed, f.Report.Reason)
					case f != nil && mistakes[l.Name][bug] != "":
						t.Logf("%s, seed %d: %s", bug, f.Report.Seed, f.Report.Reason)
					}
				}
			})
		}
	}
}

func TestLabs(t *testing.T) {
	for _, l := range All {
		if l.Points() != 100 {
			t.Errorf("%s has %d points", l.Name, l.Points())
		}
		for bug, name := range mistakes[l.Name] {
			if !slices.ContainsFunc(l.Tests, func(test Test) bool { return test.Name == name }) {
				t.Errorf("%s/%s: there is no test %s", l.Name, bug, name)
			}
		}
		dir := filepath.Join(t.TempDir(), "new")
		if err := l.Write(dir); err != nil {
			t.Fatal(err)
		}
		if found, err := In(dir); found != l {
			t.Errorf("the folder of %s is that of %v: %v", l.Name, found, err)
		}
		if err := l.Write(dir); err == nil || !strings.Contains(err.Error(), "is not empty") {
			t.Errorf("a second Write could replace a solution: %v", err)
		}
		text := strings.ToLower(l.Handout())
		if !strings.Contains(text, "| "+l.Tests[1].Name+" | ") || !strings.Contains(text, strings.ToLower(l.Title)) {
			t.Errorf("the handout of %s lacks its title or its tests", l.Name)
		}
	}
}
