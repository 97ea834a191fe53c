package reference

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/nodes/echo"
	"github.com/orrery-sim/orrery/scenarios"
)

// parse reads a valid scenario with one more line.
func parse(line string) (*scenarios.Scenario, error) {
	find := func(string) (*scenarios.System, []string) { return echo.System, []string{"echo"} }
	return scenarios.Parse("a.yaml", []byte("scenario: a\nsystem: echo\n"+line), find)
}

var expectedFields = regexp.MustCompile(`unknown field of .* "qqqqqqqq", expected one of (.*)`)

// accepted returns the paths of all fields of the mapping at the @ of a line, and of the mappings in them.
// The parser names them when it meets an unknown field.
func accepted(prefix, line string) (paths []string) {
	_, err := parse(strings.Replace(line, "@", "qqqqqqqq: 0", 1))
	if err == nil {
		return nil
	}
	match := expectedFields.FindStringSubmatch(err.Error())
	if match == nil {
		return nil
	}
	for name := range strings.SplitSeq(match[1], ", ") {
		paths = append(paths, prefix+name)
		for _, value := range []string{"{@}", "[{@}]"} {
			paths = append(paths, accepted(prefix+name+".", strings.Replace(line, "@", name+": "+value, 1))...)
		}
	}
	return paths
}

func TestFieldsMatchParser(t *testing.T) {
	paths := accepted("", "@")
	for _, path := range paths {
		if !slices.ContainsFunc(Fields, func(f Field) bool { return f.Path == path }) {
			t.Errorf("the parser accepts %s: describe it in cmd/internal/reference/fields.go", path)
		}
	}
	for i, f := range Fields {
		if slices.ContainsFunc(Fields[:i], func(other Field) bool { return other.Path == f.Path }) {
			t.Errorf("the reference describes %s twice", f.Path)
		}
		if !slices.Contains(paths, f.Path) {
			t.Errorf("the reference describes %s, which the parser does not accept", f.Path)
		}
	}
}

// The parser has these defaults as literals, so the table cannot refer to them.
func TestDefaultsMatchParser(t *testing.T) {
	s, err := parse("")
	if err != nil {
		t.Fatal(err)
	}
	defaults := map[string]string{"run": s.Run.String(), "settle": s.Settle.String(), "expect": s.Expect.String()}
	for _, f := range Fields {
		if want, ok := defaults[f.Path]; ok && f.Default != want {
			t.Errorf("the reference gives %s the default %s, expected %s", f.Path, f.Default, want)
		}
	}
}
