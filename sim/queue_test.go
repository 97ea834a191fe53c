package sim

import (
	"cmp"
	"math"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// The queue returns the same keys as a sorted slice.
func TestQueueReturnsKeysInOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var q queue
		var sorted []key
		now, seq := int64(0), uint64(0)
		order := newPermuter(rapid.Uint64().Draw(t, "seed"))
		delay := rapid.OneOf(rapid.Int64Range(0, 3), rapid.Int64Range(0, 1e9))
		pop := func(limit int64) bool {
			got, ok := q.pop(limit)
			if len(sorted) == 0 || sorted[0].at > limit {
				if ok {
					t.Fatalf("pop(%d) = %v, want no key", limit, got)
				}
				return false
			}
			if !ok || got != sorted[0] {
				t.Fatalf("pop(%d) = %v, %v, want %v", limit, got, ok, sorted[0])
			}
			sorted = sorted[1:]
			now = got.at
			return true
		}
		t.Repeat(map[string]func(*rapid.T){
			"push": func(t *rapid.T) {
				for range rapid.IntRange(1, 50).Draw(t, "n") {
					seq++
					k := key{now + delay.Draw(t, "delay"), order.order(seq)}
					q.push(k)
					i, _ := slices.BinarySearchFunc(sorted, k, compareKeys)
					sorted = slices.Insert(sorted, i, k)
				}
			},
			"pop until a limit": func(t *rapid.T) {
				for limit := now + delay.Draw(t, "span"); pop(limit); {
				}
			},
			"look ahead": func(t *rapid.T) {
				if len(q.ahead) == 0 && !slices.Equal(q.lookAhead(), sorted[:min(len(sorted), len(q.buffer))]) {
					t.Fatalf("lookAhead() = %v, want the first of %v", q.ahead, sorted)
				}
			},
			"remove some keys": func(t *rapid.T) {
				remainder := rapid.Uint64Range(0, 2).Draw(t, "remainder")
				removed := func(k key) bool { return k.lo%3 == remainder }
				q.remove(removed)
				sorted = slices.DeleteFunc(sorted, removed)
			},
		})
		for pop(math.MaxInt64) {
		}
	})
}

func compareKeys(a, b key) int {
	return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.lo, b.lo))
}

func TestOrderIsABijection(t *testing.T) {
	p := newPermuter(7)
	const n = 1 << 20
	seen := make(map[uint64]bool, n)
	for seq := range uint64(n) {
		x := p.order(seq)
		if x > orderMask || seen[x] {
			t.Fatalf("order(%d) is %d, which is too large or was there before", seq, x)
		}
		seen[x] = true
	}
}

// Three events that are due at the same time run in each of the 6 orders equally often.
func TestOrderIsFair(t *testing.T) {
	count := map[[3]int]int{}
	const rounds = 60_000
	for i := range uint64(rounds) {
		p := newPermuter(i % 300)
		seq := i * 7
		x := []uint64{p.order(seq), p.order(seq + 1), p.order(seq + 2)}
		rank := [3]int{}
		for j := range x {
			for k := range x {
				if x[k] < x[j] {
					rank[j]++
				}
			}
		}
		count[rank]++
	}
	for rank, n := range count {
		if share := float64(n) / rounds; share < 0.13 || share > 0.205 {
			t.Errorf("order %v has a share of %.3f, expected about 1/6", rank, share)
		}
	}
	if len(count) != 6 {
		t.Errorf("%d of 6 orders appear", len(count))
	}
}
