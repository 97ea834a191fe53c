package cmd

import (
	"regexp"
	"runtime"
	"strings"
	"sync"
	"testing"

	"github.com/orrery-sim/orrery/internal/dev/effort"
)

var (
	runsShop   = regexp.MustCompile(`docs/services/(stock\.yaml|compose\.yaml --real)`)
	shopBuilds = regexp.MustCompile(`come from Go (\S+),\s+(PostgreSQL \S+)\s+and\s+(Redis [0-9.]+[0-9])`)
)

// canShowShop reports whether the commands of documents that build the shop can run, on the builds that its chapter names.
func canShowShop(t *testing.T) bool {
	if !effort.All() && *onlyDocument == "" {
		return false
	}
	builds := shopBuilds.FindStringSubmatch(content(t, "docs/start/your-services.md"))
	if builds == nil {
		t.Fatal("the chapter on services does not name the builds from which its outputs come")
	}
	if "go"+builds[1] != runtime.Version() {
		return false
	}
	for _, server := range builds[2:] {
		if !strings.Contains(shopReport(), "is the installed "+server+"\n") {
			t.Logf("the outputs of the shop need %s, and a run prints:\n%s", server, shopReport())
			return false
		}
	}
	return true
}

// shopReport is the output of one run of the shop. Its notes name the installed servers.
var shopReport = sync.OnceValue(func() string {
	_, out, errs := orrery("run", "docs/services/compose.yaml", "--real", "--no-faults")
	return out + errs
})
