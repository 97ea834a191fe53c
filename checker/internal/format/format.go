// Package format parses the files of histories: EDN, JSON lines and Jepsen's log. It returns forms with their
// positions. Package checker gives them their meaning.
package format

import (
	"fmt"
	"unicode/utf8"

	"github.com/orrery-sim/orrery/internal/base/escape"
)

// Limits of the parsers, so that no input can exhaust the memory or the stack.
const (
	MaxBytes    = 256 << 20 // of a file that is read as a whole
	MaxLine     = 4 << 20   // bytes in a line of JSON or of a log
	MaxNodes    = 1 << 20   // values in an EDN form
	maxDepth    = 100       // nesting of EDN forms
	MaxValue    = 60        // nesting of values in JSON lines
	MaxProblems = 20        // that are listed
)

// Position is a line and a column of a file. Both start at 1, and columns count bytes.
type Position struct{ Line, Column int }

// At returns a position.
func At(line, column int) Position { return Position{line, column} }

// Problems collects the problems of a file.
type Problems struct {
	AllowTruncated bool // a missing end is no problem

	List []Error
	More int // number of problems that are not listed
	Cuts int // number of problems due to a missing end
}

// Count returns the number of problems so far.
func (p *Problems) Count() int { return len(p.List) + p.More }

// Add adds a problem.
func (p *Problems) Add(at Position, format string, args ...any) {
	if len(p.List) >= MaxProblems {
		p.More++
		return
	}
	p.List = append(p.List, Error{At: at, Text: escape.Line(fmt.Sprintf(format, args...))})
}

// Cut adds a problem for a file that ends in the middle of a form, unless truncated files are allowed.
func (p *Problems) Cut(at Position, what string) {
	if !p.AllowTruncated {
		p.Cuts++
		p.Add(at, "%s", what)
	}
}

// Shorten limits a text to n characters. A shortened text ends in "..".
func Shorten(s string, n int) string {
	if utf8.RuneCountInString(s) <= n {
		return s
	}
	if n < 3 {
		return "."
	}
	runes := []rune(s)
	return string(runes[:n-2]) + ".."
}
