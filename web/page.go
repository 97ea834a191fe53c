//go:build !js

package web

import (
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"fmt"
	"html/template"
	"io"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/secret"
	"github.com/orrery-sim/orrery/internal/view/scene"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/sim/record"
)

//go:embed page
var files embed.FS

// Recording is a run with its record.
type Recording struct {
	Ask   Ask    `json:"ask"`
	Parts []Part `json:"parts"`
	End   *End   `json:"end"`
}

// Recorded runs a scenario and returns its record, with the traces of some requests.
func Recorded(s *scenarios.Scenario, o scenarios.Options) (*Recording, error) {
	r, recorder, err := recorded(s, o)
	if err != nil {
		return r, err
	}
	defer recorder.stop()
	if v, ok := r.End.View.(*overview); ok && v.Observed != nil {
		v.Traces, v.Opened.Settings = recorder.samples(), []scene.Setting{} // nobody can change them
	}
	return r, nil
}

// recorded returns a record for a site, whose simulator makes the traces.
func recorded(s *scenarios.Scenario, o scenarios.Options) (*Recording, *recorder, error) {
	r := &Recording{Ask: AskFor(s, o)}
	recorder := newRecorder(func(p Part) { r.Parts = append(r.Parts, p) })
	end, err := recorder.record(s, o)
	r.End = end
	return r, recorder, err
}

// WriteRun writes a page with one run, which needs nothing beside it.
func (r *Recording) WriteRun(out io.Writer, s *scenarios.Scenario) error {
	return r.write(out, describe(record.Version(), []*scenarios.Scenario{s}), true)
}

// write writes a page that opens with the recording. If it is not alone, the simulator lies beside it.
func (r *Recording) write(out io.Writer, c Catalog, alone bool) error {
	r, c = secret.In(r, secret.Passwords), secret.In(c, secret.Passwords) // the scenario and the knobs can have some
	style, err := joinedStyles()
	if err != nil {
		return err
	}
	text, err := files.ReadFile("page/index.html")
	if err != nil {
		return err
	}
	page, err := template.New("page").Parse(string(text))
	if err != nil {
		return err
	}
	script, err := joinedScripts()
	if err != nil {
		return err
	}
	type line struct{ At, Text, Why string }
	type opening struct {
		Title, Shows, Text string
		Sentences          []line
	}
	report := r.End.Report
	o := opening{Title: fmt.Sprintf("%s, seed %d: %s", report.Scenario, report.Seed, report.Status), Shows: report.Shows, Text: r.End.Text}
	for _, s := range r.End.Story {
		o.Sentences = append(o.Sentences, line{fmt.Sprintf("%.2f s", float64(s.At)/1e6), s.Text, s.Why})
	}
	return page.Execute(out, struct {
		Policy, Title string
		Style         template.CSS
		Script        template.JS
		Opening       opening
		Catalog       Catalog
		Record        *Recording
		Alone         bool
	}{policy(style, script), "Orrery: " + report.Scenario, template.CSS(style), template.JS(script), o, c, r, alone})
}

// policy allows the page only its own style and script, and what that script starts. So a text that gets
// into the page by mistake cannot run.
func policy(style, script string) string {
	hash := func(text string) string {
		sum := sha256.Sum256([]byte(text))
		return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
	}
	return strings.Join([]string{
		"default-src 'none'", "img-src data:", "base-uri 'none'", "form-action 'none'", "worker-src blob:",
		"style-src " + hash(style), "script-src 'strict-dynamic' 'wasm-unsafe-eval' " + hash(script),
	}, "; ")
}
