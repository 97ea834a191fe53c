package sim

import (
	"bytes"
	"slices"
	"testing"
	"time"
)

// The event names exactly the files that a program finds changed.
func TestPowerLossNamesTheChangedFiles(t *testing.T) {
	all, seen := []string{"grown", "moved", "new", "old", "removed", "shortened", "synced"}, map[string]bool{}
	for seed := range uint64(60) {
		w := New(Config{Seed: seed})
		must := func(err error) {
			if err != nil {
				t.Error(err)
			}
		}
		n := w.Node("n", func(p *Proc) {
			files := map[string]*File{}
			for _, name := range []string{"grown", "old", "removed", "shortened", "synced"} {
				f, err := p.Open(name)
				must(err)
				must(f.Append(p, []byte(name)))
				must(f.Sync(p))
				files[name] = f
			}
			must(files["grown"].Append(p, []byte("more")))
			must(files["shortened"].Truncate(p, 2))
			must(p.Rename("old", "moved"))
			must(p.Remove("removed"))
			_, err := p.Open("new")
			must(err)
		})
		n.SetDisk(DiskConfig{Ext4: seed%2 == 0, Root: "/"})
		w.Run(time.Second)
		before := map[string][]byte{}
		for _, name := range n.Disk().Files() {
			before[name], _ = n.Disk().Content(name)
		}
		var named, want []string
		w.Observe(ObserverFunc(func(e *Event) { named = append(named, e.ChangedFiles()...) }))
		n.Crash()
		for _, name := range all {
			now, exists := n.Disk().Content(name)
			if old, existed := before[name]; exists != existed || !bytes.Equal(now, old) {
				want, seen[name] = append(want, "/"+name), true
			}
		}
		if !slices.Equal(named, want) {
			t.Errorf("seed %d: the event names %v, but %v have changed", seed, named, want)
		}
		w.Close()
	}
	if len(seen) != len(all)-1 {
		t.Errorf("only these files have ever changed: %v", seen)
	}
}
