package web_test

import (
	"os"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/internal/dev/effort"
)

// TestCourse takes two chapters as a new user would. No view has overlaps or findings of axe-core.
func TestCourse(t *testing.T) {
	b := visit(t, "")
	axe, err := os.ReadFile(os.Getenv("AXE"))
	if err != nil {
		effort.Missing(t, "no axe-core here: npm install axe-core, and set AXE to its axe.min.js")
	}
	overlaps, err := os.ReadFile("testdata/overlaps.js")
	if err != nil {
		t.Fatal(err)
	}
	b.eval(string(axe) + ";" + strings.Replace(string(overlaps), "export function", "function", 1) + "; 0")
	press := func(button, then string) {
		t.Helper()
		b.click("#course :is(button, a)", button)
		b.see("#course", then)
	}
	check := func(what string) {
		t.Helper()
		for i, scheme := range []string{"dark", "light"} {
			b.prefer(scheme)
			b.resize(widths[i])
			found := b.eval(`axe.run({ resultTypes: ['violations'], preload: false }).then(result =>
				overlaps() + result.violations.map(v => v.id + ': ' + v.nodes[0].html.slice(0, 200)).join('\n'))`)
			if found != "" {
				t.Errorf("%s, %d pixels:\n%s", what, widths[i], found)
			}
		}
	}
	b.click("#tabs a", "Course")
	b.see("#course", "0 of 5 steps")
	check("contents")
	press("Quorums", "Weighted Voting")
	press("Watch", "Any server can coordinate")
	for _, caption := range []string{"sends it to the other replicas", "has the value on its disk"} {
		press("Next message", caption)
	}
	b.eval(`history.back()`)
	b.see("#course", "Weighted Voting")
	press("Break it", "You have 3 moves left")
	press("Next message", "n2 → n3")
	b.click(`#course [aria-label="Hold: n2 → n3  Write"]`, "")
	b.see("#course", "2 moves left")
	check("puzzle")
	for range 10 {
		if b.see("#course", "moves left"); !strings.Contains(b.text("#course ul"), "Get") {
			b.click("#course button", "Next message")
		}
	}
	b.click(`#course [aria-label="Hold: c1 → n2  Get"]`, "")
	b.see("#course", "1 move left")
	press("Run to the end", "Solved in 2 moves")
	b.click("#course button", "Open in the player")
	b.see("#sentences", "a stale read")
	b.see("#title", "quorums-break")

	b.click("#tabs a", "Course")
	b.see("#course", "1 of 5 steps")
	press("Consistency models", "Brewer")
	press("The ladder", "Still to find")
	b.click(`#course [aria-label="Other result: D  Bob reads x=1"]`, "")
	b.see("#course", "Broken by A, D.")
	check("ladder")
	press("Next: Break it", "go back in time")
	press("Next: Fix it", "These settings cost 0 of 1")
	press("the replica waits", "cost 1 of 1")
	press("Run 20 seeds", "All 20 seeds pass")
	check("repair")
	press("Next: The price", "stale reads")
	check("price")
	b.reload()
	b.see("#course", "stale reads")
	b.click("#tabs a", "Course")
	b.see("#course", "2 of 6 steps")

	b.click("#course a", "All lessons")
	b.click("#lesson a", "Waiting in line") // from a teacher's file
	b.click(".choices button", "More than 24 ms")
	b.see(".answer", "You were right")
}
