package scene_test

import (
	"testing"

	"github.com/orrery-sim/orrery/internal/view/scene"
)

func TestMessageName(t *testing.T) {
	type Vote struct{}
	for body, want := range map[any]string{Vote{}: "Vote", &Vote{}: "Vote", true: "", 7: "", nil: ""} {
		if got := scene.MessageName(body); got != want {
			t.Errorf("%T: %q, expected %q", body, got, want)
		}
	}
}
