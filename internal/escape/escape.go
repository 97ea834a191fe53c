// Package escape makes users' text safe to print. A control character in a name, a value or the output of a
// program could move the cursor, hide a verdict or set the title of the terminal.
//
// Such characters become \u001b, which also means the same inside a string of JSON, YAML, EDN or Go.
package escape

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"
)

// Line escapes all control characters, so that the result is one line. Bytes that are not UTF-8 become \xff.
func Line(s string) string { return except(s, "") }

// Text is like [Line], but keeps line breaks and tabs.
func Text(s string) string { return except(s, "\n\t") }

// isControl includes the characters that override the direction of the text behind them.
func isControl(r rune) bool {
	return unicode.IsControl(r) || '\u202a' <= r && r <= '\u202e' || '\u2066' <= r && r <= '\u2069'
}

func except(s, kept string) string {
	var b strings.Builder
	copied := 0
	for i, r := range s {
		switch {
		case ' ' <= r && r <= '~':
		case r == utf8.RuneError && !strings.HasPrefix(s[i:], string(utf8.RuneError)):
			fmt.Fprintf(&b, `%s\x%02x`, s[copied:i], s[i])
			copied = i + 1
		case isControl(r) && !strings.ContainsRune(kept, r):
			fmt.Fprintf(&b, `%s\u%04x`, s[copied:i], r)
			copied = i + utf8.RuneLen(r)
		}
	}
	if copied == 0 {
		return s
	}
	return b.String() + s[copied:]
}

// NewWriter returns a writer that applies [Text]. If a write ends within a character, those bytes wait for the next one.
func NewWriter(w io.Writer) io.Writer { return &writer{to: w} }

// Raw returns the writer behind one from [NewWriter], for Orrery's own cursor movements. It returns others unchanged.
func Raw(w io.Writer) io.Writer {
	if escaping, ok := w.(*writer); ok {
		return Raw(escaping.to)
	}
	return w
}

type writer struct {
	mu      sync.Mutex
	to      io.Writer
	partial string // the first bytes of a character
}

func (w *writer) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	text := w.partial + string(p)
	end := max(0, len(text)-utf8.UTFMax)
	for end < len(text) && utf8.FullRuneInString(text[end:]) {
		end++
	}
	w.partial = text[end:]
	if _, err := io.WriteString(w.to, Text(text[:end])); err != nil {
		return 0, err
	}
	return len(p), nil
}
