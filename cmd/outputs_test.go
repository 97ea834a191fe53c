package cmd

import (
	"bytes"
	"errors"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/nodes/echo"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim"
)

// expectExit runs a command line, which must print a text and end with a code.
func expectExit(t *testing.T, p program, line string, code int, text string) {
	t.Helper()
	var out bytes.Buffer
	if got := p.execute(t.Context(), strings.Fields(line), &out, &out); got != code || !strings.Contains(out.String(), text) {
		t.Errorf("%s: exit code %d, expected %d and %q:\n%s", line, got, code, text, &out)
	}
}

func TestOutputsKeepInputs(t *testing.T) {
	t.Chdir(t.TempDir())
	const text = "scenario: x\nprogram: ./store\n"
	err := errors.Join(os.WriteFile("in.yaml", []byte(text), 0o600), os.Mkdir("store", 0o700),
		os.WriteFile("store/main.go", nil, 0o600), os.Symlink("in.yaml", "link.yaml"), os.Symlink(".", "here"))
	if err != nil {
		t.Fatal(err)
	}
	lines := []string{
		"run link.yaml --player", "run . --player", "run echo/calm --faults in.yaml --log", "shrink in.yaml -o",
		"alerts in.yaml echo/calm --test", "check in.yaml --picture", "compare echo/calm in.yaml --csv", "compare in.yaml --plot",
	}
	for _, flag := range strings.Fields("player report history picture spacetime shiviz log metrics traces profile") {
		lines = append(lines, "run in.yaml --"+flag)
	}
	for _, line := range lines {
		for _, name := range []string{"in.yaml", "link.yaml", "here/store/../in.yaml"} {
			expectExit(t, installed, line+" "+name, failed, "which this command reads")
		}
	}
	expectExit(t, installed, "run echo/calm --player new --history here/new", failed, "both write")
	expectExit(t, installed, "run echo/calm --history store/main.go", 0, "")
	if after, err := os.ReadFile("in.yaml"); err != nil || string(after) != text {
		t.Errorf("the input is now %q: %v", after, err)
	}
}

func TestPanicOfOrrery(t *testing.T) {
	broken := *echo.System
	broken.Place = func(c *scenarios.Cluster) {
		echo.System.Place(c)
		c.World().At(time.Second, "bug", func() { panic("boom") })
	}
	p := program{systems: scenarios.Catalog{&broken}, name: "orrery"}
	for _, line := range []string{"run echo/calm", "sweep echo/calm", "compare echo/calm echo/restarts"} {
		expectExit(t, p, line, 4, "orrery: a bug in Orrery itself: panic: boom")
	}
}

func TestWithin(t *testing.T) {
	expectExit(t, installed, "sweep echo/calm --within 1h --seeds 2", 0, "2 ok")
	expectExit(t, installed, "sweep echo/restarts --within 1h --mutant unsynced --stop 1", 1, "1 violated")
	expectExit(t, installed, "sweep echo/calm --within 1ns", 2, "no seed ended")
	expectExit(t, installed, "sweep echo/calm --within 0s", failed, "expected a positive time")
}

func TestRunSavedFailure(t *testing.T) {
	t.Chdir(t.TempDir())
	moved := *echo.System
	moved.Place = func(c *scenarios.Cluster) {
		if echo.System.Place(c); c.World().Seed() == 3 {
			c.World().Node("bug", func(*sim.Proc) { panic("the bug") })
		}
	}
	const text = "scenario: x\nsystem: echo\nrun: 1s\nsettle: 1s\nseed: 1\nshows: Shrunk from echo/calm.\n"
	if err := os.WriteFile("x.yaml", []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	p := program{systems: scenarios.Catalog{&moved}, name: "orrery"}
	expectExit(t, p, "run x.yaml", 4, "Seed 3 fails instead")
	expectExit(t, p, "run x.yaml --seed 1", 0, "")
}

func TestNewerAnswers(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("class.csv", []byte("# format: 7\nAda;3\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	expectExit(t, installed, "lesson --grade class.csv", failed, "has format 7, and this Orrery reads up to format 1")
}
