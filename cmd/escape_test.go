package cmd

import (
	"io"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/orrery-sim/orrery/checker"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/workload"
	"github.com/orrery-sim/orrery/sim"
)

const controlCharacters = "\x1b\x7f\u009b\u202e"

type garbledAnswers struct{}

func (garbledAnswers) Do(p *sim.Proc, op workload.Op, _ time.Duration) (checker.Value, checker.Outcome) {
	p.Log("%s", controlCharacters)
	if p.Sleep(time.Millisecond); op.Name == "write" {
		return checker.Nil, checker.OutcomeOK
	}
	return checker.String(controlCharacters + "\xff"), checker.OutcomeOK
}

func TestWrittenFilesAreEscaped(t *testing.T) {
	t.Chdir(t.TempDir())
	saveText(t, "x.yaml", "scenario: x\nsystem: garbled\nchecks: []\nrun: 200ms\nsettle: 0s\n")
	p := program{name: "orrery", systems: scenarios.Catalog{{
		Name: "garbled", Nodes: 1, Workloads: []string{"register"},
		Place:   func(c *scenarios.Cluster) { c.World().Node("n1", func(*sim.Proc) {}) },
		Connect: func(*scenarios.Cluster, *sim.Proc) workload.Session { return garbledAnswers{} },
	}}}
	for _, file := range []string{"history.edn", "history.jsonl", "shiviz.log", "spacetime.svg", "traces.otlp.json"} {
		flag, _, _ := strings.Cut(file, ".")
		root := &cobra.Command{}
		root.AddCommand(p.runCommand())
		root.SetArgs([]string{"run", "x.yaml", "--" + flag, file})
		root.SetOut(io.Discard)
		if err := root.ExecuteContext(t.Context()); err != nil {
			t.Fatal(err)
		}
		text, err := os.ReadFile(file)
		if err != nil || strings.ContainsAny(string(text), controlCharacters) || !strings.Contains(string(text), `\u009b`) {
			t.Errorf("%s: %v: %.300q", file, err, text)
		}
		if flag != "history" {
			continue
		}
		if _, out, errs := orrery("check", file); !strings.Contains(out, `\u009b\u202e`) {
			t.Errorf("%s does not read back: %s%s", file, out, errs)
		}
	}
}
