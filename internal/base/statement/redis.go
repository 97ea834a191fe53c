package statement

import (
	"bytes"
	"strconv"
	"strings"
)

// Redis is the [Decoder] of a connection to Redis, in RESP2 or RESP3. The zero value is ready to use.
type Redis struct {
	in, out []byte // incomplete values
	pending []string
}

// Request implements [Decoder].
func (d *Redis) Request(b []byte) {
	d.in = append(d.in, b...)
	for {
		text, rest, ok := bytes.Cut(d.in, []byte("\n")) // an inline command
		command := string(text)
		if bytes.HasPrefix(d.in, []byte("*")) {
			command, rest, ok = cutValue(d.in, 0)
			command = strings.TrimSuffix(strings.TrimPrefix(command, "["), "]")
		}
		if !ok {
			return
		}
		d.in = rest
		if name, arguments, _ := strings.Cut(strings.TrimSpace(command), " "); name != "" {
			d.pending = append(d.pending, short(strings.ToUpper(name)+" "+arguments, longestText))
		}
	}
}

// Answer implements [Decoder].
func (d *Redis) Answer(b []byte) (done []Statement) {
	d.out = append(d.out, b...)
	for {
		text, rest, ok := cutValue(d.out, 0)
		if !ok {
			return done
		}
		name, _, _ := strings.Cut(d.Running(), " ")
		unasked := name == "" || d.out[0] == '>' && !strings.HasSuffix(name, "SUBSCRIBE")
		if d.out, text = rest, short(text, longestText); unasked {
			done = append(done, Statement{"push", text})
			continue
		}
		done = append(done, Statement{d.pending[0], text})
		d.pending = d.pending[1:]
	}
}

// Running implements [Decoder].
func (d *Redis) Running() string {
	if len(d.pending) == 0 {
		return ""
	}
	return d.pending[0]
}

// cutValue returns the text of the first value in some bytes, if it is complete.
func cutValue(b []byte, depth int) (text string, rest []byte, ok bool) {
	const deepest = 32
	line, rest, ok := bytes.Cut(b, []byte("\r\n"))
	if !ok || len(line) == 0 {
		return "", rest, ok
	}
	size, err := strconv.ParseInt(string(line[1:]), 10, 31)
	switch kind := rune(line[0]); {
	case kind == '_' || size < 0 && kind != ':':
		return "nil", rest, true
	case err != nil || depth > deepest:
	case strings.ContainsRune("$=!", kind):
		if len(rest) < int(size)+2 {
			return "", nil, false
		}
		if text = short(string(rest[:size]), longestValue); text == "" || strings.Contains(text, " ") {
			text = `"` + text + `"`
		}
		return text, rest[size+2:], true
	case strings.ContainsRune("*~>", kind):
		return cutList(rest, size, depth)
	case kind == '%':
		return cutList(rest, 2*size, depth)
	}
	return string(line[1:]), rest, true
}

func cutList(b []byte, size int64, depth int) (text string, rest []byte, ok bool) {
	const most = 12
	var items []string
	for i := range size {
		if text, b, ok = cutValue(b, depth+1); !ok {
			return "", nil, false
		}
		if i < most {
			items = append(items, text)
		} else if i == most {
			items = append(items, "…")
		}
	}
	return "[" + strings.Join(items, " ") + "]", b, true
}
