package release

import (
	"encoding/json"
	"flag"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	_ "github.com/orrery-sim/orrery/cmd/testmain" // for its flags
	"github.com/orrery-sim/orrery/faults"
	_ "github.com/orrery-sim/orrery/nodes/systest" // for its flags
)

var (
	commandInHelp = regexp.MustCompile(`(?m)^  ([a-z]+)  +\S`)
	flagInHelp    = regexp.MustCompile(`(?m)^  (?:(-\w), )?(--[\w-]+)( \S)?`)
)

// commandsAndFlags returns a line for each command and flag in the help texts, and for each flag of go test.
func commandsAndFlags(t *testing.T) []string {
	var lines []string
	for _, command := range commandInHelp.FindAllStringSubmatch(orrery(t, "--help").expect(0), -1) {
		name := command[1]
		lines = append(lines, "command "+name)
		for _, f := range flagInHelp.FindAllStringSubmatch(orrery(t, name, "--help").expect(0), -1) {
			value := ""
			if f[3] != "" {
				value = " VALUE"
			}
			for _, spelling := range strings.Fields(f[1] + " " + f[2]) {
				lines = append(lines, "flag "+name+" "+spelling+value)
			}
		}
	}
	flag.VisitAll(func(f *flag.Flag) {
		if strings.HasPrefix(f.Name, "sim.") || strings.HasPrefix(f.Name, "systest.") {
			lines = append(lines, "testflag -"+f.Name)
		}
	})
	return lines
}

// catalog returns a line for each name that a scenario file or a command line can use.
func catalog() []string {
	var lines []string
	for _, s := range systems {
		add := func(kind string, names ...string) {
			for _, name := range names {
				lines = append(lines, kind+" "+s.Name+"/"+name)
			}
		}
		add("scenario", s.ScenarioNames()...)
		add("check", s.CheckNames()...)
		add("field", s.Fields...)
		add("workload", s.Workloads...)
		for _, kind := range s.Kinds {
			add("workload", kind.Name)
		}
		for _, knob := range s.Knobs {
			add("knob", knob.Name)
		}
		for _, mutant := range s.Mutants {
			add("mutant", mutant.Name)
		}
		for _, role := range s.Roles {
			add("role", role.Name)
		}
		for _, command := range s.Commands {
			add("do", command.Name)
		}
	}
	for _, entry := range faults.Catalog {
		lines = append(lines, "fault "+entry.Example)
	}
	for _, name := range faults.FamilyNames() {
		lines = append(lines, "family "+name)
	}
	return lines
}

// printJSON are command lines that together print all kinds of results. DIR is a new folder, and STORED has files.
var printJSON = []string{
	"alerts STORED/rules.yml STORED/first.yaml",
	"check STORED/history.jsonl",
	"check STORED/history.jsonl --check read-your-writes",
	"compare raft/calm --knob fsync=1ms,9ms --seeds 2",
	"lesson STORED/lesson.yaml --grade STORED/answers.csv",
	"museum app/metastable-2022-9s --seeds 1",
	"odds STORED/saved.yaml --futures 2",
	"prove echo/calm --from 7 --below 50% --workers 1",
	"risks STORED/app.yaml --only dead",
	"run STORED/app.yaml",
	"run STORED/first.yaml",
	"run STORED/saved.yaml",
	"shrink STORED/saved.yaml --runs 2 --output DIR/small.yaml",
	"sweep echo/restarts --seeds 4 --mutant unsynced --workers 1",
}

// printedKeys returns a line for each key that commands print with --json, and the type of its value.
func printedKeys(t *testing.T) []string {
	var lines []string
	folders := strings.NewReplacer("STORED", filepath.Join("testdata", "stored", "0.2"), "DIR", t.TempDir())
	for _, line := range printJSON {
		args := strings.Fields(line + " --json")
		for i := range args {
			args[i] = folders.Replace(args[i])
		}
		r := orrery(t, args...)
		var printed any
		if err := json.Unmarshal([]byte(r.out), &printed); err != nil {
			t.Fatalf("%s: %v\n%s%s", line, err, r.out, r.errs)
		}
		lines = append(lines, keys("json "+args[0]+" ", printed)...)
	}
	return lines
}

func keys(path string, value any) (lines []string) {
	switch value := value.(type) {
	case map[string]any:
		for key, inner := range value {
			lines = append(lines, keys(path+"."+key, inner)...)
		}
	case []any:
		for _, inner := range value {
			lines = append(lines, keys(path+"[]", inner)...)
		}
	case string:
		return []string{path + " string"}
	case float64:
		return []string{path + " number"}
	case bool:
		return []string{path + " boolean"}
	}
	return lines
}
