package installed

import (
	"slices"
	"strings"
	"testing"

	_ "github.com/orrery-sim/orrery/nodes/systest" // for its flag -systest.seeds
)

var scripts = map[string][]string{
	"a; ; b":                          {"a;", "b"},
	"-- a;\n/* /* b; */ c; */ d; --e": {"d;"},
	`a ';''' ";" E'\';' '\'; b`:       {`a ';''' ";" E'\';' '\';`, "b"},
	"a $$;$$ $x$ $$; $x$; b$c$; $1;":  {"a $$;$$ $x$ $$; $x$;", "b$c$;", "$1;"},
	"CREATE RULE r DO (a; b); c":      {"CREATE RULE r DO (a; b);", "c"},
	"BEGIN; a; END;":                  {"BEGIN;", "a;", "END;"},
	"\\c db\r\na;":                    {`\c db`, "a;"},
	"COPY t FROM stdin;\n1;\n\\.\nb":  {"COPY t FROM stdin;1;\n", "b"},
	"a; /* no end":                    {"a;", "/* no end"},

	"create function f() begin atomic select case when a then 1 end; end; b": {
		"create function f() begin atomic select case when a then 1 end; end;", "b",
	},
}

func TestSplit(t *testing.T) {
	for script, want := range scripts {
		var got []string
		for _, c := range split(script) {
			got = append(got, c.text+c.data)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q: got %q, want %q", script, got, want)
		}
	}
}

func FuzzSplit(f *testing.F) {
	for script := range scripts {
		f.Add(script)
	}
	f.Fuzz(func(t *testing.T, script string) {
		end := 0
		for _, c := range split(script) {
			if c.at < end || c.text == "" || !strings.HasPrefix(script[c.at:], c.text) {
				t.Fatalf("%+v is not the next part of %q", c, script)
			}
			end = c.at + len(c.text)
		}
	})
}
