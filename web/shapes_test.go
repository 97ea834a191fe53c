package web_test

import (
	"os"
	"testing"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/nodes"
	"github.com/orrery-sim/orrery/scenarios"
)

// TestShapesInThePage opens each of the five shapes in a moment of trouble. A person can pick a server with the keyboard, and
// axe-core finds nothing.
func TestShapesInThePage(t *testing.T) {
	b := start(t)
	axe, err := os.ReadFile(os.Getenv("AXE"))
	if err != nil {
		effort.Missing(t, "no axe-core here: npm install axe-core, and set AXE to its axe.min.js")
	}
	for _, c := range []struct{ scenario, at, view, trouble string }{
		{"replica/split-brain", "9", "Logs", ".m-server.is-cut"},
		{"cache/node-dies", "6", "Placement", ".m-bar .hollow"},
		{"saga/bank-outage", "6", "Lanes", ".m-arrow.is-cut"},
		{"chain/fork", "35", "Tree", ".m-bar .hatched"},
		{"edge/cut-off", "30", "Groups", ".m-box .dotted"},
	} {
		s, err := nodes.All.Load(c.scenario)
		if err != nil {
			t.Fatal(err)
		}
		b.open(write(t, s, scenarios.Options{Seed: 1}), "#/story?run="+c.scenario+"&seed=1&at="+c.at)
		b.see("#shape:not([hidden]) [aria-label="+c.view+"] "+c.trouble, "")
		b.eval(string(axe) + "; 0")
		for i, scheme := range []string{"dark", "light"} {
			b.prefer(scheme)
			b.resize(widths[i])
			found := b.eval(`axe.run('#shape', { resultTypes: ['violations'], preload: false }).then(result =>
				result.violations.map(v => v.id + ': ' + v.nodes[0].html.slice(0, 200)).join('\n'))`)
			if found != "" {
				t.Errorf("%s, %s, %d pixels:\n%s", c.scenario, scheme, widths[i], found)
			}
		}
		name := b.eval(`{ const server = document.querySelector('#shape [role=button]'); server.focus(); server.textContent }`)
		b.press("Enter")
		b.see("#menu:not([hidden])", name)
	}
}
