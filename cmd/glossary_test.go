package cmd

import (
	"slices"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/cmd/internal/reference"
)

// explained returns the output of explain in one line.
func explained(t *testing.T, term string) string {
	t.Helper()
	code, out, errs := orrery(append([]string{"explain"}, strings.Fields(term)...)...)
	if code != 0 {
		t.Errorf("explain %s: exit code %d: %s", term, code, errs)
	}
	return strings.Join(strings.Fields(out), " ")
}

func TestExplainDefinesWords(t *testing.T) {
	if !slices.IsSortedFunc(reference.Glossary, func(a, b reference.Word) int { return strings.Compare(a.Name, b.Name) }) {
		t.Error("the glossary is not sorted")
	}
	for _, term := range []string{
		"knob", "mutant", "dense", "world", "chance", "promise", "breach", "moment", "stall", "not tested", "Breaches", "stories",
	} {
		word, ok := reference.Define(term)
		if out := explained(t, term); !ok || !strings.HasPrefix(out, word.Name+": "+word.Meaning) {
			t.Errorf("explain %s does not begin with its definition: %s", term, out)
		}
	}
	all := explained(t, "glossary")
	for _, word := range reference.Glossary {
		if !strings.Contains(all, word.Name+" "+word.Meaning) {
			t.Errorf("explain glossary lacks %s", word.Name)
		}
	}
}

// A word of the glossary can also be a fault, a field or a topic. Its definition must not hide those.
func TestExplainGoesOnAfterDefinition(t *testing.T) {
	for term, want := range map[string]string{
		"stall":    "example: ",
		"storm":    "storm, a field of scenario files",
		"scenario": "workload.stages.to",
		"outage":   "Scenarios about outage",
		"roles":    "program is ",
	} {
		if out := explained(t, term); !strings.Contains(out, want) {
			t.Errorf("explain %s lacks %q: %s", term, want, out)
		}
	}
}

func (p *manualPage) glossary() {
	p.say("The reports and the manual use these words in these meanings. `orrery explain WORD` prints the same text.")
	p.say("A protocol keeps the words of its paper, such as the promise of a Paxos server. So do established terms, such as retry storm.")
	for _, w := range reference.Glossary {
		p.say("## %s\n\n%s [More](../%s).", w.Name, plainMarkdown.Replace(w.Meaning), w.Page)
	}
}
