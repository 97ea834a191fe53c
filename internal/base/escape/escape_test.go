package escape

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestEscapes(t *testing.T) {
	const text, want = "é🚀\t\x1b[2J\r\u009b\x9b\u202e\n", "é🚀\t" + `\u001b[2J\u000d\u009b\x9b\u202e` + "\n"
	var b strings.Builder
	w := NewWriter(&b)
	for i := range len(text) {
		if _, err := w.Write([]byte{text[i]}); err != nil {
			t.Fatal(err)
		}
	}
	if Text(text) != want || b.String() != want || Line("a\n") != `a\u000a` {
		t.Errorf("got %q, byte by byte %q, a line %q", Text(text), &b, Line("a\n"))
	}
}

func TestJSONKeepsItsMeaning(t *testing.T) {
	const text = "\x7f\u0085\u200b\U000e0067"
	var got string
	if err := json.Unmarshal([]byte(Text(`"`+text+`"`)), &got); err != nil || got != text {
		t.Errorf("got %q, %v", got, err)
	}
}
