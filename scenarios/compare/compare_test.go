package compare_test

import (
	"bytes"
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/internal/dev/toy"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/scenarios/compare"
)

// toys returns a scenario of a system that measures itself, and has knobs that do nothing.
func toys(t testing.TB, name string) *scenarios.Scenario {
	t.Helper()
	s, err := toy.Systems.Load(name)
	if err != nil {
		t.Fatal(err)
	}
	system := *s.System
	system.Knobs = append(slices.Clone(system.Knobs),
		scenarios.Knob{Name: "a", Default: "1", Help: "a number"},
		scenarios.Knob{Name: "b", Default: "x", Help: "a letter", Choices: []string{"x", "y"}})
	system.Measure = func(r *scenarios.Run) []scenarios.Measure {
		return []scenarios.Measure{{Name: "seed-plus-a", Help: "of the test", Value: float64(r.Options.Seed) + r.Cluster.Float("a")}}
	}
	scenario := *s
	scenario.System = &system
	return &scenario
}

func comparison(t testing.TB, name string, axes ...compare.Axis) compare.Comparison {
	t.Helper()
	list, err := compare.Cross([]compare.Variant{{Scenario: toys(t, name)}}, axes...)
	if err != nil {
		t.Fatal(err)
	}
	return compare.Comparison{Variants: list, From: 1, To: 3, Workers: 1}
}

func run(t testing.TB, c compare.Comparison) *compare.Table {
	t.Helper()
	table, err := c.Run(context.Background())
	if err != nil {
		t.Fatal(err)
	}
	return table
}

func text(t testing.TB, table *compare.Table, width int) string {
	t.Helper()
	var b strings.Builder
	if err := table.WriteText(&b, width); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestEveryCombinationIsRunOverTheSameSeeds(t *testing.T) {
	c := comparison(t, "registers/calm", compare.Axis{Knob: "a", Values: []string{"10", "20"}}, compare.Axis{Knob: "b", Values: []string{"y", "x"}})
	told := uint64(0)
	c.Progress = func(done uint64, table func() *compare.Table) {
		told = done
		if got, want := table().Columns[3].Runs, int(done)/4; got != want {
			t.Errorf("after %d runs, the table has %d seeds, expected %d", done, got, want)
		}
	}
	table := run(t, c)
	var labels []string
	for i, col := range table.Columns {
		labels = append(labels, table.Label(i))
		n := col.Numbers
		if col.Runs != 3 || col.Outcomes["ok"] != 3 || n["available"] != 1 || n["stale-reads"] != 0 || n["messages-per-operation"] < 2 {
			t.Errorf("%s: %+v", table.Label(i), col)
		}
		if n["read-p50"] <= 0 || n["read-p50"] > n["read-p99"] || n["write-p50"] <= 0 || n["write-p50"] > n["write-p99"] {
			t.Errorf("%s: %+v", table.Label(i), n)
		}
	}
	if want := []string{"a=10 b=y", "a=10 b=x", "a=20 b=y", "a=20 b=x"}; !reflect.DeepEqual(labels, want) {
		t.Errorf("columns are %q, expected %q", labels, want)
	}
	if told != c.Runs() || told != 12 {
		t.Errorf("progress ended at %d of %d runs", told, c.Runs())
	}
	if mean := table.Columns[2].Numbers["seed-plus-a"]; mean != 22 { // of seeds 1 to 3
		t.Errorf("measure is %v, expected 22", mean)
	}
}

func TestTheTableDoesNotDependOnTheMachine(t *testing.T) {
	var tables []string
	for _, workers := range []int{1, 4} {
		c := comparison(t, "registers/calm", compare.Axis{Knob: "a", Values: []string{"1", "7"}})
		c.To, c.Workers = 8, workers
		var b bytes.Buffer
		if err := run(t, c).WriteJSON(&b); err != nil {
			t.Fatal(err)
		}
		tables = append(tables, b.String())
	}
	if tables[0] != tables[1] {
		t.Errorf("with one worker:\n%s\nwith four:\n%s", tables[0], tables[1])
	}
}

func TestInterruptedItHasTheSeedsThatAllColumnsRan(t *testing.T) {
	for runs, want := range map[uint64]string{1: "stopped after 0 of 3 seeds", 5: "stopped after 2 of 3 seeds"} {
		ctx, cancel := context.WithCancel(context.Background())
		c := comparison(t, "registers/calm", compare.Axis{Knob: "a", Values: []string{"10", "20"}})
		c.Progress = func(done uint64, _ func() *compare.Table) {
			if done == runs {
				cancel()
			}
		}
		table, err := c.Run(ctx)
		if err != nil {
			t.Fatal(err)
		}
		if got := text(t, table, 80); !strings.Contains(got, want) {
			t.Errorf("%q is not in\n%s", want, got)
		}
	}
}

func TestMoreSeedsContinueATable(t *testing.T) {
	c := comparison(t, "registers/calm", compare.Axis{Knob: "a", Values: []string{"10", "20"}})
	c.To = 5
	whole := run(t, c)
	c.To = 2
	part := run(t, c)
	runs := 0
	c.To, c.Done, c.Progress = 5, part, func(uint64, func() *compare.Table) { runs++ }
	if again := run(t, c); runs != 6 || text(t, again, 80) != text(t, whole, 80) {
		t.Errorf("%d more runs give\n%s\nexpected 6 and\n%s", runs, text(t, again, 80), text(t, whole, 80))
	}
	if part.Columns[0].Runs != 2 || len(part.Columns[0].Seeds()) != 2 {
		t.Error("the table that was continued has changed")
	}
}

func TestLabelsSayOnlyWhatDiffers(t *testing.T) {
	calm, isolated, other := toys(t, "registers/calm"), toys(t, "registers/isolated-leader"), toys(t, "shop/every-tier")
	every := toys(t, "registers/calm")
	every.Name = other.Name
	a := func(value string) scenarios.Options {
		return scenarios.Options{Knobs: scenarios.Values{"a": value, "b": "y"}}
	}
	for want, list := range map[string][]compare.Variant{
		"calm":                          {{Scenario: calm, Options: a("2")}},
		"a=2, a=1":                      {{Scenario: calm, Options: a("2")}, {Scenario: calm, Options: scenarios.Options{Knobs: scenarios.Values{"b": "y"}}}},
		"calm, isolated-leader":         {{Scenario: calm}, {Scenario: isolated}},
		"registers, shop":               {{Scenario: every}, {Scenario: other}},
		"calm a=1, isolated-leader a=2": {{Scenario: calm, Options: a("1")}, {Scenario: isolated, Options: a("2")}},
		"now, then":                     {{Scenario: calm, Name: "now"}, {Scenario: calm, Options: a("2"), Name: "then"}},
	} {
		table := run(t, compare.Comparison{Variants: list, From: 1, To: 1})
		var labels []string
		for i := range table.Columns {
			labels = append(labels, table.Label(i))
		}
		if got := strings.Join(labels, ", "); got != want {
			t.Errorf("labels are %s, expected %s", got, want)
		}
	}
}

func TestOtherWorkloadsAreMentioned(t *testing.T) {
	calm, busy := toys(t, "registers/calm"), toys(t, "registers/calm")
	busy.Name, busy.Workload.Clients = "busy", 9
	table := run(t, compare.Comparison{Variants: []compare.Variant{{Scenario: calm}, {Scenario: busy}}, From: 1, To: 1})
	if want := "The workloads differ, too."; !strings.HasSuffix(table.Summary, want) {
		t.Errorf("%q does not end with %q", table.Summary, want)
	}
}

func TestSuggest(t *testing.T) {
	v := compare.Variant{Scenario: toys(t, "registers/calm")}
	if a, err := compare.Suggest(v, "b"); err != nil || !slices.Equal(a.Values, []string{"x", "y"}) {
		t.Errorf("%v %v, expected x and y", a, err)
	}
	if _, err := compare.Suggest(v, "beet"); err == nil || !strings.Contains(err.Error(), `did you mean "beat"`) {
		t.Errorf("error is %v", err)
	}
}

func TestWideTablesAreBrokenIntoBlocks(t *testing.T) {
	c := comparison(t, "registers/calm", compare.Axis{Knob: "a", Values: []string{"1000000", "2000000", "3000000"}})
	got := text(t, run(t, c), 45)
	got, _, _ = strings.Cut(got, "\na ") // the notes
	for line := range strings.Lines(got) {
		if len(strings.TrimRight(line, "\n")) > 45 {
			t.Errorf("line of more than 45 characters: %q", line)
		}
	}
	if n := strings.Count(got, "read p50"); n != 2 {
		t.Errorf("%d blocks, expected 2:\n%s", n, got)
	}
}

func TestWhatCannotBeCompared(t *testing.T) {
	for want, axes := range map[string][]compare.Axis{
		`unknown knob "c"`:      {{Knob: "c", Values: []string{"1", "2"}}},
		`with b=z: `:            {{Knob: "b", Values: []string{"x", "z"}}},
		"knob a is compared tw": {{Knob: "a", Values: []string{"1", "2"}}, {Knob: "a", Values: []string{"3"}}},
		"70 combinations":       {{Knob: "a", Values: strings.Split(strings.Repeat("1 ", 70), " ")[:70]}},
	} {
		list, err := compare.Cross([]compare.Variant{{Scenario: toys(t, "registers/calm")}}, axes...)
		if err == nil {
			_, err = compare.Comparison{Variants: list, From: 1, To: 1}.Run(context.Background())
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error is %v, expected one with %q", err, want)
		}
	}
	for _, text := range []string{"", "a", "=1", "a=", "a=1,", "a=1,1"} {
		if a, err := compare.ParseAxis(text); err == nil {
			t.Errorf("%q is taken for %v", text, a)
		}
	}
}

func Example() {
	s, err := toy.Systems.Load("registers/isolated-leader")
	if err != nil {
		panic(err)
	}
	list, err := compare.Cross([]compare.Variant{{Scenario: s}}, compare.Axis{Knob: "quorum", Values: []string{"majority", "one"}})
	if err != nil {
		panic(err)
	}
	table, err := compare.Comparison{Variants: list, From: 1, To: 5}.Run(context.Background())
	if err != nil {
		panic(err)
	}
	fmt.Println(strings.ReplaceAll(table.Summary, ". ", ".\n"))
	// Output:
	// With quorum=majority, the median read took twice as long as with quorum=one: 4.9ms instead of 2.5ms.
	// Each operation needed 11.8 messages instead of 10.7.
	// With quorum=majority, 2.28% of the operations failed or timed out, with quorum=one 0%.
	// Only quorum=one returned stale values: 4.43% of the reads, up to 5.74s old.
}
