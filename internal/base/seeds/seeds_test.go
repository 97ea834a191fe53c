package seeds

import (
	"fmt"
	"strings"
	"testing"
)

func TestRange(t *testing.T) {
	for text, want := range map[string][2]uint64{"5": {1, 5}, "3-3": {3, 3}, "0-9": {0, 9}, "1-18446744073709551615": {1, 1<<64 - 1}} {
		if first, last, err := Range("", text); err != nil || [2]uint64{first, last} != want {
			t.Errorf("%s is %d to %d: %v", text, first, last, err)
		}
	}
	for _, text := range []string{"", "0", "-5", "5-", "9-3", "1-2-3", "1..5", "0-18446744073709551615", "18446744073709551616"} {
		if _, _, err := Range("--seeds ", text); err == nil || !strings.HasPrefix(err.Error(), "--seeds "+text+": expected") {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func FuzzRange(f *testing.F) {
	f.Add("12")
	f.Add("7-40")
	f.Fuzz(func(t *testing.T, text string) {
		first, last, err := Range("", text)
		if err != nil {
			return
		}
		if last < first || last-first+1 == 0 {
			t.Fatalf("%q is %d to %d, which has no seed", text, first, last)
		}
		if a, b, err := Range("", fmt.Sprint(first, "-", last)); a != first || b != last {
			t.Fatalf("%d-%d reads as %d-%d: %v", first, last, a, b, err)
		}
	})
}
