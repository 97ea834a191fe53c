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
