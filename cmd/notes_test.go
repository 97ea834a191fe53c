package cmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestResultsNameWhatDidNotRun(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"compose.yaml":          "services:\n  web: {image: web}\n  seed: {image: seed, profiles: [full]}\n",
		"compose.override.yaml": "services:\n  more: {image: more}\n",
	} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, command := range []string{
		"run compose.yaml", "risks compose.yaml",
		"sweep compose.yaml --seeds 1", "sweep compose.yaml --seeds 1 --json",
		"prove compose.yaml --below 96% --from 1", "prove compose.yaml --below 96% --from 1 --json",
		"compare compose.yaml --seeds 1", "compare compose.yaml --seeds 1 --json",
	} {
		_, out, errs := orrery(strings.Fields(command)...)
		if !strings.HasSuffix(command, "--json") {
			out += errs
		}
		out = strings.Join(strings.Fields(out), " ")
		for _, want := range []string{"No code runs", "compose.override.yaml is not read", "COMPOSE_PROFILES=full"} {
			if !strings.Contains(out, want) {
				t.Errorf("%s does not say %q:\n%s", command, want, out)
			}
		}
	}
}

func TestComparisonNamesFaultsWithoutEffect(t *testing.T) {
	for fault, isNamed := range map[string]bool{
		"at 100ms: drop message Unknown from n1 to n2": true,
		"at 100ms for 1ms: crash leader":               true, // none is elected yet
		"at 2s for 1s: crash n1":                       false,
	} {
		_, out, errs := orrery("compare", "raft/calm", "--seeds", "2", "--until", "4s", "--knob", "fsync=1ms,2ms", "--fault", fault)
		if strings.Contains(out, "a fault had no effect in any run") != isNamed || errs != "" {
			t.Errorf("with %q, a note is expected: %t\n%s%s", fault, isNamed, out, errs)
		}
	}
}

func TestCSVNamesEarlierFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "table.csv")
	_, _, errs := orrery("compare", "raft/storm", "--seeds", "1", "--until", "1s", "--fault", "at 19s: crash n6", "--csv", path)
	if text, err := os.ReadFile(path); err != nil || !strings.HasSuffix(string(text), ",raft/storm-0.2\n") {
		t.Errorf("the table does not name the file that ran: %s%s%v", text, errs, err)
	}
}
