// Package suggest finds the known name that a misspelled one probably means.
package suggest

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
)

// Nearest returns the known name that is closest to the given one, or "" if none is close.
// About a third of the letters may differ, or the end may be missing. Among equally close
// names it prefers one of the same length. It never suggests n1 for n9, which is no typo.
func Nearest(name string, known []string) string {
	best, least := "", max(1, (len(name)+1)/3)+1
	for _, k := range known {
		if k != name && withoutDigits(k) == withoutDigits(name) {
			continue
		}
		d := distance(name, k)
		if len(name) > 2 && strings.HasPrefix(k, name) {
			d = min(d, 1)
		}
		if d < least || d == least && best != "" && len(k) == len(name) && len(best) != len(name) {
			best, least = k, d
		}
	}
	return best
}

// Hint returns the end of an error about an unknown name, such as `, did you mean "leader"?`,
// or "" if no known name is close.
func Hint(name string, known []string) string {
	if near := Nearest(name, known); near != "" {
		return fmt.Sprintf(", did you mean %q?", near)
	}
	return ""
}

// HintOrAll is like [Hint], but lists all known names if none is close.
func HintOrAll(name string, known []string) string {
	if hint := Hint(name, known); hint != "" {
		return hint
	}
	return ", expected one of " + strings.Join(known, ", ")
}

// Typo is like [Nearest] for a list that may lack right names, so it allows only a slip: another case, and one edit,
// or two in a long name. In a short name, another letter makes another word, as in Get and Set.
func Typo(name string, known []string) string {
	const short, long = 4, 12
	letters := func(s string) string { return string(slices.Sorted(slices.Values([]rune(s)))) }
	for _, k := range known {
		a, b := strings.ToLower(name), strings.ToLower(k)
		switch d := distance(a, b); {
		case d == 0:
			return k
		case withoutDigits(a) == withoutDigits(b), len(a) <= short && len(a) == len(b) && letters(a) != letters(b):
		case d == 1, d == 2 && len(a) >= long:
			return k
		}
	}
	return ""
}

func withoutDigits(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsDigit(r) {
			return -1
		}
		return r
	}, name)
}

// distance counts the characters to insert, delete, replace or swap with their neighbour to
// turn a into b (optimal string alignment).
func distance(a, b string) int {
	s, t := []rune(a), []rune(b)
	older, old, row := make([]int, len(t)+1), make([]int, len(t)+1), make([]int, len(t)+1)
	for j := range old {
		old[j] = j
	}
	for i := range s {
		row[0] = i + 1
		for j := range t {
			replace := old[j]
			if s[i] != t[j] {
				replace++
			}
			row[j+1] = min(replace, old[j+1]+1, row[j]+1)
			if i > 0 && j > 0 && s[i] == t[j-1] && s[i-1] == t[j] {
				row[j+1] = min(row[j+1], older[j-1]+1)
			}
		}
		older, old, row = old, row, older
	}
	return old[len(t)]
}
