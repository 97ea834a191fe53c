// Package lab has the programming labs of the course: their handouts, starter code and tests, and the grading of a class.
// A solution is a Go program that runs in the WebAssembly sandbox. Each test is a scenario with some points.
package lab

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/suggest"
)

// Lab is a task with its tests.
type Lab struct {
	Name, Title string
	Tests       []Test

	nodes    int
	workload string // of package maelstrom
	// fixedTimes keeps the shrinker from moving faults, because the handout promises calm between them.
	fixedTimes bool
}

// Test is a scenario. It gives its points if all seeds pass.
type Test struct {
	Name   string
	Points int
	Shows  string

	workload  string // if it is not that of the lab
	clients   string // fields of the scenario's workload
	faults    []string
	run       string
	objective string // so that a solution that answers nothing fails
}

// Find returns the lab with a name or a number.
func Find(name string) (*Lab, error) {
	var names []string
	for i, l := range All {
		if strings.EqualFold(name, l.Name) || name == strconv.Itoa(i+1) {
			return l, nil
		}
		names = append(names, l.Name)
	}
	return nil, fmt.Errorf("unknown lab %q%s\nhint: the labs are %s", name, suggest.Hint(name, names), strings.Join(names, ", "))
}

// Points returns the points of all tests.
func (l *Lab) Points() (sum int) {
	for _, t := range l.Tests {
		sum += t.Points
	}
	return sum
}

// scenario returns the scenario file of a test for the program in a folder.
func (l *Lab) scenario(t Test, program string) []byte {
	workload := l.workload
	if t.workload != "" {
		workload = t.workload
	}
	text := fmt.Appendf(nil, "scenario: %s\nshows: %q\nprogram: %q\nreplicas: %d\nmemory: 64MiB\nmaelstrom: %s\n",
		t.Name, t.Shows, program, l.nodes, workload)
	text = fmt.Appendf(text, "knobs: {stalls: 0s, first-node: n0}\nworkload: {%s}\n", t.clients)
	if len(t.faults) > 0 {
		text = fmt.Appendf(text, "faults:\n  - %s\n", strings.Join(t.faults, "\n  - "))
	}
	return fmt.Appendf(text, "objectives: [%q]\nrun: %s\nsettle: 3s\n", t.objective, t.run)
}
