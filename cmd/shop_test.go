package cmd

import (
	"regexp"
	"runtime"
	"testing"

	"github.com/orrery-sim/orrery/internal/effort"
	servers "github.com/orrery-sim/orrery/internal/installed"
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
	builds := shopBuilds.FindStringSubmatch(content(t, "docs/08-your-services.md"))
	if builds == nil {
		t.Fatal("the chapter on services does not name the builds from which its outputs come")
	}
	for i, spec := range []servers.Spec{{Kind: servers.Postgres, Version: "15", User: "a", Database: "a"}, {Kind: servers.Redis}} {
		if server, err := servers.Prepare(spec); err != nil || server.String() != builds[2+i] {
			t.Logf("the outputs of the shop need %s, and this is %v: %v", builds[2+i], server, err)
			return false
		}
	}
	return "go"+builds[1] == runtime.Version()
}
