//go:build !js

package cmd

import (
	"fmt"
	"io"

	"github.com/orrery-sim/orrery/internal/base/crash"
	"github.com/orrery-sim/orrery/sim"
)

// reportPanic is deferred. It turns a panic into a report and the exit code of a crash.
func reportPanic(errs io.Writer, code *int) {
	cause := recover()
	if cause == nil {
		return
	}
	p := crash.Recovered(cause)
	hint := ""
	if p.Foreign() == "" {
		hint = "  hint: this says nothing about your system. Please report it with the command and the text below\n"
	}
	*code = sim.Crashed.ExitCode()
	_, _ = fmt.Fprintf(errs, "orrery: %s\n%s\norrery %s\npanic: %v\n", p.Summary(), hint, version(), p) // the code says it too
}
