package simtest

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// TestStoreThatKeepsNothing lets a client use a store whose reads all return nil.
func TestStoreThatKeepsNothing(t *testing.T) {
	for _, c := range []struct {
		name, steps string // an operation that ends in ! fails
		fails       bool
		want        string
	}{
		{"read at the instant of the acknowledgement", "write read", true, "violated"},
		{"writes fail", "write! read", true, "not tested: 1 of 1 seeds, such as seed 2: no write succeeded"},
		{"reads come first", "read write", true, "no read after 1 write"},
		{"reads fail", "write read! read! read! read! read!", true, "could never be read again"},
		{"reads of one key fail", "own write read:2 read! read! read! read! read! read:2", true, "the last 5 reads of k failed"},
		{"only writes", "write write", false, "not tested"},
		{"a check of its own", "write! read own own", false, "own: 2 chances to fail"},
	} {
		body := func(t *T) {
			w, log := t.New(sim.Config{}), t.Record("register")
			w.Client("alice", func(p *sim.Proc) {
				for step := range strings.FieldsSeq(c.steps) {
					op, fails := strings.CutSuffix(step, "!")
					op, key, _ := strings.Cut(op, ":")
					if op == "own" {
						p.Chance(op)
						continue
					}
					_, _ = log.Do(p, op, "k"+key, map[string]any{"write": 1}[op], func() (any, error) { // the log has the result
						if p.Sleep(time.Millisecond); fails {
							return nil, errors.New("broken")
						}
						return nil, nil
					})
				}
			})
			t.Settle(time.Second)
		}
		seed := (&test{t: t, body: body}).run(2, nil, nil)
		var e evidence
		e.add(seed)
		text, fails := e.verdict(1)
		text += strings.Join(seed.lines, "\n")
		if fails = fails || seed.Failed(); fails != c.fails || !strings.Contains(text, c.want) {
			t.Errorf("%s: failed is %v, expected %v with %q:\n%s", c.name, fails, c.fails, c.want, text)
		}
		if _, fails := e.verdict(2); fails {
			t.Errorf("%s: one untested seed of two fails the test", c.name)
		}
	}
}
