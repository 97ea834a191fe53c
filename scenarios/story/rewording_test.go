package story_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/nodes"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/story"
	"github.com/orrery-sim/orrery/sim/record"
)

// TestRewording replaces all words and signs in the messages of faults, checks, breaches and milestones. The verdicts
// must stay, and the story must tell the same events about the same subject.
func TestRewording(t *testing.T) {
	for _, c := range []struct{ name, mutant string }{
		{"raft/deposed-leader", "keeps-conflicting-entries"}, // terms and entries
		{"replica/restarts", "replays-entries"},              // writes that only the check mentions
		{"replica/split-brain", ""},                          // lost writes
		{"queue/frozen-consumer", "trusts-old-consumers"},    // the first of several operations
		{"saga/backward", "notes-late"},                      // a breach about an order
		{"zab/resource-restarts", "forgets-tokens"},          // a promise
		{"outbox/app-crashes", ""},                           // a breach about another key
	} {
		plain, reworded := facts(t, c.name, c.mutant, func(*string, []string) {}), facts(t, c.name, c.mutant, reword)
		if plain != reworded {
			t.Errorf("%s %s has\n%s\nbut with other words\n%s", c.name, c.mutant, plain, reworded)
		}
	}
}

var wordOrSign = regexp.MustCompile(`[\w.-]+|[=:,]`)

// reword keeps only the names of nodes, which a story links to them. Different texts stay different.
func reword(text *string, names []string) {
	*text = wordOrSign.ReplaceAllStringFunc(*text, func(word string) string {
		if slices.Contains(names, word) {
			return word
		}
		return strings.Map(func(r rune) rune { return 'Ā' + r }, word) + " "
	})
}

// facts runs a scenario that fails, changes its messages before they are judged and told, and lists all that is no wording.
func facts(t *testing.T, name, mutant string, change func(text *string, names []string)) string {
	t.Helper()
	s, err := nodes.All.Load(name)
	if err != nil {
		t.Fatal(err)
	}
	tape := record.New(record.Options{})
	run, err := scenarios.NewRun(s, scenarios.Options{Seed: 1, Mutant: mutant, Observe: func(r *scenarios.Run) { tape.Watch(r.World) }})
	if err != nil {
		t.Fatal(err)
	}
	defer run.Close()
	run.Start()
	out := run.Pass(nil)
	tape.Finish()
	var names []string
	for _, n := range run.World.Nodes() {
		names = append(names, n.Name())
	}
	moments := func(list []scenarios.Moment) {
		for i := range list {
			change(&list[i].Text, names)
		}
	}
	change(&out.Reason, names)
	change(&out.Detail, names)
	for i, log := 0, run.Faults.Log(); i < len(log); i++ {
		change(&log[i].Text, names)
	}

	report := run.Judge(out)
	text := fmt.Sprintln(report.Status, report.Hash, report.Blamed, report.Untested)
	change(&report.Reason, names)
	moments(report.Timeline)
	for i := range report.Checks {
		c := &report.Checks[i]
		text += fmt.Sprintln(c.Check, c.Verdict, c.Event, c.Nodes)
		change(&c.Reason, names)
		change(&c.Summary, names)
		moments(c.Moments)
	}
	for i := range report.Breaches() {
		change(&report.Breaches()[i].Text, names)
		moments(report.Breaches()[i].Earlier)
	}

	told := story.Of(tape, report)
	if told == nil || len(told.Sentences) < 3 {
		t.Fatalf("%s %s has the story %v, expected at least three sentences", name, mutant, told)
	}
	text += fmt.Sprintln("follows", told.Follows, told.Follows.Operations)
	for _, x := range told.Sentences {
		text += fmt.Sprintln(x.Event, x.Nodes)
	}
	return text
}
