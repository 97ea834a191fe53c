package sim_test

import (
	"errors"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// TestExt4Crashes lists all that a power loss can leave after each program.
func TestExt4Crashes(t *testing.T) {
	renamed := func(p *sim.Proc) {
		appendText(t, p, "other", "o", true)
		appendText(t, p, "new", "n", true)
		must(t, p.Rename("new", "state"))
	}
	for _, c := range []struct {
		name    string
		program func(p *sim.Proc)
		want    string
	}{
		{"before the commit", func(p *sim.Proc) { appendText(t, p, "f", "a", false); p.Sleep(4 * time.Second) }, " | f= | f=a"},
		{"before the writeback", func(p *sim.Proc) { appendText(t, p, "f", "a", false); p.Sleep(29 * time.Second) }, "f= | f=a"},
		{"after the writeback", func(p *sim.Proc) { appendText(t, p, "f", "a", false); p.Sleep(30 * time.Second) }, "f=a"},
		{"the oldest write counts", func(p *sim.Proc) {
			for _, text := range []string{"a", "b", "c"} {
				appendText(t, p, "f", text, false)
				p.Sleep(16 * time.Second)
			}
		}, "f=ab_ | f=abc"},
		{"a length before its data", func(p *sim.Proc) {
			appendText(t, p, "f", "a", true)
			appendText(t, p, "f", "bb", false)
			appendText(t, p, "g", "g", true)
		}, "f=a__ g=g | f=abb g=g"},
		{"a sync of an unchanged file", func(p *sim.Proc) {
			renamed(p)
			must(t, open(t, p, "other").Sync(p))
		}, "new=n other=o | other=o state=n"},
		{"a sync of a changed file", func(p *sim.Proc) {
			renamed(p)
			must(t, open(t, p, "other").WriteAt(p, []byte("O"), 0))
			must(t, open(t, p, "other").Sync(p))
		}, "other=O state=n"},
		{"fdatasync of an overwritten file", func(p *sim.Proc) {
			renamed(p)
			must(t, open(t, p, "other").WriteAt(p, []byte("O"), 0))
			must(t, open(t, p, "other").SyncData(p))
		}, "new=n other=O | other=O state=n"},
		{"a sync of the renamed file", func(p *sim.Proc) { renamed(p); must(t, open(t, p, "state").Sync(p)) }, "other=o state=n"},
		{"a rename that replaces", func(p *sim.Proc) {
			appendText(t, p, "f", "old", true)
			appendText(t, p, "temporary", "new", false)
			must(t, p.Rename("temporary", "f"))
		}, "f=new | f=old | f=old temporary=new"},
		{"a link", func(p *sim.Proc) {
			appendText(t, p, "f", "a", true)
			must(t, p.Link("f", "g"))
			must(t, p.Remove("f"))
		}, "f=a | f=a g=a | g=a"},
		{"a truncation before a hole", func(p *sim.Proc) {
			appendText(t, p, "f", "ab", false)
			must(t, open(t, p, "f").Truncate(p, 100))
			must(t, open(t, p, "f").Sync(p))
			must(t, open(t, p, "f").Truncate(p, 1))
		}, "f=a | f=ab_98"},
	} {
		seen := map[string]bool{}
		for seed := range uint64(40) {
			w := runBoots(t, sim.Config{Seed: seed, Disk: sim.DiskConfig{Ext4: true}}, c.program, idleBoot)
			seen[diskText(w.Lookup("n").Disk())] = true
		}
		if got := strings.Join(slices.Sorted(maps.Keys(seen)), " | "); got != c.want {
			t.Errorf("%s: crashes left %q, expected %q", c.name, got, c.want)
		}
	}
}

func TestExt4Space(t *testing.T) {
	runBoots(t, sim.Config{Disk: sim.DiskConfig{Ext4: true, Capacity: 1 << 20}}, func(p *sim.Proc) {
		d, f, g := p.Node().Disk(), open(t, p, "f"), open(t, p, "g")
		must(t, f.Truncate(p, 1<<40))
		must(t, f.WriteAt(p, []byte("x"), 1<<30))
		must(t, p.Link("f", "link"))
		must(t, g.Allocate(p, 1<<19))
		if d.Used() != 1+1<<19 || d.Free() != 1<<19-1 || f.Inode().Links != 2 {
			t.Errorf("%d bytes are used and %d free, with %+v", d.Used(), d.Free(), f.Inode())
		}
		if err := g.Allocate(p, 1<<20); !errors.Is(err, sim.ErrDiskFull) {
			t.Errorf("an allocation beyond the capacity: %v", err)
		}
		if n, err := f.WritePart(p, make([]byte, 1<<20), 0); n != 1<<19-1 || !errors.Is(err, sim.ErrDiskFull) {
			t.Errorf("a write into a hole took %d bytes: %v", n, err)
		}
		must(t, g.WriteAt(p, make([]byte, 1<<19), 0))
		if _, err := p.Create("g", sim.Attributes{}); !errors.Is(err, fs.ErrExist) {
			t.Errorf("a second creation: %v", err)
		}
		must(t, p.Remove("f"))
		must(t, p.Remove("link"))
		if d.Used() != 1<<19 {
			t.Errorf("%d bytes are used after the last link is gone", d.Used())
		}
	})
}
