package format

import (
	"bufio"
	"bytes"
	"regexp"

	"github.com/orrery-sim/orrery/internal/base/textfile"
)

// Log calls each for the events in a log of Jepsen, with the fields process, type, f and value. It returns the number
// of other lines, and whether any line has a keyword.
func Log(in *bufio.Reader, p *Problems, each func(fields map[string]*Node, at Position)) (skipped int, isLog bool, err error) {
	r := &logReader{p: p, each: each}
	err = Lines(in, p, MaxBytes, func(line []byte, number int, ended bool) bool {
		isLog = isLog || bytes.Contains(line, []byte(" :")) || bytes.Contains(line, []byte("\t:"))
		r.logLine(line, number, ended)
		return true
	})
	return r.skipped, isLog, err
}

type logReader struct {
	p       *Problems
	each    func(fields map[string]*Node, at Position)
	skipped int
}

var eventType = regexp.MustCompile(`:(invoke|ok|fail|info)\b`)

var logMark = []byte("jepsen.util")

// logLine reads one line. A line describes an operation if a process and a keyword follow
// "jepsen.util" or start the line.
//
// If the last line has no line break, part of its value may be missing. It counts as truncated unless
// it ends with a bracket or a quote.
func (r *logReader) logLine(line []byte, number int, ended bool) {
	if text := bytes.TrimSpace(line); !ended && len(text) > 0 && bytes.IndexByte([]byte(`)]}"`), text[len(text)-1]) < 0 {
		r.p.Cut(At(number, len(line)+1), "the file ends in the middle of a line")
		return
	}
	start := 0
	if i := bytes.Index(line, logMark); i >= 0 {
		start = i + len(logMark)
		for start < len(line) && bytes.IndexByte([]byte(" \t-:"), line[start]) >= 0 &&
			!bytes.HasPrefix(line[start:], []byte(":nemesis")) {
			start++
		}
	}
	parser := newEDNParser(bytes.NewReader(line[start:]), int64(len(line)))
	parser.at = At(number, start+1)
	process, ok, err := parser.form()
	if err != nil || !ok || process.Kind != Int && process.Kind != Keyword {
		r.skipLine(line, number)
		return
	}
	kind, ok, err := parser.form()
	if err != nil || !ok || kind.Kind != Keyword {
		r.skipLine(line, number)
		return
	}
	if process.Kind == Keyword { // :nemesis
		r.skipped++
		return
	}
	r.logEvent(parser, map[string]*Node{"process": &process, "type": &kind}, process.At, ended)
}

// logEvent reads the :f and the value of an event.
func (r *logReader) logEvent(parser *ednParser, fields map[string]*Node, at Position, ended bool) {
	for _, name := range []string{"f", "value"} {
		n, ok, err := parser.form()
		switch {
		case err != nil && err.End && !ended:
			r.p.Cut(err.At, err.Text)
			return
		case err != nil:
			r.p.Add(err.At, "%s", err.Text)
			return
		case !ok:
			r.p.Add(parser.at, "no :%s, expected process, :type, :f and value", name)
			return
		}
		fields[name] = &n
	}
	r.each(fields, at)
}

// skipLine counts a line that does not describe an operation.
func (r *logReader) skipLine(line []byte, number int) {
	if name := textfile.FirstInvisible(string(line)); name != "" && eventType.Match(line) {
		r.p.Add(At(number, 1), "the line has %s, expected plain spaces or tabs", name)
	}
	if len(bytes.TrimSpace(line)) > 0 {
		r.skipped++
	}
}
