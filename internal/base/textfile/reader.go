package textfile

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"unicode/utf16"
	"unicode/utf8"
)

const (
	utf8Mark  = "\xef\xbb\xbf"
	utf32Mark = "\xff\xfe\x00\x00"
)

// ErrUTF16 is the error for a file that begins as UTF-16 and does not go on so.
var ErrUTF16 = errors.New("half of a UTF-16 character: save the file as UTF-8")

// NewReader returns the text of r without its byte order mark, and with \n at the ends of lines. UTF-16 becomes
// UTF-8. Other bytes pass unchanged, since a comment may have any encoding. The input may have any length.
// NewReader waits for its first bytes.
func NewReader(r io.Reader) io.Reader {
	head := make([]byte, len(utf32Mark))
	n, err := io.ReadFull(r, head)
	if errors.Is(err, io.ErrUnexpectedEOF) {
		err = io.EOF
	}
	if err != nil {
		r = failed{err}
	}
	order, mark := encoding(head[:n])
	r = io.MultiReader(bytes.NewReader(head[mark:n]), r)
	if order != nil {
		r = &utf16Reader{in: bufio.NewReader(r), order: order}
	}
	return &lineEnds{in: r}
}

// encoding returns the byte order if a file is UTF-16, and the length of its byte order mark.
func encoding(head []byte) (order binary.ByteOrder, mark int) {
	switch {
	case string(head) == utf32Mark:
		return nil, 0
	case bytes.HasPrefix(head, []byte(utf8Mark)):
		return nil, len(utf8Mark)
	case bytes.HasPrefix(head, []byte("\xff\xfe")):
		return binary.LittleEndian, 2
	case bytes.HasPrefix(head, []byte("\xfe\xff")):
		return binary.BigEndian, 2
	}
	return nil, 0
}

// failed repeats the error that ended an input.
type failed struct{ err error }

func (f failed) Read([]byte) (int, error) { return 0, f.err }

// lineEnds replaces \r\n and a lone \r by \n.
type lineEnds struct {
	in      io.Reader
	afterCR bool
}

func (l *lineEnds) Read(p []byte) (int, error) {
	n, err := l.in.Read(p)
	if !l.afterCR && bytes.IndexByte(p[:n], '\r') < 0 {
		return n, err
	}
	kept := p[:0]
	for _, b := range p[:n] {
		switch {
		case b == '\r':
			kept = append(kept, '\n')
		case b != '\n' || !l.afterCR:
			kept = append(kept, b)
		}
		l.afterCR = b == '\r'
	}
	return len(kept), err
}

// utf16Reader converts UTF-16 to UTF-8. It does not replace broken characters, which could make two values equal.
type utf16Reader struct {
	in    *bufio.Reader
	order binary.ByteOrder
	unit  [2]byte
	ready bytes.Buffer
	err   error
}

func (u *utf16Reader) Read(p []byte) (int, error) {
	for u.err == nil && (u.ready.Len() == 0 || u.ready.Len() < len(p) && u.in.Buffered() > 0) {
		u.err = u.convertCharacter()
	}
	if u.ready.Len() == 0 {
		return 0, u.err
	}
	return u.ready.Read(p)
}

func (u *utf16Reader) convertCharacter() error {
	r, err := u.nextUnit()
	if err != nil {
		return err
	}
	if utf16.IsSurrogate(r) {
		low, err := u.nextUnit()
		if err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		if r = utf16.DecodeRune(r, low); r == utf8.RuneError {
			return ErrUTF16
		}
	}
	u.ready.WriteRune(r)
	return nil
}

func (u *utf16Reader) nextUnit() (rune, error) {
	_, err := io.ReadFull(u.in, u.unit[:])
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return 0, ErrUTF16
	} else if err != nil {
		return 0, err
	}
	return rune(u.order.Uint16(u.unit[:])), nil
}
