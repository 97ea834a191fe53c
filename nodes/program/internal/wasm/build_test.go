package wasm

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	_ "github.com/orrery-sim/orrery/nodes/systest" // for its flag -systest.seeds
)

// TestTrim fills a cache with four programs of 100 bytes, and leaves room for two.
func TestTrim(t *testing.T) {
	dir := t.TempDir()
	day := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	files := []string{"machine/v1/new", "second.wasm", "machine/v1/third", "old.wasm", "new1/whole/v1/left"}
	for i, name := range files {
		path := filepath.Join(dir, name)
		if err := write(path, make([]byte, 100)); err != nil {
			t.Fatal(err)
		}
		if err := os.Chtimes(path, day, day.AddDate(0, 0, -i)); err != nil {
			t.Fatal(err)
		}
	}
	trim(dir, 250)
	for i, name := range files {
		if _, err := os.Stat(filepath.Join(dir, name)); (err == nil) != (i < 2) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
