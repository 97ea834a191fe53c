package cache

import (
	"slices"
	"strconv"
	"testing"
	"time"

	_ "github.com/orrery-sim/orrery/internal/dev/steady"
	"pgregory.net/rapid"

	"github.com/orrery-sim/orrery/checker"
)

// simple is a second implementation of memory that searches a list.
type simple struct {
	kind     string
	capacity int
	entries  []simpleEntry
}

type simpleEntry struct {
	key     string
	row     Row
	expires time.Duration
	uses    int
	used    int // number of the last use
}

func (d *simple) find(key string) int {
	return slices.IndexFunc(d.entries, func(e simpleEntry) bool { return e.key == key })
}

func (d *simple) get(now time.Duration, key string, count int) (Row, bool) {
	i := d.find(key)
	if i < 0 {
		return Row{}, false
	}
	if e := d.entries[i]; e.expires > 0 && now >= e.expires {
		d.entries = slices.Delete(d.entries, i, i+1)
		return Row{}, false
	}
	d.entries[i].uses++
	d.entries[i].used = count
	return d.entries[i].row, true
}

func (d *simple) set(key string, row Row, expires time.Duration, count int) {
	i := d.find(key)
	if i < 0 && len(d.entries) == d.capacity {
		worst := slices.MinFunc(d.entries, func(a, b simpleEntry) int {
			if d.kind == "lfu" && a.uses != b.uses {
				return a.uses - b.uses
			}
			return a.used - b.used
		})
		i = d.find(worst.key)
		d.entries = slices.Delete(d.entries, i, i+1)
		i = -1
	}
	if i < 0 {
		d.entries = append(d.entries, simpleEntry{key: key})
		i = len(d.entries) - 1
	}
	e := &d.entries[i]
	e.row, e.expires, e.used = row, expires, count
	e.uses++
}

// Both implementations give the same answers.
func TestMemory(t *testing.T) {
	for _, kind := range []string{"lru", "lfu"} {
		t.Run(kind, func(t *testing.T) {
			rapid.Check(t, func(t *rapid.T) {
				capacity := rapid.IntRange(1, 6).Draw(t, "capacity")
				m, d := newMemory(kind, capacity), &simple{kind: kind, capacity: capacity}
				now := time.Duration(0)
				for count := range rapid.IntRange(1, 80).Draw(t, "operations") {
					key := "k" + strconv.Itoa(rapid.IntRange(0, 9).Draw(t, "key"))
					now += time.Duration(rapid.IntRange(0, 3).Draw(t, "time"))
					switch rapid.IntRange(0, 9).Draw(t, "operation") {
					case 0:
						if e := m.entries[key]; e != nil {
							m.remove(e)
						}
						d.entries = slices.DeleteFunc(d.entries, func(e simpleEntry) bool { return e.key == key })
					case 1, 2, 3, 4:
						row, expires := Row{checker.Int(int64(count)), true}, time.Duration(0)
						if rapid.Bool().Draw(t, "expires") {
							expires = now + 5
						}
						m.set(key, row, expires)
						d.set(key, row, expires, count)
					default:
						e := m.get(now, key)
						want, there := d.get(now, key, count)
						if (e != nil) != there || there && e.row != want {
							t.Fatalf("%s is %+v, expected %v, %v", key, e, want, there)
						}
					}
					if len(m.entries) != len(d.entries) || len(m.entries) > capacity {
						t.Fatalf("%d entries, expected %d of at most %d", len(m.entries), len(d.entries), capacity)
					}
				}
			})
		})
	}
}
