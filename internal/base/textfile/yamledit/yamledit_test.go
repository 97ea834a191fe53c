package yamledit_test

import (
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/internal/base/textfile/yamledit"
)

const file = `scenario: größe # its name
services:
  web:
    limit: 500/s    # per second

  größe: {tries: "2", get: [1ms]}
  empty: {}
faults:
  - at 5s: crash web # first

# the end
checks: [a] # all
`

func TestOnlyOnePlaceChanges(t *testing.T) {
	set := func(path, value string) func() (string, error) {
		return func() (string, error) { return yamledit.Set(file, strings.Split(path, "."), value) }
	}
	add := func(field, item string) func() (string, error) {
		return func() (string, error) { return yamledit.Append(file, field, item) }
	}
	for _, c := range []struct {
		edit     func() (string, error)
		old, new string
	}{
		{set("services.web.limit", "none"), "500/s", "none"},
		{set("services.größe.tries", "3"), `"2"`, "3"},
		{set("services.größe.get.0", "5,1"), "1ms", "'5,1'"},
		{set("services.web.tries", "3"), "limit", "tries: 3\n    limit"},
		{set("services.größe.budget", "10%"), "{tries", "{budget: 10%, tries"},
		{set("services.empty.cores", "2"), "{}", "{cores: 2}"},
		{set("workload.rate", "80"), "services:", "workload: {rate: 80}\nservices:"},
		{add("faults", "at 1s: cut a -> b"), "# first\n", "# first\n  - 'at 1s: cut a -> b'\n"},
		{add("checks", "b"), "[a]", "[a, b]"},
		{add("tags", "b"), "services:", "tags: [b]\nservices:"},
	} {
		want := strings.Replace(file, c.old, c.new, 1)
		if got, err := c.edit(); err != nil || got != want {
			t.Errorf("%v\n%s\nexpected:\n%s", err, got, want)
		}
	}
}

func TestSharedValuesAreRefused(t *testing.T) {
	const shared = "a: &both {tries: 1}\nb: *both\n"
	for _, key := range []string{"a", "b"} {
		if text, err := yamledit.Set(shared, []string{key, "tries"}, "2"); err == nil || !strings.Contains(err.Error(), "share "+key) {
			t.Errorf("%s: %q, %v", key, text, err)
		}
	}
}

// FuzzSet: whatever the file, an edit either fails or gives the value.
func FuzzSet(f *testing.F) {
	for _, text := range []string{file, "a: {b: >\n  x\n  y\n}", "a:\n  b: |\n    x\n    y\n", "{a: {}}", "a:\r\n  b: 'it''s'\r\n", "a:"} {
		f.Add(text, "at 1s: #x")
	}
	f.Fuzz(func(t *testing.T, text, value string) {
		var before, after struct{ A struct{ B yaml.Node } }
		edited, err := yamledit.Set(text, []string{"a", "b"}, value)
		if err != nil || yaml.Unmarshal([]byte(text), &before) != nil || strings.Trim(value, "abcdefghijklmnopqrstuvwxyz0123456789:#%, ") != "" {
			return
		}
		if err := yaml.Unmarshal([]byte(edited), &after); err != nil || after.A.B.Value != value {
			t.Errorf("%q became %q: %v", text, edited, err)
		}
	})
}
