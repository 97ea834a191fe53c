// Package escape makes users' text safe to print. A control character in a name, a value or the output of a
// program could move the cursor, hide a verdict or set the title of the terminal.
//
// Such characters become \u001b, which also means the same inside a string of JSON.
package escape

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// Line escapes all control characters, so that the result is one line. Bytes that are not UTF-8 become \xff.
func Line(s string) string { return except(s, "") }

// Text is like [Line], but keeps line breaks and tabs.
func Text(s string) string { return except(s, "\n\t") }

// isControl includes invisible characters, such as those that turn the direction of the text. The two joiners are
// part of words and emoji.
func isControl(r rune) bool {
	return unicode.In(r, unicode.Cc, unicode.Cf) && r != '\u200c' && r != '\u200d'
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
			b.WriteString(s[copied:i])
			for _, unit := range utf16.AppendRune(nil, r) {
				fmt.Fprintf(&b, `\u%04x`, unit)
			}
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
