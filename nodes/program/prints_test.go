package program

import (
	"maps"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/sim"
)

func yamlOf(t *testing.T, text string) *yaml.Node {
	t.Helper()
	var file yaml.Node
	if err := yaml.Unmarshal([]byte(text), &file); err != nil {
		t.Fatal(err)
	}
	return file.Content[0]
}

func printsOf(t *testing.T, text string) *parser {
	t.Helper()
	r := &parser{deployment: &deployment{}}
	r.readPrints(yamlOf(t, text))
	return r
}

func TestPrintedLinesAreAssertions(t *testing.T) {
	w := sim.New(sim.Config{})
	defer w.Close()
	for _, p := range printsOf(t, `{never: "[BUG]: lost", sometimes: ["replayed * records", compacting]}`).prints {
		p.watch(w)
	}
	w.Node("n1", func(p *sim.Proc) {
		for _, line := range []string{"12:00 replayed 7 records.", "B: lost", "[BUG]: lost 100%"} {
			p.Print(line)
		}
	})
	out := w.Run(time.Second)
	want := map[string]int{
		`always no line has "[BUG] lost"`:           3,
		`sometimes a line has "replayed * records"`: 1,
		`sometimes a line has "compacting"`:         0,
	}
	if !strings.HasSuffix(out.Reason, "n1 printed: [BUG]: lost 100%") || !maps.Equal(w.Chances(), want) {
		t.Errorf("%s, %v", out.Reason, w.Chances())
	}
}

func TestBadPrints(t *testing.T) {
	for text, want := range map[string]string{
		"[a]": "expected a mapping", "{always: a}": "never or sometimes", "{never: [a: b]}": "in quotes", "{never: ''}": "a part",
	} {
		if errs := printsOf(t, text).Errors; len(errs) != 1 || !strings.Contains(errs[0].Text, want) {
			t.Errorf("%s: %v, expected %q", text, errs, want)
		}
	}
}
