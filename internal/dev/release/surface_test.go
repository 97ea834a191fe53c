package release

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/orrery-sim/orrery/internal/dev/golden"
)

// unreleased lists the additions since the last release. A release renames it, which makes its lines promises.
const unreleased = "testdata/surface/unreleased.golden"

// widened are the lines that another line stands in for, because it accepts the same calls.
var widened = map[string]string{
	// The code that orrery new of 89b856e wrote passes a string.
	"name scenarios.DocText func(io/fs.FS) string": "name scenarios.DocText func[Source any](Source) string",
}

// TestSurface fails if anything that a release offered is gone or has another type. The flag -update accepts
// additions, and never a loss.
func TestSurface(t *testing.T) {
	today := map[string]bool{}
	for _, line := range slices.Concat(exportedNames(t), commandsAndFlags(t), catalog(), jsonKeys(t)) {
		today[line] = true
	}
	releases, err := filepath.Glob("testdata/surface/*.txt")
	if err != nil || len(releases) == 0 {
		t.Errorf("there is no list of a release: %v", err)
	}
	added := maps.Clone(today)
	for _, list := range releases {
		for line := range strings.SplitSeq(strings.TrimSpace(read(t, list)), "\n") {
			delete(added, line)
			if !today[line] && !today[widened[line]] && !worksUnlisted(t, line) {
				t.Errorf("release %s has this, and programs rely on it: %s", strings.TrimSuffix(filepath.Base(list), ".txt"), line)
			}
		}
	}
	golden.Check(t, strings.Join(slices.Sorted(maps.Keys(added)), "\n")+"\n", unreleased)
}

// worksUnlisted reports whether a former flag or scenario works, although no help text shows it.
func worksUnlisted(t *testing.T, line string) bool {
	switch words := strings.Fields(line); {
	case words[0] == "scenario":
		_, err := systems.Load(words[1])
		return err == nil
	case words[0] == "flag" && strings.HasSuffix(line, " VALUE"):
		return strings.Contains(orrery(t, words[1], words[2]).errs, "needs a value")
	case words[0] == "flag":
		return orrery(t, words[1], "--help", words[2]).code == 0
	}
	return false
}
