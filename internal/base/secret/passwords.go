package secret

import (
	"regexp"
	"strings"
)

// Passwords returns a text without the passwords of its URLs.
func Passwords(text string) string { return (*Set)(nil).Mask(text) }

// The first two match what follows :// in a URL. The bytes that end a password also end a string in JSON or protobuf.
var (
	inLogin   = regexp.MustCompile(`^[^\x00-\x20:/@"'\\]*:([^\x00-\x20/"\\]+)@`)
	withSlash = regexp.MustCompile(`^[\w.%-]*:([0-9]*[A-Za-z+][\w+=.!*-]*/[^\x00-\x20"\\@]*)@`) // not escaped; a port has no letter
	inQuery   = regexp.MustCompile(`(?i)[?&;]\w*(?:password|passwd|pwd)=([^&;#']+)`)
	ofMySQL   = regexp.MustCompile(`[\w.-]*:([^/].*)$`) // the text before @tcp( in ann:password@tcp(db)
)

// findPasswords returns the positions of passwords in URLs and MySQL DSNs. In a binary message, the end of a query string is
// unknown. So it skips query strings there, and only a [Set] that knows the password can find it.
func findPasswords(text string, isMessage bool) (found []span) {
	if !strings.Contains(text, "://") && !strings.Contains(text, "@tcp(") {
		return nil
	}
	add := func(offset int, match []int) {
		if match != nil && text[offset+match[2]:offset+match[3]] != "xxxxx" { // of escape.Address
			found = append(found, span{offset + match[2], offset + match[3]})
		}
	}
	for start, end := 0, 0; start < len(text); start = end + 1 {
		for end = start; end < len(text) && text[end] > ' ' && text[end] != '"' && text[end] != '\\'; {
			end++
		}
		word := text[start:end]
		if before, _, isMySQL := strings.Cut(word, "@tcp("); isMySQL {
			add(start, ofMySQL.FindStringSubmatchIndex(before))
		}
		at := start
		for i, part := range strings.SplitAfter(word, "://") {
			if i > 0 {
				add(at, inLogin.FindStringSubmatchIndex(part))
				add(at, withSlash.FindStringSubmatchIndex(part))
			}
			if i > 0 && !isMessage {
				for _, match := range inQuery.FindAllStringSubmatchIndex(part, -1) {
					add(at, match)
				}
			}
			at += len(part)
		}
	}
	return found
}
