package release

import (
	"errors"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/cmd"
	"github.com/orrery-sim/orrery/nodes"
)

const (
	module    = "github.com/orrery-sim/orrery"
	root      = "../../.."
	asCommand = "ORRERY_TEST_AS_COMMAND"
)

var systems = slices.Concat(nodes.All, nodes.Local)

// TestMain lets the tests start their own binary as the command orrery.
func TestMain(m *testing.M) {
	if os.Getenv(asCommand) != "" {
		cmd.Main(systems)
	}
	m.Run()
}

// result is how a command has ended.
type result struct {
	t         *testing.T
	line      string
	code      int
	out, errs string
}

// orrery runs the command line in the folder of this package.
func orrery(t *testing.T, args ...string) result {
	t.Helper()
	c := exec.CommandContext(t.Context(), os.Args[0], args...)
	c.Env = append(os.Environ(), asCommand+"=1")
	return execute(t, c)
}

func execute(t *testing.T, c *exec.Cmd) result {
	t.Helper()
	var out, errs strings.Builder
	c.Stdout, c.Stderr = &out, &errs
	if err := c.Run(); err != nil && !errors.As(err, new(*exec.ExitError)) {
		t.Fatal(err)
	}
	return result{t, c.String(), c.ProcessState.ExitCode(), out.String(), errs.String()}
}

// expect ends the test unless the command had an exit code and printed some texts. It returns the standard output.
func (r result) expect(code int, texts ...string) string {
	r.t.Helper()
	lacks := func(text string) bool { return !strings.Contains(r.out+r.errs, text) }
	if r.code != code || slices.ContainsFunc(texts, lacks) {
		r.t.Fatalf("%s: exit code %d, expected %d and %q\n%s%s", r.line, r.code, code, texts, r.out, r.errs)
	}
	return r.out
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	must(t, err)
	return string(text)
}
