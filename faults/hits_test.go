package faults_test

import (
	"strings"
	"testing"
	"time"
)

func TestHits(t *testing.T) {
	for _, test := range []struct {
		cluster    *toy
		line, want string
	}{
		{newQuiet(t, 1, 3), "at 1s for 1s: crash n1", "1 action; 1 without effect"},
		{newQuiet(t, 1, 3), "at 1s: restart n1", "1 action; 1 without effect"},
		{newToy(t, 1, 3), "at 1s every 1s times 2: restart n1", "2 actions hit 2 nodes"},
		{newToy(t, 1, 3), "at 1s for 1s: crash n1", " missed messages, 1 node"},
		{newToy(t, 1, 3), "after no leader for 1s: crash n1", "0 actions; 1 skipped"},
	} {
		c := test.cluster
		c.leader = func() string { return "n1" }
		c.install(t, test.line)
		c.runFor(t, 3*time.Second)
		c.plan.Stop()
		if hits := c.plan.Hits(); len(hits) != 1 || !strings.HasSuffix(hits[0].String(), test.want) {
			t.Errorf("%s: %v, want %s", test.line, hits, test.want)
		}
	}
}
