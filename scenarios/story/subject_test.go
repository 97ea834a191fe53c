package story_test

import (
	"context"
	"testing"

	"github.com/orrery-sim/orrery/scenarios/story"
)

func TestStoryFollowsTheKeyOfItsCheck(t *testing.T) {
	s, o, report := execute(t, "cache/race", "", 1)
	told, err := story.Tell(context.Background(), s, o, report)
	if err != nil {
		t.Fatal(err)
	}
	if got := told.Follows; got.Name != "k6" || len(got.Operations) == 0 {
		t.Errorf("the story follows %+v, expected the key k6 with its operations:\n%s", got, told)
	}
}
