package shape

import (
	"slices"
	"strings"
	"unicode"
)

// sheet collects the marks of one shape.
type sheet struct {
	Size
	*Moment
	marks []Mark
	keys  []key // of the legend

	replaced map[string]bool // stems of names: a server that is down and not in the shape was replaced, as pods are
}

// key is an entry of the legend.
type key struct {
	sample Mark
	text   string
}

func (s *sheet) add(m Mark) {
	m.H = max(m.H, 1)
	if m.W > 0 {
		s.marks = append(s.marks, m)
	}
}

// text writes as much of a text as fits into some columns, and returns the column behind it.
func (s *sheet) text(x, y, columns int, text string, tone Tone) int {
	text = shorten(text, min(columns, s.Columns-x))
	s.add(Mark{Kind: Text, X: x, Y: y, W: width(text), Text: text, Tone: tone})
	return x + width(text)
}

// note writes a text if all of it fits. Of a list with commas, it writes the items that fit.
func (s *sheet) note(x, y, columns int, text string, tone Tone) {
	for width(text) > min(columns, s.Columns-x) {
		last := strings.LastIndex(text, ", ")
		if last < 0 {
			return
		}
		text = text[:last]
	}
	s.text(x, y, columns, text, tone)
}

// sign is the number of columns before the name of a server.
const sign = 2

// server draws a server in at most some columns, and returns the column behind it.
func (s *sheet) server(x, y, columns int, name string, leads bool) int {
	m := Mark{Kind: Server, X: x, Y: y, Node: name, Text: shortName(name, columns-sign), State: s.state(name), Cut: s.cut[name]}
	if leads && m.State == "" {
		m.State = Leads
	}
	m.W = sign + width(m.Text)
	s.add(m)
	return x + m.W
}

// row draws a server at the left of a row, which is tinted if the server is in trouble.
func (s *sheet) row(x, y, columns int, name string, leads bool) {
	if s.trouble(name) != "" {
		s.add(Mark{Kind: Band, X: x, Y: y, W: s.Columns - x})
	}
	s.server(x, y, columns, name, leads)
}

// explain adds an entry to the legend, unless it is there.
func (s *sheet) explain(kind Kind, tone Tone, fill Fill, text string) {
	if !slices.ContainsFunc(s.keys, func(k key) bool { return k.text == text }) {
		s.keys = append(s.keys, key{Mark{Kind: kind, W: 1, H: 1, Tone: tone, Fill: fill}, text})
	}
}

// pin marks what the story follows.
func (s *sheet) pin(x, y, columns int) {
	s.add(Mark{Kind: Pin, X: x, Y: y, W: columns})
	s.explain(Pin, "", "", s.subject())
}

// pitch returns the distance between some rows, with which they fill the sheet.
func (s *sheet) pitch(rows int) int { return max(min(s.Rows/max(rows, 1), 3), 1) }

// centre moves all marks so that a body of some rows lies in the middle.
func (s *sheet) centre(rows int) {
	for i := range s.marks {
		s.marks[i].Y += max(s.Rows-rows, 0) / 2
	}
}

// width returns the number of columns of a text.
func width(text string) (n int) {
	for _, r := range text {
		n++
		if r >= 0x1f300 || r >= 0x1100 && unicode.In(r, unicode.Han, unicode.Hangul, unicode.Hiragana, unicode.Katakana) {
			n++
		}
	}
	return n
}

// prefix returns the longest beginning of a text that fits into some columns and does not end within a number.
func prefix(text string, columns int) string {
	runes, end := []rune(text), 0
	for used := 0; end < len(runes) && used+width(string(runes[end])) <= columns; end++ {
		used += width(string(runes[end]))
	}
	numeric := func(r rune) bool { return unicode.IsDigit(r) || r == '.' || r == ',' }
	for end > 0 && end < len(runes) && numeric(runes[end-1]) && numeric(runes[end]) {
		end--
	}
	return string(runes[:end])
}

// shorten returns a text in at most some columns. It ends in "…" if something is missing, but never within a number.
func shorten(text string, columns int) string {
	switch {
	case width(text) <= columns:
		return text
	case columns < 2:
		return ""
	}
	return strings.TrimRight(prefix(text, columns-1), "0123456789., ") + "…"
}

// shortName shortens the name of a server in its middle, because names differ at their ends.
func shortName(name string, columns int) string {
	if width(name) <= columns {
		return name
	}
	number := name[len(stem(name)):]
	if len(number) >= columns {
		return shorten(name, columns)
	}
	return stem(prefix(stem(name), columns-len(number)-1)) + "…" + number
}

// stem returns a name without the number at its end.
func stem(name string) string { return strings.TrimRight(name, "0123456789") }

// wrap breaks a text into at most some lines, between words if it can.
func wrap(text string, columns, most int) (lines []string) {
	for width(text) > columns && len(lines) < most-1 {
		line := prefix(text, columns)
		if space := strings.LastIndex(line, " "); space > 0 && text[len(line)] != ' ' {
			line = line[:space]
		}
		if line == "" {
			break
		}
		lines, text = append(lines, line), strings.TrimSpace(text[len(line):])
	}
	return append(lines, shorten(text, columns))
}

// widest returns the number of columns of the widest server of some, but at most a third of the sheet.
func (s *sheet) widest(names []string) (columns int) {
	for _, name := range names {
		columns = max(columns, sign+width(name))
	}
	return min(columns, s.Columns/3)
}

// wide reports whether there is room for details.
func (s *sheet) wide() bool { return s.Columns >= 70 }
