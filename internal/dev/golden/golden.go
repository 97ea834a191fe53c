// Package golden compares the output of a test with a committed file. A test package that
// calls [Check] has the flag -update, which rewrites the files:
//
//	go test ./scenarios -run TestReport -update
//
// Read the diff before you commit it, because the flag also accepts wrong output.
package golden

import (
	"errors"
	"flag"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite the golden files instead of comparing with them")

// Check reports an error with a line diff if got differs from the file. The path is
// relative to the package under test, usually in testdata. The test continues, so one run
// shows all differences.
func Check[Text string | []byte](t testing.TB, got Text, path string) {
	t.Helper()
	want, err := os.ReadFile(path)
	missing := errors.Is(err, fs.ErrNotExist)
	switch {
	case err != nil && !missing:
		t.Fatalf("golden: %v", err)
	case !missing && string(want) == string(got):
	case *update:
		if err := write(path, string(got)); err != nil {
			t.Fatalf("golden: %v", err)
		}
		t.Logf("golden: wrote %s", path)
	case missing:
		t.Errorf("golden: %s does not exist\nhint: run this test again with -update to write it", path)
	default:
		t.Errorf("golden: %s differs (- file, + this run):\n%shint: run this test again with -update if the new text is right",
			path, diff(string(want), string(got)))
	}
}

func write(path, text string) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		return err
	}
	return os.WriteFile(path, []byte(text), 0o666)
}

// Blocks returns the fenced blocks of a Markdown text by their language, such as "go".
func Blocks(markdown string) map[string][]string {
	blocks := map[string][]string{}
	for i, part := range strings.Split(markdown, "```") {
		if language, block, _ := strings.Cut(part, "\n"); i%2 == 1 {
			blocks[language] = append(blocks[language], block)
		}
	}
	return blocks
}
