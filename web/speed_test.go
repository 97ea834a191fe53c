package web_test

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// cpu returns the seconds of CPU time that all processes of the browser have used.
func (b *browser) cpu() (seconds float64) {
	var all struct{ ProcessInfo []struct{ CPUTime float64 } }
	session := b.session
	b.session = "" // the browser answers, not the page
	b.call("SystemInfo.getProcessInfo", nil, &all)
	b.session = session
	for _, p := range all.ProcessInfo {
		seconds += p.CPUTime
	}
	return seconds
}

// measure repeats an act. Beside the time, it reports the CPU time of the browser, which depends less on other programs.
func measure(b *testing.B, page *browser, act func(i int)) {
	before, acts := page.cpu(), 0
	for ; b.Loop(); acts++ {
		act(acts)
	}
	b.ReportMetric(1000*(page.cpu()-before)/float64(acts), "CPU-ms/op")
}

// BenchmarkKey measures a key that moves the time in a call graph of 100 services, until the next picture is drawn.
func BenchmarkKey(b *testing.B) {
	var text strings.Builder
	text.WriteString("scenario: hundred\nusers: {s0.get: 5/s}\nrun: 10s\nservices:\n")
	for i := range 100 {
		steps := []string{"1ms"}
		for callee := 3*i + 1; callee <= min(3*i+3, 99); callee++ {
			steps = append(steps, fmt.Sprintf("s%d.get", callee))
		}
		fmt.Fprintf(&text, "  s%d: {get: [%s]}\n", i, strings.Join(steps, ", "))
	}
	page := visit(b, "#/bench?run=app/calm&format=1")
	page.see(editor, "scenario: calm")
	page.replace(editor, page.eval(`document.querySelector('textarea').value`), text.String())
	page.see("[data-service=s99]", "s99")
	page.eval(`document.querySelector('#line').focus()`)
	measure(b, page, func(i int) {
		page.press([]string{"Home", "PageUp", "PageUp", "PageUp"}[i%4]) // each one changes the numbers of all cards
		page.frame()
	})
}

// BenchmarkEdit measures an edit of app/retry-storm, from the last key to the whole result. It also reports when a third
// of the run is simulated: the charts then show the fault, and whether the service has recovered.
func BenchmarkEdit(b *testing.B) {
	page := visit(b, "#/bench?run=app/retry-storm&format=1")
	page.see(editor, "budget: none")
	now := "none"
	for _, budget := range []struct{ name, value string }{{"cure", "1%d%%"}, {"storm", "900%d%%"}} {
		b.Run(budget.name, func(b *testing.B) {
			page.t = b
			var untilCharts time.Duration
			edit := func(i int) {
				began := time.Now()
				next := fmt.Sprintf(budget.value, i%10)
				page.eval(`document.title = ''`)
				page.replace(editor, "budget: "+now, "budget: "+next)
				page.wait(`document.title || !document.querySelector('#progress').hidden && document.querySelector('progress').value > 1 / 3`)
				untilCharts += time.Since(began)
				page.wait(`document.title && ` + ready)
				now = next
			}
			edit(9) // the browser compiles the simulator
			untilCharts = 0
			measure(b, page, edit)
			b.ReportMetric(float64(untilCharts.Milliseconds())/float64(b.N), "ms-to-charts/op")
		})
	}
	page.t = b
}
