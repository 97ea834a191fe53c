package draft

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/orrery-sim/orrery/internal/base/format"
	"github.com/orrery-sim/orrery/internal/base/locate"
	"github.com/orrery-sim/orrery/nodes/program/internal/gomodule"
)

func isClient(folder string) bool {
	_, err := os.Stat(filepath.Join(folder, "serve.go"))
	return err == nil
}

// isModule reports whether a program is named by an import path and a version.
func isModule(program string) bool {
	pkg, _, versioned := strings.Cut(program, "@")
	_, err := os.Stat(program)
	return versioned && gomodule.IsImportPath(pkg) && err != nil
}

var majorVersion = regexp.MustCompile(`/v\d+$`)

// forServer drafts the scenario of a server with a protocol of its own. The folder of its client program can be "".
func forServer(program, client string) ([]byte, error) {
	l, port := &lines{}, ":8080"
	if isModule(program) {
		pkg, version, _ := strings.Cut(program, "@")
		if err := gomodule.CheckVersion(version); err != nil {
			return nil, err
		}
		l.add("scenario: "+notInNames.ReplaceAllString(path.Base(majorVersion.ReplaceAllString(pkg, "")), "-"), "")
		l.add(fmt.Sprintf("format: %d", format.Scenario.Number), "")
		l.add("program: "+program, "")
	} else {
		s, err := read(program)
		if s == nil || err != nil {
			return nil, err
		}
		l, port = begin(program), s.port()
	}
	l.add("replicas: 1", "")
	l.add(`# args: [-name, "{name}", -peers, "{others`+port+`}"]`, "as you start it on Linux")
	l.add("# files: {/etc/server.conf: ./server.conf}", "")
	l.add("# roles: {leader: became leader}", "a line of its log")
	if client == "" {
		l.add("# client: {program: ./client}", "orrery new --client client drafts it")
	} else {
		l.add("client:", "")
		l.add("  program: "+locate.Relative(".", client), "")
		l.add(`  args: ["{all`+port+`}"]`, "guess")
		l.add("workload: {kind: register, clients: 3, every: 100ms}", "")
	}
	l.add("storm: {dense: true, budget: {down: all, power-loss: all}, for: 100ms-1s}", "random faults")
	l.add("run: 10s", "")
	return l.text(), nil
}
