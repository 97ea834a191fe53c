package cmd

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/internal/dev/golden"
)

// TestShrink checks the output and the file of shrink, and runs the printed command.
func TestShrink(t *testing.T) {
	file := filepath.Join(t.TempDir(), "small.yaml")
	code, out, errs := orrery("shrink", "echo/restarts", "--mutant", "unsynced", "-o", file)
	if code != 0 || errs != "" {
		t.Fatalf("exit code %d: %s", code, errs)
	}
	yaml, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	shown := changing.ReplaceAllString(out, "...")
	golden.Check(t, strings.ReplaceAll(shown, file, "small.yaml")+"\n"+string(yaml), "testdata/shrink.golden")

	_, line, _ := strings.Cut(out, "reproduce: orrery ")
	line, _, _ = strings.Cut(line, "\n")
	code, again, errs := orrery(strings.Fields(line)...)
	if code != 0 || !strings.Contains(again, "violated, as expected: linearizable: ") || !strings.Contains(out, again) {
		t.Errorf("%s: exit code %d, %s\n%s", line, code, errs, again)
	}
	// Without flags, the seed and the mutant come from the file.
	if code, again, _ = orrery("run", file); code != 0 || !strings.Contains(out, again) {
		t.Errorf("without flags: exit code %d\n%s", code, again)
	}
	// The correct server answers later, so the crash prevents the only write.
	code, again, _ = orrery("run", file, "--mutant", "none")
	if code != 2 || !strings.Contains(again, "unknown, but expected violated (linearizable)") || !strings.Contains(again, "--seed 2 --mutant none\n") {
		t.Errorf("without its mutant: exit code %d\n%s", code, again)
	}
	if code, again, _ = orrery("run", file, "--seed", "1"); code != 2 || !strings.Contains(again, "seed 1, ") {
		t.Errorf("with another seed: exit code %d\n%s", code, again)
	}
	input, file := file, filepath.Join(t.TempDir(), "smaller.yaml")
	if code, again, _ = orrery("shrink", input, "--json", "-o", file); code != 0 {
		t.Errorf("shrunk again: exit code %d", code)
	}
	var found struct {
		File, YAML, Check, Reproduce string
		After                        struct{ Faults, Operations int }
	}
	if err := json.Unmarshal([]byte(again), &found); err != nil || found.File != file || found.Check != "linearizable" ||
		found.After.Faults != 1 || !strings.Contains(found.YAML, "mutant: unsynced") || !strings.Contains(found.Reproduce, file) {
		t.Errorf("as JSON: %+v, %v", found, err)
	}
}

// TestShrinkWrites saves failures in the right folder, and never overwrites one.
func TestShrinkWrites(t *testing.T) {
	t.Chdir(t.TempDir())
	shrinks := func(want int, args ...string) string {
		t.Helper()
		code, out, errs := orrery(append([]string{"shrink", "echo/restarts", "--mutant", "unsynced"}, args...)...)
		if code != want {
			t.Errorf("%v: exit code %d, expected %d: %s", args, code, want, errs)
		}
		return out + errs
	}
	if out := shrinks(64, "--check", "progress"); strings.Contains(out, "wrote") {
		t.Error(out)
	}
	if list, _ := os.ReadDir("."); len(list) > 0 {
		t.Errorf("a search that found nothing leaves %v", list)
	}
	for _, want := range []string{"unsynced.yaml", "unsynced.yaml", "unsynced-2.yaml"} {
		if out := shrinks(0, "--seed", map[bool]string{true: "3", false: "1"}[want == "unsynced-2.yaml"]); !strings.Contains(out, "wrote testdata/fail/"+want+"\n") {
			t.Errorf("expected %s:\n%s", want, out)
		}
	}
	if out := shrinks(0, "--runs", "4"); !strings.Contains(out, "stopped after --runs 4") {
		t.Error(out)
	}
	files, _ := filepath.Glob("testdata/fail/*")
	hidden, _ := filepath.Glob("testdata/fail/.*")
	if len(files) != 3 || len(hidden) > 0 {
		t.Errorf("there are %v %v", files, hidden)
	}
	if err := errors.Join(os.Mkdir("echo", 0o755), os.WriteFile("echo/echo.go", nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	if out := shrinks(0); !strings.Contains(out, "wrote echo/testdata/fail/unsynced.yaml\n") {
		t.Errorf("not saved in the package of the system:\n%s", out)
	}

	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	var out, errs bytes.Buffer
	if code := installed.execute(ctx, []string{"shrink", "echo/restarts", "--mutant", "unsynced"}, &out, &errs); code != 2 || !strings.Contains(errs.String(), "interrupted") {
		t.Errorf("interrupted: exit code %d: %s%s", code, &out, &errs)
	}
}

// TestSweepSaves saves one of several failures with the same cause. It fails again.
func TestSweepSaves(t *testing.T) {
	t.Chdir(t.TempDir())
	code, out, errs := orrery("sweep", "echo/restarts", "--mutant", "unsynced", "--seeds", "2-3", "--save")
	if code != 1 || errs != "" || strings.Count(out, "\nwrote ") != 1 || !strings.Contains(out, "\nwrote testdata/fail/unsynced.yaml: seed 2, reduced to ") {
		t.Errorf("exit code %d, %s%s", code, out, errs)
	}
	if code, out, _ := orrery("run", "testdata/fail/unsynced.yaml"); code != 0 || !strings.Contains(out, "violated") {
		t.Errorf("the saved run: exit code %d\n%s", code, out)
	}
}

// TestNightly runs the command of the workflow in docs/ci.
func TestNightly(t *testing.T) {
	text, err := os.ReadFile("../docs/ci/nightly.yaml")
	if err != nil {
		t.Fatal(err)
	}
	_, line, found := strings.Cut(string(text), "$ORRERY ")
	line, _, _ = strings.Cut(line, " ||")
	line = strings.NewReplacer(`"$scenario"`, "echo/calm", `"$first-$((first + SEEDS - 1))"`, "7-8").Replace(line)
	if code, out, errs := orrery(strings.Fields(line)...); !found || code != 0 || !strings.Contains(out, "\n  2 ok\n") {
		t.Errorf("%s: exit code %d, %s%s", line, code, out, errs)
	}
}

// TestShrinkMisuse lists the answers to searches that cannot start.
func TestShrinkMisuse(t *testing.T) {
	var b strings.Builder
	for _, line := range []string{
		"shrink", "shrink echo/calm", "shrink echo/calm --mutant unsynced", "shrink echo/clam", "shrink echo/calm --runs 0", "shrink echo/calm --check x",
		"shrink echo/calm -o testdata", "shrink echo/calm -o x.txt", "shrink echo/calm -o none/x.yaml", "shrink echo/calm --until 3s", "shrink testdata/broken.yaml",
		"shrink echo/restarts --mutant unsynced --check says-back", "shrink echo/calm --knob a=1",
	} {
		code, out, errs := orrery(strings.Fields(line)...)
		if code != failed || out != "" {
			t.Errorf("orrery %s: exit code %d, prints %q", line, code, out)
		}
		b.WriteString("$ orrery " + line + "\n" + errs)
	}
	golden.Check(t, b.String(), "testdata/shrink-misuse.golden")
}
