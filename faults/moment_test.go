package faults_test

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/sim"
)

type Vote struct{}

// stepsUnder runs a fault against n1, which does one thing of each kind. It returns the steps that n1 completed.
func stepsUnder(t *testing.T, line string) (string, *faults.Plan) {
	t.Helper()
	var steps []string
	did := func(step string, err error) {
		if err != nil {
			t.Errorf("%s: %s: %v", line, step, err)
		}
		steps = append(steps, step)
	}
	c := &toy{}
	c.fill(t, 1, 2, func(p *sim.Proc) {
		if p.Name() != "n1" {
			p.Handle(func(p *sim.Proc, m sim.Message) { p.Send(m.From, Vote{}) })
			return
		}
		p.Handle(func(p *sim.Proc, _ sim.Message) {
			did("handle", nil)
			p.Moment("counted")
			did("count", nil)
		})
		f, err := p.Open("tmp")
		did("open", err)
		did("write", f.Append(p, []byte("x")))
		did("sync", f.Sync(p))
		did("rename", p.Rename("tmp", "data"))
		p.Log("is ready now")
		p.Send("n2", Vote{})
		did("send", nil)
	})
	c.leader = func() string { return "n1" }
	plan, err := faults.Schedule{faults.MustParse(line)}.Install(c)
	if err != nil {
		t.Fatal(err)
	}
	if out := c.w.Run(time.Second); !out.OK() || c.w.Now() != time.Second {
		t.Fatalf("%s: %v", line, out)
	}
	return strings.Join(steps, " "), plan
}

func TestFaultStrikesAtItsMoment(t *testing.T) {
	const all = "open write sync rename send handle count"
	for _, c := range []struct{ line, want string }{
		{"after n1 writes: crash n1", ""},
		{"after n1 writes tmp 2 times: kill n1", "open"},
		{"after leader syncs t*: crash there", "open write"},
		{"after n1 changes 4 times: power-loss all", "open write sync"},
		{"after n1 renames: pause n1", "open write sync"},
		{"after n1 renames for 10ms: pause n1", all},
		{"after n1 renames: restart n1", "open write sync " + all},
		{"after n1 logs ready: crash n1", "open write sync rename"},
		{"after n1 sends Vote: crash n1", "open write sync rename send"},
		{"after n2 receives Vote: crash n1", "open write sync rename send"},
		{"after any reaches counted: crash there", "open write sync rename send handle"},
		{"after n1 reaches counted: restart n1", "open write sync rename send handle " + all},
		{"at 500ms: crash n1 for 1ms then after n1 syncs * crash n1", all + " open write"},
		{"at 500ms: after n1 boots crash n1 and restart n1", all},
		{"at 500ms: crash n1 for 1ms then after n1 boots pause there", all},
		{"at 0s until n1 syncs: cut n1 -> n2", all},
	} {
		if got, plan := stepsUnder(t, c.line); got != c.want || plan.Missed() != nil {
			t.Errorf("%s: n1 did %q, want %q; missed: %q", c.line, got, c.want, plan.Missed())
		}
	}
}

func TestMomentThatNeverCame(t *testing.T) {
	for _, c := range []struct{ when, want string }{
		{"after n1 sends Vot", `the moment "n1 sends Vot" never came, did you mean "Vote"?`},
		{"after n1 sends Append", `the moment "n1 sends Append" never came: n1 sends only Vote`},
		{"after n1 changes 9 times", `the moment "n1 changes 9 times" never came: the count ended at 4`},
		{"at 500ms after n1 sends Vote", `the moment "n1 sends Vote" never came`},
	} {
		_, plan := stepsUnder(t, c.when+": crash n1")
		if got := strings.Join(plan.Missed(), "\n"); got != c.want {
			t.Errorf("got %s, want %s", got, c.want)
		}
	}
}

func TestWrongMoments(t *testing.T) {
	for _, c := range []struct{ line, want string }{
		{"after n1 send Vote: crash n1", `did you mean "sends"?`},
		{"after n9 sends Vote: crash n1", `unknown node or role "n9"`},
		{"after n1 sends Vote 0 times: crash n1", "column 21"},
	} {
		f, err := faults.Parse(c.line)
		if err == nil {
			err = f.Check(newQuiet(t, 1, 3))
		}
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want %s", c.line, err, c.want)
		}
	}
}

func FuzzMomentPrintsAsItParses(f *testing.F) {
	f.Add("after n1 sends Vote 3 times for 1s until any boots: after n2 writes * 2 times crash there until n1 logs x")
	f.Fuzz(func(t *testing.T, line string) {
		first, err := faults.Parse(line)
		if err != nil {
			return
		}
		if second, err := faults.Parse(first.String()); err != nil || !reflect.DeepEqual(first, second) {
			t.Errorf("%q prints as %q, which is %v (%v)", line, first, second, err)
		}
	})
}
