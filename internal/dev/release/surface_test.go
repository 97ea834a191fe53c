package release

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/faults"
	"github.com/orrery-sim/orrery/internal/dev/golden"
)

// unreleased lists the additions since the last release. A release renames it, which makes its lines promises.
const unreleased = "testdata/surface/unreleased.golden"

// widened are the lines that another line stands in for, because it accepts the same calls.
var widened = map[string]string{
	// The code that orrery new of 0.1 wrote passes a string.
	"name scenarios.DocText func(io/fs.FS) string": "name scenarios.DocText func[Source any](Source) string",
}

// TestSurface fails if anything that a release offered is gone or has another type. The flag -update accepts
// additions, and never a loss.
func TestSurface(t *testing.T) {
	released := releasedLines(t)
	code := compile(t)
	printed, declared := printedKeys(t), declaredKeys(t, code)
	checkDeclared(t, printed, declared)
	labs := labTests(t)
	lines := slices.Concat(exportedNames(t, code), commandsAndFlags(t), catalog(), printed, declared, acceptedFields(t, released), labs)
	if testing.Short() { // building a program takes too long
		maps.DeleteFunc(released, func(line, _ string) bool { return strings.HasPrefix(line, "protocol ") })
	} else {
		lines = append(lines, protocols(t, labs)...)
	}

	today := map[string]bool{}
	for _, line := range lines {
		today[line] = true
	}
	added := maps.Clone(today)
	for _, line := range slices.Sorted(maps.Keys(released)) {
		delete(added, line)
		if !today[line] && !today[widened[line]] && !today[strings.TrimSuffix(line, optional)] && !worksUnlisted(t, line) {
			t.Errorf("release %s has this, and programs rely on it: %s", released[line], line)
		}
	}
	if t.Failed() || testing.Short() {
		return // the new name of a renamed thing is no addition, and a short test has not seen all additions
	}
	var text strings.Builder
	for _, line := range slices.Sorted(maps.Keys(added)) {
		text.WriteString(line + "\n")
	}
	golden.Check(t, text.String(), unreleased)
}

// releasedLines returns the lines of all releases, each with the number of its release.
func releasedLines(t *testing.T) map[string]string {
	lists, err := filepath.Glob("testdata/surface/*.txt")
	if err != nil || len(lists) == 0 {
		t.Fatalf("there is no list of a release: %v", err)
	}
	released := map[string]string{}
	for _, list := range lists {
		for line := range strings.Lines(read(t, list)) {
			released[strings.TrimSpace(line)] = strings.TrimSuffix(filepath.Base(list), ".txt")
		}
	}
	return released
}

// worksUnlisted reports whether a former flag, scenario or fault works, although no help text shows it.
func worksUnlisted(t *testing.T, line string) bool {
	switch words := strings.Fields(line); {
	case words[0] == "scenario":
		_, err := systems.Load(words[1])
		return err == nil
	case words[0] == "fault":
		_, err := faults.Parse(strings.TrimPrefix(line, "fault "))
		return err == nil
	case words[0] == "flag" && strings.HasSuffix(line, " VALUE"):
		return strings.Contains(orrery(t, words[1], words[2]).errs, "needs a value")
	case words[0] == "flag":
		return orrery(t, words[1], "--help", words[2]).code == 0
	}
	return false
}
