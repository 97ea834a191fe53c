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
