package app

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/orrery-sim/orrery/sim"
)

func stream(name string) *sim.Rand { return sim.New(sim.Config{}).Rand("test", name) }

// letters returns the names a, b, c and so on.
func letters(n int) []string {
	names := make([]string, n)
	for i := range names {
		names[i] = string(rune('a' + i))
	}
	return names
}

// loaded returns a pool whose replicas have these numbers of outstanding requests.
func loaded(algorithm string, loads ...int) *pool {
	p := newPool(letters(len(loads)), nil, algorithm, stream(algorithm))
	p.ejection = ejectAfter(5)
	for i, load := range loads {
		p.endpoints[i].outstanding = load
	}
	return p
}

// picks returns the names of n picks, without counting them as outstanding.
func picks(p *pool, n int) string {
	var text strings.Builder
	for range n {
		text.WriteString(p.pick("key", 0, p.endpoints).name)
	}
	return text.String()
}

// The weighted sequence is the example in nginx's documentation of its algorithm.
func TestPickSequences(t *testing.T) {
	for _, c := range []struct {
		algorithm string
		loads     []int
		weights   []int
		want      string
	}{
		{"round-robin", []int{0, 9, 0}, nil, "abcabcabc"},
		{"round-robin", []int{0, 0, 0}, []int{5, 1, 1}, "aabacaaaabacaa"},
		{"round-robin", []int{0, 0}, []int{2, 1}, "abaaba"},
		{"least-connections", []int{3, 1, 2}, nil, "bbbb"},
		{"least-connections", []int{2, 1, 1, 2}, nil, "bcbcbc"},
		{"least-connections", []int{4, 3}, []int{2, 1}, "aaa"},
		{"two-choices", []int{4}, nil, "aaa"},
		{"two-choices", []int{4, 3}, nil, "bbbbbb"},
	} {
		p := newPool(letters(len(c.loads)), c.weights, c.algorithm, stream(""))
		for i, load := range c.loads {
			p.endpoints[i].outstanding = load
		}
		if got := picks(p, len(c.want)); got != c.want {
			t.Errorf("%s with loads %v and weights %v: %s, expected %s", c.algorithm, c.loads, c.weights, got, c.want)
		}
	}
}

// Over one cycle, every replica gets exactly its weight.
func TestRoundRobinIsFair(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		weights := rapid.SliceOfN(rapid.IntRange(1, 9), 1, 6).Draw(t, "weights")
		p, total := newPool(letters(len(weights)), weights, "round-robin", nil), 0
		for _, w := range weights {
			total += w
		}
		for range 3 {
			cycle := picks(p, total)
			for i, w := range weights {
				if got := strings.Count(cycle, p.endpoints[i].name); got != w {
					t.Fatalf("%s: replica %d has %d requests, expected %d", cycle, i, got, w)
				}
			}
		}
	})
}

// Of n replicas, the one that k others beat is the better of two with probability 2(n-1-k)/(n(n-1)).
func TestPickShares(t *testing.T) {
	const n, draws = 5, 100_000
	for _, algorithm := range []string{"random", "two-choices"} {
		p := loaded(algorithm, 3, 0, 4, 1, 2)
		text := picks(p, draws)
		for _, r := range p.endpoints {
			want := 1.0 / n
			if algorithm == "two-choices" {
				want = 2 * float64(n-1-r.outstanding) / (n * (n - 1))
			}
			got := float64(strings.Count(text, r.name)) / draws
			if math.Abs(got-want) > 5*math.Sqrt(want*(1-want)/draws) {
				t.Errorf("%s: a replica with %d requests has a share of %.4f, expected %.4f", algorithm, r.outstanding, got, want)
			}
		}
	}
}

// With n requests on n replicas, the fullest of a random choice has about ln n / ln ln n requests, and
// that of two choices about ln ln n / ln 2 (Mitzenmacher, section 1).
func TestPowerOfTwoChoices(t *testing.T) {
	const n = 10_000
	fullest := map[string]int{}
	for _, algorithm := range []string{"random", "two-choices"} {
		p := loaded(algorithm, make([]int, n)...)
		for range n {
			r := p.pick("", 0, p.endpoints)
			r.outstanding++
			fullest[algorithm] = max(fullest[algorithm], r.outstanding)
		}
	}
	if fullest["random"] < 6 || fullest["two-choices"] > 4 {
		t.Errorf("the fullest replica has %v requests", fullest)
	}
}

func TestPeakEWMA(t *testing.T) {
	const halfLife = 7 * time.Second
	var a average
	var got []float64
	for _, s := range []struct{ sample, now time.Duration }{{100, 0}, {200, halfLife}, {100, 2 * halfLife}, {0, 4 * halfLife}, {1000, 5 * halfLife}, {0, 6 * halfLife}} {
		a.observe(s.sample, s.now)
		got = append(got, a.value)
	}
	if want := []float64{100, 200, 150, 37.5, 1000, 500}; !slices.Equal(got, want) {
		t.Errorf("averages %v, expected %v", got, want)
	}
	p := loaded("peak-ewma", 3, 0)
	p.endpoints[0].latency.observe(time.Millisecond, 0)
	p.endpoints[1].latency.observe(5*time.Millisecond, 0)
	if got := picks(p, 3); got != "aaa" {
		t.Errorf("picked %s: 4 requests of 1ms take less time than one of 5ms", got)
	}
	rapid.Check(t, func(t *rapid.T) {
		age := time.Duration(rapid.Int64Range(0, int64(100*halfLife)).Draw(t, "age"))
		if exact, got := math.Exp2(-float64(age)/float64(halfLife)), new(average).weight(age); got < exact*(1-1e-9) || got > exact*1.0615 {
			t.Fatalf("decay(%v) = %v, exact is %v", age, got, exact)
		}
	})
}

// No replica has more than 1.25 times the average, rounded up. When a replica leaves, only its keys
// move.
func TestBoundedHash(t *testing.T) {
	p := loaded("hash", make([]int, 5)...)
	moved, most := 0, 0
	for i := range 5000 {
		key := fmt.Sprint("k", i)
		before, after := p.pick(key, 0, p.endpoints), p.pick(key, 0, p.endpoints[1:])
		if before != p.endpoints[0] && before != after {
			t.Fatalf("%s moved from %s to %s when a left", key, before.name, after.name)
		}
		moved += boolInt(before != after)
	}
	if moved < 700 || moved > 1300 {
		t.Errorf("%d of 5000 keys were on one of 5 replicas", moved)
	}
	for i := range 100 {
		r := p.choose("hot", 0)
		most = max(most, r.outstanding)
		if limit := int(math.Ceil(1.25 * float64(i+1) / 5)); r.outstanding > limit {
			t.Fatalf("a replica has %d of %d requests, at most %d are allowed", r.outstanding, i+1, limit)
		}
	}
	if most != 25 {
		t.Errorf("the owner of a hot key has %d of 100 requests, expected 25", most)
	}
}

// A retry goes to another replica, if there is one.
func TestChooseAvoids(t *testing.T) {
	p := loaded("two-choices", 0, 5)
	first := p.choose("", 0)
	if second := p.choose("", 0, first); first == second {
		t.Error("the retry went to the same replica")
	}
	if third := p.choose("", 0, p.endpoints...); third == nil {
		t.Error("no replica for the third try")
	}
}
