package simtest

import (
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// replacing starts a node that replaces a file ten times. After a restart, the file must not be empty.
func replacing(t *T, syncsFirst bool) {
	must := func(err error) {
		if err != nil {
			panic(err)
		}
	}
	t.New(sim.Config{}).Node("db", func(p *sim.Proc) {
		if p.Exists("data") {
			f, err := p.Open("data")
			if must(err); f.Size() == 0 {
				p.Fail("whole", "the file is empty")
			}
		}
		for range 10 {
			p.Sleep(200 * time.Millisecond)
			f, err := p.Open("tmp")
			must(err)
			must(f.Append(p, []byte("x")))
			if syncsFirst {
				must(f.Sync(p))
			}
			must(p.Rename("tmp", "data"))
			p.Moment("renamed")
			must(f.Sync(p))
		}
	})
}

// firstFailure returns the lowest of 20 seeds that fails, or nil.
func firstFailure(t *testing.T, body func(t *T)) *T {
	all := &test{t: t, body: body}
	for seed := range uint64(20) {
		if one := all.tryCrashPoints(all.run(seed, nil, nil)); one.failed {
			return one
		}
	}
	return nil
}

func TestSearchesFindARenameBeforeItsSync(t *testing.T) {
	for name, search := range map[string]func(t *T){
		"storm":   func(t *T) { t.DenseStorm(4*time.Second, "down all") },
		"points":  func(t *T) { t.CrashPoints("db") },
		"written": func(t *T) { t.Fault("after db reaches renamed for 1ms: crash db") },
	} {
		body := func(syncsFirst bool) func(t *T) {
			return func(t *T) {
				replacing(t, syncsFirst)
				search(t)
				t.Advance(Vary(t, "rest", time.Second, 2*time.Second))
			}
		}
		if wrong := firstFailure(t, body(true)); wrong != nil {
			t.Errorf("%s blames correct code: %s", name, wrong.failure(""))
		}
		found := firstFailure(t, body(false))
		if found == nil {
			t.Fatalf("%s misses the bug", name)
		}
		again := (&test{t: t, body: body(false), faults: found.storms}).run(found.seed, nil, nil)
		if again.World().Hash() != found.World().Hash() {
			t.Errorf("%s: its faults do not repeat the failure: %s", name, found.failure(""))
		}
	}
}

func TestFailurePrintsVariedValues(t *testing.T) {
	for _, bad := range []string{"a", "b"} {
		found := firstFailure(t, func(t *T) {
			if Vary(t, "mode", "a", "b") == bad {
				t.Fail()
			}
		})
		if found == nil || !strings.Contains(found.failure(""), "drawn: mode="+bad) {
			t.Errorf("no failure names mode=%s", bad)
		}
	}
}

func TestMomentThatNeverComesFailsTheTest(t *testing.T) {
	misspelled := &test{t: t, body: func(t *T) {
		replacing(t, true)
		t.Fault("after db reaches renamd: crash db")
		t.Advance(time.Second)
	}}
	var e evidence
	e.add(misspelled.run(1, nil, nil))
	if text, fails := e.verdict(1); !fails || !strings.Contains(text, `did you mean "renamed"?`) {
		t.Errorf("fails is %v: %s", fails, text)
	}
}

func TestCrashPointsFindAPromiseBeforeItsSync(t *testing.T) {
	found := firstFailure(t, func(t *T) {
		promised := false
		t.New(sim.Config{}).Node("db", func(p *sim.Proc) {
			f, err := p.Open("data")
			if err != nil || promised && f.Size() == 0 {
				p.Fail("kept", "the data is gone")
			}
			promised = f.Append(p, []byte("x")) == nil
			_ = f.Sync(p) // the disk has no faults
		})
		t.CrashPoints("db")
		t.Advance(time.Second)
	})
	if found == nil || !strings.Contains(found.failure(""), "the power fails during operation 3, sync data") {
		t.Error("no point lies between the promise and the end of the sync")
	}
}
