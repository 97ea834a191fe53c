package words

import (
	"strings"
	"unicode/utf8"
)

// Wrap breaks a text at its spaces into lines of at most some characters. A longer word stays whole, so people can copy it.
// An empty text has one empty line.
func Wrap(text string, characters int) []string {
	return fill(strings.Fields(text), characters, utf8.RuneCountInString)
}

// Fit is like [Wrap] for a screen: it measures texts with width, and also breaks a word that is wider than a line.
func Fit(text string, columns int, width func(string) int) []string {
	var pieces []string
	for word := range strings.FieldsSeq(text) {
		pieces = append(pieces, cut(word, columns, width)...)
	}
	return fill(pieces, columns, width)
}

// cut splits a word into pieces that each fill a line, and the rest. Each piece has at least one character.
func cut(word string, columns int, width func(string) int) []string {
	if width(word) <= columns {
		return []string{word}
	}
	var pieces []string
	start, used := 0, 0
	for i, r := range word {
		w := width(string(r))
		if used+w > columns && i > start {
			pieces = append(pieces, word[start:i])
			start, used = i, 0
		}
		used += w
	}
	return append(pieces, word[start:])
}

// fill puts as many words as fit on each line.
func fill(words []string, columns int, width func(string) int) []string {
	var lines []string
	line, used := "", 0
	for _, word := range words {
		w := width(word)
		switch {
		case line == "":
			line, used = word, w
		case used+1+w > columns:
			lines = append(lines, line)
			line, used = word, w
		default:
			line, used = line+" "+word, used+1+w
		}
	}
	return append(lines, line)
}
