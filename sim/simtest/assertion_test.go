package simtest

import (
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

func TestAssertionsOfAllSeeds(t *testing.T) {
	test := &test{t: t, body: func(t *T) {
		w := t.New(sim.Config{})
		low, second, tidy := w.Always("the seed is low"), w.Sometimes("the seed is 2"), w.Always("it ends tidily")
		n := w.Node("a", func(p *sim.Proc) {
			defer tidy.Check(false) // neither a crash nor the end of the world runs this in reality
			second.Check(w.Seed() == 2)
			low.Check(w.Seed() < 3)
			p.Sleep(time.Hour)
		})
		t.Advance(time.Second)
		if w.Seed() == 1 {
			n.Crash()
		}
	}}
	var e evidence
	for i, want := range []string{
		"always the seed is low: 1 chance to fail\nnever reached: always it ends tidily\nnever reached: sometimes the seed is 2",
		"always the seed is low: 2 chances to fail\nnever reached: always it ends tidily",
	} {
		seed := test.run(uint64(i+1), nil, nil)
		e.add(seed)
		if text, fails := e.verdict(seed.seed); text != want || fails || seed.Failed() {
			t.Errorf("after seed %d: %s\n%q", seed.seed, text, seed.lines)
		}
	}
	if seed := test.run(3, nil, nil); !seed.Failed() || !strings.Contains(seed.failure(""), "always the seed is low") {
		t.Errorf("seed 3: %q", seed.lines)
	}
	*strict = true
	defer func() { *strict = false }()
	if _, fails := e.verdict(2); !fails {
		t.Error("-sim.strict accepts an assertion that no seed reached")
	}
}
