package program

import (
	"strings"
	"testing"
)

func TestBadMetrics(t *testing.T) {
	for text, want := range map[string]string{
		"/metrics":                             "is not a request",
		"[GET :80/metrics]":                    "is not a request",
		"{every: 5s}":                          "expected the field request",
		"{request: GET :80/metrics, every: 5}": "expected a time such as 15s",
		"{request: GET :80/metrics, evry: 5s}": `did you mean "every"`,
		"{request: {apj: GET :80/metrics}}":    `did you mean "api"`,
		"{request: {}}":                        "one for each of the programs",
	} {
		_, err := parse("programs: {api: {program: x}}\nmetrics: " + text + "\nscenario: x\nrun: 1s\n")
		if err == nil || !strings.HasPrefix(err.Error(), "x.yaml:2:") || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, expected %q", text, err, want)
		}
	}
}
