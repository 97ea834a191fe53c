package sim_test

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/sim"
)

// crashCase is a program and all disk contents that a crash after it may leave.
type crashCase struct {
	name    string
	torn    float64
	program func(p *sim.Proc)
	want    []string
}

// TestCrashOutcomes runs each case over many seeds. The crashes must leave exactly the
// contents in want, each at least once.
func TestCrashOutcomes(t *testing.T) {
	for _, c := range slices.Concat(outcomesOfData(t), outcomesOfNames(t), outcomesOfSyncs(t)) {
		t.Run(c.name, func(t *testing.T) {
			seen := map[string]bool{}
			for seed := range uint64(300) {
				w := runBoots(t, sim.Config{Seed: seed, Disk: sim.DiskConfig{Torn: c.torn}}, c.program, idleBoot)
				d := w.Lookup("n").Disk()
				seen[diskText(d)] = true
				if used := bytesIn(d); d.Used() != used {
					t.Fatalf("seed %d: Used is %d, the files have %d bytes", seed, d.Used(), used)
				}
			}
			got := slices.Sorted(maps.Keys(seen))
			slices.Sort(c.want)
			if !slices.Equal(got, c.want) {
				t.Errorf("crashes left\n%q, expected\n%q", got, c.want)
			}
		})
	}
}

func bytesIn(d *sim.Disk) int64 {
	n := 0
	for _, name := range d.Files() {
		content, _ := d.Content(name)
		n += len(content)
	}
	return int64(n)
}

func outcomesOfData(t *testing.T) []crashCase {
	x, y := repeat(512, "x"), repeat(512, "y")
	return []crashCase{
		{"synced", 0, func(p *sim.Proc) { appendText(t, p, "f", "ab", true) }, []string{"f=ab"}},
		{"not synced", 0, func(p *sim.Proc) { appendText(t, p, "f", "ab", false) }, []string{"", "f=", "f=ab"}},
		{"a later write to a sector includes the earlier one", 0, func(p *sim.Proc) {
			appendText(t, p, "f", "a", true)
			appendText(t, p, "f", "b", false)
			appendText(t, p, "f", "c", false)
		}, []string{"f=a", "f=ab", "f=abc"}},
		{"overwrites", 0, func(p *sim.Proc) {
			appendText(t, p, "f", "aaaa", true)
			must(t, open(t, p, "f").WriteAt(p, []byte("b"), 1))
			must(t, open(t, p, "f").WriteAt(p, []byte("cc"), 1))
		}, []string{"f=aaaa", "f=abaa", "f=acca"}},
		{"sectors are independent, holes are zeros", 0, func(p *sim.Proc) {
			appendText(t, p, "f", "", true)
			appendText(t, p, "f", x+y, false)
		}, []string{"f=", "f=x512", "f=_512y512", "f=x512y512"}},
		{"a write across two sectors can survive in one of them", 0, func(p *sim.Proc) {
			appendText(t, p, "f", x+y, true)
			must(t, open(t, p, "f").WriteAt(p, []byte("zzzz"), 510))
		}, []string{"f=x512y512", "f=x510zzy512", "f=x512zzy510", "f=x510zzzzy510"}},
		{"torn", 1, func(p *sim.Proc) {
			appendText(t, p, "f", "aaaa", true)
			must(t, open(t, p, "f").WriteAt(p, []byte("bbbb"), 0))
		}, []string{"f=aaaa", "f=baaa", "f=bbaa", "f=bbba"}},
		{"torn at the end", 1, func(p *sim.Proc) {
			appendText(t, p, "f", "a", true)
			appendText(t, p, "f", "bbb", false)
		}, []string{"f=a", "f=ab", "f=abb"}},
		{"a write after a truncation is lost with it", 0, func(p *sim.Proc) {
			appendText(t, p, "f", "aaaa", true)
			must(t, open(t, p, "f").Truncate(p, 1))
			appendText(t, p, "f", "b", false)
		}, []string{"f=aaaa", "f=a", "f=ab"}},
		{"truncated data does not come back", 0, func(p *sim.Proc) {
			appendText(t, p, "f", "a", true)
			appendText(t, p, "f", "bbb", false)
			must(t, open(t, p, "f").Truncate(p, 2))
			must(t, p.SyncDir())
		}, []string{"f=a_", "f=ab"}},
		{"truncate can extend a file", 0, func(p *sim.Proc) {
			appendText(t, p, "f", "a", true)
			must(t, open(t, p, "f").Truncate(p, 3))
		}, []string{"f=a", "f=a__"}},
		{"a gap after a truncation is zeros", 0, func(p *sim.Proc) {
			appendText(t, p, "f", x+x+x, true)
			must(t, open(t, p, "f").WriteAt(p, []byte(y+y+y), 0))
			must(t, open(t, p, "f").Truncate(p, 0))
			must(t, p.SyncDir())
			must(t, open(t, p, "f").WriteAt(p, []byte("z"), 1024))
		}, []string{"f=", "f=_1024z"}},
	}
}

func outcomesOfNames(t *testing.T) []crashCase {
	return []crashCase{
		{"names change in order", 0, func(p *sim.Proc) {
			appendText(t, p, "a", "1", true)
			appendText(t, p, "b", "2", true)
			must(t, p.Rename("a", "b"))
			open(t, p, "c")
			must(t, p.Remove("b"))
		}, []string{"a=1 b=2", "b=1", "b=1 c=", "c="}},
		{"syncing a file commits all names", 0, func(p *sim.Proc) {
			appendText(t, p, "a", "1", true)
			must(t, p.Rename("a", "b"))
			appendText(t, p, "c", "2", true)
			must(t, p.Remove("b"))
		}, []string{"b=1 c=2", "c=2"}},
		{"renamed before it was synced", 0, func(p *sim.Proc) {
			appendText(t, p, "f", "old", true)
			appendText(t, p, "t", "new", false)
			must(t, p.Rename("t", "f"))
		}, []string{"f=old", "f=old t=", "f=old t=new", "f=", "f=new"}},
		{"renamed after it was synced", 0, func(p *sim.Proc) {
			appendText(t, p, "f", "old", true)
			appendText(t, p, "t", "new", true)
			must(t, p.Rename("t", "f"))
		}, []string{"f=old t=new", "f=new"}},
		{"a directory is renamed in one step", 0, func(p *sim.Proc) {
			open(t, p, "d/")
			appendText(t, p, "d/a", "1", true)
			appendText(t, p, "d/b", "2", true)
			must(t, p.Rename("d/", "e/"))
			open(t, p, "e/c")
		}, []string{"d/= d/a=1 d/b=2", "e/= e/a=1 e/b=2", "e/= e/a=1 e/b=2 e/c="}},
		{"removed and created again", 0, func(p *sim.Proc) {
			appendText(t, p, "f", "old", true)
			must(t, p.Remove("f"))
			appendText(t, p, "f", "new", false)
		}, []string{"f=old", "", "f=", "f=new"}},
	}
}

func outcomesOfSyncs(t *testing.T) []crashCase {
	x, y := repeat(512, "x"), repeat(512, "y")
	return []crashCase{
		{"the sync lied", 0, func(p *sim.Proc) {
			e := p.Node().Disk().Degrade(sim.DiskFault{SyncLies: true})
			appendText(t, p, "f", "ab", true)
			e.Restore()
		}, []string{"", "f=", "f=ab"}},
		{"a working sync after a lying one", 0, func(p *sim.Proc) {
			e := p.Node().Disk().Degrade(sim.DiskFault{SyncLies: true})
			appendText(t, p, "f", "ab", true)
			e.Restore()
			must(t, open(t, p, "f").Sync(p))
		}, []string{"f=ab"}},
		{"a second sync does not repair a failed one", 0, func(p *sim.Proc) {
			appendText(t, p, "f", "a", true)
			appendText(t, p, "f", "b", false)
			failingSync(t, p, "f")
			must(t, open(t, p, "f").Sync(p))
		}, []string{"f=a", "f=ab"}},
		{"a new write to the sector repairs a failed sync", 0, func(p *sim.Proc) {
			appendText(t, p, "f", "a", true)
			appendText(t, p, "f", "b", false)
			failingSync(t, p, "f")
			appendText(t, p, "f", "c", true)
		}, []string{"f=abc"}},
		{"failed sync, then truncated", 0, func(p *sim.Proc) {
			appendText(t, p, "f", "a", true)
			appendText(t, p, "f", "bbb", false)
			failingSync(t, p, "f")
			must(t, open(t, p, "f").Truncate(p, 1))
			must(t, open(t, p, "f").Sync(p))
		}, []string{"f=a"}},
		{"failed sync, then partly truncated", 0, func(p *sim.Proc) {
			appendText(t, p, "f", "a", true)
			appendText(t, p, "f", "bbb", false)
			failingSync(t, p, "f")
			must(t, open(t, p, "f").Truncate(p, 2))
			must(t, open(t, p, "f").Sync(p))
		}, []string{"f=a_", "f=ab"}},
		{"a new write repairs only its own sector", 0, func(p *sim.Proc) {
			appendText(t, p, "f", x+y, true)
			must(t, open(t, p, "f").WriteAt(p, []byte(repeat(1024, "z")), 0))
			failingSync(t, p, "f")
			must(t, open(t, p, "f").WriteAt(p, []byte("a"), 0))
			must(t, open(t, p, "f").Sync(p))
		}, []string{"f=az511y512", "f=az1023"}},
		{"a write to another sector does not repair a failed sync", 0, func(p *sim.Proc) {
			appendText(t, p, "f", "", true)
			appendText(t, p, "f", x, false)
			failingSync(t, p, "f")
			appendText(t, p, "f", y, true)
		}, []string{"f=_512y512", "f=x512y512"}},
	}
}

// Sync makes durable what was written before the call, not what is written while it runs.
func TestSyncWhileOthersWrite(t *testing.T) {
	seen := map[string]bool{}
	for seed := range uint64(200) {
		w := runBoots(t, sim.Config{Seed: seed}, func(p *sim.Proc) {
			appendText(t, p, "f", "before ", false)
			p.Go("other", func(p *sim.Proc) {
				p.Sleep(time.Millisecond / 2)
				appendText(t, p, "f", "during", false)
				open(t, p, "g")
			})
			must(t, open(t, p, "f").Sync(p))
		}, idleBoot)
		seen[diskText(w.Lookup("n").Disk())] = true
	}
	want := []string{"f=before ", "f=before  g=", "f=before during", "f=before during g="}
	if got := slices.Sorted(maps.Keys(seen)); !slices.Equal(got, want) {
		t.Errorf("crashes left %q, expected %q", got, want)
	}
}

// After a crash, data that was overwritten during a sync is as the sync wrote it.
func TestOverwriteDuringSync(t *testing.T) {
	seen := map[string]bool{}
	for seed := range uint64(50) {
		w := runBoots(t, sim.Config{Seed: seed}, func(p *sim.Proc) {
			appendText(t, p, "f", "abcd", true)
			must(t, open(t, p, "f").WriteAt(p, []byte("12"), 0))
			p.Go("other", func(p *sim.Proc) {
				p.Sleep(time.Millisecond / 2)
				must(t, open(t, p, "f").WriteAt(p, []byte("xyz"), 1))
			})
			must(t, open(t, p, "f").Sync(p))
		}, idleBoot)
		seen[diskText(w.Lookup("n").Disk())] = true
	}
	if got := slices.Sorted(maps.Keys(seen)); !slices.Equal(got, []string{"f=12cd", "f=1xyz"}) {
		t.Errorf("crashes left %q", got)
	}
}

// A crash during a sync has the same results as one before it, and releases the device.
func TestCrashDuringSync(t *testing.T) {
	seen := map[string]bool{}
	for seed := range uint64(100) {
		w := sim.New(sim.Config{Seed: seed})
		n := w.Node("n", func(p *sim.Proc) {
			if p.Node().Incarnation() == 1 {
				appendText(t, p, "f", "ab", true)
				t.Error("the sync returned")
			}
			seen[diskText(p.Node().Disk())] = true
			must(t, p.SyncDir())
			p.Log("synced")
		})
		w.Run(time.Millisecond / 2)
		synced := false
		w.Observe(sim.ObserverFunc(func(e *sim.Event) { synced = synced || e.Text == "synced" }))
		n.Restart()
		w.Run(time.Second)
		if !synced {
			t.Fatal("no sync ends after a crash")
		}
		w.Close()
	}
	if len(seen) != 3 || !seen[""] || !seen["f="] || !seen["f=ab"] {
		t.Errorf("crashes during a sync left %v", seen)
	}
}

// The losses of a file depend only on seed, node, file and crash.
func TestCrashDrawsAreKeyed(t *testing.T) {
	run := func(seed uint64, before func(p *sim.Proc)) []byte {
		w := runBoots(t, sim.Config{Seed: seed}, func(p *sim.Proc) {
			appendText(t, p, "f", "", true)
			before(p)
			for i := range 20 {
				appendText(t, p, "f", repeat(300, string(rune('a'+i))), false)
			}
		}, idleBoot)
		content, _ := w.Lookup("n").Disk().Content("f")
		return content
	}
	different := 0
	for seed := range uint64(20) {
		plain := run(seed, idleBoot)
		other := run(seed, func(p *sim.Proc) {
			appendText(t, p, "a", "another file", false)
			appendText(t, p, "z", "and one", true)
			p.Node().Disk().Degrade(sim.DiskFault{ReadError: 0.5, Slow: 2})
			open(t, p, "a").ReadAll(p)
			p.World().Node("m", idleBoot).Disk()
		})
		if !bytes.Equal(plain, other) {
			t.Errorf("seed %d: other files and faults changed what was lost", seed)
		}
		if !bytes.Equal(plain, run(seed, idleBoot)) {
			t.Errorf("seed %d: two runs differ", seed)
		}
		if !bytes.Equal(plain, run(seed+1, idleBoot)) {
			different++
		}
	}
	if different < 10 {
		t.Errorf("only %d of 20 seeds lose other data than the next seed", different)
	}
}

func TestCrashesDiffer(t *testing.T) {
	different := 0
	for seed := range uint64(20) {
		var left []string
		life := func(p *sim.Proc) {
			left = append(left, diskText(p.Node().Disk()))
			f := open(t, p, "f")
			must(t, f.Truncate(p, 0))
			must(t, f.Sync(p))
			must(t, f.Append(p, []byte(repeat(4096, "x"))))
		}
		runBoots(t, sim.Config{Seed: seed}, life, life, life)
		if left[1] != left[2] {
			different++
		}
	}
	if different < 10 {
		t.Errorf("two crashes differ on only %d of 20 seeds", different)
	}
}

// The memory of a program that never syncs is bounded: the older half of the cache is
// written back.
func TestWriteBack(t *testing.T) {
	for seed := range uint64(5) {
		w := runBoots(t, sim.Config{Seed: seed}, func(p *sim.Proc) {
			f := open(t, p, "f")
			for i := range 20 {
				must(t, f.WriteAt(p, bytes.Repeat([]byte{byte(i)}, 4<<20), 0))
			}
		}, idleBoot)
		content, ok := w.Lookup("n").Disk().Content("f")
		if !ok || len(content) != 4<<20 {
			t.Fatalf("seed %d: after 80 MiB of writes and a crash there are %d bytes, %v", seed, len(content), ok)
		}
		if oldest := slices.Min(content); oldest < 15 || oldest > 19 {
			t.Errorf("seed %d: a sector holds the data of write %d of 20", seed, oldest)
		}
	}
}

// The journal is bounded too: its older half is committed.
func TestJournalIsCommitted(t *testing.T) {
	for seed := range uint64(10) {
		w := runBoots(t, sim.Config{Seed: seed}, func(p *sim.Proc) {
			for i := range 5000 {
				open(t, p, fmt.Sprintf("%05d", i))
			}
		}, idleBoot)
		files := w.Lookup("n").Disk().Files()
		if len(files) < 2000 || files[len(files)-1] != fmt.Sprintf("%05d", len(files)-1) {
			t.Errorf("seed %d: %d files are left, expected at least the first 2000", seed, len(files))
		}
	}
}

func TestOrderedAppends(t *testing.T) {
	seen := map[string]bool{}
	for seed := range uint64(200) {
		w := runBoots(t, sim.Config{Seed: seed, Disk: sim.DiskConfig{Ext4: true}}, func(p *sim.Proc) {
			appendText(t, p, "f", repeat(4000, "a"), true)
			appendText(t, p, "f", repeat(600, "b"), false)
			appendText(t, p, "f", repeat(600, "c"), false)
		}, idleBoot)
		seen[diskText(w.Lookup("n").Disk())] = true
	}
	want := []string{"f=a4000", "f=a4000_96", "f=a4000b600", "f=a4000b600c600", "f=a4000b96"}
	if got := slices.Sorted(maps.Keys(seen)); !slices.Equal(got, want) {
		t.Errorf("crashes left\n%q, expected\n%q", got, want)
	}
}
