package crash

import (
	"strings"
	"testing"
)

func explode() { panic("boom") }

func TestGroup(t *testing.T) {
	defer func() {
		p := Recovered(recover())
		if p.Summary() != "a bug in Orrery itself: panic: boom" || !strings.Contains(p.Stack, "explode") {
			t.Error(p)
		}
	}()
	canceled := make(chan bool)
	g := Group{Cancel: func() { close(canceled) }}
	g.Go(func() { <-canceled })
	g.Go(explode)
	g.Wait()
}

func TestInEngine(t *testing.T) {
	const kernel, user = "github.com/orrery-sim/orrery/sim.f()\n\tsim/proc.go:1\n", "example.com/lock.f()\n\tlock.go:2\n"
	const head = kernel + "panic({0x1})\n\truntime/panic.go:3\n"
	for p, want := range map[Panic]string{
		{"runtime error: index out of range", head + kernel + user}: "proc.go:1",
		{"runtime error: index out of range", head + user + kernel}: "",
		{"sim: handlers must not block", head + kernel + user}:      "",
	} {
		if got := p.InEngine(); got != want {
			t.Errorf("%v: %q, expected %q", p, got, want)
		}
	}
}

func TestForeign(t *testing.T) {
	for frame, want := range map[string]string{
		"example.com/lock.(*server).place(0x1)\n\tlock/system.go:7 +0x1d":    "lock/system.go:7",
		"main.main.func1(...)\n\tmain.go:9":                                  "main.go:9",
		"main.main()\n\tmain.go:9":                                           "",
		"encoding/json.Marshal({0x1, 0x2})\n\tencoding/json/encode.go:9":     "",
		"github.com/spf13/cobra.(*Command).execute()\n\tcobra@v1.1.0/c.go:9": "",
	} {
		p := Parse("boom\n\ngoroutine 1 [running]:\ngithub.com/orrery-sim/orrery/sim.New()\n\tsim/world.go:1\n" + frame)
		if got := p.Foreign(); got != want {
			t.Errorf("%s: %q, expected %q", frame, got, want)
		}
	}
}
