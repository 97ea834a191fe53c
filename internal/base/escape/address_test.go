package escape_test

import (
	"testing"

	"github.com/orrery-sim/orrery/internal/base/escape"
)

func TestAddress(t *testing.T) {
	for address, want := range map[string]string{
		"http://host:4318/otlp":      "http://host:4318/otlp",
		"https://ann:secret@host":    "https://ann:xxxxx@host",
		"https://ann:se/c@r?et@host": "https://ann:xxxxx@host",
		"ann:se://cret@host":         "ann:xxxxx@host",
		"secret@host:4222":           "xxxxx@host:4222",
		"http://host/?key=secret":    "http://host/?xxxxx",
	} {
		if got := escape.Address(address); got != want {
			t.Errorf("%s is shown as %s, expected %s", address, got, want)
		}
	}
}
