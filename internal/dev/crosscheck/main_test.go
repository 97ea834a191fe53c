package main

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

func TestPlantedErrors(t *testing.T) {
	const kill = "\nimport \"syscall\"\nfunc kill() { syscall.Kill(1, 0) }\n" // Windows lacks it
	dir := t.TempDir()
	err := os.CopyFS(dir, fstest.MapFS{
		"go.mod":            {Data: []byte("module example.com/m\ngo 1.26\n")},
		"a/code.go":         {Data: []byte("package a" + kill)},
		"b/b.go":            {Data: []byte("package b\n")},
		"b/inside_test.go":  {Data: []byte("package b" + kill)},
		"b/outside_test.go": {Data: []byte("package b_test" + kill)},
		"b/guarded_test.go": {Data: []byte("//go:build unix\n\npackage b\nimport \"syscall\"\nvar _ = syscall.Kill\n")},
	})
	if err != nil {
		t.Fatal(err)
	}
	if count, err := check(dir, "darwin/arm64"); err != nil || count < 5 {
		t.Errorf("macOS: %d files: %v", count, err)
	}
	_, err = check(dir, "windows/amd64")
	got := fmt.Sprint(err)
	for _, place := range []string{"code.go", "inside_test.go", "outside_test.go"} {
		if want := place + ":3:23: undefined: syscall.Kill"; !strings.Contains(got, want) || strings.Count(got, "\n") != 2 {
			t.Errorf("Windows: got %s, want three lines, one with %s", got, want)
		}
	}
}
