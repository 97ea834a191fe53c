package statement

import (
	"bytes"
	"encoding/binary"
)

// Message is the body of a message in version 3 of PostgreSQL's protocol: see "Message Formats" in its manual.
// The methods consume it. Beyond its end, they return zero values.
type Message []byte

// CutMessage returns the first message in some bytes, if it is complete.
func CutMessage(b []byte) (kind byte, m Message, rest []byte, ok bool) {
	const header = 5
	if len(b) < header {
		return 0, nil, b, false
	}
	end := 1 + max(int64(binary.BigEndian.Uint32(b[1:])), header-1)
	if int64(len(b)) < end {
		return 0, nil, b, false
	}
	return b[0], b[header:end], b[end:], true
}

// Bytes returns the next n bytes, or nil for a negative n, which stands for NULL.
func (m *Message) Bytes(n int) []byte {
	if n < 0 {
		return nil
	}
	n = min(n, len(*m))
	b := (*m)[:n:n]
	*m = (*m)[n:]
	return b
}

// Int returns the next signed number of some bytes.
func (m *Message) Int(size int) int {
	return int(signed(m.Bytes(size)))
}

func signed(b []byte) (n int64) {
	for i, digit := range b {
		if n = n<<8 | int64(digit); i == 0 {
			n = int64(int8(digit))
		}
	}
	return n
}

// Text returns the text up to the next zero byte.
func (m *Message) Text() string {
	text, rest, _ := bytes.Cut(*m, []byte{0})
	*m = rest
	return string(text)
}

// Values returns the columns of a row, or the parameters of a statement. NULL is nil.
func (m *Message) Values() (values [][]byte) {
	for n := m.Int(2); n > 0 && len(*m) > 0; n-- {
		values = append(values, m.Bytes(m.Int(4)))
	}
	return values
}

// Field returns a field of an error, such as 'M' for its text and 'C' for its code.
func (m Message) Field(name byte) string {
	for len(m) > 0 {
		if field := m.Text(); field != "" && field[0] == name {
			return field[1:]
		}
	}
	return ""
}

// ints returns a list of numbers that begins with its length.
func (m *Message) ints(size int) (list []int) {
	for n := m.Int(2); n > 0 && len(*m) > 0; n-- {
		list = append(list, m.Int(size))
	}
	return list
}
