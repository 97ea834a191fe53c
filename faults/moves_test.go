package faults_test

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/sim"
)

type (
	ping int
	pong int
)

// pings sends, from a time on, a ping to ann, a pong to ann and a ping to bob, three times and 10 ms apart. It returns what
// arrives at another time than a millisecond later, and what the plan says.
func pings(t *testing.T, start time.Duration, lines ...string) (changed, hits string) {
	t.Helper()
	c := newPair()
	defer c.w.Close()
	sent := map[uint64]time.Duration{}
	c.w.Observe(sim.ObserverFunc(func(e *sim.Event) {
		switch {
		case e.Kind == sim.KindSend:
			sent[e.Number] = e.At
		case e.Kind == sim.KindDrop:
			changed += fmt.Sprintf("%T %[1]v to %s is lost;", e.Body, e.Node)
		case e.Kind == sim.KindDeliver && e.At != sent[e.Message]+time.Millisecond:
			changed += fmt.Sprintf("%T %[1]v to %s at %v;", e.Body, e.Node, e.At)
		}
	}))
	c.w.Client("cat", func(p *sim.Proc) {
		p.Sleep(start)
		for i := 1; i <= 3; i++ {
			p.Send("ann", pong(i))
			p.Send("bob", ping(i))
			p.Send("ann", ping(i))
			p.Sleep(10 * time.Millisecond)
		}
	})
	var schedule faults.Schedule
	for _, line := range lines {
		schedule = append(schedule, faults.MustParse(line))
	}
	plan, err := schedule.Install(c)
	if err != nil {
		t.Fatal(err)
	}
	c.w.At(time.Second, "the faults end", plan.Stop)
	c.w.Run(2 * time.Second)
	var all faults.Hit
	for _, h := range plan.Hits() {
		all.Add(h)
	}
	return strings.ReplaceAll(changed, "faults_test.", ""), fmt.Sprint(all.Actions, " ", strings.Join(all.Skipped, ";"))
}

func TestMovesFindTheirMessage(t *testing.T) {
	const ms, second = time.Millisecond, "2nd ping from cat to ann"
	for _, c := range []struct {
		start                 time.Duration
		faults, changed, hits string
	}{
		{10 * ms, "at 20500us: drop message " + second, "ping 2 to ann is lost;", "1 "},
		{10 * ms, "at 20500us: deliver message " + second, "ping 2 to ann at 20.5ms;", "1 "},
		{10 * ms, "at 20500us for 100ms: hold message " + second, "ping 2 to ann at 120.5ms;", "1 "},
		{10 * ms, "at 20500us: drop message ping from cat to ann", "ping 3 to ann is lost;", "1 "},
		{10 * ms, "at 20500us: hold message " + second + " for 5ms then drop message 3rd pong from cat to ann",
			"ping 2 to ann at 25.5ms;pong 3 to ann is lost;", "2 "},

		// Later, the first ping is in flight at the time of the move.
		{20 * ms, "at 20500us: drop message " + second, "ping 2 to ann is lost;", "1 "},
		{20 * ms, "at 20500us for 100ms: hold message " + second, "ping 2 to ann at 120.5ms;", "1 "},
		{20 * ms, "at 20500us: hold message " + second + "\nat 50ms: deliver message " + second, "ping 2 to ann at 50ms;", "2 "},

		// Earlier, the third one is.
		{0, "at 20500us: drop message " + second, "", "0 at 20ms: drop message " + second + " was skipped: it is not in flight"},

		{200 * ms, "at 20ms for 100ms: hold message " + second, "", "0 at 120ms: hold message " + second + " was skipped: cat sent no such"},
		{0, "at 5ms: drop message 4th ping from cat to ann", "", "skipped: cat sent only 3 such messages to ann"},
		{0, "at 5ms: drop message 1st pong from cat to bob", "", "skipped: cat sent no such message to bob"},
		{0, "at 5ms: drop message ping from ann to cat", "", "skipped: ann sent no such message to cat after 10ms"},
		{0, "at 5ms: drop message ping from cat to dan", "", "skipped: there is no node dan"},
	} {
		changed, hits := pings(t, c.start, strings.Split(c.faults, "\n")...)
		if changed != c.changed || !strings.Contains(hits, c.hits) || c.changed != "" && hits != c.hits {
			t.Errorf("from %v on, %s\ngives %q and %q,\nexpected %q and %q", c.start, c.faults, changed, hits, c.changed, c.hits)
		}
	}
}

func TestMoveAddedLate(t *testing.T) {
	move := faults.MustParse("at 15ms: drop message 3rd string from cat to ann")
	for _, isForeseen := range []bool{false, true} {
		c := newPair()
		plan := faults.NewPlan(c)
		if isForeseen {
			plan.Foresee(move)
		}
		c.w.Client("cat", func(p *sim.Proc) {
			for range 5 {
				p.Send("ann", "hello")
				p.Sleep(10 * time.Millisecond)
			}
		})
		c.w.Run(12 * time.Millisecond)
		err := plan.Add(move)
		c.w.Run(time.Second)
		sent, isMoved := plan.Moved(move.Moves()[0])
		if isMoved != isForeseen || (err == nil) != isForeseen || isMoved && sent.At != 20*time.Millisecond {
			t.Errorf("foreseen is %v: moved %+v, with the error %v", isForeseen, sent, err)
		}
		c.w.Close()
	}
}

// TestMovesPrintAsTheyParse tries any names, because programs choose the kinds of their messages.
func TestMovesPrintAsTheyParse(t *testing.T) {
	name := rapid.OneOf(rapid.String(), rapid.SampledFrom([]string{"for", "from", "line", "2nd", "7", "a->b", "[]int", `""`, "n1", "-"}))
	rapid.Check(t, func(t *rapid.T) {
		m := faults.Message{
			Kind: name.Draw(t, "kind"), From: name.Draw(t, "from") + "x", To: name.Draw(t, "to"), Nth: rapid.IntRange(0, 200).Draw(t, "nth"),
		}
		f := faults.Fault{Step: faults.Sequence{faults.Action{Name: "drop message", Message: m}, faults.Action{Name: "hold message", Message: m}}}
		if parsed, err := faults.Parse(f.String()); err != nil || !reflect.DeepEqual(parsed, f) {
			t.Fatalf("%s parses as %v: %v", f, parsed, err)
		}
	})
}
