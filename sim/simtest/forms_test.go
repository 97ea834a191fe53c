package simtest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/sim"
)

func TestStoryFromWindows(t *testing.T) {
	dir, ran := t.TempDir(), false
	if err := os.WriteFile(filepath.Join(dir, "A.TXT"), []byte("\ufeffgreet\r\n----\r\nhello\r\n"), 0o666); err != nil {
		t.Fatal(err)
	}
	Story(t, dir, func(*sim.World) {}, map[string]Command{"greet": func(*sim.World, []string) (string, error) {
		ran = true
		return "hello", nil
	}})
	if !ran {
		t.Error("the story was skipped")
	}
}

func TestFaultsWithoutEffect(t *testing.T) {
	idle := &test{t: t, faults: faults.Schedule{faults.MustParse("at 1s for 1s: crash a")}, body: func(t *T) {
		t.New(sim.Config{}).Node("a", func(*sim.Proc) {})
		t.Advance(3 * time.Second)
		t.Log("\x1b[2J")
	}}
	seed := idle.run(2, nil, nil)
	var e evidence
	e.add(seed)
	if text, _ := e.verdict(1); !strings.Contains(text, "not tested: no fault had an effect in 1 of 1 seeds") {
		t.Error(text)
	}
	if text := seed.failure(""); !strings.Contains(text, `\u001b[2J`) {
		t.Errorf("%q", text)
	}
}
