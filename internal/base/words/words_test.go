package words

import (
	"strings"
	"testing"
	"unicode/utf8"
)

func TestNumbersAndNouns(t *testing.T) {
	for _, c := range [][2]string{
		{Grouped(999), "999"},
		{Grouped(uint64(1_000_042)), "1,000,042"},
		{Count(0, "entry"), "0 entries"},
		{Count(1, "entry"), "1 entry"},
		{Count(2, "key"), "2 keys"},
		{Count(2, "crash"), "2 crashes"},
		{Count(2, "breach"), "2 breaches"},
		{Count(2, "epoch"), "2 epochs"},
		{Amount(0, "read"), "no read"},
		{Amount(1204, "process"), "1,204 processes"},
		{Times(1), "once"},
		{Times(3), "3 times"},
	} {
		if c[0] != c[1] {
			t.Errorf("got %q, expected %q", c[0], c[1])
		}
	}
}

func TestLines(t *testing.T) {
	wide := func(text string) int { return 2 * utf8.RuneCountInString(text) }
	for want, lines := range map[string][]string{
		"":                Wrap(" ", 5),
		"ä b|cdefghi|j":   Wrap("ä  b\ncdefghi j", 3),
		"a b|cde|fgh|i j": Fit("a b cdefghi j", 3, utf8.RuneCountInString),
		"日本|語":            Fit("日本語", 5, wide),
		"a|b":             Fit("ab", 1, wide),
	} {
		if got := strings.Join(lines, "|"); got != want {
			t.Errorf("got %q, expected %q", got, want)
		}
	}
}
