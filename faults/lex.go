package faults

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// token is a word of a fault's text, or one of : ( ) | -> <->.
type token struct {
	text string // empty at the end of the line
	col  int    // in characters, from 1
}

// reserved are the words that join actions and times. They cannot be names of nodes.
var reserved = []string{"then", "and", "or", "for", "until", "after", "at", "every", "times", "pick", "of", "no", "random"}

// actionEnds are the tokens that end an action.
var actionEnds = []string{"", "then", "and", "or", "for", "until", "after", ")", "(", ":"}

func (t token) endsAction() bool { return slices.Contains(actionEnds, t.text) }

// isName reports whether the token can be the name of a node or role.
func (t token) isName() bool {
	return t.text != "" && !t.isMark() && !slices.Contains(reserved, t.text)
}

func (t token) isMark() bool { return markLen(t.text) > 0 }

// marks are the tokens that need no space around them. The longest come first.
var marks = []string{"<->", "->", ":", "(", ")", "|"}

func markLen(s string) int {
	for _, m := range marks {
		if strings.HasPrefix(s, m) {
			return len(m)
		}
	}
	return 0
}

// lex splits a line into tokens. Commas count as spaces. The last token is empty and has
// the column after the line.
func lex(line string) []token {
	var tokens []token
	col, start, startCol := 1, -1, 0
	endWord := func(at int) {
		if start >= 0 {
			tokens = append(tokens, token{line[start:at], startCol})
			start = -1
		}
	}
	for i := 0; i < len(line); {
		r, size := utf8.DecodeRuneInString(line[i:])
		if start < 0 && len(tokens) > 0 && tokens[len(tokens)-1].text == "line" {
			if place := sourceLine.FindString(line[i:]); strings.Contains(place, ":") {
				tokens = append(tokens, token{place, col})
				i, col = i+len(place), col+utf8.RuneCountInString(place)
				continue
			}
		}
		if n := markLen(line[i:]); n > 0 {
			endWord(i)
			tokens = append(tokens, token{line[i : i+n], col})
			i, col = i+n, col+n
			continue
		}
		if r == ',' || unicode.IsSpace(r) {
			endWord(i)
		} else if start < 0 {
			start, startCol = i, col
		}
		i, col = i+size, col+1
	}
	endWord(len(line))
	return append(tokens, token{"", col})
}
