package web_test

import (
	"cmp"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/internal/dev/effort"
	"github.com/orrery-sim/orrery/nodes"
	"github.com/orrery-sim/orrery/scenarios"
	"github.com/orrery-sim/orrery/web"
)

var widths = []int{390, 1440}

// shown returns a scenario of each system, and those that have crowded pictures. It prefers lessons, which a site
// has recorded, and else takes the shortest run with a fault.
func shown(t *testing.T) []*scenarios.Scenario {
	all, err := nodes.All.Scenarios()
	if err != nil {
		t.Fatal(err)
	}
	crowded := []string{"app/shop", "app/kubernetes", "queue/peak"}
	lessons := scenarios.Lessons(all)
	slices.SortStableFunc(all, func(a, b *scenarios.Scenario) int {
		return cmp.Or(cmp.Compare(min(len(b.Faults), 1), min(len(a.Faults), 1)), cmp.Compare(a.Run, b.Run))
	})
	var list []*scenarios.Scenario
	for _, s := range slices.Concat(lessons, all) {
		has := func(other *scenarios.Scenario) bool { return other.System.Name == s.System.Name }
		if !slices.Contains(list, s) && (slices.Contains(crowded, s.FullName()) || !slices.ContainsFunc(list, has)) {
			list = append(list, s)
		}
	}
	return list
}

// linkOf returns the link to the first run of a scenario's lesson, or else to its plain run.
func linkOf(s *scenarios.Scenario) string {
	a := web.AskFor(s, scenarios.Options{Seed: s.DefaultSeed()})
	if s.Lesson != nil {
		a = web.AskFor(s, s.Lesson.Steps[0].Options)
	}
	q := url.Values{"run": {a.Scenario}, "seed": {fmt.Sprint(a.Seed)}, "mutant": {a.Mutant}, "fault": a.Faults, "format": {"1"}}
	for name, value := range a.Knobs {
		q.Add("knob", name+"="+value)
	}
	return "#/story?" + q.Encode()
}

// TestNothingOverlaps looks at each picture of each system, at several moments, on a phone and on a screen.
func TestNothingOverlaps(t *testing.T) {
	script, err := os.ReadFile("testdata/overlaps.js")
	if err != nil {
		t.Fatal(err)
	}
	b := visit(t, "")
	b.eval(strings.Replace(string(script), "export function", "function", 1))
	check := func(what string) {
		for _, width := range widths {
			if b.resize(width); b.eval(`overlaps()`) != "" {
				t.Errorf("%s, %d pixels:\n%s", what, width, b.eval(`overlaps()`))
			}
		}
	}
	b.eval(`document.querySelector('#gallery .lead').style.cssText = 'position: absolute; top: 10px; left: 30px'`)
	if b.eval(`overlaps()`) == "" {
		t.Fatal("the test does not find a text that covers another one")
	}
	b.eval(`document.querySelector('#gallery .lead').style.cssText = ''`)
	check("the gallery")
	b.replace("#gallery input", "", "stale read")
	check("a search")
	order := slices.Clone(widths)
	for _, s := range shown(t) {
		b.follow(linkOf(s), s.FullName())
		slices.Reverse(order) // which saves every other change of the width
		for _, width := range order {
			b.resize(width)
			if found := b.eval(eachPicture); found != "" {
				t.Errorf("%s, %d pixels:\n%s", s.FullName(), width, found)
			}
		}
	}
	b.follow("#/bench?run=app/retry-storm&format=1", "app/retry-storm")
	b.see("#mistakes", "Warning")
	check("the workbench")
	b.click("#worst", "")
	b.see("#trace h2", "failed")
	check("a trace")
	b.follow("#/story?run=raft/minority-leader&seed=2&mutant=reads-without-quorum&format=1", "raft/minority-leader")
	b.click("#hand", "")
	b.see("#tray li", "")
	check("the tray")
}

// eachPicture returns the first overlaps of a run: in the middle of a scene of its story, and at three other moments.
const eachPicture = `(async () => {
	const press = (id, key) => document.getElementById(id).dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true }));
	const moments = [0, 3, 5, 8].map(tenths => () => {
		press('line', 'Home');
		for (let i = 0; i < tenths; i++) press('line', 'PageUp');
		if (tenths > 0) return;
		[...document.querySelectorAll('#sentences button')].slice(-2)[0].click();
		for (let i = 0; i < 20; i++) press('picture', '.');
	});
	for (const tab of document.querySelectorAll('#pictures button:not([value=trace])')) {
		tab.click();
		for (const go of moments) {
			go();
			const found = overlaps();
			if (found) return tab.textContent + ' at ' + document.querySelector('#clock b').textContent + ': ' + found;
		}
	}
	return '';
})()`

// TestAccessible lets axe-core examine each view: light on a screen, and dark on a phone.
func TestAccessible(t *testing.T) {
	axe, err := os.ReadFile(os.Getenv("AXE"))
	if err != nil {
		effort.Missing(t, "no axe-core here: npm install axe-core, and set AXE to its axe.min.js")
	}
	b := visit(t, "#/gallery?search=stale+read")
	b.eval(string(axe) + "; 0")
	check := func(what string) {
		for i, scheme := range []string{"dark", "light"} {
			b.prefer(scheme)
			b.resize(widths[i])
			found := b.eval(`axe.run({ resultTypes: ['violations'], preload: false }).then(result =>
				result.violations.map(v => v.id + ': ' + v.nodes.slice(0, 3).map(n => n.html.slice(0, 200)).join(' ')).join('\n'))`)
			if found != "" {
				t.Errorf("%s, %s, %d pixels:\n%s", what, scheme, widths[i], found)
			}
		}
	}
	check("a search")
	b.click("#tabs a", "Gallery")
	b.see(".systems", "raft")
	check("the gallery")
	b.click(".starts a", "Follow a story")
	b.wait(ready)
	b.click("#stage .server", "")
	check("a story with a menu")
	b.press("Escape")
	b.click("#hand", "")
	b.see("#tray li", "")
	check("the tray")
	b.drop("turned-away.yaml")
	b.see("#harm", "rate limit")
	b.replace(editor, "100/s", "100/q")
	b.see("#mistakes", "Line 8")
	b.click("[data-service=api]", "")
	check("the workbench with a mistake and a menu")
	b.click("#menu button", "Trace")
	b.see("#trace h2", "failed")
	check("a trace")
	b.click("#tabs a", "Compare")
	b.see("#compare td", "watch")
	check("a comparison")
	b.follow("#/story?run=queue/peak&format=1", "queue/peak")
	check("a shape")
	b.eval(`location.hash = "#/lesson"`)
	b.click("#lesson a", "Retry storm")
	b.see("[data-service=stock]", "stock")
	check("a lesson")
}
