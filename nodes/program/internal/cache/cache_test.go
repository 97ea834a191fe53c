package cache

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	_ "github.com/orrery-sim/orrery/nodes/systest" // for its flag -systest.seeds
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// empty gives the test a cache of its own, and returns the folder of an area in it.
func empty(t *testing.T, a Area) string {
	home := t.TempDir()
	for _, name := range []string{"XDG_CACHE_HOME", "HOME", "LocalAppData"} {
		t.Setenv(name, home)
	}
	t.Cleanup(func() {
		for path := range held.Range {
			release(path.(string))
		}
	})
	dir, err := a.open()
	must(t, err)
	return dir
}

func names(t *testing.T, dir string) (all []string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	must(t, err)
	for _, e := range entries {
		all = append(all, e.Name())
	}
	return all
}

var damages = map[string]func(path string) error{
	"empty":   func(path string) error { return os.Truncate(path, 0) },
	"cut":     func(path string) error { return os.Truncate(path, 3) },
	"missing": os.Remove,
	"changed": func(path string) error {
		content, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		content[len(content)-2]++
		return os.WriteFile(path, content, 0o644)
	},
	"a folder": func(path string) error { return errors.Join(os.Remove(path), os.Mkdir(path, 0o755)) },
}

func TestDamagedFileIsMissing(t *testing.T) {
	dir := empty(t, Cover)
	for name, damage := range damages {
		must(t, Cover.Write("entry", []byte("two\nlines")))
		if got, ok := Cover.Read("entry"); !ok || string(got) != "two\nlines" {
			t.Fatalf("read %q, %v", got, ok)
		}
		must(t, damage(filepath.Join(dir, "entry")))
		if got, ok := Cover.Read("entry"); ok {
			t.Errorf("%s: read %q", name, got)
		}
	}
}

func TestDamagedFolderIsFilledAgain(t *testing.T) {
	area, fills := empty(t, Sources), 0
	get := func(why string, want int) {
		t.Helper()
		fills = 0
		dir, err := Sources.Folder("entry", func(dir string) error {
			fills++
			return os.WriteFile(filepath.Join(dir, "file"), []byte("content"), 0o644)
		})
		must(t, err)
		if got, err := os.ReadFile(filepath.Join(dir, "file")); string(got) != "content" || fills != want {
			t.Fatalf("%s: %q after %d fills: %v", why, got, fills, err)
		}
		release(filepath.Join(area, "entry"))
	}
	get("new", 1)
	get("whole", 0)
	for name, damage := range damages {
		for _, part := range []string{"files/file", "sum"} {
			must(t, damage(filepath.Join(area, "entry", part)))
			get(part+" is "+name, 1)
		}
	}
	must(t, os.WriteFile(filepath.Join(area, "entry", "files", "more"), nil, 0o644))
	get("another file", 1)
	if _, err := Sources.Folder("failed", func(string) error { return os.ErrInvalid }); !errors.Is(err, os.ErrInvalid) {
		t.Errorf("a fill that fails returns %v", err)
	}
	if left := names(t, area); !slices.Equal(left, []string{"entry"}) {
		t.Errorf("the area has %v", left)
	}
}

func TestTrim(t *testing.T) {
	a := Area{"small", 350, 30 * day}
	dir := empty(t, a)
	fill := func(dir string) error { return os.WriteFile(filepath.Join(dir, "file"), make([]byte, 100), 0o644) }
	now := time.Now().Add(100 * day) // later than all times that the test does not set
	used := func(name string, ago time.Duration) {
		must(t, os.Chtimes(filepath.Join(dir, name), time.Time{}, now.Add(-ago)))
	}
	for name, ago := range map[string]time.Duration{"first": day, "third": 3 * day, "too-much": 4 * day, "in-use": 50 * day} {
		_, err := a.Folder(name, fill)
		must(t, err)
		used(name, ago)
		if name != "in-use" {
			release(filepath.Join(dir, name))
		}
	}
	must(t, a.Write("second", make([]byte, 100)))
	used("second", 2*day)
	for name, ago := range map[string]time.Duration{"new1": time.Hour, "new2": time.Second, "too-old": 31 * day} {
		must(t, os.WriteFile(filepath.Join(dir, name), nil, 0o644))
		used(name, ago)
	}
	scratch, err := a.Scratch()
	must(t, err)
	a.trim(dir, now)
	must(t, fill(scratch.Dir))
	scratch.Remove()
	if left, want := names(t, dir), []string{"first", "in-use", "new2", "second", "third"}; !slices.Equal(left, want) {
		t.Errorf("the area has %v, expected %v", left, want)
	}
}
