package compare

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/orrery-sim/orrery/scenarios"
)

// made returns a table with two columns, a and b, from the numbers of their runs.
func made(runs int, of func(column, run int) []rowValue) *Table {
	q := &queue{Comparison: Comparison{Variants: make([]Variant, 2), From: 1, To: uint64(runs)}, varies: []Difference{{Name: "run"}}}
	for i := range q.Variants {
		q.Variants[i].Scenario = &scenarios.Scenario{System: &scenarios.System{}}
		c := &column{values: []string{string(rune('a' + i))}}
		for n := range runs {
			s := &sample{result: scenarios.Seed{Seed: uint64(n + 1), Outcome: "ok"}, hash: fmt.Sprint(i, n), numbers: map[string]float64{}}
			for _, v := range of(i, n) {
				s.put(v.Row, v.value)
			}
			c.add(s)
		}
		q.columns = append(q.columns, c)
	}
	return q.table()
}

func TestUntestedSeedsAreNoFailures(t *testing.T) {
	q := &queue{Comparison: Comparison{Variants: make([]Variant, 2), From: 1, To: 3}, varies: []Difference{{Name: "run"}}}
	for i, outcomes := range [][]string{{scenarios.NotTested, "violated", "violated"}, {"ok", scenarios.NotTested, "ok"}} {
		q.Variants[i].Scenario = &scenarios.Scenario{System: &scenarios.System{}}
		c := &column{values: []string{fmt.Sprint(i)}}
		for n, outcome := range outcomes {
			name := fmt.Sprintf("column %d seed %d", i, n+1)
			c.add(&sample{result: scenarios.Seed{Seed: uint64(n + 1), Outcome: outcome}, hash: name, command: name})
		}
		q.columns = append(q.columns, c)
	}
	var text strings.Builder
	if err := q.table().WriteText(&text, 200); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"failed with 2 of 3 seeds", "with none (1 not tested)", "2 of 3 failed", "column 0 seed 2", "first seed that is not tested",
	} {
		if !strings.Contains(text.String(), want) {
			t.Errorf("expected %q in:\n%s", want, &text)
		}
	}
}

type rowValue struct {
	Row
	value float64
}

// TestNoiseIsNoDifference compares settings that do the same, in tables with ten numbers of which some are
// rare events.
func TestNoiseIsNoDifference(t *testing.T) {
	const tables = 200
	random := rand.New(rand.NewPCG(1, 2))
	for _, runs := range []int{3, 4, 10, 100} {
		wrong := 0
		for range tables {
			table := made(runs, func(int, int) (list []rowValue) {
				for i := range 10 {
					v := 10 + random.NormFloat64()
					if i > 7 {
						v = float64(random.IntN(20) / 19)
					}
					list = append(list, rowValue{Row{Name: fmt.Sprint("row", i)}, v})
				}
				return append(list, rowValue{latency("read", 50), float64(time.Millisecond) * (1 + random.ExpFloat64())})
			})
			if !strings.HasPrefix(table.Summary, "No difference") {
				wrong++
			}
		}
		if wrong > tables/40 {
			t.Errorf("with %d seeds, %d of %d summaries explain noise", runs, wrong, tables)
		}
	}
}

func TestSummary(t *testing.T) {
	const ms = float64(time.Millisecond)
	read, write := latency("read", 50), latency("write", 99)
	stale, age, lost := Row{Name: staleReads}, Row{Name: oldest, greatest: true}, Row{Name: lostWrites}
	for want, runs := range map[string][2][]rowValue{
		"With a, the median read took 2.6 times as long as with b: 2.4ms instead of 923µs. Each operation needed 12 messages instead of 5. Only b returned stale values: 3% of the reads, up to 4.1s old.": {
			{{read, 2.4 * ms}, {Row{Name: messages}, 12}, {stale, 0}, {age, 0}},
			{{read, 0.923 * ms}, {Row{Name: messages}, 5}, {stale, 0.03}, {age, 4100 * ms}},
		},
		"With b, the write p99 was 12% higher than with a: 1.12ms instead of 1ms.":       {{{write, ms}}, {{write, 1.12 * ms}}},
		"b lost acknowledged writes most often (30 per run), a least often (3 per run).": {{{lost, 3}}, {{lost, 30}}},
		"With b, 20% of the operations failed or timed out, with a 1%.":                  {{{Row{Name: available}, 0.99}}, {{Row{Name: available}, 0.8}}},
		"hit rate: 70 with b, 50 with a.":                                                {{{Row{Name: "hit-rate"}, 50}}, {{Row{Name: "hit-rate"}, 70}}},
		"No difference is both above 5% and larger than the spread of the seeds.":        {{{read, ms}}, {{read, 1.04 * ms}}},
	} {
		table := made(5, func(column, _ int) []rowValue { return runs[column] })
		if table.Summary != want {
			t.Errorf("summary is\n%s\nexpected\n%s", table.Summary, want)
		}
	}
	one := made(1, func(column, _ int) []rowValue { return []rowValue{{read, ms * float64(1+column)}} })
	if want := "With b, the median read took twice as long as with a: 2ms instead of 1ms. Only 1 seed ran, so this can be chance."; one.Summary != want {
		t.Errorf("summary is %s", one.Summary)
	}
}
