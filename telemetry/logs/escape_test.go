package logs_test

import (
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/telemetry"
	"github.com/orrery-sim/orrery/telemetry/logs"
)

func TestControlCharactersAreEscaped(t *testing.T) {
	var out strings.Builder
	var run telemetry.Run
	for _, control := range []string{"\x1b", "\x7f", "\u009b", "\u202e"} {
		for _, w := range []interface {
			Write(*logs.Record)
			Close() error
		}{logs.NewText(&out, run), logs.NewJSON(&out, run), logs.NewLoki(&out, run)} {
			out.Reset()
			w.Write(&logs.Record{Node: "n1", Text: "before" + control})
			if err := w.Close(); err != nil || strings.Contains(out.String(), control) || !strings.Contains(out.String(), `before\`) {
				t.Errorf("%q, %v", out.String(), err)
			}
		}
	}
}
