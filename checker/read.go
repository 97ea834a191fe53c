package checker

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/orrery-sim/orrery/checker/internal/format"
	"github.com/orrery-sim/orrery/internal/base/textfile"
)

// Format is a file format for histories.
type Format uint8

// The formats.
const (
	FormatAuto       Format = iota // detect the format from the beginning of the file
	FormatJSONL                    // one operation per line: see the package documentation
	FormatEDN                      // Jepsen's history.edn
	FormatJepsenLog                // Jepsen's jepsen.log or history.txt
	FormatJepsenJSON               // Jepsen's history.json
)

var formatNames = []string{FormatAuto: "auto", FormatJSONL: "jsonl", FormatEDN: "edn", FormatJepsenLog: "jepsen-log",
	FormatJepsenJSON: "jepsen-json"}

// String returns auto, jsonl, edn, jepsen-log or jepsen-json.
func (f Format) String() string {
	if int(f) < len(formatNames) {
		return formatNames[f]
	}
	return fmt.Sprintf("Format(%d)", uint8(f))
}

// ParseFormat is the inverse of [Format.String].
func ParseFormat(name string) (Format, error) {
	for f, n := range formatNames {
		if n == name {
			return Format(f), nil
		}
	}
	return 0, fmt.Errorf("no format is called %q, the nearest is %q\nhint: the formats are %s",
		shorten(name, 40), nearest(name, formatNames), strings.Join(formatNames, ", "))
}

// Limits of the readers, so that no input can exhaust the memory or the stack.
const (
	// MaxBytes is the maximum size of a history file.
	MaxBytes = format.MaxBytes // 256 MiB
	// EDN allows slightly deeper nesting than JSON lines, because WriteEDN wraps a value and its
	// key in a list.
	maxEDNValue = format.MaxValue + 2
)

// ReadOptions control how a history is read. The zero value reads any complete file of a known
// format.
type ReadOptions struct {
	Name   string // name of the file in errors
	Format Format

	// AllowTruncated accepts a file that ends in the middle of a form, and ignores this form. By
	// default, such a file is an error, because the missing part may contain a violation.
	AllowTruncated bool

	// Keys controls how the keys of operations are found in Jepsen's formats.
	Keys KeyRule
}

// KeyRule defines the meaning of a value [a b] in Jepsen's formats, where it can be a pair of key
// and value.
type KeyRule uint8

// The rules. If a record has a :key field, that is always the key.
const (
	// KeysAuto treats a as the key if the value of every invocation in the file is such a pair. For
	// :cas, the pair is [a [old new]].
	KeysAuto KeyRule = iota
	KeysAlways
	KeysNever
)

// A Problem is an error in a history file. Lines and columns start at 1, and columns count bytes.
type Problem struct {
	Line, Column int
	Text         string
}

// A FormatError lists the problems of a history file, up to twenty.
type FormatError struct {
	Name     string // name of the file, may be empty
	Problems []Problem
	More     int // number of problems not listed

	// Truncated reports that the only problem is an incomplete form at the end of the file.
	Truncated bool
}

// Error lists the problems, one per line, as file:line:column: text.
func (e *FormatError) Error() string {
	name := e.Name
	if name == "" {
		name = "history"
	}
	var b strings.Builder
	for i, p := range e.Problems {
		if i > 0 {
			b.WriteByte('\n')
		}
		fmt.Fprintf(&b, "%s:%d:%d: %s", name, p.Line, p.Column, p.Text)
	}
	if e.More > 0 {
		fmt.Fprintf(&b, "\n%s: and %d more", name, e.More)
	}
	if e.Truncated {
		b.WriteString("\nhint: to judge what is there, allow truncated histories")
	}
	return b.String()
}

// ReadFile reads a history from a file. It returns a [*FormatError] if the content is invalid.
func ReadFile(path string, o ReadOptions) (History, error) {
	f, err := os.Open(path)
	if err != nil {
		return History{}, err
	}
	defer f.Close()
	if o.Name == "" {
		o.Name = path
	}
	return Read(f, o)
}

// Read reads a history. If the content is invalid, it returns a [*FormatError] that lists the
// problems. If reading from r fails, it returns that error.
func Read(r io.Reader, o ReadOptions) (History, error) {
	in := bufio.NewReaderSize(textfile.NewReader(r), 1<<16)
	p := &format.Problems{AllowTruncated: o.AllowTruncated}
	if o.Format == FormatAuto {
		o.Format = detect(in, p)
	}
	var h History
	var err error
	switch {
	case len(p.List) > 0:
	case o.Format == FormatJSONL:
		h, err = readJSONL(in, o, p)
	case o.Format == FormatEDN || o.Format == FormatJepsenJSON:
		h, err = readEDN(in, o, p)
	case o.Format == FormatJepsenLog:
		h, err = readJepsenLog(in, o, p)
	default:
		panic("checker: unknown format " + o.Format.String())
	}
	if err == nil {
		err = formatError(o.Name, p)
	}
	if err != nil {
		return History{}, err
	}
	return h, nil
}

// detect finds the format from the first bytes that are not white space.
func detect(in *bufio.Reader, p *format.Problems) Format {
	head, err := in.Peek(1 << 16)
	text := bytes.TrimLeft(head, " \t\r\n,")
	switch {
	case textfile.Foreign(head) != "":
		p.Add(format.At(1, 1), "%s", textfile.Foreign(head))
		return FormatAuto
	case len(text) == 0 && err != nil && !errors.Is(err, io.EOF):
		p.Add(format.At(1, 1), "%v", err)
		return FormatAuto
	case len(text) == 0:
		p.Add(format.At(1, 1), "the file is empty, expected a history")
		return FormatAuto
	case isJepsenJSON(text):
		return FormatJepsenJSON
	case text[0] == '{' && opensString(text[1:]):
		return FormatJSONL
	case text[0] == '[' && bytes.HasPrefix(bytes.TrimLeft(text[1:], " \t\r\n"), []byte("{")) &&
		opensString(bytes.TrimLeft(text[1:], " \t\r\n")[1:]):
		p.Add(format.At(1, 1), "a JSON array, expected JSON lines, as jq -c '.[]' writes them")
		return FormatAuto
	case bytes.IndexByte([]byte("{[(;#^"), text[0]) >= 0:
		return FormatEDN
	}
	return FormatJepsenLog
}

// FormatOf returns the format of a history that starts with these bytes. It returns FormatAuto if
// they are not the start of a history.
func FormatOf(start []byte) Format {
	return detect(bufio.NewReaderSize(textfile.NewReader(bytes.NewReader(start)), 1<<16), &format.Problems{})
}

// isJepsenJSON reports whether the text starts with a JSON object that has the fields of Jepsen's
// events, or with an array of such objects.
func isJepsenJSON(text []byte) bool {
	dec := json.NewDecoder(bytes.NewReader(text))
	start, err := dec.Token()
	if err == nil && start == json.Delim('[') {
		start, err = dec.Token()
	}
	if err != nil || start != json.Delim('{') {
		return false
	}
	for dec.More() {
		name, err := dec.Token()
		if err != nil {
			return false
		}
		if name == "process" || name == "type" {
			return true
		}
		var value json.RawMessage
		if dec.Decode(&value) != nil {
			return false
		}
	}
	return false
}

func opensString(text []byte) bool {
	return bytes.HasPrefix(bytes.TrimLeft(text, " \t\r\n"), []byte(`"`))
}

// formatError returns the problems of a file, ordered by position, or nil.
func formatError(name string, p *format.Problems) error {
	if p.Count() == 0 {
		return nil
	}
	e := &FormatError{Name: name, More: p.More, Truncated: p.Cuts == p.Count()}
	for _, found := range p.List {
		e.Problems = append(e.Problems, Problem{found.At.Line, found.At.Column, found.Text})
	}
	slices.SortStableFunc(e.Problems, func(a, b Problem) int {
		return cmp.Or(cmp.Compare(a.Line, b.Line), cmp.Compare(a.Column, b.Column))
	})
	return e
}
