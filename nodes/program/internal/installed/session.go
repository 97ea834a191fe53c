package installed

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"

	"github.com/orrery-sim/orrery/internal/base/statement"
	"github.com/orrery-sim/orrery/sim"
)

// Session is a connection to PostgreSQL from its own node. No fault of the network reaches it, and its statements
// take no virtual time unless they wait. A crash of the node ends its process.
type Session struct {
	p      *sim.Proc
	bridge *bridge
	link   *link

	changes, batches int // the bridge's counts at the last call of AwaitChange
}

// SQLError is an error that the server has answered.
type SQLError struct {
	Code, Message string
	Position      int // in the statement, in characters from 1; or 0
}

func (e *SQLError) Error() string { return e.Message }

// Table is the result of a statement. Values are text, and NULL is "NULL".
type Table struct {
	Columns []string
	Origins []Origin // of each column
	Rows    [][]string
}

// Origin is the column of a table or a view from which a column of a result comes. It is zero for a computed one.
type Origin struct {
	Table  uint32 // its OID
	Column int    // from 1
}

// Open begins a session as the user of the [Spec]. The process must run on the server's node. Errors are [ErrDown] and [SQLError].
func (in *Instance) Open(p *sim.Proc) (*Session, error) {
	s, err := in.open(p, checkingRole, in.server.Spec.Database)
	if err != nil {
		return nil, err
	}
	_, err = s.Query("SET log_min_messages = fatal; SET statement_timeout = 0; SET SESSION AUTHORIZATION " + quoteName(in.server.Spec.User))
	if err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

func (in *Instance) open(p *sim.Proc, user, database string) (*Session, error) {
	if p.Node() != in.Node || in.server.Spec.Kind != Postgres {
		panic("installed: a session needs a process on a node with PostgreSQL")
	}
	if in.bridge == nil {
		return nil, ErrDown
	}
	l, err := in.bridge.connect()
	if err != nil {
		return nil, err
	}
	s := &Session{p: p, bridge: in.bridge, link: l}
	s.bridge.request(l, startup(user, database))
	if _, err := s.results(""); err != nil {
		s.Close()
		return nil, err
	}
	return s, nil
}

// startup returns the first message of a client, for version 3.0 of the protocol.
func startup(user, database string) []byte {
	return message(0, "\x00\x03\x00\x00user\x00"+user+"\x00database\x00"+database+"\x00\x00")[1:]
}

func message(kind byte, body string) []byte {
	return append(binary.BigEndian.AppendUint32([]byte{kind}, uint32(4+len(body))), body...)
}

// Close ends the session.
func (s *Session) Close() {
	s.bridge.request(s.link, message('X', ""))
	s.bridge.disconnect(s.link)
	s.bridge.changed.Signal()
}

// Query runs some statements, and returns a table for each one that has rows or could have.
func (s *Session) Query(sql string) ([]Table, error) { return s.copyIn(sql, "") }

// copyIn is Query with the data for COPY FROM STDIN.
func (s *Session) copyIn(sql, data string) ([]Table, error) {
	s.bridge.request(s.link, message('Q', sql+"\x00"))
	return s.results(data)
}

// results reads answers until the server is ready again.
func (s *Session) results(copyData string) (tables []Table, failure error) {
	for {
		kind, m, ok := s.next()
		switch {
		case !ok && failure == nil:
			return nil, ErrDown
		case !ok:
			return nil, fmt.Errorf("%w: %w", ErrDown, failure)
		case kind == 'Z':
			return tables, failure
		case kind == 'E':
			position, _ := strconv.Atoi(m.Field('P')) // most errors have none
			failure = &SQLError{m.Field('C'), m.Field('M'), position}
		case kind == 'G':
			s.bridge.request(s.link, append(message('d', copyData), message('c', "")...))
		case kind == 'T':
			tables = append(tables, emptyTable(m))
		case kind == 'D' && len(tables) > 0:
			last := &tables[len(tables)-1]
			last.Rows = append(last.Rows, texts(m.Values()))
		}
	}
}

// emptyTable reads the description of a result.
func emptyTable(m statement.Message) (t Table) {
	const afterOrigin = 12
	for range m.Int(2) {
		t.Columns = append(t.Columns, m.Text())
		t.Origins = append(t.Origins, Origin{Table: uint32(m.Int(4)), Column: m.Int(2)})
		m.Bytes(afterOrigin)
	}
	return t
}

func texts(values [][]byte) []string {
	row := make([]string, len(values))
	for i, v := range values {
		if row[i] = string(v); v == nil {
			row[i] = "NULL"
		}
	}
	return row
}

// next returns the server's next message. It gives turns to the session's process itself, so that no client comes between.
func (s *Session) next() (kind byte, m statement.Message, ok bool) {
	b, l := s.bridge, s.link
	for {
		if kind, m, l.out, ok = statement.CutMessage(l.out); ok || l.serverEnded {
			return kind, m, ok
		}
		if due, _ := b.due(s.p); slices.Contains(due, b.owner(l)) {
			b.turn(s.p, b.owner(l))
			b.changed.Signal()
		} else {
			b.advanced.Wait(s.p)
		}
	}
}
