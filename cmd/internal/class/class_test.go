package class

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/scenarios"
)

func lessons(name string) (*scenarios.Scenario, error) {
	if name = strings.ToLower(name); name != "two databases, one order" && name != "stale read" {
		return nil, errors.New("unknown lesson")
	}
	step := scenarios.Step{Choices: []string{"a", "b", "c"}, Right: 2}
	return &scenarios.Scenario{Lesson: &scenarios.Lesson{Title: name, Steps: []scenarios.Step{step, step}}}, nil
}

func TestRows(t *testing.T) {
	const want = "Ada two databases, one order [3 2]; Ben stale read [3 3]; "
	for text, problem := range map[string]string{
		"Ada,two databases, one order,3,2\nBen,stale read,3,3": "",
		"\ufeffClass 2026;;;\r\n\r\nname;lesson;1st;2nd\r\n" +
			"Ada;Two databases, one order;3;2\r\n;;;\r\nBen;stale read;3;3": "",
		"name,line\nAda,\"two databases, one order,3,2\"\nBen,\"stale read,3,3\"":  "",
		"Cyd,stale raed,1,1\nAda,two databases, one order,3,2\nBen,stale read,3,3": ":1: unknown lesson",
		"Ada,two databases, one order,3,2\nCyd,stale read,4,1\nBen,stale read,3,3": `:2: answer "4"`,
	} {
		path := filepath.Join(t.TempDir(), "answers.csv")
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		list, err := ReadAnswers(lessons, path)
		got := ""
		for _, g := range list {
			got += fmt.Sprintf("%s %s %v; ", g.Student, g.Lesson, g.Answers)
		}
		if got != want || (err == nil) != (problem == "") || err != nil && !strings.Contains(err.Error(), problem) {
			t.Errorf("%q: %s%v", text, got, err)
		}
	}
}
