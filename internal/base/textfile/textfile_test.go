package textfile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf16"
	"unicode/utf8"
)

func inUTF16(order binary.AppendByteOrder, text string) (b []byte) {
	for _, unit := range utf16.Encode([]rune("\ufeff" + text)) {
		b = order.AppendUint16(b, unit)
	}
	return b
}

// FuzzEncodings checks that all forms of a text are read alike, in pieces of any size.
func FuzzEncodings(f *testing.F) {
	for _, seed := range []string{"", "a", "é\r\n🚀\r\r\n\n\ufffd", "\xff\xfe\x00\xd8"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if got, _ := Decode("f", []byte(text)); bytes.ContainsRune(got, '\r') {
			t.Fatalf("got %q", got)
		}
		if !utf8.ValidString(text) || strings.HasPrefix(text, "\x00") {
			return
		}
		want := strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text)
		for _, form := range [][]byte{[]byte(utf8Mark + text), inUTF16(binary.LittleEndian, text), inUTF16(binary.BigEndian, text)} {
			for _, r := range []io.Reader{bytes.NewReader(form), iotest.OneByteReader(bytes.NewReader(form))} {
				if got, err := io.ReadAll(NewReader(r)); string(got) != want || err != nil {
					t.Fatalf("%q is read as %q, %v", form, got, err)
				}
			}
		}
	})
}

func TestRefusals(t *testing.T) {
	for _, c := range [][2]string{
		{"\xff\xfe\n\x00a\x00\x00\xd8", "f:2:2: half of a UTF-16 character"},
		{utf32Mark, "f:1:1: the file is UTF-32"},
		{"PK\x03\x04", "f:1:1: the file is a ZIP archive"},
		{strings.Repeat("a", MaxBytes+1), "f:1:1: the file is longer than the limit of 16 MiB"},
	} {
		if _, err := Decode("f", []byte(c[0])); err == nil || !strings.HasPrefix(err.Error(), c[1]) {
			t.Errorf("got %v, want %s", err, c[1])
		}
	}
}

func TestExplain(t *testing.T) {
	text := []byte("a:\u00a01\n\n\nb: 2 # \u00a0\n")
	const want = "line 1 has a no-break space (U+00A0) in column 3"
	if err := Explain(errors.New("f:1:1: bad"), "f", text); !strings.Contains(err.Error(), want) {
		t.Error(err)
	}
	if err := Explain(errors.New("f:4:1: bad"), "f", text); err.Error() != "f:4:1: bad" {
		t.Error(err)
	}
}
