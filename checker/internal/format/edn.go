package format

import (
	"bufio"
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/orrery-sim/orrery/internal/base/escape"
	"github.com/orrery-sim/orrery/internal/base/textfile"
)

// This file contains a parser for EDN (https://github.com/edn-format/edn) as Jepsen and Clojure
// write it in practice. It also accepts namespaced maps, ratios, ##NaN, regular expressions and
// class names. It records the position of every form, continues after errors, and limits the
// nesting depth so that the stack can't overflow.

// Kind is the type of a form.
type Kind uint8

// The kinds of forms.
const (
	Nil Kind = iota
	Bool
	Int
	String
	Keyword
	Atom // symbols, characters, floats, ratios and large integers, as written
	List
	Vector
	Set
	Map    // the kids alternate between keys and values
	Tagged // text is the tag, and the only kid is the tagged form
)

// Node is a form and its position.
type Node struct {
	Kind Kind
	At   Position
	Num  int64
	Text string
	Kids []Node
}

// Error describes a problem and its position.
type Error struct {
	At   Position
	Text string
	End  bool // the input ends inside a form
	stop bool // reading can't continue
}

// Error returns the problem with its column but without a line number, for texts of a single line.
func (e *Error) Error() string { return fmt.Sprintf("column %d: %s", e.At.Column, e.Text) }

// ednParser reads forms one by one.
type ednParser struct {
	in        io.ByteScanner
	at        Position // position of the next byte
	last      Position // position of the previous byte, for unread
	remaining int64    // number of bytes that may still be read
	nodes     int      // number of nodes in the current form
	maxNodes  int      // maximum number of nodes in a form
	maxDepth  int      // maximum nesting depth
	failed    *Error

	// json makes the parser read JSON: colons count as white space, as commas do, and null is nil.
	json bool
}

// newEDNParser returns a parser that reads at most limit bytes of r.
func newEDNParser(r io.Reader, limit int64) *ednParser {
	in, ok := r.(io.ByteScanner)
	if !ok {
		in = bufio.NewReader(r)
	}
	return &ednParser{in: in, at: At(1, 1), remaining: limit, maxNodes: MaxNodes, maxDepth: maxDepth}
}

// Parse reads a text that consists of exactly one form.
func Parse(text string) (Node, error) {
	return newEDNParser(strings.NewReader(text), int64(len(text))).single()
}

// ParseUnlimited is like [Parse] without limits of size and nesting, for texts that the checker wrote itself.
func ParseUnlimited(text string) (Node, error) {
	p := newEDNParser(strings.NewReader(text), int64(len(text)))
	p.maxDepth, p.maxNodes = len(text), len(text)
	return p.single()
}

// eof is the result of peek and next at the end of the input.
const eof = -1

// next returns the next byte, or eof. If reading fails, it sets p.failed and returns eof.
func (p *ednParser) next() int {
	b, err := p.in.ReadByte()
	switch {
	case err == io.EOF:
		return eof
	case err != nil:
		p.failed = &Error{At: p.at, Text: err.Error(), stop: true}
		return eof
	case p.remaining <= 0:
		p.failed = &Error{At: p.at, Text: errTooLong.Error(), stop: true}
		return eof
	}
	p.remaining--
	p.last = p.at
	if p.at.Column++; b == '\n' {
		p.at = At(p.at.Line+1, 1)
	}
	return int(b)
}

// unread returns the last byte to the input.
func (p *ednParser) unread() {
	if p.in.UnreadByte() == nil {
		p.at = p.last
		p.remaining++
	}
}

func (p *ednParser) peek() int {
	b := p.next()
	if b != eof {
		p.unread()
	}
	return b
}

// errorAt returns an error for this position. If reading the input has failed, it returns that
// error instead.
func (p *ednParser) errorAt(at Position, format string, args ...any) *Error {
	if p.failed != nil {
		return p.failed
	}
	return &Error{At: at, Text: fmt.Sprintf(format, args...)}
}

func isSpace(b int) bool {
	return b == ' ' || b == ',' || '\t' <= b && b <= '\r'
}

// isDelimiter reports whether b ends an atom.
func isDelimiter(b int) bool {
	return b == eof || isSpace(b) || strings.IndexByte(`()[]{}";`, byte(b)) >= 0
}

// skipSpace skips white space, commas and comments. It returns the next byte but does not consume
// it.
func (p *ednParser) skipSpace() int {
	for {
		b := p.next()
		switch {
		case b == ';':
			for b != '\n' && b != eof {
				b = p.next()
			}
		case b == eof:
			return eof
		case !isSpace(b) && !(p.json && b == ':'):
			p.unread()
			return b
		}
	}
}

// form reads one complete form. It returns ok = false at the end of the input or before a closing
// bracket.
func (p *ednParser) form() (n Node, ok bool, err *Error) {
	p.nodes = 0
	return p.nested(0)
}

// single reads an input that consists of exactly one form.
func (p *ednParser) single() (Node, error) {
	n, ok, err := p.form()
	switch {
	case err != nil:
		return n, err
	case !ok:
		return n, p.errorAt(p.at, "expected a value")
	}
	if p.skipSpace() != eof {
		return n, p.errorAt(p.at, "more after the value, expected the end")
	}
	return n, nil
}

func (p *ednParser) nested(depth int) (n Node, ok bool, err *Error) {
	for {
		b := p.skipSpace()
		at := p.at
		if p.failed != nil {
			return n, false, p.failed
		}
		if b == eof || b == ')' || b == ']' || b == '}' {
			return n, false, nil
		}
		if depth > p.maxDepth {
			return n, false, p.errorAt(at, "nested deeper than %d", p.maxDepth)
		}
		if p.nodes++; p.nodes > p.maxNodes {
			return n, false, p.errorAt(at, "more than %d values in one form", p.maxNodes)
		}
		p.next()
		discarded := false
		switch b {
		case '#':
			n, discarded, err = p.dispatch(at, depth)
		case '^': // metadata of the next form is ignored
			_, err = p.required(at, depth, "metadata")
			discarded = true
		default:
			n, err = p.plain(b, at, depth)
		}
		if err != nil || !discarded {
			return n, err == nil, err
		}
	}
}

// plain reads the rest of a form whose first byte b has already been read.
func (p *ednParser) plain(b int, at Position, depth int) (Node, *Error) {
	switch b {
	case '(':
		return p.collection(List, ')', at, depth)
	case '[':
		return p.collection(Vector, ']', at, depth)
	case '{':
		return p.mapping(at, depth)
	case '"':
		text, err := p.quoted(at, true)
		return Node{Kind: String, At: at, Text: text}, err
	case '\\':
		return p.character(at)
	}
	p.unread()
	return p.atom(at)
}

// dispatch reads the rest of a form that starts with #. It returns discarded = true for #_ forms.
func (p *ednParser) dispatch(at Position, depth int) (n Node, discarded bool, err *Error) {
	switch b := p.peek(); {
	case b == '{':
		p.next()
		n, err = p.collection(Set, '}', at, depth)
		return n, false, err
	case b == '_':
		p.next()
		_, err = p.required(at, depth, "#_")
		return n, true, err
	case b == '"':
		p.next()
		text, err := p.quoted(at, false)
		return Node{Kind: Atom, At: at, Text: "#" + quoteRaw(text)}, false, err
	case b == '#':
		p.next()
		name, err := p.token(at) // ##NaN, ##Inf, ##-Inf
		if err == nil && name == "" {
			err = p.errorAt(at, "## without a name")
		}
		return Node{Kind: Atom, At: at, Text: "##" + name}, false, err
	case isDelimiter(b):
		if p.failed == nil && b == eof {
			return n, false, &Error{At: at, Text: "the file ends after #", End: true}
		}
		return n, false, p.errorAt(at, "# before %q, expected a tag", rune(b))
	}
	tag, err := p.token(at)
	if err != nil {
		return n, false, err
	}
	kid, err := p.required(at, depth, "tag #"+Shorten(tag, 40))
	return Node{Kind: Tagged, At: at, Text: tag, Kids: []Node{kid}}, false, err
}

// required reads the form that must follow a tag, metadata or #_.
func (p *ednParser) required(at Position, depth int, what string) (Node, *Error) {
	n, ok, err := p.nested(depth + 1)
	if err == nil && !ok {
		if p.peek() == eof && p.failed == nil {
			return n, &Error{At: at, Text: "the file ends after " + what, End: true}
		}
		err = p.errorAt(at, "nothing after %s, expected a form", what)
	}
	return n, err
}

var openers = map[Kind]string{List: "(", Vector: "[", Set: "#{", Map: "{"}

// collection reads forms up to the closing bracket.
func (p *ednParser) collection(kind Kind, closing int, at Position, depth int) (Node, *Error) {
	n := Node{Kind: kind, At: at}
	for {
		kid, ok, err := p.nested(depth + 1)
		if err != nil {
			return n, err
		}
		if ok {
			n.Kids = append(n.Kids, kid)
			continue
		}
		end := p.at
		switch b := p.next(); {
		case b == closing:
			return n, nil
		case b == eof && p.failed == nil:
			return n, &Error{At: at, Text: "the file ends within the " + openers[kind] + " that begins here", End: true}
		default:
			return n, p.errorAt(end, "%q closes the %s of %d:%d, expected %q", rune(b), openers[kind], at.Line, at.Column, rune(closing))
		}
	}
}

func (p *ednParser) mapping(at Position, depth int) (Node, *Error) {
	n, err := p.collection(Map, '}', at, depth)
	if err == nil && len(n.Kids)%2 == 1 {
		err = p.errorAt(n.Kids[len(n.Kids)-1].At, "the last key of the map has no value")
	}
	return n, err
}

// token reads up to the next delimiter.
func (p *ednParser) token(at Position) (string, *Error) {
	var text []byte
	for {
		b := p.next()
		if isDelimiter(b) {
			if b != eof {
				p.unread()
			}
			break
		}
		text = append(text, byte(b))
	}
	if p.failed != nil {
		return "", p.failed
	}
	if !utf8.Valid(text) {
		return "", p.errorAt(at, "not UTF-8")
	}
	for _, b := range text {
		if b < ' ' || b == 0x7f {
			return "", p.errorAt(at, "a control character")
		}
	}
	word := string(text)
	if name := textfile.FirstInvisible(word); name != "" {
		return "", p.errorAt(at, "%s outside of quotes, expected a plain space", name)
	}
	return word, nil
}

// atom reads a number, a keyword or a symbol.
func (p *ednParser) atom(at Position) (Node, *Error) {
	text, err := p.token(at)
	n := Node{Kind: Atom, At: at, Text: text}
	switch {
	case err != nil:
		return n, err
	case text == "":
		return n, p.errorAt(at, "expected a value")
	case text == "nil", p.json && text == "null":
		n.Kind, n.Text = Nil, ""
	case text == "true" || text == "false":
		n.Kind, n.Num = Bool, int64(len("false")-len(text))
	case text[0] == ':':
		n.Kind, n.Text = Keyword, text[1:]
		if n.Text == "" {
			return n, p.errorAt(at, "a keyword without a name")
		}
	default:
		digits := strings.TrimRight(text, "N")
		if i, err := strconv.ParseInt(digits, 10, 64); err == nil && len(text)-len(digits) <= 1 {
			n.Kind, n.Num, n.Text = Int, i, ""
		}
	}
	return n, nil
}

// character reads the rest of a character after its backslash: a bracket, or a name such as
// newline.
func (p *ednParser) character(at Position) (Node, *Error) {
	first := p.next()
	switch {
	case first == eof && p.failed == nil:
		return Node{}, &Error{At: at, Text: "the file ends after \\", End: true}
	case first == eof || isSpace(first):
		return Node{}, p.errorAt(at, "\\ before white space, expected a character")
	case isDelimiter(first):
		return Node{Kind: Atom, At: at, Text: `\` + string(rune(first))}, nil
	}
	p.unread()
	name, err := p.token(at)
	return Node{Kind: Atom, At: at, Text: `\` + name}, err
}

// quoted reads a text up to its closing quote. If escapes is true, it replaces escape sequences.
// Otherwise it copies them unchanged.
func (p *ednParser) quoted(at Position, escapes bool) (string, *Error) {
	var text []byte
	for {
		here := p.at
		b := p.next()
		switch {
		case p.failed != nil:
			return "", p.failed
		case b == eof:
			return "", &Error{At: at, Text: "the file ends within the text that begins here", End: true}
		case b == '"':
			if !utf8.Valid(text) {
				return "", p.errorAt(at, "a text that is not UTF-8")
			}
			return string(text), nil
		case b == '\\' && !escapes:
			text = append(text, '\\')
			if b = p.next(); b != eof {
				text = append(text, byte(b))
			}
		case b == '\\':
			r, err := p.escape(here)
			if err != nil {
				return "", err
			}
			text = utf8.AppendRune(text, r)
		default:
			text = append(text, byte(b))
		}
	}
}

// escape reads an escape sequence after its backslash.
func (p *ednParser) escape(at Position) (rune, *Error) {
	b := p.next()
	switch {
	case b == eof && p.failed == nil:
		return 0, &Error{At: at, Text: "the file ends within an escape", End: true}
	case b == 'u':
		return p.hex(at)
	case '0' <= b && b <= '7':
		r := rune(b - '0')
		for range 2 {
			if d := p.peek(); d < '0' || d > '7' {
				break
			}
			r = r*8 + rune(p.next()-'0')
		}
		return r, nil
	}
	if i := strings.IndexByte(`tnrbf\"'/`, byte(b)); b != eof && i >= 0 {
		return rune("\t\n\r\b\f\\\"'/"[i]), nil
	}
	return 0, p.errorAt(at, "unknown escape \\%s", escape.Line(string(rune(b))))
}

// hex reads the four digits of a \u escape. Java writes characters above U+FFFF as a pair of such
// escapes.
func (p *ednParser) hex(at Position) (rune, *Error) {
	r, err := p.fourDigits(at)
	if err != nil || r < 0xd800 || r > 0xdbff {
		return r, err
	}
	if p.peek() != '\\' {
		return utf8.RuneError, nil
	}
	p.next()
	if p.peek() != 'u' {
		return 0, p.errorAt(at, "half of a pair of \\u escapes")
	}
	p.next()
	low, err := p.fourDigits(at)
	if err == nil && (low < 0xdc00 || low > 0xdfff) {
		return 0, p.errorAt(at, "half of a pair of \\u escapes")
	}
	return (r-0xd800)<<10 + (low - 0xdc00) + 0x10000, err
}

func (p *ednParser) fourDigits(at Position) (rune, *Error) {
	r := rune(0)
	for range 4 {
		b := p.next()
		if b == eof && p.failed == nil {
			return 0, &Error{At: at, Text: "the file ends within an escape", End: true}
		}
		d, err := strconv.ParseUint(string(rune(max(b, 0))), 16, 8)
		if err != nil {
			return 0, p.errorAt(at, "\\u without four hexadecimal digits")
		}
		r = r<<4 + rune(d)
	}
	return r, nil
}

// skipToMap skips to the next line that starts with a map. Reading can continue there after an
// error.
func (p *ednParser) skipToMap() {
	for {
		b := p.next()
		for b != '\n' && b != eof {
			b = p.next()
		}
		for isSpace(p.peek()) {
			p.next()
		}
		if b = p.peek(); b == '{' || b == eof {
			return
		}
	}
}

// Depth returns the nesting depth of n, which is 0 without kids.
func (n *Node) Depth() int {
	deepest := 0
	for i := range n.Kids {
		deepest = max(deepest, 1+n.Kids[i].Depth())
	}
	return deepest
}

// quoteRaw quotes a regular expression on one line. Its escapes stay unchanged.
func quoteRaw(s string) string { return `"` + escape.Line(s) + `"` }

// Name returns the form as a name. The forms :read, "read" and read are the same.
func (n *Node) Name() string {
	switch n.Kind {
	case Keyword, String, Atom:
		return n.Text
	}
	return ""
}
