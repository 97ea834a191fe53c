package exchange

import (
	"errors"
	"strings"
	"testing"
)

func TestWrongValueIsUncutText(t *testing.T) {
	value := `"` + strings.Repeat("x", 500) + "\x1b[2J" + `"`
	w := Wrong{
		Exchange: Exchange{Client: "c1", Server: "n1", Request: "GET /a", Status: 200, Answer: "{\n\"a\x07\": " + value + "}"},
		Expected: "5 at a", Path: "a", Got: value,
		Earlier: []Exchange{{Client: "c1", Server: "n2", Request: "PUT /a", Body: "5\n6", Try: 2, Err: errors.New("timeout")}},
	}
	if text := w.String(); !strings.HasSuffix(text, "expected 5 at a, but got \""+strings.Repeat("x", 500)+`\u001b[2J"`) {
		t.Errorf("the value is not whole in %s", text)
	}
	if text := w.String() + w.Earlier[0].String(); strings.ContainsAny(text, "\n\x1b\x07") {
		t.Errorf("%q has control characters", text)
	}
	if text := w.Explain(); !strings.Contains(text, "c1 sends PUT /a 5 6 to n2 in try 2, and gets no answer: timeout\n") {
		t.Errorf("the earlier try is not in %s", text)
	}
}

func TestMaskReachesAllTexts(t *testing.T) {
	x := Exchange{Request: "GET /key", Body: "key", Answer: "key", Status: 200}
	w := Wrong{Exchange: x, Expected: "key", Path: "key", Wanted: "key", Got: "key", Earlier: []Exchange{x, {Err: errors.New("key")}}}
	masked := w.Masked(func(text string) string { return strings.ReplaceAll(text, "key", "***") })
	if text := masked.String() + masked.Explain() + masked.Path + masked.Wanted; strings.Contains(text, "key") || w.Earlier[0] != x {
		t.Errorf("the masked texts are %s, and the original has %+v", text, w.Earlier[0])
	}
}
