package program

import (
	"regexp"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/orrery-sim/orrery/sim"
)

// Package net/http recovers the panic of a handler, and logs it with the stack. Loggers that write JSON make one line of that.
var (
	recovered = regexp.MustCompile(`http2?: panic serving \S+: (.*?)(\\n.*)?$`)
	stackLine = regexp.MustCompile(`(?:^\t|\\t)(?:\S*?/)??((?:[^\s/@\\]+/)?[^\s/\\]+\.go:\d+)`)
)

func (r *parser) readPanics(n *yaml.Node) {
	if r.allowsPanics = n.Value == "allow"; !r.allowsPanics && n.Value != "fail" {
		r.fail(n, "panics: expected fail or allow")
	}
}

// watchPanics ends the run after a server has logged the panic of a handler.
func watchPanics(w *sim.World) {
	var first *sim.Node
	var text string
	var stack []string
	w.OnMoment(func(n *sim.Node, verb, line string) {
		if verb != "log" || n.Client() || first != nil && n != first {
			return
		}
		if first == nil {
			if !strings.Contains(line, "panic serving") || !recovered.MatchString(line) {
				return
			}
			first, text = n, recovered.FindStringSubmatch(line)[1]
			w.At(w.Now()+1, "a handler has panicked", func() { // the lines of the stack come first
				w.Fail("program", "a handler of %s panicked%s: %s", n.Name(), placeOfPanic(stack), clip(text))
			})
		}
		for _, m := range stackLine.FindAllStringSubmatch(line, -1) {
			stack = append(stack, m[1])
		}
	})
}

// placeOfPanic returns an addition to a sentence: the first line below the panic that is not in Go's runtime.
func placeOfPanic(stack []string) string {
	below := false
	for _, line := range stack {
		inRuntime := strings.HasPrefix(line, "runtime/") || strings.HasPrefix(line, "maps/runtime")
		if below && !inRuntime {
			return " at " + line
		}
		below = below || strings.HasPrefix(line, "runtime/panic.go")
	}
	return ""
}
