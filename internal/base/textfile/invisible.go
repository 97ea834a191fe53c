package textfile

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode"
)

// Invisible names a character that looks like a space or like nothing, or returns "". Text that is copied from a web
// page often has such characters.
func Invisible(r rune) string {
	var name string
	switch {
	case r <= unicode.MaxASCII:
		return ""
	case r == '\u00a0' || r == '\u202f' || r == '\u2007':
		name = "a no-break space"
	case r == '\ufeff':
		name = "a byte order mark"
	case r == '\u200b' || r == '\u2060':
		name = "a zero-width space"
	case unicode.Is(unicode.Zs, r):
		name = "a typographic space"
	default:
		return ""
	}
	return fmt.Sprintf("%s (%U)", name, r)
}

// FirstInvisible names the first such character of a text, or returns "".
func FirstInvisible(text string) string {
	for _, r := range text {
		if name := Invisible(r); name != "" {
			return name
		}
	}
	return ""
}

// Explain adds a hint to the error of a reader if an invisible character may have caused it. That is one in or next
// to a line that the error names as "file:line", or one in the indentation of any line. It returns nil for nil.
func Explain(err error, file string, text []byte) error {
	if err == nil {
		return nil
	}
	named := map[int]bool{}
	for _, rest := range strings.Split(err.Error(), file+":")[1:] {
		if line, err := strconv.Atoi(leadingNumber.FindString(rest)); err == nil {
			named[line-1], named[line], named[line+1] = true, true, true
		}
	}
	number := 0
	for line := range strings.Lines(string(text)) {
		number++
		for i, r := range []rune(line) {
			if name := Invisible(r); name != "" {
				return fmt.Errorf("%w\nhint: line %d has %s in column %d: delete it, or type a plain space", err, number, name, i+1)
			}
			if r == '#' || !named[number] && !unicode.IsSpace(r) {
				break
			}
		}
	}
	return err
}

var leadingNumber = regexp.MustCompile(`^\d+`)
