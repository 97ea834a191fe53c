package cmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/internal/dev/golden"
)

// TestFiles writes a page, a diagram and a log. The output of the run stays the same.
func TestFiles(t *testing.T) {
	dir := t.TempDir()
	_, plain, _ := orrery("run", "echo/restarts", "--seed", "1")
	line := "run echo/restarts --seed 1 --player " + dir + "/r.html --spacetime " + dir + "/s.svg --shiviz " + dir + "/z.log --window 2s-2.5s"
	code, out, errs := orrery(strings.Fields(line)...)
	if code != 0 || errs != "" || out != plain {
		t.Errorf("exit code %d, errors %q, and it prints:\n%s", code, errs, out)
	}
	for name, want := range map[string]string{
		"r.html": "<h1 id=\"title\">echo/restarts, seed 1: ok</h1>", "s.svg": ">2.10s<", "z.log": "\n2.00",
	} {
		text, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil || !strings.Contains(string(text), want) {
			t.Errorf("%s has no %q: %v", name, want, err)
		}
	}
}

// TestPicture compares the diagram in the documents with the output of its command.
func TestPicture(t *testing.T) {
	name := filepath.Join(t.TempDir(), "local-reads.svg")
	if code, _, errs := orrery("run", "raft/local-reads", "--seed", "1", "--spacetime", name); code != 0 || errs != "" {
		t.Fatalf("exit code %d: %s", code, errs)
	}
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	golden.Check(t, text, "../docs/pictures/local-reads.svg")
}

// TestUnwritableFiles prints the report of a run even if its files cannot be written.
func TestUnwritableFiles(t *testing.T) {
	dir := t.TempDir()
	for _, flag := range []string{"--player", "--spacetime", "--shiviz"} {
		code, out, errs := orrery("run", "echo/calm", flag, filepath.Join(dir, "none", "a"))
		if code != failed || !strings.Contains(out, "\nok\nhash ") || !strings.HasPrefix(errs, "orrery: cannot write ") {
			t.Errorf("%s: exit code %d, errors %q", flag, code, errs)
		}
		if code, _, errs := orrery("run", "echo/calm", flag, "/dev/full"); code != failed || !strings.Contains(errs, "no space left") {
			t.Errorf("%s to a full disk: exit code %d, errors %q", flag, code, errs)
		}
	}
	code, out, errs := orrery("run", "echo/calm", "--spacetime", filepath.Join(dir, "a.svg"), "--window", "1h-2h")
	if code != failed || !strings.Contains(out, "\nok\nhash ") || !strings.Contains(errs, "--window 1h-2h: the run ended at 13s") {
		t.Errorf("a window after the end: exit code %d, errors %q", code, errs)
	}
	if entries, _ := os.ReadDir(dir); len(entries) != 0 {
		t.Errorf("it leaves %v", entries)
	}
}
