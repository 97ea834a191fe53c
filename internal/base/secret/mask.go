package secret

import (
	"bytes"
	"slices"
	"strings"
)

// Hidden stands for a secret.
const Hidden = "***"

// span is the place of a secret in a text.
type span struct{ from, to int }

// Mask returns a text without secrets. It also hides the beginning of a secret before ".." or "…", where a report has cut it.
func (s *Set) Mask(text string) string {
	found := s.find(text, false)
	if found == nil {
		return text
	}
	var b strings.Builder
	copied := 0
	for _, x := range found {
		if x.from >= copied {
			b.WriteString(text[copied:x.from] + Hidden)
		}
		copied = max(copied, x.to)
	}
	return b.String() + text[copied:]
}

// MaskBytes is [Set.Mask] for a message. It keeps the length, so that binary formats stay readable. It returns a copy, or the
// argument if that has no secret. A message can end within a secret, whose rest is in the next one.
func (s *Set) MaskBytes(message []byte) []byte {
	found := s.find(string(message), true)
	if found == nil {
		return message
	}
	masked := bytes.Clone(message)
	for _, x := range found {
		copy(masked[x.from:], strings.Repeat("*", x.to-x.from))
	}
	return masked
}

// find returns the places of the secrets in the order of their beginnings. They can overlap.
func (s *Set) find(text string, isMessage bool) []span {
	found := findPasswords(text, isMessage)
	for at := 0; s != nil && len(s.forms) > 0 && at+shortest <= len(text); at++ {
		bit := int(text[at])<<8 | int(text[at+1])
		if s.starts[bit/64]&(1<<(bit%64)) == 0 {
			continue
		}
		for _, form := range s.forms[text[at:at+shortest]] {
			if end := match(text, at, form, isMessage); end > at {
				found = append(found, span{at, end})
			}
		}
	}
	slices.SortFunc(found, func(a, b span) int { return a.from - b.from })
	return found
}

// match returns where a form ends that begins at a place, or that place if it does not begin there.
func match(text string, at int, form string, mayEnd bool) int {
	const shortestCut, unmistakable = 6, 10 // bytes
	n := 0
	for n < len(form) && at+n < len(text) && text[at+n] == form[n] {
		n++
	}
	rest := strings.TrimPrefix(text[at+n:], `"`)
	isCut := strings.HasPrefix(rest, "..") || strings.HasPrefix(rest, "…") || mayEnd && at+n == len(text)
	isWhole := n == len(form) && (n >= unmistakable || strings.ToLower(form) != form || standsAlone(text, at, at+n))
	if isWhole || isCut && n >= shortestCut {
		return at + n
	}
	return at
}

// standsAlone reports whether a part of a text is not inside of a longer word or number. An escape such as \n ends a word.
func standsAlone(text string, from, to int) bool {
	isWord := func(i int) bool {
		return i >= 0 && i < len(text) && ('a' <= text[i]|0x20 && text[i]|0x20 <= 'z' || '0' <= text[i] && text[i] <= '9')
	}
	isEscape := from >= 2 && text[from-2] == '\\'
	return (isEscape || !isWord(from-1) || !isWord(from)) && (!isWord(to) || !isWord(to-1))
}
