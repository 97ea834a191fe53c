package identity

import (
	"debug/buildinfo"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// built builds a program in a new folder, without version control, and then replaces its source.
func built(t *testing.T, source, later string) Build {
	t.Helper()
	dir := t.TempDir()
	path := filepath.Join(dir, "lock.exe")
	must(t, os.WriteFile(filepath.Join(dir, "go.mod"), []byte("module lock\n\ngo 1.26\n"), 0o600))
	must(t, os.WriteFile(filepath.Join(dir, "main.go"), []byte(source), 0o600))
	must(t, exec.Command("go", "build", "-C", dir, "-buildvcs=false", "-ldflags=-s -w", "-o", path).Run())
	must(t, os.WriteFile(filepath.Join(dir, "main.go"), []byte(later), 0o600))
	info, err := buildinfo.ReadFile(path)
	must(t, err)
	mark, err := executableMark(path)
	must(t, err)
	return executable{path, info}.extend(t.Context(), Build{Marks: []string{mark}}, dir)
}

func TestBuildsOfOneSourceAgree(t *testing.T) {
	const right, wrong = "package main\n\nfunc main() { println(1) }\n", "package main\n\nfunc main() { println(2) }\n"
	here, there := built(t, right, right), built(t, right, right)
	if !here.sameCode(there) {
		t.Errorf("the same source in two folders: %v and %v", here, there)
	}
	if here.sameCode(built(t, wrong, wrong)) {
		t.Error("another source agrees")
	}
	if here.sameCode(built(t, wrong, right)) {
		t.Error("an outdated executable agrees, because the right source lies beside it")
	}
	here.Libraries["raft"], there.Libraries["windows"] = "v1", "v1"
	if !here.sameCode(there) {
		t.Error("a library of one operating system matters")
	}
	if there.Libraries["raft"] = "v2"; here.sameCode(there) {
		t.Error("another version of a library agrees")
	}
}
