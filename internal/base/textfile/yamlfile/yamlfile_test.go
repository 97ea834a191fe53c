package yamlfile

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/textfile"
)

// flat prints nodes without the help of the library, which would resolve aliases itself.
func flat(nodes []*yaml.Node) string {
	var parts []string
	for _, n := range nodes {
		if n.Kind == yaml.ScalarNode {
			parts = append(parts, n.Value)
		} else {
			parts = append(parts, "("+flat(n.Content)+")")
		}
	}
	return strings.Join(parts, " ")
}

var cases = []struct{ text, want string }{
	{"\ufeff---\r\na: 1\r\n---\r\n", "(a 1)"},
	{"a: &x [1]\nb: *x", "(a (1) b (1))"},
	{"- &x {a: 1, b: 1}\n- &y {<<: *x, b: 2, c: 2}\n- {c: 3, <<: [*y, *x]}", "((a 1 b 1) (a 1 b 2 c 2) (c 3 a 1 b 2))"},
	{`"<<": 1`, "(<< 1)"},
	{"\t" + `{"a": "\ud83d\ude80 \/ \\ud83d"}`, `(a 🚀 / \ud83d)`},
	{"kind: List\nitems: [{kind: A}, {kind: List, items: [{kind: B}]}]", "(kind A) (kind B)"},
	{"apiVersion: v1\nkind: PodList\nitems: [{a: 1}]", "(a 1 kind Pod apiVersion v1)"},
	{"a: &x [*x]", "f:1:8: the alias *x is part of its own anchor"},
	{"a: 1\nb: *x", "f:2:4: the alias *x has no anchor &x above it"},
	{"{a:\u00a01}", `f:1:2: the key "a:\u00a01" has a no-break space (U+00A0)`},
	{"```yaml\na: 1", "f:1:1: a fence of Markdown or a comment with //, which YAML and JSON do not have"},
	{"<<: 1", "f:1:5: << needs a mapping or a list of mappings, such as <<: *defaults"},
	{"a:\n\tb: 1", "f:2:1: a tab in the indentation, expected spaces"},
	{"a:\n  b: 1\n\tc: 1", "f:3:1: a tab in the indentation, expected spaces"},
	{"a:\n\u00a0 b: 1", `f:2:1: the key "\u00a0 b" has a no-break space (U+00A0)`},
	{"a: 1\né: \x1b", "f:2:4: control character U+001B, expected text in UTF-8"},
	{"a: \xe9", "f:1:4: byte 0xe9 is not UTF-8: save the file in that encoding"},
	{strings.Repeat("[", 101) + strings.Repeat("]", 101), "f:1:101: nested deeper than the limit of 100 levels"},
}

func TestObjects(t *testing.T) {
	for _, c := range cases {
		roots, err := Objects("f", []byte(c.text))
		got := flat(roots)
		if err != nil {
			got = err.Error()
		}
		if got != c.want {
			t.Errorf("%q:\n got %s\nwant %s", c.text, got, c.want)
		}
	}
}

func TestAliasesAreBounded(t *testing.T) {
	text := "- &a0 x\n"
	for i := range 40 {
		text += fmt.Sprintf("- &a%d [*a%d, *a%d]\n", i+1, i, i)
	}
	if _, err := Documents("f", []byte(text)); err == nil || !strings.Contains(err.Error(), "aliases add more") {
		t.Error(err)
	}
}

func FuzzObjects(f *testing.F) {
	for _, c := range cases {
		f.Add([]byte(c.text))
	}
	f.Add([]byte(`"\ud83d\ude80\u0085"`))
	f.Fuzz(func(t *testing.T, text []byte) {
		nodes, err := Objects("f", text)
		if e := new(textfile.Error); err != nil && (!errors.As(err, &e) || e.Line < 1 || e.Column < 1) {
			t.Fatalf("an error without a place: %v", err)
		}
		if s := ""; json.Unmarshal(text, &s) == nil && flat(nodes) != s {
			t.Fatalf("JSON has %q, got %q, %v", s, flat(nodes), err)
		}
		for seen := map[*yaml.Node]bool{}; len(nodes) > 0; nodes = append(nodes[1:], nodes[0].Content...) {
			if nodes[0].Kind == yaml.AliasNode || seen[nodes[0]] {
				t.Fatalf("line %d is not expanded", nodes[0].Line)
			}
			seen[nodes[0]] = true
		}
	})
}
