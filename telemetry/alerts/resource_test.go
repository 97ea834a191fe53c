package alerts_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/telemetry/alerts"
)

func TestDocumentsAndLists(t *testing.T) {
	const (
		plain = "groups: [{name: g, rules: [{alert: Down, expr: up == 0}]}]\n"
		list  = "kind: List\nitems:\n- kind: Service\n- kind: PrometheusRule\n  spec:\n    groups:\n    - name: g\n      rules:\n"
	)
	t.Chdir(t.TempDir())
	for text, want := range map[string]string{
		plain + "---\n" + plain:                       "[r.yml:3:1: the document is skipped: Prometheus reads only the first",
		list + "      - {alert: A, expr: upp}\n":      "[r.yml:9:26: A is skipped: there is no metric upp",
		list + "      - {alert: A, exrp: up}\n":       `r.yml:9: unknown field "exrp", did you mean "expr"?`,
		list + "      - alert: A\n        expr: up +": "r.yml:10: ",
		"kind: PrometheusRule\n":                      "r.yml:1: the PrometheusRule has no spec",
		"kind: List\nitems: []\n":                     "r.yml has no groups",
	} {
		if err := os.WriteFile("r.yml", []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		rules, err := alerts.Load("r.yml")
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(rules.Unknown)
		}
		if !strings.HasPrefix(got, want) {
			t.Errorf("%s\ngives %s, expected %s", text, got, want)
		}
	}
}
