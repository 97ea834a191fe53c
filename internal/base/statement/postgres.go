package statement

import (
	"encoding/binary"
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// Postgres is the [Decoder] of a connection to PostgreSQL. The zero value is ready to use.
type Postgres struct {
	in, out  []byte // incomplete messages
	started  bool   // the client has sent its first message, which has no kind
	refusals int    // of encryption, one byte each, that the server has yet to send

	prepared map[string]*prepared
	portals  map[string]*request
	pending  []*request
}

// prepared is a statement that the client has parsed. Lists of types are empty until the server describes it.
type prepared struct {
	text                string
	parameters, columns []int
}

// request is a message of the client that the server will answer.
type request struct {
	kind byte
	*prepared
	values                    [][]byte
	valueFormats, rowsFormats []int

	rows    int
	first   string   // row
	results []string // a simple query can have several statements
}

// Request implements [Decoder].
func (d *Postgres) Request(b []byte) {
	const askTLS, askGSS, header = 80877103, 80877104, 8
	d.in = append(d.in, b...)
	for !d.started {
		if len(d.in) < header || int64(len(d.in)) < int64(binary.BigEndian.Uint32(d.in)) {
			return
		}
		if code := binary.BigEndian.Uint32(d.in[4:]); code == askTLS || code == askGSS {
			d.refusals++
		} else {
			d.started, d.prepared, d.portals = true, map[string]*prepared{}, map[string]*request{}
		}
		d.in = d.in[max(binary.BigEndian.Uint32(d.in), header):]
	}
	for {
		kind, m, rest, ok := CutMessage(d.in)
		if d.in = rest; !ok {
			return
		}
		if r := d.request(kind, m); r != nil {
			r.kind = kind
			d.pending = append(d.pending, r)
		}
	}
}

func (d *Postgres) request(kind byte, m Message) *request {
	switch kind {
	case 'Q':
		return &request{prepared: &prepared{text: m.Text()}}
	case 'P':
		name := m.Text()
		d.prepared[name] = &prepared{text: m.Text(), parameters: m.ints(4)}
		return &request{prepared: d.prepared[name]}
	case 'B':
		portal := m.Text()
		d.portals[portal] = &request{prepared: d.named(m.Text()), valueFormats: m.ints(2), values: m.Values(), rowsFormats: m.ints(2)}
		return d.portal(portal)
	case 'D':
		if m.Int(1) == 'S' {
			return &request{prepared: d.named(m.Text())}
		}
		return d.portal(m.Text())
	case 'E':
		return d.portal(m.Text())
	case 'S':
		return &request{prepared: &prepared{text: "COMMIT"}} // only an implicit commit can fail here
	}
	return nil
}

func (d *Postgres) named(name string) *prepared {
	if p := d.prepared[name]; p != nil {
		return p
	}
	return &prepared{text: "EXECUTE " + name}
}

func (d *Postgres) portal(name string) *request {
	if bound := d.portals[name]; bound != nil {
		r := *bound
		return &r
	}
	return &request{prepared: &prepared{text: "FETCH " + name}}
}

// Answer implements [Decoder].
func (d *Postgres) Answer(b []byte) (done []Statement) {
	d.out = append(d.out, b...)
	for ; d.refusals > 0 && len(d.out) > 0; d.refusals-- {
		d.out = d.out[1:]
	}
	for {
		kind, m, rest, ok := CutMessage(d.out)
		if d.out = rest; !ok {
			return done
		}
		if len(d.pending) > 0 {
			done = append(done, d.answer(kind, m)...)
		} else if kind == 'E' { // such as a wrong password, or a timeout
			done = append(done, Statement{Text: failure(m)})
		}
	}
}

func (d *Postgres) answer(kind byte, m Message) []Statement {
	r := d.pending[0]
	switch kind {
	case 't':
		r.parameters = m.ints(4)
	case 'T':
		r.columns = columnTypes(m)
	case 'D':
		if r.rows++; r.rows == 1 {
			r.first = row(m.Values(), r.columns, r.rowsFormats)
		}
	case 'C', 's':
		r.complete(m.Text())
	case 'E':
		r.results = append(r.results, failure(m))
		if r.kind == 'S' {
			return []Statement{r.statement()}
		}
		if r.kind != 'Q' || m.Field('V') == "FATAL" {
			d.pending = d.pending[1:]
			for len(d.pending) > 0 && d.pending[0].kind != 'S' { // the server skips these
				d.pending = d.pending[1:]
			}
			return []Statement{r.statement()}
		}
	}
	if !strings.ContainsRune(lastAnswers[r.kind], rune(kind)) {
		return nil
	}
	if d.pending = d.pending[1:]; r.kind == 'Q' || r.kind == 'E' {
		return []Statement{r.statement()}
	}
	return nil
}

// lastAnswers has the kinds of messages that end the answer to each kind of request.
var lastAnswers = map[byte]string{'Q': "Z", 'S': "Z", 'P': "1", 'B': "2", 'D': "Tn", 'E': "CsI"}

func columnTypes(m Message) (types []int) {
	const beforeType, afterType = 6, 8
	for n := m.Int(2); n > 0 && len(m) > 0; n-- {
		m.Text()
		m.Bytes(beforeType)
		types = append(types, m.Int(4))
		m.Bytes(afterType)
	}
	return types
}

func failure(m Message) string { return short(m.Field('S')+": "+m.Field('M'), longestText) }

// complete notes the end of a statement, with its tag such as UPDATE 1.
func (r *request) complete(tag string) {
	switch {
	case r.rows == 1:
		r.results = append(r.results, r.first)
	case r.rows > 1:
		r.results = append(r.results, fmt.Sprintf("%d rows", r.rows))
	case tag == "SELECT 0":
		r.results = append(r.results, "no rows")
	case !strings.HasPrefix(strings.ToUpper(r.text[:min(len(r.text), len(tag))]), tag):
		r.results = append(r.results, tag)
	}
	r.rows = 0
}

var (
	comment   = regexp.MustCompile(`(?m)^\s*--.*$`)
	parameter = regexp.MustCompile(`'[^']*'|\$\d+`)
)

func (r *request) statement() Statement {
	text := comment.ReplaceAllString(r.text[:min(len(r.text), 16*longestText)], "")
	text = parameter.ReplaceAllStringFunc(text, func(found string) string {
		if n, err := strconv.Atoi(found[1:]); err == nil && n >= 1 && n <= len(r.values) {
			return value(r.values[n-1], n-1, r.parameters, r.valueFormats)
		}
		return found
	})
	if text = short(text, longestText); text == "" {
		text = "ping"
	}
	return Statement{text, short(strings.Join(r.results, ", "), longestText)}
}

// Running implements [Decoder].
func (d *Postgres) Running() string {
	for _, r := range d.pending {
		if r.kind == 'Q' || r.kind == 'E' {
			return r.statement().Text
		}
	}
	return ""
}
