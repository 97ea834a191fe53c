package nodes

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/scenarios"
)

var otherGo = flag.String("other-go", "", "a version such as go1.27.3, with which the systems must have the same hashes")

// TestHashesWithOtherGo runs all scenarios, and lets a copy of itself do the same, which the other Go compiles. That
// finds a dependence on the standard library, such as on the order in which it sorts equal elements.
func TestHashesWithOtherGo(t *testing.T) {
	if *otherGo == "" {
		t.Skip("only with -other-go, as in .ci/other-go")
	}
	list, err := All.Scenarios()
	if err != nil {
		t.Fatal(err)
	}
	var lines []string
	for _, s := range list {
		o := scenarios.Options{Seed: 1, Until: 2 * time.Second}
		if s.Name == "storm" {
			o.Until = 0
		}
		report, err := scenarios.Execute(t.Context(), s, o)
		if err != nil {
			t.Fatalf("%s: %v", s.FullName(), err)
		}
		lines = append(lines, fmt.Sprintf("%s has the hash %s after %d events", s.FullName(), report.Hash, report.Events))
	}
	if *otherGo == runtime.Version() { // this is the copy
		t.Log(strings.Join(lines, "\n"))
		t.Skipf("the other Go is the same: %s has compiled this test", runtime.Version())
	}
	c := exec.Command("go", "test", "-vet=off", "-count=1", "-v", "-run", "^"+t.Name()+"$", "-other-go", *otherGo)
	c.Env = append(os.Environ(), "GOROOT=", "GOTOOLCHAIN="+*otherGo)
	out, err := c.CombinedOutput()
	if err != nil || !strings.Contains(string(out), *otherGo+" has compiled this test") {
		t.Fatalf("%v\n%s", err, out)
	}
	for _, line := range lines {
		if !strings.Contains(string(out), " "+line+"\n") {
			t.Errorf("only with %s, %s", runtime.Version(), line)
		}
	}
	t.Logf("%d scenarios were compared", len(lines))
}
