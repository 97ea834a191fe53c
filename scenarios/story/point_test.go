package story_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/story"
)

// The point of a passing run has the number of its measure, and players tell the same story as the command.
func TestPassingRunsTellTheirPoint(t *testing.T) {
	for _, c := range []struct{ name, measure, cause, point string }{
		{"queue/peak", "lag", "The load grows from", "holds %.0f events of partition"},
		{"chain/fork", "reorganised", "The network splits", "drops these %.0f blocks"},
		{"region/region-lost", "lost", "eu crashes", "the first of %.0f confirmed orders that are lost"},
	} {
		s, o, report := execute(t, c.name, "", 1)
		told, err := story.Tell(t.Context(), s, o, report)
		if err != nil || told == nil {
			t.Fatalf("%s has no story: %v", c.name, err)
		}
		i := slices.IndexFunc(report.Measures, func(m scenarios.Measure) bool { return m.Name == c.measure })
		for _, want := range []string{c.cause, fmt.Sprintf(c.point, report.Measures[i].Value)} {
			if !strings.Contains(told.String(), want) {
				t.Errorf("%s: no sentence says %q:\n%s", c.name, want, told)
			}
		}
		if told.Follows.Value == "" {
			t.Errorf("%s follows nothing", c.name)
		}
		if played := story.Of(recorded(t, c.name, o)); !reflect.DeepEqual(played, told) {
			t.Errorf("%s: players tell\n%sbut the command tells\n%s", c.name, played, told)
		}
	}
}

func TestOutlineHasEachKindOfSentence(t *testing.T) {
	var timeline []scenarios.Sentence
	for i := range uint64(30) {
		timeline = append(timeline, scenarios.Sentence{Event: i, Text: fmt.Sprintf("n%d moves a replica.", i)})
	}
	crash := scenarios.Sentence{Event: 30, Text: "n1 crashes."}
	if got := story.Outline(append(timeline, crash)); len(got) != 6 || got[5].Text != crash.Text {
		t.Errorf("got %v, expected six sentences that end with the crash", got)
	}
}
