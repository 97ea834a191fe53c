// Package words writes numbers, plurals and wrapped lines for people.
package words

import (
	"fmt"
	"slices"
	"strings"
)

// Grouped returns a count with commas between the thousands, such as 10,307.
func Grouped[N int | uint64](n N) string {
	if n < 1000 {
		return fmt.Sprint(n)
	}
	return fmt.Sprintf("%s,%03d", Grouped(n/1000), n%1000)
}

// hissing are the endings of nouns whose plural ends in "es". An epoch has none of them.
var hissing = []string{"s", "sh", "tch", "rch", "ach", "nch", "x"}

// Noun returns the form of a regular noun that follows a number: "entry" after 1, and else "entries".
func Noun(n int, noun string) string {
	if n == 1 {
		return noun
	}
	stem, endsInY := strings.CutSuffix(noun, "y")
	if endsInY && stem != "" && !strings.ContainsAny(stem[len(stem)-1:], "aeiou") {
		return stem + "ies"
	}
	if slices.ContainsFunc(hissing, func(end string) bool { return strings.HasSuffix(noun, end) }) {
		return noun + "es"
	}
	return noun + "s"
}

// Count returns a number with its noun: "0 entries", "1 entry", "1204 entries".
func Count(n int, noun string) string { return fmt.Sprint(n, " ", Noun(n, noun)) }

// Amount is like [Count] for a sentence: "no read", "1 read", "1,204 reads".
func Amount(n int, noun string) string {
	if n == 0 {
		return "no " + noun
	}
	return Grouped(n) + " " + Noun(n, noun)
}

// Times returns "once" or "3 times".
func Times(n int) string {
	if n == 1 {
		return "once"
	}
	return Count(n, "time")
}
