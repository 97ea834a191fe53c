// Package statement turns the bytes that PostgreSQL and Redis exchange with their clients into text for people.
// It is for display only: no run depends on it, and bytes that it does not understand are no error.
package statement

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Statement is an SQL statement with its parameters filled in, or a Redis command.
type Statement struct {
	Text   string
	Result string // such as 4, UPDATE 1 or ERROR: deadlock detected; "" if it only repeats the text
}

// The separators in a line. The function short keeps them out of texts.
const (
	arrow     = " → "
	separator = " ‖ "
)

func (s Statement) String() string {
	if s.Result == "" {
		return s.Text
	}
	return s.Text + arrow + s.Result
}

// Decoder follows one connection from its first byte.
type Decoder interface {
	// Request takes the next bytes of the client.
	Request(b []byte)
	// Answer takes the next bytes of the server, and returns the statements that they complete.
	Answer(b []byte) []Statement
	// Running returns the oldest statement without an answer, or "".
	Running() string
}

// Line is what a server logs when it answers on a connection.
type Line struct {
	Client     string // a node
	Connection int
	Statements []Statement // none while a client logs in or prepares a statement
}

// String begins with twelve letters that do not depend on the statements, because dense storms aim by those.
func (l Line) String() string {
	texts := make([]string, len(l.Statements))
	for i, s := range l.Statements {
		texts[i] = s.String()
	}
	if len(texts) == 0 {
		return fmt.Sprintf("connection of %s #%d: setup", l.Client, l.Connection)
	}
	return fmt.Sprintf("connection of %s #%d: %s", l.Client, l.Connection, strings.Join(texts, separator))
}

var lineForm = regexp.MustCompile(`^connection of (\S+) #(\d{1,9}): (.+)$`)

// ParseLine is the inverse of [Line.String].
func ParseLine(text string) (Line, bool) {
	m := lineForm.FindStringSubmatch(text)
	if m == nil {
		return Line{}, false
	}
	l := Line{Client: m[1]}
	l.Connection, _ = strconv.Atoi(m[2]) // at most nine digits
	if m[3] == "setup" {
		return l, true
	}
	for part := range strings.SplitSeq(m[3], separator) {
		text, result, _ := strings.Cut(part, arrow)
		l.Statements = append(l.Statements, Statement{text, result})
	}
	return l, true
}

// The most characters of a statement, and of one value in it.
const longestText, longestValue = 240, 48

// short returns a text as one printable line of at most some characters.
func short(text string, most int) string {
	text = strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) && !unicode.IsSpace(r) || r == '→' || r == '‖' {
			return utf8.RuneError
		}
		return r
	}, text[:min(len(text), 16*most)])
	runes := []rune(strings.Join(strings.Fields(text), " "))
	if len(runes) > most {
		return string(runes[:most-1]) + "…"
	}
	return string(runes)
}
