package checker

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/orrery-sim/orrery/checker/internal/format"
)

func TestOrderOfLines(t *testing.T) {
	const stale = `{:time %d :process 0 :type :invoke :f :write :value 4}
{:time %d :process 0 :type :ok :f :write :value 4}
{:time %d :process 1 :type :invoke :f :read}
{:time %d :process 1 :type :ok :f :read :value nil}`
	for _, test := range []struct {
		times   []any
		untimed bool
	}{
		{[]any{-1, -1, -1, -1}, true},
		{[]any{0, 0, 0, 0}, true},
		{[]any{1, 5, -1, 9}, true},
		{[]any{1, 900_000_000, 2, 3}, true},
		{[]any{1, Never, Never, Never}, true},
		{[]any{1, 5, 5, 9}, false},
		{[]any{1, 5, 4, 3}, false},
	} {
		h := read(t, fmt.Sprintf(stale, test.times...), FormatAuto)
		if r := (Linearizable{Register}).Check(h, Limits{}); r.Verdict != Violated || h.Untimed != test.untimed {
			t.Errorf("times %v: %v, untimed %v", test.times, r, h.Untimed)
		}
	}
	own := read(t, `; "seed" "1"`+"\n"+fmt.Sprintf(stale, 1, 5, 5, 9), FormatAuto)
	if r := (Linearizable{Register}).Check(own, Limits{}); r.Verdict != OK {
		t.Errorf("a file of WriteEDN: %v", r)
	}
}

func TestForeignCompletions(t *testing.T) {
	for _, pair := range [][2]string{{"write 1", "write 2"}, {"cas [1 2]", "cas [1 3]"}, {"txn [[:r 1 nil]]", "txn nil"}} {
		_, err := Read(strings.NewReader("0 :invoke :"+pair[0]+"\n0 :ok :"+pair[1]+"\n"), ReadOptions{})
		if err == nil || !strings.Contains(err.Error(), "not the answer to that call") {
			t.Errorf("%v: %v", pair, err)
		}
	}
}

func TestTransactionsInFiles(t *testing.T) {
	short := func(txns ...string) (text string) {
		for _, x := range txns {
			text += "{:type :ok :value [" + x + "]}\n"
		}
		return text
	}
	answered := func(call, answer string) string { return "0 :invoke :txn " + call + "\n0 :ok :txn " + answer + "\n" }
	for _, test := range []struct {
		text    string
		level   Level
		verdict Verdict
		says    string
	}{
		{short("[:r x] [:append y 1]", "[:r y] [:append x 1]"), Serializable, Violated, "write skew"},
		{short("[:append x 1]", "[:r x []]"), Serializable, OK, "but not strictly serializable: G-single"},
		{short("[:append x 1]", "[:r x [1]]"), Serializable, OK, "holds: strict-serializable"},
		{short("[:w x 1] [:r x 2] [:w x 3]", "[:w x 2]"), ReadUncommitted, Violated, "G0"},
		{short("[:w x 1] [:r x 2] [:w x 3]", "[:w x 2]"), ReadCommitted, Violated, "G0"},
		{short("[:r x 2] [:w x 1] [:w y 1]", "[:w x 2] [:r y 1] [:w y 2]"), ReadUncommitted, Violated, "G0"},
		{short("[:w x 1] [:r y 2]", "[:w y 2] [:r x 1]"), ReadUncommitted, OK, ""},
		{short("[:w x [1 2]]", "[:r x [1 3]]"), Serializable, Violated, garbageRead},
		{short("[:w x [1]]", "[:r x [1]]", "[:w x [2]]", "[:r x [2]]"), StrictSerializable, OK, ""},
		{short("[:r x 5]", "[:append x 1]"), Serializable, Violated, garbageRead},
		{short("[:w x 1]", "[:append x 2]", "[:r x [1]]"), Serializable, Unknown, "both :w and :append"},
		{answered("[[:r x]]", "[[:r x []]]"), Serializable, OK, ""},
		{answered("[[:w x 1]]", "true"), Serializable, OK, ""},
		{answered("[[:r x nil]]", "[[:append x 1]]"), ReadUncommitted, Violated, foreignAnswer},
		{answered("[[:r x nil]]", "[[:r y nil]]"), ReadUncommitted, Violated, foreignAnswer},
		{answered("[[:w x 1]]", "[[:w x 2]]"), ReadUncommitted, Violated, foreignAnswer},
		{answered("[[:w x 1]]", "[]"), ReadUncommitted, Violated, foreignAnswer},
		{answered("[[:r x nil]]", "7"), ReadUncommitted, Violated, foreignAnswer},
	} {
		r := Isolation{Level: test.level}.Check(read(t, test.text, FormatAuto), Limits{})
		if r.Verdict != test.verdict || !strings.Contains(r.Report(200), test.says) {
			t.Errorf("%s%swant %v and %q", test.text, r.Report(200), test.verdict, test.says)
		}
	}
}

func TestSharedElements(t *testing.T) {
	elem := rapid.SampledFrom([]Value{Int(1), Int(12), List(Int(1)), String("] "), Bool(true)})
	rapid.Check(t, func(t *rapid.T) {
		var k txnKey
		var got [][]Value
		var seen []Value
		want := rapid.SliceOf(rapid.SliceOfN(elem, 0, 3)).Draw(t, "reads")
		for _, list := range want {
			all, added := k.elements(List(list...))
			got, seen = append(got, all), append(seen, added...)
			if slices.ContainsFunc(list, func(e Value) bool { return !slices.Contains(seen, e) }) {
				t.Fatalf("read %v, but only %v were added", list, seen)
			}
		}
		if !slices.EqualFunc(got, want, slices.Equal) {
			t.Fatalf("got %v", got)
		}
	})
}

// FuzzPlainLists compares the fast paths with the parser.
func FuzzPlainLists(f *testing.F) {
	for _, seed := range []string{"[1 -2]", "[01]", "[-0]", "[1 ]", "[1]]", "[9223372036854775808]", `[[\]] nils :a "]"]`} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		v, err := ParseValue(text)
		n, want := format.Parse(text)
		if (err == nil) != (want == nil) || err == nil && v != formValue(&n) {
			t.Fatalf("%q is %v, %v", text, v, err)
		}
		if elems, _ := v.Elems(); err == nil && n.Kind == format.Vector && !slices.Equal(elems, formValues(&n)) {
			t.Fatalf("%q has the elements %v", text, elems)
		}
	})
}
